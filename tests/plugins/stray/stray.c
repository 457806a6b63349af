/* stray.c - writes and frees at small offsets around its blocks, as the seed
 * says.
 * Layer: tests; for tests/e2e/stray.sh. The Raft behind it is the compact one,
 * with its raft_make() renamed. With -DHARMLESS it draws the same numbers, and
 * makes no mistake. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "raftapi/raftapi.h"

#ifndef HARMLESS
#define HARMLESS 0
#endif

enum { BLOCKS = 6, REACH = 96 };

enum mistake { WRITES, COPIES, FREES, RESIZES, FREES_WHAT_IT_READS, MISTAKES };

static char *volatile made_early;

__attribute__((constructor)) static void allocate_early(void)
{
    made_early = malloc(24);
}

/* These two lie in the framework's heap, but the plug-in may free them. */
static void free_foreign_blocks(void)
{
    char *text;
    size_t size;
    FILE *stream = open_memstream(&text, &size);
    fprintf(stream, "%20000d", 1);
    fclose(stream);
    free(text);
    free(realloc(made_early, 48));
}

static void commit(enum mistake mistake, char *at, const char *from,
                   size_t count)
{
    void *read;
    switch (mistake) {
    case WRITES:
        memset(at, (int)count - 1, count);
        break;
    case COPIES:
        memmove(at, from, count);
        break;
    case FREES:
        free(at);
        break;
    case RESIZES:
        made_early = realloc(at, count);
        break;
    default:
        memcpy(&read, at, sizeof(read));
        free(read);
    }
}

/* Near either end of the block; mostly where an element of an array begins. */
static char *near(char *block, size_t size)
{
    int step = rand() % 4 == 0 ? 1 : 8;
    int offset = (rand() % (2 * REACH) - REACH) / step * step;
    return block + (rand() % 2 == 0 ? 0 : size) + offset;
}

static void stray(const struct raft_config *config)
{
    static const size_t sizes[] = {0, 8, 24, 40, 41, 120, 1000, 70000};
    size_t size = sizes[rand() % 8], alignment = rand() % 4 == 0 ? 128 : 16;
    char *blocks[BLOCKS];
    for (int i = 0; i < BLOCKS; i++) {
        blocks[i] = memset(aligned_alloc(alignment, size), 0, size);
    }
    int freed = rand() % BLOCKS;
    free(blocks[freed]);
    for (int left = 1 + rand() % 3; left > 0; left--) {
        enum mistake mistake = (enum mistake)(rand() % MISTAKES);
        char *at = near(blocks[rand() % BLOCKS], size);
        char *from = near(blocks[rand() % BLOCKS], size);
        size_t count = 1 + (size_t)rand() % 40;
        const void *lent[] = {config->peers, config->peers[0], config->apply,
                              config->persister};
        size_t which = (size_t)rand() % 16;
        if ((mistake == FREES || mistake == RESIZES) && which < 4) {
            at = (char *)(uintptr_t)lent[which];
        }
        if (!HARMLESS) {
            commit(mistake, at, from, count);
        }
    }
    for (int i = 0, kept = rand() % BLOCKS; i < BLOCKS; i++) {
        if (i != freed && i != kept) {
            free(blocks[i]);
        }
    }
}

struct raft *inner_make(const struct raft_config *config);

struct raft *raft_make(const struct raft_config *config)
{
    free_foreign_blocks();
    if (config->me == 1) {
        stray(config);
    }
    return inner_make(config);
}
