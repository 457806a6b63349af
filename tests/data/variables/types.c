/* types.c - members whose values a table of variables could get wrong. The
 * comments with an arrow are its rows: tests/e2e/variables.sh. */
#include <stdbool.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

struct peer {
    uint64_t next_index;
};
struct queue {
    int *items;
};
enum __attribute__((packed)) vote { NOBODY = -1, FIRST };
enum wide { LOW = 1, HIGH = (1ULL << 32) + 2 };

struct {
    struct peer *peers[3];   /* => peers[]->next_index = - 10 20 */
    struct peer *middle[3];  /* => middle[]->next_index = 1 - 3 */
    struct peer *sparse[99]; /* => sparse[]->next_index = [50]: 5 6 */
    struct queue queues[3];  /* => queues[].items[] = [0]: 0 [2]: 0 4 */
    uint8_t granted[16];     /* => granted = {0 1 1 0*13} */
    uint8_t next[3];         /* => next = {65 0 7} */
    uint8_t *letters;        /* => letters = {65 66} */
    int8_t voted[3];         /* => voted = {-1 2 0} */
    char flags[16];          /* => flags = {0 0 1 0*13} */
    char name[16];           /* => name = "ab" */
    bool *votes;             /* => votes[] = false false true */
    size_t votes_count;      /* => votes_count = 1 */
    enum vote vote;          /* => vote = NOBODY */
    enum vote unnamed;       /* => unnamed = -2 */
    enum vote narrow : 2;    /* => narrow = NOBODY */
    enum wide high;          /* => high = HIGH */
    enum wide two;           /* => two = 2 */
    float _Complex left_out;
} shown;

static struct peer *peer(uint64_t next_index)
{
    struct peer *made = malloc(sizeof(*made));
    made->next_index = next_index;
    return made;
}

void probe(void)
{
    shown.peers[1] = peer(10), shown.peers[2] = peer(20);
    shown.middle[0] = peer(1), shown.middle[2] = peer(3);
    shown.sparse[50] = peer(5), shown.sparse[51] = peer(6);
    shown.queues[0].items = calloc(1, sizeof(int));
    shown.queues[2].items = calloc(2, sizeof(int));
    shown.queues[2].items[1] = 4;
    shown.granted[1] = shown.granted[2] = 1;
    shown.next[0] = 65, shown.next[2] = 7;
    shown.letters = malloc(2);
    shown.letters[0] = 65, shown.letters[1] = 66;
    shown.voted[0] = -1, shown.voted[1] = 2;
    shown.flags[2] = 1;
    memcpy(shown.name, "ab\0longer", 9);
    shown.votes = calloc(3, sizeof(bool));
    shown.votes[2] = true;
    shown.votes_count = 1;
    shown.vote = shown.narrow = NOBODY;
    shown.unnamed = -2;
    shown.high = HIGH, shown.two = 2;
}
