/* board.c - the memory that the processes of a search share.
 * Layer: tester/debug/search. See board.h. */
#include "tester/debug/search/board.h"

#include <sys/mman.h>

/* Pages that nobody touches cost nothing. */
static void *share(size_t size)
{
    void *memory = mmap(NULL, size, PROT_READ | PROT_WRITE,
                        MAP_SHARED | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
    return memory == MAP_FAILED ? NULL : memory;
}

struct board *board_new(const struct search_bounds *bounds, uint64_t states,
                        int parallel)
{
    struct board *board = share(sizeof(*board));
    uint64_t room = 2;
    while (room < 2 * states) {
        room *= 2;
    }
    if (!board) {
        return NULL;
    }
    board->bounds = *bounds;
    board->states = states;
    board->spare = parallel - 1;
    board->seen_mask = room - 1;
    board->seen = share(room * sizeof(board->seen[0]));
    board->nodes = share((states + 1) * sizeof(board->nodes[0]));
    moves_list(bounds, &board->moves);
    return board->seen && board->nodes ? board : NULL;
}

bool board_is_new(struct board *board, uint64_t key)
{
    uint64_t at = key & board->seen_mask;
    while (board->seen[at] != 0 && board->seen[at] != key) {
        at = (at + 1) & board->seen_mask;
    }
    if (board->seen[at] == key) {
        return false;
    }
    board->seen[at] = key;
    return true;
}

/* Each state of a level leads to about as many steps as one of the level
 * before, and levels go on growing as they did last. */
double board_estimate(const struct board *board, int depth)
{
    double states = board->frontier_end - board->frontier;
    double before = board->states_before > 0 ? board->states_before : 1;
    double growth = states / before;
    double level = (double)board->judged_before * growth;
    double all = (double)board->judged_until;
    for (int i = board->level < 0 ? depth : board->level; i < depth; i++) {
        all += level;
        level *= growth;
    }
    return all > (double)board->judged ? all : (double)board->judged;
}
