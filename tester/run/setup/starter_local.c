/* starter_local.c - the part of a learner's folder that belongs to a machine.
 * Layer: tester/run/setup. See starter.h. course/handout/lab.mk and
 * course/find_raftlab.mk read it. */
#include "tester/run/setup/starter.h"

#include <errno.h>
#include <string.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/run/cage/sources.h"
#include "tester/run/rubric/description.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/program_path.h"
#include "tester/util/text.h"

#define HOST_HEADER "hostkit/hostkit.h"

static void relink_header(char **page, const char *base, const char *header)
{
    OWNED char *old = text_of("](../%s/%s", base, header);
    OWNED char *with = text_of("](../%s", header);
    text_replace(page, old, with);
}

/* The manual links to a header by its place in a checkout, but the learner's
 * copy has the name of its #include. */
static void relink_headers(struct bytes *content)
{
    OWNED char *page =
        text_of("%.*s", (int)content->size, (char *)content->data);
    for (const char *const *header = lab_headers; *header; header++) {
        relink_header(&page, "course/labs", *header);
    }
    relink_header(&page, "lib", HOST_HEADER);

    bytes_free(content);
    *content = bytes_copy(bytes_of_text(page));
}

/* Frees both paths. A link would let an editor change raftlab's own file. */
static bool copy(char *from, const char *local, char *name)
{
    struct bytes content;
    bool ok = file_read(from, SOURCES_MIB_MAX << 20, &content);
    if (!ok) {
        complain("cannot read %s: %s", from, strerror(errno));
    } else if (text_ends_with(name, ".md")) {
        relink_headers(&content);
    }
    ok = ok && file_write(local, name, content);
    bytes_free(&content);
    free(name);
    free(from);
    return ok;
}

static bool copy_header(const char *root, const char *local, const char *name)
{
    char *path = lab_header_base(root, name);
    text_add(&path, "/%s", name);
    return copy(path, local, lab_xstrdup(name));
}

/* The lab's header, and what "make c++" needs. */
static bool copy_of_lab(const char *root, const char *local, const json_t *lab)
{
    const char *name = member_text(lab, "name");
    bool ok = lab_built_in(name) ||
              copy(text_of("%s/course/labs/%s/%s.h", root, name, name), local,
                   text_of("labs/%s/%s.h", name, name));
    for (size_t i = 0; ok && member_at(lab, "skeleton_cxx", i); i++) {
        const char *file = description_word(lab, "skeleton_cxx", i);
        ok = copy(text_of("%s/course/labs/%s/%s", root, name, file), local,
                  text_of("c++/%s/%s", name, file));
    }
    return ok;
}

/* The files directly in one folder of the manual, which a system may lack. */
static bool copy_pages(const char *base, const char *local, const char *name)
{
    struct listing folder = listing_of(text_of("%s/%s", base, name));
    bool ok = true;
    for (int i = 0; ok && i < folder.count; i++) {
        const char *file = folder.entries[i]->d_name;
        if (file[0] != '.' && strchr(file, '.')) {
            ok = copy(text_of("%s/%s", folder.path, file), local,
                      text_of("%s/%s", name, file));
        }
    }
    listing_free(&folder);
    return ok;
}

/* The texts link to it. A symbolic link would lead nowhere in an editor that
 * runs outside of the container. */
static bool copy_manual(const char *root, const char *local)
{
    OWNED char *base = text_of(
        "%s%s", root, /* see tools/install.sh */
        file_exists(root, "docs/README.md") ? "" : "/../../share/doc/raftlab");
    return copy_pages(base, local, "docs") &&
           copy_pages(base, local, "docs/pictures");
}

bool starter_can_connect(const char *top)
{
    OWNED char *manual = text_of("%s/" STARTER_LOCAL "/docs", top);
    struct stat about;
    bool is_link = lstat(manual, &about) == 0 && S_ISLNK(about.st_mode);
    if (is_link) {
        complain("%s is a link, and raftlab does not write through it; remove "
                 "the link and try again",
                 manual);
    }
    return !is_link;
}

bool starter_connect(const char *top)
{
    if (!starter_can_connect(top)) {
        return false;
    }

    OWNED char *root = program_root(), *program = program_directory();
    OWNED char *local = text_of("%s/" STARTER_LOCAL, top), *parts = NULL;
    bool ok = file_write(local, ".gitignore", bytes_of_text("*\n"));
    for (const char *const *header = lab_headers; ok && *header; header++) {
        ok = copy_header(root, local, *header);
    }
    ok = ok && copy_header(root, local, HOST_HEADER);
    for (size_t i = 0; ok && shipped_lab_at(i); i++) {
        const json_t *lab = shipped_lab_at(i);
        ok = copy_of_lab(root, local, lab);
        for (size_t k = 0; member_at(lab, "parts", k); k++) {
            text_add(&parts, "%s/%s\n", member_text(lab, "name"),
                     description_word(lab, "parts", k));
        }
    }
    ok = ok && copy_manual(root, local);
    /* The program comes last, because it says that the rest is up to date. */
    text_add(&program, "/raftlab\n");
    ok = ok && file_write(local, "parts", bytes_of_text(parts)) &&
         file_write(local, "program", bytes_of_text(program));
    return ok;
}
