/* history.c - records the clerks' operations, as Jepsen's events in JSON.
 * Layer: hosts/cluster. A call is written before the operation begins, and its
 * return after it has ended, so the file is true whenever the front is killed.
 */
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "hosts/cluster/cluster.h"

#define LINE_START "{\"process\": "

/* Each byte becomes the character of that number, so appends still add up. */
static void put_member(FILE *file, const char *name, struct bytes value)
{
    fprintf(file, ", \"%s\": \"", name);
    for (size_t i = 0; i < value.size; i++) {
        uint8_t byte = value.data[i];
        if (byte < ' ' || byte > '~' || byte == '"' || byte == '\\') {
            fprintf(file, "\\u%04x", byte);
        } else {
            putc_unlocked(byte, file);
        }
    }
    putc_unlocked('"', file);
}

[[noreturn]] static void cannot_record(void)
{
    give_up("cannot write the history: %s", strerror(errno));
}

/* Drop a last line that was torn when the front was killed. Returns the size.
 */
static uint64_t trim(void)
{
    off_t size = lseek(cluster.history, 0, SEEK_END), end = size;
    char last;
    while (end > 0 && pread(cluster.history, &last, 1, end - 1) == 1 &&
           last != '\n') {
        end--;
    }
    if (end < size && ftruncate(cluster.history, end) != 0) {
        cannot_record();
    }
    return (uint64_t)end;
}

/* A history can explain a read only if it has all earlier writes. So a file
 * that exists is continued or refused, but never emptied. "raftlab cluster" has
 * refused any file that does not begin with LINE_START. */
static void open_file(const char *path, bool has_data)
{
    char first;
    cluster.history = open(path, O_RDWR | O_CREAT | O_APPEND, 0600);
    ssize_t size =
        cluster.history < 0 ? -1 : pread(cluster.history, &first, 1, 0);
    if (size < 0) {
        give_up("cannot write %s: %s", path, strerror(errno));
    }
    if (size > 0 && !has_data) {
        give_up("%s has a history, but %s has no data; name a new file, or "
                "remove that one",
                path, cluster.dir);
    }
}

/* RECORDED_NAME identifies the history that has every start in the folder, by a
 * prefix, because a killed launcher cannot note the end. It is little-endian.
 */
struct prefix {
    uint64_t size; /* UINT64_MAX: there is no such history */
    uint64_t hash;
};

static bool is_complete;

static uint64_t hash_of_prefix(uint64_t size)
{
    static char block[64 << 10];
    uint64_t hash = 0;
    for (uint64_t at = 0; at < size; at += sizeof(block)) {
        size_t part = size - at < sizeof(block) ? size - at : sizeof(block);
        if (pread(cluster.history, block, part, (off_t)at) != (ssize_t)part) {
            give_up("cannot read the history again");
        }
        hash = XXH64(block, part, hash);
    }
    return htole64(hash);
}

/* A folder of 0.5 has no note. */
static bool has_earlier_starts(uint64_t size)
{
    struct prefix noted;
    int fd = openat(cluster.folder, RECORDED_NAME, O_RDONLY | O_NONBLOCK);
    if (fd < 0) {
        return size > 0;
    }
    bool matches = read(fd, &noted, sizeof(noted)) == sizeof(noted) &&
                   size > 0 && le64toh(noted.size) <= size &&
                   noted.hash == hash_of_prefix(le64toh(noted.size));
    close(fd);
    return matches;
}

static void note_or_warn(const char *path)
{
    uint64_t size = cluster.history < 0 ? 0 : trim();
    struct prefix prefix = {UINT64_MAX, 0};
    if (is_complete) {
        prefix = (struct prefix){htole64(size), hash_of_prefix(size)};
    } else if (cluster.history >= 0) {
        fprintf(stderr,
                "raftlab: warning: %s has been used before, and %s may lack "
                "those writes, so lincheck may reject a correct solution; to "
                "check one, name a new folder and a new file\n",
                cluster.dir, path);
    }
    int fd = openat(cluster.folder, RECORDED_NAME,
                    O_WRONLY | O_CREAT | O_NOFOLLOW, 0600);
    if (fd < 0 || write(fd, &prefix, sizeof(prefix)) != sizeof(prefix) ||
        fdatasync(fd) != 0 || close(fd) != 0) {
        give_up("cannot write %s/" RECORDED_NAME ": %s", cluster.dir,
                strerror(errno));
    }
}

void history_open(const char *path, bool has_data)
{
    if (path[0] != '\0') {
        open_file(path, has_data);
        is_complete = !has_data || has_earlier_starts(trim());
    }
    note_or_warn(path);
}

void history_close(const char *path)
{
    if (cluster.history >= 0) {
        note_or_warn(path);
    }
}

void history_add(int clerk, bool returns, const char *function,
                 struct bytes key, const struct bytes *value)
{
    /* A line that fits into the buffer takes one write(). */
    static char buffer[8 << 20];
    static pthread_mutex_t mu = PTHREAD_MUTEX_INITIALIZER;
    static FILE *file;
    /* An earlier start may have left operations open. Its processes have lower
     * numbers than the size of the file. */
    static struct stat earlier;
    if (cluster.history < 0) {
        return;
    }
    pthread_mutex_lock(&mu);
    if (!file && (fstat(cluster.history, &earlier) != 0 ||
                  !(file = fdopen(cluster.history, "a")) ||
                  setvbuf(file, buffer, _IOFBF, sizeof(buffer)) != 0)) {
        cannot_record();
    }
    fprintf(file, LINE_START "%lld, \"type\": \"%s\", \"f\": \"%s\"",
            (long long)earlier.st_size + clerk, returns ? "ok" : "invoke",
            function);
    put_member(file, "key", key);
    if (value) {
        put_member(file, "value", *value);
    }
    if (fputs("}\n", file) < 0 || fflush(file) != 0 || ferror(file)) {
        cannot_record();
    }
    pthread_mutex_unlock(&mu);
}
