/* fuzz_cluster_journal.c - libFuzzer target: the reader of a cluster's journal.
 * Layer: tests. Random bytes never have the right checksums, so the input is
 * also sealed into records, which are then cut off or damaged. */
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "hosts/cluster/journal.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static char why[128];

/* From a copy of exactly that size, so that an overrun shows. */
static bool replays(const uint8_t *data, size_t size)
{
    why[0] = '\0';
    struct saved saved = {.servers = 0};
    struct bytes file = bytes_copy(bytes_of(data, size));
    bool ok = journal_replay(file, &saved, why, sizeof(why));
    LAB_ASSERT(ok || why[0] != '\0');
    LAB_ASSERT(ok == (saved.servers > 0));
    LAB_ASSERT(saved.state.size + saved.snapshot.size <= size);
    saved_release(&saved);
    bytes_free(&file);
    return ok;
}

static size_t add_record(uint8_t *file, size_t at, const void *body,
                         size_t size)
{
    memcpy(file + at + JOURNAL_HEAD_BYTES, body, size);
    journal_seal(file + at, size, at);
    return at + JOURNAL_HEAD_BYTES + size;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 2) {
        return 0;
    }
    uint8_t *file = lab_xmalloc((size + 4) * (JOURNAL_HEAD_BYTES + 1));
    struct change change = {3, .end = bytes_of_text("a state")};
    struct bytes first = PACK(change, &change);
    memcpy(file, JOURNAL_TITLE, sizeof(JOURNAL_TITLE));
    size_t begun =
        add_record(file, strlen(JOURNAL_TITLE), first.data, first.size);
    size_t end = begun;
    replays(data, size);
    memcpy(file + begun, data, size);
    replays(file, begun + size);

    /* Each body follows a byte with its size. */
    for (size_t at = 2; at < size && data[at] < size - at; at += data[at] + 1) {
        end = add_record(file, end, data + at + 1, data[at]);
    }
    size_t place = (data[0] * 256U + data[1]) % end;
    if (replays(file, end)) {
        LAB_ASSERT(replays(file, place) == (place >= begun));
    }
    file[place] ^= data[0] | 1;
    bool is_version_1 =
        place == strlen(JOURNAL_TITLE) - 2 && file[place] == '1';
    LAB_ASSERT(!replays(file, end) || is_version_1 ||
               (place >= begun && why[0] != '\0'));
    bytes_free(&first);
    free(file);
    return 0;
}
