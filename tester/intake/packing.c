/* packing.c - reads zip and tar files of strangers, and writes tar files.
 * Layer: tester/intake. See packing.h. */
#include "tester/intake/packing.h"

#include <archive.h>
#include <archive_entry.h>
#include <ctype.h>
#include <dlfcn.h>
#include <errno.h>
#include <limits.h>
#include <locale.h>
#include <seccomp.h>
#include <signal.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/wait.h>

#include "base/assert.h"
#include "base/descriptors.h"
#include "tester/cage/survey.h"
#include "tester/util/complain.h"
#include "tester/util/text.h"

/* clang-format off */
#define FUNCTIONS(X)                                                           \
    X(read_new) X(read_support_filter_gzip) X(read_support_filter_bzip2)       \
    X(read_support_filter_xz) X(read_support_format_tar)                       \
    X(read_support_format_zip) X(read_open_memory) X(read_next_header)         \
    X(read_data) X(error_string) X(entry_pathname) X(entry_filetype)           \
    X(entry_hardlink) X(entry_new) X(entry_free) X(entry_set_pathname)         \
    X(entry_set_mode) X(entry_set_size) X(write_new) X(write_set_format_ustar) \
    X(write_open_FILE) X(write_header) X(write_data) X(write_free)
/* clang-format on */

static struct {
#define POINTER(name) __typeof__(archive_##name) *name;
    FUNCTIONS(POINTER)
} lib;

bool packing_load(void)
{
    static bool tried, loaded;
    if (!tried) {
        void *library = dlopen("libarchive.so.13", RTLD_NOW | RTLD_LOCAL);
#define FOUND(name) &&(lib.name = dlsym(library, "archive_" #name))
        loaded = library FUNCTIONS(FOUND);
        tried = true;
        if (!loaded) {
            complain(
                "archives and case files need the package libarchive13: %s",
                dlerror());
        }
    }
    return loaded;
}

/* What the process that unpacks sends, each before its content. */
struct entry {
    enum { WANTED, OTHER, SPECIAL, REFUSAL, END } kind;
    size_t size;
    char name[PATH_MAX]; /* of a refusal: why */
};

static const size_t bytes_max = (size_t)PACKING_MIB_MAX << 20;

/* ---- In the process that unpacks ----------------------------------------*/

/* Without seccomp, grading begins only with --cage=weak. */
static bool confine(int fd)
{
    enum { CPU_S = 20 };
    const int calls[] = {SCMP_SYS(brk),         SCMP_SYS(munmap),
                         SCMP_SYS(mremap),      SCMP_SYS(madvise),
                         SCMP_SYS(mprotect),    SCMP_SYS(mmap),
                         SCMP_SYS(write),       SCMP_SYS(futex),
                         SCMP_SYS(sigaltstack), SCMP_SYS(exit_group)};
    setlocale(LC_CTYPE, "C.UTF-8"); /* for the names in zip files */
    for (int lower = 0; lower < fd; lower++) {
        close(lower);
    }
    if (setrlimit(RLIMIT_CPU, &(struct rlimit){CPU_S, CPU_S}) != 0 &&
        errno != EPERM) {
        return false; /* EPERM means that the limit is lower already */
    }
    scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ERRNO(EPERM));
    bool made = filter != NULL;
    for (size_t i = 0; made && i < sizeof(calls) / sizeof(calls[0]); i++) {
        made = seccomp_rule_add(filter, SCMP_ACT_ALLOW, calls[i], 0) == 0;
    }
    return descriptors_close_from(fd + 1) &&
           (!cage_has(CAGE_SECCOMP) || (made && seccomp_load(filter) == 0));
}

static _Noreturn void finish(const char *refusal, FILE *to)
{
    struct entry entry = {.kind = refusal ? REFUSAL : END};
    snprintf(entry.name, sizeof(entry.name), "%s", refusal ? refusal : "");
    fwrite(&entry, sizeof(entry), 1, to);
    _exit(fflush(to) != 0);
}

static void check(bool ok, struct archive *archive, FILE *to)
{
    const char *why = lib.error_string(archive);
    if (!ok) {
        finish(text_of("it is not a readable zip or tar file (%s)",
                       why ? why : "damaged"),
               to);
    }
}

/* Sizes in headers can lie, so count what comes out. */
static _Noreturn void unpack(struct bytes packed, bool (*wanted)(const char *),
                             FILE *to)
{
    struct archive *archive = lib.read_new();
    struct archive_entry *header;
    char *content = mmap(NULL, bytes_max + 1, PROT_READ | PROT_WRITE,
                         MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    LAB_ASSERT(content != MAP_FAILED);
    size_t left = bytes_max;
    lib.read_support_filter_gzip(archive);
    lib.read_support_filter_bzip2(archive);
    lib.read_support_filter_xz(archive);
    lib.read_support_format_tar(archive);
    lib.read_support_format_zip(archive);
    int status = lib.read_open_memory(archive, packed.data, packed.size);
    check(status == ARCHIVE_OK, archive, to);
    while ((status = lib.read_next_header(archive, &header)) != ARCHIVE_EOF) {
        check((status == ARCHIVE_OK || status == ARCHIVE_WARN) &&
                  lib.entry_pathname(header),
              archive, to);
        struct entry entry = {.kind = OTHER};
        mode_t type = lib.entry_filetype(header);
        la_ssize_t size = lib.read_data(archive, content, left + 1);
        check(size >= 0, archive, to);
        if ((size_t)size > left) {
            finish(text_of("it unpacks to more than %d MiB", PACKING_MIB_MAX),
                   to);
        }
        left -= (size_t)size;
        snprintf(entry.name, sizeof(entry.name), "%s",
                 lib.entry_pathname(header));
        if (lib.entry_hardlink(header) ||
            (type != AE_IFREG && type != AE_IFDIR)) {
            entry.kind = SPECIAL;
        } else if (type == AE_IFREG && wanted(entry.name)) {
            entry.kind = WANTED;
            entry.size = (size_t)size;
        }
        fwrite(&entry, sizeof(entry), 1, to);
        fwrite(content, 1, entry.size, to);
    }
    finish(NULL, to);
}

/* ---- Here, where nothing from there is believed -------------------------*/

static const char *flaw_of(const struct entry *entry)
{
    char between[PATH_MAX + 2];
    snprintf(between, sizeof(between), "/%s/", entry->name);
    if (entry->name[0] == '/' || strstr(between, "/../")) {
        return "leads out of the archive";
    }
    for (const char *at = entry->name; *at != '\0'; at++) {
        if (iscntrl((unsigned char)*at) || *at == '\\') {
            return "has a control character or a backslash in its name";
        }
    }
    return entry->kind == SPECIAL ? "is a link or a special file" : NULL;
}

/* NULL, or why the archive is refused. "": the other process has died, which
 * need not be the archive's fault. */
static char *receive(FILE *from, struct files *files)
{
    struct entry entry;
    for (int count = 0; fread(&entry, sizeof(entry), 1, from) == 1 &&
                        entry.size <= bytes_max - files->bytes;
         count++) {
        entry.name[sizeof(entry.name) - 1] = '\0';
        if (entry.kind == END || entry.kind == REFUSAL) {
            return entry.kind == END ? NULL : lab_xstrdup(entry.name);
        }
        if (flaw_of(&entry)) {
            return text_of("'%.200s' %s", entry.name, flaw_of(&entry));
        }
        if (count == PACKING_ENTRIES_MAX) {
            return text_of("it has more than %d entries", PACKING_ENTRIES_MAX);
        }
        if (entry.kind == WANTED) {
            char *content = lab_xmalloc(entry.size + 1);
            size_t size = fread(content, 1, entry.size, from);
            files_add(files, entry.name, bytes_of(content, size));
            free(content);
        }
    }
    return lab_xstrdup("");
}

bool packing_read(struct bytes archive, bool (*wanted)(const char *name),
                  struct files *files, char error[PACKING_ERROR_BYTES])
{
    int ends[2];
    error[0] = '\0';
    cage_has(CAGE_SECCOMP); /* survey once, not in each child */
    if (pipe(ends) != 0) {
        return false;
    }
    pid_t pid = fork();
    if (pid == 0) {
        FILE *to = fdopen(ends[1], "w");
        if (!to || !confine(ends[1])) {
            _exit(1);
        }
        unpack(archive, wanted, to);
    }
    close(ends[1]);
    FILE *from = fdopen(ends[0], "r");
    LAB_ASSERT(from);
    bool read = false;
    if (pid > 0) {
        char *refusal = receive(from, files);
        read = refusal == NULL;
        snprintf(error, PACKING_ERROR_BYTES, "%s", refusal ? refusal : "");
        free(refusal);
        kill(pid, SIGKILL);
        TEMP_FAILURE_RETRY(waitpid(pid, NULL, 0));
        errno = EIO;
    }
    fclose(from);
    return read;
}

struct bytes packing_write(const struct files *files)
{
    char *packed = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&packed, &size);
    struct archive *archive = lib.write_new();
    struct archive_entry *header = lib.entry_new();
    LAB_ASSERT(stream && archive && header);
    lib.write_set_format_ustar(archive);
    lib.write_open_FILE(archive, stream);
    for (size_t i = 0; i < files->count; i++) {
        struct bytes content = files->at[i].content;
        lib.entry_set_pathname(header, files->at[i].name);
        lib.entry_set_mode(header, AE_IFREG | 0644);
        lib.entry_set_size(header, (la_int64_t)content.size);
        lib.write_header(archive, header);
        lib.write_data(archive, content.data, content.size);
    }
    lib.entry_free(header);
    lib.write_free(archive);
    fclose(stream);
    return bytes_of(packed, size);
}
