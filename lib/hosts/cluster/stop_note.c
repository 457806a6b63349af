/* stop_note.c - what the journals held when their cluster stopped cleanly.
 * Layer: hosts/cluster. See stop_note.h.
 *
 * The file has a little-endian number of 64 bits for each server. */
#include "hosts/cluster/stop_note.h"

#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "base/assert.h"
#include "hosts/cluster/cluster.h"

#define DRAFT_NAME STOP_NOTE_NAME ".new"

enum { NOT_NOTED = 0 };

static uint64_t hash_after(uint64_t hash, struct bytes part)
{
    return part.data ? XXH64(part.data, part.size, hash) : XXH64("", 0, hash);
}

static uint64_t hash_of(const struct saved *saved)
{
    uint64_t hash = hash_after(hash_after(0, saved->state), saved->snapshot);
    return htole64(hash == NOT_NOTED ? 1 : hash);
}

/* The server may have been killed before a sync, or have seen one fail. The
 * note must promise only what is on the disk, so the journal is written anew.
 */
static bool settle_journal(int folder, int server, uint64_t *hash)
{
    char why[128];
    struct saved saved = {.servers = 0};
    struct journal journal = journal_of(folder, server);
    if (!journal_load(&journal, &saved, why, sizeof(why))) {
        *hash = NOT_NOTED; /* the next start refuses it anyway */
        return true;
    }

    *hash = hash_of(&saved);
    bool is_durable = journal_rewrite(&journal, &saved);

    int error = errno;
    if (journal.fd >= 0) {
        close(journal.fd);
    }
    saved_release(&saved);
    errno = error;
    return is_durable;
}

bool stop_note_write(int folder, int servers)
{
    uint64_t hashes[SERVERS_MAX];
    LAB_ASSERT(servers > 0 && servers <= SERVERS_MAX);
    for (int i = 0; i < servers; i++) {
        if (!settle_journal(folder, i, &hashes[i])) {
            return false;
        }
    }

    int fd = openat(folder, DRAFT_NAME,
                    O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW, 0600);
    if (fd < 0) {
        return false;
    }

    size_t size = (size_t)servers * sizeof(hashes[0]);
    errno = ENOSPC; /* a short write sets none */
    bool is_durable =
        write(fd, hashes, size) == (ssize_t)size && fdatasync(fd) == 0 &&
        renameat(folder, DRAFT_NAME, folder, STOP_NOTE_NAME) == 0 &&
        fsync(folder) == 0;

    int error = errno;
    close(fd);
    errno = error;
    return is_durable;
}

bool stop_note_remove(int folder)
{
    return unlinkat(folder, STOP_NOTE_NAME, 0) == 0 ? fsync(folder) == 0
                                                    : errno == ENOENT;
}

bool stop_note_contradicts(int folder, int server, const struct saved *saved)
{
    int fd = openat(folder, STOP_NOTE_NAME, O_RDONLY | O_NONBLOCK);
    if (fd < 0) {
        return false;
    }

    uint64_t noted;
    off_t at = (off_t)(server * sizeof(noted));
    bool has_server = pread(fd, &noted, sizeof(noted), at) == sizeof(noted);
    close(fd);
    return has_server && noted != NOT_NOTED && noted != hash_of(saved);
}
