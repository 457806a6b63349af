/* journal_file.c - writes and syncs a journal.
 * Layer: hosts/cluster. See journal.h. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/assert.h"
#include "hosts/cluster/journal.h"

/* Records overwrite zeros that were synced earlier. Such a write changes no
 * metadata, so fdatasync() need not wait for the file system's own journal. */
enum { RESERVE_BYTES = 256 << 10 };

struct journal journal_of(int folder, int server)
{
    struct journal journal = {.folder = folder, .fd = -1};
    snprintf(journal.name, sizeof(journal.name), "server-%d.journal", server);
    return journal;
}

bool journal_load(const struct journal *journal, struct saved *saved, char *why,
                  size_t why_bytes)
{
    struct stat about;
    void *data = MAP_FAILED;
    int fd = openat(journal->folder, journal->name, O_RDONLY | O_NONBLOCK);
    if (fd >= 0 && fstat(fd, &about) == 0) {
        data = about.st_size == 0
                   ? NULL
                   : mmap(NULL, about.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
    }
    int error = data == MAP_FAILED ? errno : 0;
    bool loaded = false;
    if (data == MAP_FAILED) {
        snprintf(why, why_bytes, "cannot be read (%s)", strerror(error));
    } else {
        loaded = journal_replay(bytes_of(data, about.st_size), saved, why,
                                why_bytes);
        munmap(data, about.st_size);
    }
    if (fd >= 0) {
        close(fd);
    }
    errno = error;
    return loaded;
}

static bool write_at(int fd, const void *data, size_t size, size_t position)
{
    for (size_t done = 0; done < size;) {
        ssize_t n = pwrite(fd, (const char *)data + done, size - done,
                           (off_t)(position + done));
        if (n < 0 && errno != EINTR) {
            return false;
        }
        done += n > 0 ? (size_t)n : 0;
    }
    return true;
}

bool journal_append(struct journal *journal, const struct change *change)
{
    LAB_ASSERT(change->servers > 0); /* so the body is not empty */
    size_t body = record_packed_size(&record_change, change);
    size_t size = JOURNAL_HEAD_BYTES + body, at = journal->used;
    size_t zeros = at + size > journal->reserved ? RESERVE_BYTES : 0;
    uint8_t *record = lab_xcalloc(1, size + zeros);
    record_pack_into(&record_change, change, record + JOURNAL_HEAD_BYTES, body);
    journal_seal(record, body, at);
    bool durable = write_at(journal->fd, record, size + zeros, at) &&
                   fdatasync(journal->fd) == 0;
    free(record);
    journal->used += size;
    if (zeros > 0) {
        journal->reserved = journal->used + zeros;
    }
    return durable;
}

bool journal_rewrite(struct journal *journal, const struct saved *saved)
{
    struct change all = {saved->servers, 0, saved->state, true,
                         saved->snapshot};
    char draft[sizeof(journal->name) + sizeof(".new")];
    snprintf(draft, sizeof(draft), "%s.new", journal->name);
    if (journal->fd >= 0) {
        close(journal->fd);
    }
    journal->fd = openat(journal->folder, draft,
                         O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, 0600);
    journal->used = journal->reserved = strlen(JOURNAL_TITLE);
    if (journal->fd < 0 ||
        !write_at(journal->fd, JOURNAL_TITLE, journal->used, 0) ||
        !journal_append(journal, &all) ||
        renameat(journal->folder, draft, journal->folder, journal->name) != 0) {
        int error = errno;
        unlinkat(journal->folder, draft, 0); /* the disk may be full */
        errno = error;
        return false;
    }
    return fsync(journal->folder) == 0;
}
