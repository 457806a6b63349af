/* persister.c - a copy keeps what was saved before it was made.
 * Layer: tests. */
#include <stdio.h>

#include "persister/store.h"

int main(void)
{
    struct persister *first = persister_new();
    persister_save_state(first, bytes_of_text("before"));
    struct persister *copy = persister_copy(first);
    persister_save_state(first, bytes_of_text("after"));
    struct bytes state = persister_state(copy);
    printf("saved %.*s\n", (int)state.size, (const char *)state.data);
    bytes_free(&state);
    persister_free(copy);
    persister_free(first);
    return 0;
}
