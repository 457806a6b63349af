/* course_start.c - the files of a new course.
 * Layer: tester/run/setup. See course_start.h. */
#include "tester/run/setup/course_start.h"

#include <errno.h>
#include <sodium.h>
#include <stdcountof.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/owned.h"
#include "tester/run/rubric/course.h"
#include "tester/run/setup/starter.h"
#include "tester/util/complain.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

enum { RANDOM_BYTES = 32, HEX_BYTES = 2 * RANDOM_BYTES + 1 };

#define TEMPLATE                                                               \
    "{\n"                                                                      \
    "  \"format\": \"" COURSE_FORMAT "\",\n"                                   \
    "  \"secret\": \"%.32s\",\n"                                               \
    "  \"seeds_by_lab\": true,\n"                                              \
    "  \"std\": \"%s\",\n"                                                     \
    "  \"scores\": \"deadline\",\n"                                            \
    "  \"labs\": {\n"                                                          \
    "    \"0-warmup\": {},\n"                                                  \
    "    \"raft\": {}\n"                                                       \
    "  }\n"                                                                    \
    "}\n"

#define IGNORED                                                                \
    "# 'raftlab term' writes these again from the other files.\n"              \
    "/grades/\n"                                                               \
    "/record/scores.json\n"                                                    \
    "/record/*/reports/*/.summary.json\n"                                      \
    "/" COURSE_LOCK "\n"                                                       \
    "/" COURSE_SCRATCH "/\n"

/* Two decisions about one student both change that student's report. Git
 * cannot ignore it, since another build of raftlab cannot repeat its runs. */
#define ATTRIBUTES                                                             \
    STARTER_ATTRIBUTES                                                         \
    "\n# 'raftlab term' replaces a report that two people have changed.\n"     \
    "/record/*/reports/** merge=union\n"                                       \
    "/record/*/earlier/** merge=union\n"

static bool draw(char hex[HEX_BYTES])
{
    unsigned char bits[RANDOM_BYTES];
    if (getentropy(bits, sizeof(bits)) != 0) {
        complain("cannot get random bytes: %s", strerror(errno));
        return false;
    }
    sodium_bin2hex(hex, HEX_BYTES, bits, sizeof(bits));
    return true;
}

/* Make a file, or a folder if there is no text. */
static bool make(const char *folder, const char *name, const char *text)
{
    if (text) {
        return file_write(folder, name, bytes_of_text(text));
    }
    OWNED char *path = text_of("%s/%s", folder, name);
    if (mkdir(path, 0777) != 0) {
        complain("cannot make the folder %s: %s", path, strerror(errno));
        return false;
    }
    return true;
}

/* This also covers the rubrics and hidden tests that the staff add later. A
 * network drive may let nobody change the mode that it gives all folders. */
static bool close_to_others(const char *folder)
{
    struct stat about;
    bool is_closed = chmod(folder, 0700) == 0 ||
                     (stat(folder, &about) == 0 && !(about.st_mode & S_IRWXO));
    if (!is_closed) {
        complain("cannot close %s to other accounts: %s; name a folder that "
                 "you own",
                 folder, strerror(errno));
    }
    return is_closed;
}

bool course_start(const char *folder, enum dialect dialect)
{
    char secret[HEX_BYTES], key[HEX_BYTES];
    if (!draw(secret) || !draw(key) || !close_to_others(folder)) {
        return false;
    }
    OWNED char *text = text_of(TEMPLATE, secret, dialect_words[dialect]);
    const struct {
        const char *name, *text;
    } entries[] = {{COURSE_FILE, text},
                   {COURSE_KEY_FILE, key},
                   {".gitattributes", ATTRIBUTES},
                   {".gitignore", IGNORED},
                   {COURSE_DECISIONS, DECISIONS_HEADINGS "\r\n"},
                   {COURSE_UPLOADS, NULL},
                   {"hidden", NULL},
                   {"students", NULL}};
    enum { ENTRIES = countof(entries) };
    size_t done = 0;
    mode_t mask = umask(077);
    while (done < ENTRIES &&
           make(folder, entries[done].name, entries[done].text)) {
        done++;
    }
    umask(mask);
    for (size_t i = 0; done < ENTRIES && i < done; i++) {
        OWNED char *path = text_of("%s/%s", folder, entries[i].name);
        remove(path);
    }
    return done == ENTRIES;
}
