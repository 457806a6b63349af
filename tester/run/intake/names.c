/* names.c - what the name of a file in a submission says about it.
 * Layer: tester/run/intake. See names.h. */
#include "tester/run/intake/names.h"

#include <ctype.h>
#include <stdcountof.h>
#include <string.h>

#include "base/bytes.h"
#include "base/owned.h"
#include "base/text.h"
#include "tester/run/cage/sources.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

/* A zip file's names are in code page 437 unless they are marked as UTF-8
 * (PKWARE's APPNOTE, appendix D). Names in any other code page at least stay
 * distinct. */
static char *as_utf8(const char *name)
{
    static const char upper_half[] = "ÇüéâäàåçêëèïîìÄÅ"
                                     "ÉæÆôöòûùÿÖÜ¢£¥₧ƒ"
                                     "áíóúñÑªº¿⌐¬½¼¡«»"
                                     "░▒▓│┤╡╢╖╕╣║╗╝╜╛┐"
                                     "└┴┬├─┼╞╟╚╔╩╦╠═╬╧"
                                     "╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀"
                                     "αßΓπΣσµτΦΘΩδ∞φε∩"
                                     "≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u00a0";
    if (is_utf8(bytes_of_text(name))) {
        return lab_xstrdup(name);
    }
    char *text = lab_xcalloc(3 * strlen(name) + 1, 1), *to = text;
    for (; *name != '\0'; name++) {
        const char *from = (unsigned char)*name < 0x80 ? name : upper_half;
        for (int byte = 0x80; byte < (unsigned char)*name; byte++) {
            from += utf8_size((unsigned char)*from);
        }
        to = mempcpy(to, from, utf8_size((unsigned char)*from));
    }
    return text;
}

char *name_tidy(const char *name)
{
    char *copy = as_utf8(name), *rest = copy;
    char *tidy = lab_xcalloc(strlen(copy) + 2, 1);
    size_t used = 0;
    for (char *at = copy; *at != '\0'; at++) {
        *at = iscntrl((unsigned char)*at) || *at == '"' ? '?' : *at;
    }
    clean_line(copy, strlen(copy) + 1);
    for (char *part; (part = strsep(&rest, "/\\")) != NULL;) {
        if (strcmp(part, "..") == 0) {
            char *slash = strrchr(tidy, '/');
            used = slash ? (size_t)(slash - tidy) : 0;
            tidy[used] = '\0';
        } else if (part[0] != '\0' && strcmp(part, ".") != 0) {
            used += (size_t)sprintf(tidy + used, "%s%s", used ? "/" : "", part);
        }
    }
    free(copy);
    return tidy;
}

/* The length of a stem without a final " (1)", "-1", " 2" or " copy". */
static size_t without_copy_mark(const char *stem, size_t length)
{
    size_t at = length - (stem[length - 1] == ')');
    size_t digits = at;
    while (at > 0 && isdigit((unsigned char)stem[at - 1])) {
        at--;
    }
    if (at == digits) {
        bool copy = length > 5 && strncmp(stem + length - 5, " copy", 5) == 0;
        at = copy ? length - 4 : 0;
    }
    if (at < 2 || !strchr("(- ", stem[at - 1])) {
        return length;
    }
    while (at > 1 && strchr("(- ", stem[at - 1])) {
        at--;
    }
    return at;
}

/* These marks go on with a word in the user's language, a date or the name of a
 * computer: those of Explorer, Dropbox and Nextcloud, Syncthing, and OneDrive.
 */
static size_t without_long_mark(const char *stem)
{
    static const char *const marks[] = {" - ", " (", ".sync-conflict-",
                                        "-desktop-", "-laptop-"};
    size_t length = strlen(stem);
    for (size_t i = 0; i < countof(marks); i++) {
        const char *at = strcasestr(stem, marks[i]);
        if (at && at > stem && (size_t)(at - stem) < length) {
            length = (size_t)(at - stem);
        }
    }
    return length;
}

char *name_without_copy_marks(const char *stem)
{
    size_t length = without_long_mark(stem);
    for (size_t before = 0; length > 0 && length != before;) {
        before = length;
        length = without_copy_mark(stem, length);
    }
    return text_of("%.*s", (int)length, stem);
}

/* After the seventh upload of a name, Canvas appends "-" and a random UUID
 * (Attachment.make_unique_filename). */
static void remove_uuids(char *name)
{
    static const char form[] = "-xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx";
    for (char *at = name; *at != '\0' && (at = strchr(at + 1, '-')) != NULL;) {
        size_t i = 0;
        while (form[i] == 'x' ? isxdigit((unsigned char)at[i])
                              : form[i] == '-' && at[i] == '-') {
            i++;
        }
        if (form[i] == '\0') {
            memmove(at, at + i, strlen(at + i) + 1);
            at--;
        }
    }
}

char *name_canonical(const char *name)
{
    char *base = lab_xstrdup(text_base_name(name));
    for (char *at = base; *at != '\0'; at++) {
        *at = (char)tolower((unsigned char)*at);
    }
    remove_uuids(base);
    if (text_ends_with(base, ".txt")) {
        *strrchr(base, '.') = '\0';
    }
    char *dot = strrchr(base, '.');
    if (dot && dot > base) {
        OWNED char *stem = text_of("%.*s", (int)(dot - base), base);
        OWNED char *original = name_without_copy_marks(stem);
        memmove(base + strlen(original), dot, strlen(dot) + 1);
    }
    /* Canvas numbers a second upload of raft.c.txt as raft.c-1.txt. */
    if (dot && (dot = strrchr(base, '.')) != NULL) {
        dot[without_copy_mark(dot, strlen(dot))] = '\0';
    }
    return base;
}

static bool ends_with_one_of(const char *name, const char *const *endings)
{
    OWNED char *base = name_canonical(name);
    while (*endings && !text_ends_with(base, *endings)) {
        endings++;
    }
    return *endings != NULL;
}

bool name_is_cxx(const char *name)
{
    return ends_with_one_of(name,
                            (const char *const[]){".cpp", ".cc", ".cxx", NULL});
}

bool name_is_unit(const char *name)
{
    return ends_with_one_of(name, (const char *const[]){".c", NULL}) ||
           name_is_cxx(name);
}

char *name_as_c(const char *name)
{
    const char *dot = strrchr(name, '.');
    return dot && name_is_cxx(name) ? text_of("%.*s.c", (int)(dot - name), name)
                                    : lab_xstrdup(name);
}

bool name_is_source(const char *name)
{
    return ends_with_one_of(name,
                            (const char *const[]){".c", ".h", ".inc", ".def",
                                                  ".hpp", ".hh", ".hxx", ".inl",
                                                  ".ipp", ".tpp", NULL}) ||
           name_is_cxx(name);
}

bool name_is_archive(const char *name)
{
    return ends_with_one_of(name, (const char *const[]){".zip", ".tar", ".tgz",
                                                        ".gz", ".bz2", ".xz",
                                                        ".7z", ".rar", NULL});
}

char *name_uncompressed(const char *name)
{
    char *inner = lab_xstrdup(text_base_name(name));
    bool is_single = ends_with_one_of(
        name, (const char *const[]){".gz", ".bz2", ".xz", NULL});
    if (is_single) {
        *strrchr(inner, '.') = '\0';
    }
    if (!is_single || !name_is_source(inner)) {
        free(inner);
        return NULL;
    }
    return inner;
}

/* A student's own folder may be called raftlab, so look one level deeper. */
static bool is_in_tester(const char *inner)
{
    static const char *const folders[] = {
        "tester/",        "docs/",           "lib/",
        "rubrics/",       "tools/",          "tests/",
        "raftlab-x86_64", "raftlab-aarch64", "lab.mk"};
    bool is = strcmp(inner, "raftlab") == 0 ||
              (strncmp(inner, "labs/", 5) == 0 && strstr(inner, "/tests/"));
    for (size_t i = 0; i < countof(folders); i++) {
        is |= text_begins_with(inner, folders[i]);
    }
    for (const char *const *header = lab_headers; *header; header++) {
        is |= strcmp(inner, *header) == 0;
    }
    return is;
}

bool name_is_ignored(const char *name)
{
    static const char tester[] = "/raftlab/";
    OWNED char *path = text_of("/%s/", name);
    bool ignored = name[0] == '\0' || strstr(path, "/.") ||
                   strstr(path, "/__MACOSX/") || strstr(path, "/Icon?/") ||
                   strcasestr(path, "/Thumbs.db/") ||
                   strcasestr(path, "/desktop.ini/");
    path[strlen(path) - 1] = '\0';
    for (const char *at = path; (at = strstr(at, tester)) != NULL; at++) {
        ignored |= is_in_tester(at + strlen(tester));
    }
    return ignored;
}

bool name_is_spare(const char *name)
{
    static const char spare[] = " old older backup backups bak copy orig "
                                "original previous prev tmp test tests ";
    bool is = false;
    while (*name != '\0') {
        char word[16];
        int length = 0;
        while (isalpha((unsigned char)name[length]) &&
               !(length > 0 && islower((unsigned char)name[length - 1]) &&
                 isupper((unsigned char)name[length]))) { /* as in RaftTest */
            length++;
        }
        snprintf(word, sizeof(word), " %.*s ", length, name);
        is |= length > 0 && strcasestr(spare, word);
        name += length > 0 ? length : 1;
    }
    return is;
}

bool name_has_part(const char *name, const char *part)
{
    for (const char *at = name; (at = strcasestr(at, part)) != NULL; at++) {
        if ((at == name || !isdigit((unsigned char)at[-1])) &&
            !isalnum((unsigned char)at[strlen(part)])) {
            return true;
        }
    }
    return false;
}

size_t name_folder_length(const char *name)
{
    return (size_t)(text_base_name(name) - name);
}

int name_depth(const char *name)
{
    int depth = 0;
    for (; *name != '\0'; name++) {
        depth += *name == '/';
    }
    return depth;
}

size_t name_common_folder(const char *a, const char *b)
{
    size_t common = 0;
    for (size_t i = 0; a[i] != '\0' && a[i] == b[i]; i++) {
        common = a[i] == '/' ? i + 1 : common;
    }
    return common;
}
