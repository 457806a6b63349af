/* senders.c - lists which server has sent which kind of request in a run.
 * Layer: tester/debug/shrink. See senders.h. */
#include "tester/debug/shrink/senders.h"

#include <string.h>

#include "tester/cluster/harness/message_faults.h"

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

size_t senders_first_order(FILE *file, size_t nth,
                           uint8_t order[LIKE_SERVERS_MAX])
{
    enum { METHODS = 8, START_MS = 150 };
    struct {
        uint32_t name;
        uint8_t order[LIKE_SERVERS_MAX];
        size_t count;
    } methods[METHODS] = {{0}};
    size_t known = 0;
    struct tape *tape = probed_tape(file);
    for (const struct event *event;
         tape && (event = tape_next(tape)) && event->at < START_MS * SIM_MS;) {
        if (event->kind != EVENT_RPC || event->rpc->what != LABRPC_DELIVERED ||
            (unsigned)event->rpc->from >= (unsigned)tape_head(tape)->servers ||
            event->rpc->from >= LIKE_SERVERS_MAX) {
            continue;
        }
        size_t i = 0;
        while (i < known && methods[i].name != rule_name(event->rpc->method)) {
            i++;
        }
        if (i < METHODS &&
            !memchr(methods[i].order, event->rpc->from, methods[i].count)) {
            known += i == known;
            methods[i].name = rule_name(event->rpc->method);
            methods[i].order[methods[i].count++] = (uint8_t)event->rpc->from;
        }
    }
    tape_close(tape);
    if (nth >= known) {
        return 0;
    }
    memcpy(order, methods[known - 1 - nth].order, LIKE_SERVERS_MAX);
    return methods[known - 1 - nth].count;
}
