/* compiler_headers.c - which of the system's headers a caged compiler sees.
 * Layer: tester/run/cage. See compiler_headers.h. */
#include "tester/run/cage/compiler_headers.h"

#include <dirent.h>
#include <stdlib.h>
#include <sys/stat.h>

#include "base/owned.h"
#include "tester/util/append.h"
#include "tester/util/text.h"

const char compiler_headers_sample[] = "#include <errno.h>\n"
                                       "#include <limits.h>\n"
                                       "#include <stddef.h>\n"
                                       "#ifdef __cplusplus\n"
                                       "#include <cerrno>\n"
                                       "#endif\n";

/* Only the innermost folder counts: PREFIX/include/c++/14 must not bring all of
 * PREFIX/include with it. */
static void add_folder_of(struct file_view *view, const char *header,
                          const struct word_list *searched)
{
    const char *innermost = NULL;
    size_t most = 0;
    for (int i = 0; i < searched->count; i++) {
        size_t length = strlen(searched->at[i]);
        if (length > most && text_begins_with(header, searched->at[i]) &&
            header[length] == '/') {
            most = length;
            innermost = searched->at[i];
        }
    }
    if (!innermost) {
        return;
    }
    file_view_add(view, VIEW_TREE, innermost);

    /* A subfolder such as asm/ may be a link. */
    OWNED char *own =
        text_of("%.*s", (int)(text_base_name(header) - header), header);
    file_view_add(view, VIEW_TREE, own);
}

/* Those of C++ have no suffix. */
static bool leads_to_header(const char *link)
{
    OWNED char *real = realpath(link, NULL);
    const char *name = real ? text_base_name(real) : "";
    return text_ends_with(name, ".h") || text_ends_with(name, ".tcc") ||
           (!strchr(name, '.') && strstr(link, "/c++/"));
}

/* For example, Debian 13 has a link for each header of asm/. */
static void follow_links(struct file_view *view, const char *folder)
{
    DIR *stream = opendir(folder);
    if (!stream) {
        return;
    }

    for (const struct dirent *entry; (entry = readdir(stream));) {
        if (entry->d_type == DT_REG || entry->d_name[0] == '.') {
            continue;
        }

        struct stat about;
        OWNED char *path = text_of("%s/%s", folder, entry->d_name);
        mode_t mode = lstat(path, &about) == 0 ? about.st_mode : 0;
        if (S_ISDIR(mode)) {
            follow_links(view, path);
        } else if (S_ISLNK(mode) && leads_to_header(path)) {
            file_view_add(view, VIEW_FILE, path);
        }
    }
    closedir(stream);
}

void compiler_headers_add(struct file_view *view, const char *answer)
{
    struct word_list searched = {NULL, 0};
    char *lines = lab_xstrdup(answer), *rest = lines;
    bool is_in_list = false;
    for (const char *line; (line = strsep(&rest, "\n"));) {
        if (is_in_list && line[0] == ' ') {
            words_add(&searched, line + 1);
            continue;
        }
        is_in_list = text_ends_with(line, " search starts here:");
        if (line[0] == '.') {
            add_folder_of(view, line + strspn(line, ". "), &searched);
        }
    }

    /* gcc keeps its corrections of the system's headers in include-fixed. */
    for (int i = 0; i < searched.count; i++) {
        bool is_fixed = strstr(searched.at[i], "/include-fixed") != NULL;
        file_view_add(view, is_fixed ? VIEW_TREE : VIEW_PASSAGE,
                      searched.at[i]);
    }

    for (size_t i = 0; i < view->count; i++) {
        if (view->at[i].kind == VIEW_TREE &&
            !file_view_tree_above(view, view->at[i].path)) {
            follow_links(view, view->at[i].path);
        }
    }
    free(searched.at);
    free(lines);
}
