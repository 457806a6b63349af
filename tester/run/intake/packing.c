/* packing.c - reads archives of strangers, and writes tar and zip files.
 * Layer: tester/run/intake. See packing.h. */
#include "tester/run/intake/packing.h"

#include <archive.h>
#include <archive_entry.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <locale.h>
#include <seccomp.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>

#include "base/assert.h"
#include "base/descriptors.h"
#include "tester/run/cage/survey.h"
#include "tester/run/intake/names.h"
#include "tester/util/child.h"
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
    X(write_open_FILE) X(write_header) X(write_data) X(write_free)             \
    X(read_support_format_7zip) X(read_support_format_rar)                     \
    X(read_support_format_rar5) X(write_set_format_zip)                        \
    X(write_set_bytes_in_last_block) X(read_support_format_raw)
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
    enum { ENTRY, REFUSAL, END } message;
    enum packed kind;
    size_t size;
    char name[PATH_MAX]; /* of a refusal: why */
};

static const size_t bytes_max = (size_t)PACKING_MIB_MAX << 20;

/* ---- In the process that unpacks ----------------------------------------*/

/* Without seccomp, grading begins only with --cage=weak. */
static bool confine(int fd, rlim_t cpu_s)
{
    const int calls[] = {SCMP_SYS(brk),         SCMP_SYS(munmap),
                         SCMP_SYS(mremap),      SCMP_SYS(madvise),
                         SCMP_SYS(mprotect),    SCMP_SYS(mmap),
                         SCMP_SYS(write),       SCMP_SYS(futex),
                         SCMP_SYS(sigaltstack), SCMP_SYS(exit_group)};
    setlocale(LC_CTYPE, "C.UTF-8"); /* for the names in zip files */
    for (int lower = 0; lower < fd; lower++) {
        close(lower);
    }
    if (setrlimit(RLIMIT_CPU, &(struct rlimit){cpu_s, cpu_s}) != 0 &&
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
    struct entry entry = {.message = refusal ? REFUSAL : END};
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
static void send(struct archive *archive, struct archive_entry *header,
                 size_t limit, struct entry *entry, FILE *to)
{
    static char *content;
    if (!content) {
        content = mmap(NULL, bytes_max + 1, PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    }
    LAB_ASSERT(content != MAP_FAILED && limit <= bytes_max);
    if (lib.entry_hardlink(header) || lib.entry_filetype(header) != AE_IFREG) {
        entry->kind = PACKED_LINK;
    } else if (limit == 0) {
        entry->kind = PACKED_SKIPPED;
    } else {
        la_ssize_t size = lib.read_data(archive, content, limit + 1);
        check(size >= 0, archive, to);
        entry->kind = (size_t)size > limit ? PACKED_TOO_LARGE : PACKED_READ;
        entry->size = entry->kind == PACKED_READ ? (size_t)size : 0;
    }
    fwrite(entry, sizeof(*entry), 1, to);
    fwrite(content, 1, entry->size, to);
}

static _Noreturn void unpack(struct bytes packed,
                             const struct unpacking *unpacking, FILE *to)
{
    struct archive *archive = lib.read_new();
    struct archive_entry *header;
    lib.read_support_filter_gzip(archive);
    lib.read_support_filter_bzip2(archive);
    lib.read_support_filter_xz(archive);
    lib.read_support_format_tar(archive);
    lib.read_support_format_zip(archive);
    lib.read_support_format_7zip(archive);
    lib.read_support_format_rar(archive);
    lib.read_support_format_rar5(archive);
    if (unpacking->single) {
        lib.read_support_format_raw(archive);
    }
    int status = lib.read_open_memory(archive, packed.data, packed.size);
    check(status == ARCHIVE_OK, archive, to);
    while ((status = lib.read_next_header(archive, &header)) != ARCHIVE_EOF) {
        check(status == ARCHIVE_OK || status == ARCHIVE_WARN, archive, to);
        const char *given =
            unpacking->single ? unpacking->single : lib.entry_pathname(header);
        char *name = name_tidy(given ? given : "(an unreadable name)");
        if (lib.entry_filetype(header) != AE_IFDIR && !name_is_ignored(name) &&
            !text_ends_with(given ? given : "", "\\")) {
            struct entry entry = {.message = ENTRY};
            snprintf(entry.name, sizeof(entry.name), "%s", name);
            send(archive, header, unpacking->limit_of(entry.name), &entry, to);
        }
        free(name);
    }
    finish(NULL, to);
}

/* ---- Here, where nothing from there is believed -------------------------*/

static bool is_within_limits(struct unpacking *unpacking, size_t size)
{
    unpacking->bytes += size;
    if (unpacking->bytes > unpacking->mib_max << 20) {
        snprintf(unpacking->error, sizeof(unpacking->error),
                 "it unpacks to more than %zu MiB of sources and archives",
                 unpacking->mib_max);
    } else if (++unpacking->entries > unpacking->entries_max) {
        snprintf(unpacking->error, sizeof(unpacking->error),
                 "it has more than %zu files", unpacking->entries_max);
    }
    return unpacking->error[0] == '\0';
}

static bool receive(FILE *from, struct unpacking *unpacking)
{
    struct entry entry;
    while (fread(&entry, sizeof(entry), 1, from) == 1 &&
           entry.size <= bytes_max && (unsigned)entry.kind <= PACKED_LINK) {
        entry.name[sizeof(entry.name) - 1] = '\0';
        if (entry.message != ENTRY) {
            snprintf(unpacking->error, sizeof(unpacking->error), "%.500s",
                     entry.name);
            return entry.message == END;
        }
        if (!is_within_limits(unpacking, entry.size)) {
            return false;
        }
        char *name = name_tidy(entry.name);
        char *content = lab_xmalloc(entry.size + 1);
        struct bytes read = {(uint8_t *)content,
                             fread(content, 1, entry.size, from)};
        bool taken =
            name_is_ignored(name) ||
            unpacking->take(unpacking->context, name, entry.kind, read);
        free(content);
        free(name);
        if (!taken) {
            return false;
        }
    }
    errno = EIO;
    return false;
}

bool packing_walk(struct bytes archive, struct unpacking *unpacking)
{
    int fd;
    unpacking->error[0] = '\0';
    cage_has(CAGE_SECCOMP); /* survey once, not in each child */
    pid_t pid = child_start_piped(SIGKILL, &fd);
    if (pid < 0) {
        return false;
    }
    if (pid == 0) {
        FILE *to = fdopen(fd, "w");
        if (!to || !confine(fd, (rlim_t)unpacking->cpu_s)) {
            _exit(1);
        }
        unpack(archive, unpacking, to);
    }
    FILE *from = fdopen(fd, "r");
    LAB_ASSERT(from);
    bool read = receive(from, unpacking);
    int error = errno;
    kill(pid, SIGKILL);
    child_wait(pid);
    fclose(from);
    errno = error;
    return read;
}

/* Mapped, because most of a large archive is never looked at. */
bool packing_walk_file(const char *path, struct unpacking *unpacking)
{
    struct stat about;
    int fd = open(path, O_RDONLY | O_NONBLOCK | O_CLOEXEC);
    void *mapped = MAP_FAILED;
    unpacking->error[0] = '\0';
    if (fd < 0) {
        return false;
    }
    if (fstat(fd, &about) == 0 && about.st_size == 0) {
        snprintf(unpacking->error, sizeof(unpacking->error), "it is empty");
    } else if (fstat(fd, &about) == 0) {
        mapped =
            mmap(NULL, (size_t)about.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
    }
    close(fd);
    if (mapped == MAP_FAILED) {
        return false;
    }
    bool read =
        packing_walk(bytes_of(mapped, (size_t)about.st_size), unpacking);
    munmap(mapped, (size_t)about.st_size);
    return read;
}

static size_t whole_file(const char *name)
{
    (void)name;
    return bytes_max;
}

static bool add_file(void *files, const char *name, enum packed kind,
                     struct bytes content)
{
    if (kind == PACKED_READ) {
        files_add(files, name, content);
    }
    return true;
}

bool packing_read(struct bytes archive, struct files *files,
                  char error[PACKING_ERROR_BYTES])
{
    struct unpacking unpacking = {.limit_of = whole_file,
                                  .take = add_file,
                                  .context = files,
                                  .mib_max = PACKING_MIB_MAX,
                                  .entries_max = PACKING_ENTRIES_MAX,
                                  .cpu_s = 20};
    bool read = packing_walk(archive, &unpacking);
    memcpy(error, unpacking.error, PACKING_ERROR_BYTES);
    return read;
}

/* ---- Writing ------------------------------------------------------------*/

static struct bytes write_all(const struct files *files, bool zip)
{
    char *packed = NULL;
    size_t size = 0;
    FILE *stream = open_memstream(&packed, &size);
    struct archive *archive = lib.write_new();
    struct archive_entry *header = lib.entry_new();
    LAB_ASSERT(stream && archive && header);
    if (zip) {
        lib.write_set_format_zip(archive);
        lib.write_set_bytes_in_last_block(archive, 1);
    } else {
        lib.write_set_format_ustar(archive);
    }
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

struct bytes packing_write(const struct files *files)
{
    return write_all(files, false);
}

/* libarchive marks the names as UTF-8 only in such a locale. */
struct bytes packing_write_zip(const struct files *files)
{
    locale_t utf8 = newlocale(LC_CTYPE_MASK, "C.UTF-8", (locale_t)0);
    locale_t before = uselocale(utf8);
    struct bytes packed = write_all(files, true);
    uselocale(before);
    if (utf8) {
        freelocale(utf8);
    }
    return packed;
}
