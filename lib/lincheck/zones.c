/* zones.c - registers whose values are written once, decided without a search.
 * Layer: lincheck. Gibbons and Korach, "Testing shared memories" (1997).
 *
 * A value that is written once is the state during one interval. Let f be the
 * first return of the operations with that value, its write and its reads, and
 * s their last call.
 *
 * - f < s, a forward zone: one operation has its point before f, one after s,
 * so the value is the state from f to s.
 * - s < f, a backward zone: at each moment from s to f all of the operations
 * are pending, and can have their points there, one after the other.
 *
 *     write 1 |-----|                      |--| write 2
 *     read 1           |----|               |----| read 2
 *                   f  s                     s f
 *
 * A history is linearizable if and only if
 *
 * 1. no read returns before its write is called,
 * 2. forward zones do not overlap, and
 * 3. no backward zone lies within a forward one.
 *
 * These are necessary: in 2 there would be two states at a time. In 3 one of
 * the operations has its point before the end of the forward zone, one after
 * its beginning, so their interval would meet it. They suffice: each operation
 * of a forward zone has its point in the zone, as early as possible, first the
 * write, as it is called before f by 1. Those of a backward zone have theirs at
 * s, or if that is within a forward zone, at the end of it, which is before f
 * by 3. */
#include "lincheck/zones.h"

#include <stdlib.h>

#include "base/assert.h"
#include "lincheck/model.h"
#include "lincheck/numbering.h"

/* The operations with one value. Events count from 1; at 0 the initial value is
 * written. */
struct cluster {
    uint32_t write; /* item; PARTITION_NONE: none, or the initial value */
    uint32_t write_call;
    uint32_t first_return, last_call; /* f and s */
    uint32_t last_return; /* of the complete ones; 0: there are none */
};

struct zones {
    const struct partition *part;
    struct lin_history *history;
    struct numbering states;
    struct cluster *clusters;
    uint32_t *cluster_of;     /* item -> cluster */
    uint32_t *call;           /* item -> event of its call; 0: it has none */
    struct cluster **forward; /* by time */
    uint32_t forward_count;
    uint32_t violated; /* the earliest return after which some rule is broken */
};

static uint32_t later(uint32_t a, uint32_t b)
{
    return a > b ? a : b;
}

/* ---- Clusters ------------------------------------------------------------*/

/* Add an item to the cluster of its value. Return false if this is no such
 * register. */
static bool add_item(struct zones *z, uint32_t number, uint32_t call)
{
    const struct partition_item *item = &z->part->items[number];
    const struct lin_op *op = &z->history->ops[item->op];
    const struct lin_model *model = z->history->model;
    uint32_t state = item->pure ? model->needs(z->history->values, op)
                                : model->leaves(z->history->values, op);
    if (state == LIN_UNSURE || state == LIN_ANY || item->pure == item->blind) {
        return false;
    }
    uint32_t known = z->states.count;
    uint32_t at = numbering_add(&z->states, state);
    struct cluster *cluster = &z->clusters[at];
    if (at == known) {
        *cluster = (struct cluster){PARTITION_NONE, PARTITION_NONE,
                                    PARTITION_NONE, 0, 0};
    }
    if (item->blind) {
        if (cluster->write != PARTITION_NONE || cluster->write_call == 0) {
            return false;
        }
        cluster->write = number;
        cluster->write_call = call;
    }
    z->cluster_of[number] = at;
    z->call[number] = call;
    cluster->last_call = later(cluster->last_call, call);
    if (item->ret != PARTITION_NONE) {
        uint32_t ret = item->ret + 1;
        cluster->last_return = later(cluster->last_return, ret);
        cluster->first_return =
            ret < cluster->first_return ? ret : cluster->first_return;
    }
    return true;
}

static bool find_clusters(struct zones *z)
{
    const struct partition *part = z->part;
    numbering_add(&z->states, z->part->initial);
    z->clusters[0] = (struct cluster){.write = PARTITION_NONE};
    for (uint32_t e = 0; e < part->event_count; e++) {
        if (!part->events[e].is_end &&
            !add_item(z, part->events[e].item, e + 1)) {
            return false;
        }
    }
    return true;
}

/* ---- Rules ---------------------------------------------------------------*/

static int by_first_return(const void *left, const void *right)
{
    const struct cluster *const *a = left, *const *b = right;
    return (*a)->first_return < (*b)->first_return ? -1 : 1;
}

/* A rule is broken, at the latest after this return. */
static void violate(struct zones *z, uint32_t ret)
{
    z->violated = ret < z->violated ? ret : z->violated;
}

/* Return the last forward zone that begins before this event, or NULL. */
static const struct cluster *zone_before(const struct zones *z, uint32_t event)
{
    uint32_t low = 0, high = z->forward_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        if (z->forward[middle]->first_return < event) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low > 0 ? z->forward[low - 1] : NULL;
}

static void check_rules(struct zones *z)
{
    for (uint32_t i = 0; i < z->states.count; i++) {
        struct cluster *cluster = &z->clusters[i];
        if (cluster->last_return > 0 &&
            cluster->write_call > cluster->first_return) {
            violate(z, cluster->first_return);
        }
        if (cluster->last_return > 0 &&
            cluster->first_return < cluster->last_call) {
            z->forward[z->forward_count++] = cluster;
        }
    }
    qsort(z->forward, z->forward_count, sizeof(struct cluster *),
          by_first_return);
    for (uint32_t i = 1; i < z->forward_count; i++) {
        const struct cluster *a = z->forward[i - 1], *b = z->forward[i];
        if (b->first_return < a->last_call) {
            violate(z, later(a->last_return, b->last_return));
        }
    }
    for (uint32_t i = 0; i < z->states.count; i++) {
        const struct cluster *inner = &z->clusters[i];
        if (inner->last_return == 0 || inner->first_return < inner->last_call) {
            continue;
        }
        const struct cluster *outer = zone_before(z, inner->last_call);
        if (outer && inner->first_return < outer->last_call) {
            violate(z, later(outer->last_return, inner->last_return));
        }
    }
}

/* ---- The order -----------------------------------------------------------*/

struct point {
    uint32_t at;
    uint32_t group; /* 0: of a forward zone, which comes first; else cluster + 1
                     */
    uint32_t item;
    bool is_read;
};

static int by_point(const void *left, const void *right)
{
    const struct point *a = left, *b = right;
    if (a->at != b->at) {
        return a->at < b->at ? -1 : 1;
    }
    if (a->group != b->group) {
        return a->group < b->group ? -1 : 1;
    }
    if (a->is_read != b->is_read) {
        return a->is_read ? 1 : -1;
    }
    return a->item < b->item ? -1 : 1;
}

static struct point point_of(const struct zones *z, uint32_t item)
{
    const struct cluster *cluster = &z->clusters[z->cluster_of[item]];
    struct point point = {.item = item, .is_read = z->part->items[item].pure};
    if (cluster->first_return < cluster->last_call) {
        point.at = later(z->call[item], cluster->first_return);
        return point;
    }
    const struct cluster *outer = zone_before(z, cluster->last_call);
    point.at = cluster->last_call;
    if (outer && outer->last_call > point.at) {
        point.at = outer->last_call;
    }
    point.group = z->cluster_of[item] + 1;
    return point;
}

static void order_items(const struct zones *z, struct search_result *result)
{
    size_t most = (size_t)z->part->item_count + 1, count = 0;
    struct point *points = lab_xcalloc(most, sizeof(*points));
    for (uint32_t i = 0; i < z->part->item_count; i++) {
        /* An open write that nobody reads need not take effect. */
        if (z->call[i] > 0 && z->clusters[z->cluster_of[i]].last_return > 0) {
            points[count++] = point_of(z, i);
        }
    }
    qsort(points, count, sizeof(*points), by_point);
    result->order = lab_xcalloc(most, sizeof(*result->order));
    result->order_count = count;
    for (size_t i = 0; i < count; i++) {
        result->order[i] = points[i].item;
    }
    free(points);
}

/* ---- All -----------------------------------------------------------------*/

static void decide(struct zones *z, struct search_result *result)
{
    check_rules(z);
    if (z->violated == PARTITION_NONE) {
        *result = (struct search_result){.verdict = LIN_LINEARIZABLE,
                                         .blocked = PARTITION_NONE};
        order_items(z, result);
        return;
    }
    *result = (struct search_result){
        .verdict = LIN_NOT_LINEARIZABLE,
        .blocked = z->part->events[z->violated - 1].item,
        .is_bound = true,
    };
}

bool zones_run(const struct partition *part, struct lin_history *history,
               struct search_result *result)
{
    if (!history->model->needs || part->key_count > 1) {
        return false;
    }
    size_t count = (size_t)part->item_count + 2;
    struct zones z = {
        .part = part,
        .history = history,
        .clusters = lab_xcalloc(count, sizeof(*z.clusters)),
        .cluster_of = lab_xcalloc(count, sizeof(*z.cluster_of)),
        .call = lab_xcalloc(count, sizeof(*z.call)),
        .forward = lab_xcalloc(count, sizeof(struct cluster *)),
        .violated = PARTITION_NONE,
    };
    numbering_init(&z.states, count);
    bool applies = find_clusters(&z);
    if (applies) {
        decide(&z, result);
    }
    numbering_release(&z.states);
    free(z.clusters);
    free(z.cluster_of);
    free(z.call);
    free(z.forward);
    return applies;
}
