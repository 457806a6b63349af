/* cluster.c - members and quorums: questions, and what is allowed.
 * Layer: traft. traft/README.md, "Configurations". */
#include "traft/cluster.h"

#include <inttypes.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/assert.h"
#include "base/bytes.h"

/* ---- Values --------------------------------------------------------------*/

static void *copy_array(const void *from, size_t count, size_t size)
{
    void *copy = count > 0 ? lab_xcalloc(count, size) : NULL;
    if (copy) {
        memcpy(copy, from, count * size);
    }
    return copy;
}

struct tr_cluster tr_cluster_copy(const struct tr_cluster *from)
{
    struct tr_cluster copy = *from;
    copy.members =
        copy_array(from->members, from->member_count, sizeof *from->members);
    copy.quorums =
        copy_array(from->quorums, from->quorum_count, sizeof *from->quorums);
    for (size_t i = 0; i < copy.member_count; i++) {
        char **address = &copy.members[i].address;
        *address = *address ? lab_xstrdup(*address) : NULL;
    }
    return copy;
}

void tr_cluster_release(struct tr_cluster *cluster)
{
    for (size_t i = 0; i < cluster->member_count; i++) {
        free(cluster->members[i].address);
    }
    free(cluster->members);
    free(cluster->quorums);
    *cluster = (struct tr_cluster){0};
}

static bool same_member(const struct tr_member *a, const struct tr_member *b)
{
    return a->id == b->id && a->position == b->position &&
           strcmp(a->address ? a->address : "", b->address ? b->address : "") ==
               0;
}

bool tr_cluster_equal(const struct tr_cluster *a, const struct tr_cluster *b)
{
    if (a->member_count != b->member_count ||
        a->quorum_count != b->quorum_count) {
        return false;
    }
    for (size_t i = 0; i < a->member_count; i++) {
        if (!same_member(&a->members[i], &b->members[i])) {
            return false;
        }
    }
    return a->quorum_count == 0 ||
           memcmp(a->quorums, b->quorums,
                  a->quorum_count * sizeof *a->quorums) == 0;
}

static int by_id(const void *a, const void *b)
{
    const struct tr_member *x = a, *y = b;
    return (x->id > y->id) - (x->id < y->id);
}

struct tr_cluster tr_cluster_of(const int64_t *ids, size_t count)
{
    LAB_ASSERT(count > 0 && count <= TR_MAJORITY_OF_MAX);
    struct tr_cluster cluster = {
        .members = lab_xcalloc(count, sizeof *cluster.members),
        .member_count = count,
    };
    for (size_t i = 0; i < count; i++) {
        cluster.members[i].id = ids[i];
    }
    qsort(cluster.members, count, sizeof *cluster.members, by_id);
    for (size_t i = 0; i < count; i++) {
        cluster.members[i].position = (int64_t)i;
    }
    tr_cluster_set_majorities(&cluster, (UINT64_C(1) << count) - 1);
    return cluster;
}

/* ---- Questions -----------------------------------------------------------*/

const struct tr_member *tr_cluster_find(const struct tr_cluster *cluster,
                                        int64_t id)
{
    for (size_t i = 0; i < cluster->member_count; i++) {
        if (cluster->members[i].id == id) {
            return &cluster->members[i];
        }
    }
    return NULL;
}

static uint64_t bit_of(const struct tr_member *member)
{
    return UINT64_C(1) << member->position;
}

uint64_t tr_cluster_bit(const struct tr_cluster *cluster, int64_t id)
{
    const struct tr_member *member = tr_cluster_find(cluster, id);
    return member ? bit_of(member) : 0;
}

uint64_t tr_cluster_voters(const struct tr_cluster *cluster)
{
    uint64_t voters = 0;
    for (size_t i = 0; i < cluster->quorum_count; i++) {
        voters |= cluster->quorums[i];
    }
    return voters;
}

bool tr_cluster_is_quorum(const struct tr_cluster *cluster, uint64_t set)
{
    for (size_t i = 0; i < cluster->quorum_count; i++) {
        if ((set & cluster->quorums[i]) == cluster->quorums[i]) {
            return true;
        }
    }
    return false;
}

bool tr_cluster_has_majorities(const struct tr_cluster *cluster)
{
    int count = __builtin_popcountll(tr_cluster_voters(cluster));
    int majority = count / 2 + 1;
    size_t all = 1;
    if (count == 0 || count > TR_MAJORITY_OF_MAX) {
        return false;
    }
    for (int i = 0; i < majority; i++) {
        all = all * (size_t)(count - i) / (size_t)(i + 1);
    }
    for (size_t i = 0; i < cluster->quorum_count; i++) {
        const uint64_t *quorum = &cluster->quorums[i];
        if (__builtin_popcountll(*quorum) != majority ||
            (i > 0 && quorum[0] <= quorum[-1])) {
            return false;
        }
    }
    return cluster->quorum_count == all;
}

/* ---- What is allowed -----------------------------------------------------*/

__attribute__((format(printf, 2, 3))) static bool
refuse(char reason[TR_REASON_SIZE], const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(reason, TR_REASON_SIZE, format, arguments);
    va_end(arguments);
    return false;
}

/* A quorum as ids: "{1 2 3}"; one that is too long ends in "...". */
struct set_text {
    char at[64];
};

static struct set_text set_text(const struct tr_cluster *cluster, uint64_t set)
{
    struct set_text text = {"{"};
    size_t used = 1;
    for (size_t i = 0; i < cluster->member_count; i++) {
        const struct tr_member *member = &cluster->members[i];
        if ((set & bit_of(member)) == 0) {
            continue;
        }
        if (used > sizeof text.at - 26) {
            used += (size_t)sprintf(text.at + used, " ...");
            break;
        }
        used += (size_t)sprintf(text.at + used, "%s%" PRId64,
                                used > 1 ? " " : "", member->id);
    }
    strcpy(text.at + used, "}");
    return text;
}

static bool check_members(const struct tr_cluster *cluster,
                          char reason[TR_REASON_SIZE])
{
    uint64_t positions = 0;
    if (cluster->member_count < 1 || cluster->member_count > TR_MEMBERS_MAX) {
        return refuse(reason, "it has %zu members; 1 to %d are possible",
                      cluster->member_count, TR_MEMBERS_MAX);
    }
    for (size_t i = 0; i < cluster->member_count; i++) {
        const struct tr_member *member = &cluster->members[i];
        if (i > 0 && member[-1].id >= member->id) {
            return refuse(reason,
                          "member %" PRId64 " comes after %" PRId64
                          "; list each once, by ascending id",
                          member->id, member[-1].id);
        }
        if (member->position < 0 || member->position >= TR_MEMBERS_MAX) {
            return refuse(reason,
                          "member %" PRId64 " has position %" PRId64
                          "; 0 to %d are possible",
                          member->id, member->position, TR_MEMBERS_MAX - 1);
        }
        if (positions & bit_of(member)) {
            return refuse(reason,
                          "member %" PRId64 " has position %" PRId64
                          ", as another member",
                          member->id, member->position);
        }
        positions |= bit_of(member);
    }
    return true;
}

static bool check_quorum(const struct tr_cluster *cluster, size_t i,
                         char reason[TR_REASON_SIZE])
{
    uint64_t q = cluster->quorums[i];
    for (size_t j = 0; j < i; j++) {
        uint64_t p = cluster->quorums[j], both = p & q;
        if (both != 0 && both != p && both != q) {
            continue;
        }
        return refuse(reason, "quorum %s %s %s",
                      set_text(cluster, both == q ? q : p).at,
                      both == 0 ? "has no member in common with"
                                : "is within, or the same as,",
                      set_text(cluster, both == q ? p : q).at);
    }
    return true;
}

bool tr_cluster_check(const struct tr_cluster *cluster,
                      char reason[TR_REASON_SIZE])
{
    if (!check_members(cluster, reason)) {
        return false;
    }
    if (cluster->quorum_count < 1 || cluster->quorum_count > TR_QUORUMS_MAX) {
        return refuse(reason, "it has %zu quorums; 1 to %d are possible",
                      cluster->quorum_count, TR_QUORUMS_MAX);
    }
    uint64_t positions = 0;
    for (size_t i = 0; i < cluster->member_count; i++) {
        positions |= bit_of(&cluster->members[i]);
    }
    for (size_t i = 0; i < cluster->quorum_count; i++) {
        uint64_t q = cluster->quorums[i];
        if (q == 0 || (q & ~positions) != 0) {
            return refuse(reason, "quorum %zu of the list %s", i + 1,
                          q == 0 ? "is empty"
                                 : "has a position that no member has");
        }
    }
    for (size_t i = 0; i < cluster->quorum_count; i++) {
        if (!check_quorum(cluster, i, reason)) {
            return false;
        }
    }
    return true;
}

/* Masks of both are compared: a position must mean the same member in both. */
static bool check_positions(const struct tr_cluster *now,
                            const struct tr_cluster *next,
                            char reason[TR_REASON_SIZE])
{
    for (size_t i = 0; i < now->member_count; i++) {
        const struct tr_member *a = &now->members[i];
        for (size_t j = 0; j < next->member_count; j++) {
            const struct tr_member *b = &next->members[j];
            if (a->id == b->id && a->position != b->position) {
                return refuse(reason,
                              "member %" PRId64 " has position %" PRId64
                              " and must keep it",
                              a->id, a->position);
            }
            if (a->id != b->id && a->position == b->position) {
                return refuse(reason,
                              "member %" PRId64 " cannot have position %" PRId64
                              " yet: member %" PRId64
                              " has it; remove that one first",
                              b->id, b->position, a->id);
            }
        }
    }
    return true;
}

bool tr_cluster_may_follow(const struct tr_cluster *now,
                           const struct tr_cluster *next,
                           char reason[TR_REASON_SIZE])
{
    if (!check_positions(now, next, reason)) {
        return false;
    }
    for (size_t i = 0; i < now->quorum_count; i++) {
        for (size_t j = 0; j < next->quorum_count; j++) {
            if ((now->quorums[i] & next->quorums[j]) == 0) {
                return refuse(reason,
                              "quorum %s of now and %s of the next "
                              "configuration have no member in common: put a "
                              "configuration between them",
                              set_text(now, now->quorums[i]).at,
                              set_text(next, next->quorums[j]).at);
            }
        }
    }
    return true;
}

/* ---- Making quorums ------------------------------------------------------*/

/* Return the next greater number with as many bits set (Gosper). */
static uint64_t next_choice(uint64_t x)
{
    uint64_t lowest = x & -x, ripple = x + lowest;
    return ripple | ((x ^ ripple) / lowest >> 2);
}

/* Put the bits of choice, in order, where mask has ones. */
static uint64_t spread(uint64_t choice, uint64_t mask)
{
    uint64_t set = 0;
    for (; choice != 0; choice >>= 1, mask &= mask - 1) {
        set |= choice & 1 ? mask & -mask : 0;
    }
    return set;
}

static void take_quorums(struct tr_cluster *cluster, uint64_t *quorums,
                         size_t count)
{
    free(cluster->quorums);
    cluster->quorums = lab_xrealloc(quorums, count * sizeof *quorums);
    cluster->quorum_count = count;
}

bool tr_cluster_set_majorities(struct tr_cluster *cluster, uint64_t voters)
{
    int all = __builtin_popcountll(voters);
    if (all < 1 || all > TR_MAJORITY_OF_MAX) {
        return false;
    }
    uint64_t *quorums = lab_xcalloc(TR_QUORUMS_MAX, sizeof *quorums);
    size_t count = 0;
    uint64_t choice = (UINT64_C(1) << (all / 2 + 1)) - 1;
    for (; choice < UINT64_C(1) << all; choice = next_choice(choice)) {
        quorums[count++] = spread(choice, voters);
    }
    take_quorums(cluster, quorums, count);
    return true;
}

static int by_size(const void *a, const void *b)
{
    uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;
    int size = __builtin_popcountll(x) - __builtin_popcountll(y);
    return size != 0 ? size : (x > y) - (x < y);
}

static bool contains_any(uint64_t set, const uint64_t *of, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if ((set & of[i]) == of[i]) {
            return true;
        }
    }
    return false;
}

bool tr_cluster_set_joint(struct tr_cluster *cluster,
                          const struct tr_cluster *a,
                          const struct tr_cluster *b)
{
    size_t count = a->quorum_count * b->quorum_count, kept = 0;
    if (count < 1 || count > 16 * TR_QUORUMS_MAX) {
        return false;
    }
    uint64_t *sets = lab_xcalloc(count, sizeof *sets);
    for (size_t i = 0; i < count; i++) {
        sets[i] =
            a->quorums[i / b->quorum_count] | b->quorums[i % b->quorum_count];
    }
    qsort(sets, count, sizeof *sets, by_size);
    for (size_t i = 0; i < count && kept <= TR_QUORUMS_MAX; i++) {
        if (!contains_any(sets[i], sets, kept)) {
            sets[kept++] = sets[i];
        }
    }
    if (kept > TR_QUORUMS_MAX) {
        free(sets);
        return false;
    }
    take_quorums(cluster, sets, kept);
    return true;
}
