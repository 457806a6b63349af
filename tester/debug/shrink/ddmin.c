/* ddmin.c - leaves out of a list all that it can do without.
 * Layer: tester/debug/shrink. See ddmin.h. */
#include "tester/debug/shrink/ddmin.h"

struct sweep {
    struct ddmin_list list;
    size_t chunk;
    size_t end; /* chunks are numbered from here to the front */
};

static size_t border(const struct sweep *sweep, size_t chunks)
{
    size_t behind = chunks * sweep->chunk;
    return behind < sweep->end ? sweep->end - behind : 0;
}

static bool leaves_enough(void *context, size_t number)
{
    const struct sweep *sweep = context;
    size_t size = border(sweep, number) - border(sweep, number + 1);
    return *sweep->list.count >= size + sweep->list.least;
}

static void remove_chunk(void *context, size_t number)
{
    const struct sweep *sweep = context;
    sweep->list.remove(sweep->list.subject.state, border(sweep, number + 1),
                       border(sweep, number));
}

bool ddmin(struct prober *prober, struct ddmin_list list)
{
    size_t chunk = *list.count;
    while (*list.count > list.least && !prober_spent(prober)) {
        chunk = ((chunk < *list.count ? chunk : *list.count) + 1) / 2;
        struct sweep sweep = {list, chunk, *list.count};
        struct changes chunks = {0, (sweep.end + chunk - 1) / chunk, &sweep,
                                 remove_chunk, leaves_enough};
        while (probe_changes(prober, list.subject, &chunks)) {
            chunks.first++;
        }
        if (chunk == 1 && *list.count == sweep.end) {
            return !prober_spent(prober);
        }
    }
    return *list.count <= list.least;
}
