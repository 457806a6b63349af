/* senders.c - lists which server has sent which kind of request in a run.
 * Layer: tester/debug/shrink. See senders.h. */
#include "tester/debug/shrink/senders.h"

#include <string.h>

static void move_to_front(struct senders *senders, const struct sender *sender)
{
    struct sender *list = senders->list;
    size_t old = 0;
    while (old < senders->count &&
           (list[old].server != sender->server ||
            strcmp(list[old].method, sender->method) != 0)) {
        old++;
    }

    if (old == SENDERS_MAX) {
        old--;
    } else if (old == senders->count) {
        senders->count++;
    }
    memmove(list + 1, list, old * sizeof(*list));
    list[0] = *sender;
}

void senders_read(struct senders *senders, FILE *file)
{
    struct tape *tape = probed_tape(file);
    senders->count = 0;

    for (const struct event *event; tape && (event = tape_next(tape));) {
        if (event->kind != EVENT_RPC || event->rpc->what != LABRPC_DELIVERED ||
            (unsigned)event->rpc->from >= (unsigned)tape_head(tape)->servers) {
            continue;
        }

        const char *dot = strrchr(event->rpc->method, '.');
        struct sender sender = {.server = event->rpc->from, .last = event->at};
        snprintf(sender.method, sizeof(sender.method), "%s",
                 dot ? dot + 1 : event->rpc->method);
        move_to_front(senders, &sender);
    }
    tape_close(tape);
}
