/* shadow.c - finds the variables of a server that have changed.
 * Layer: tester/debug/variables. See shadow.h. */
#include "tester/debug/variables/shadow.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/probe.h"
#include "tester/cluster/harness/test.h"
#include "tester/debug/variables/emit.h"
#include "tester/debug/variables/leaf_value.h"

enum {
    DEPTH_MAX = 7, /* a rank has a byte for the root, and one for each level */
    ELEMENTS_MAX = 1 << 20,
    SHORT = 16, /* elements; a longer array may have spare ones at its end */
    BUCKETS = 1 << 12,
    ROOTS = LAYOUT_ROOTS + LAYOUT_GLOBALS,
};

/* One leaf of one element. */
struct cell {
    struct value value;
    struct region *region; /* that a link leads to */
};

/* An array of some shape, or a single struct. */
struct region {
    const struct shape *shape;
    char *prefix; /* of the names of its leaves */
    uint32_t *names;
    uint64_t rank;
    uint32_t indexes[JOURNAL_INDEXES_MAX]; /* the last may be an element's */
    int index_count, depth, server;
    bool is_array;

    const char *at;
    size_t count; /* elements that are compared with the copy */
    size_t shown; /* the first ones of these, which have cells */
    char *copy;
    struct cell *cells;
    struct region **bucket, *next; /* regions of the same block are in one */
};

/* Where the elements of a region are now. */
struct span {
    const char *at;
    size_t count;
    bool is_exact; /* none of them is spare */
    const char *block;
};

/* What to look at: the leaves that overlap these bytes. */
struct focus {
    uintptr_t from, to;
};
static const struct focus everything = {0, UINTPTR_MAX};

static struct {
    const struct layout *layout;
    void (*changed)(const struct change *change);
    struct region *(*roots)[ROOTS];
    struct region **buckets;
    bool thorough;
} shadow;

void shadow_begin(const struct layout *layout,
                  void (*changed)(const struct change *change))
{
    shadow.layout = layout;
    shadow.changed = changed;
    shadow.roots = lab_xcalloc(LAB_SERVERS_MAX, sizeof(*shadow.roots));
    shadow.buckets = lab_xcalloc(BUCKETS, sizeof(struct region *));
}

/* ---- Regions by address --------------------------------------------------*/

static struct region **bucket_of(const char *block)
{
    uint64_t hash = (uintptr_t)block * UINT64_C(0x9e3779b97f4a7c15);
    return &shadow.buckets[(hash >> 32) % BUCKETS];
}

static void move_to_bucket(struct region *region, struct region **bucket)
{
    if (region->bucket == bucket) {
        return;
    }
    if (region->bucket) {
        struct region **link = region->bucket;
        while (*link != region) {
            link = &(*link)->next;
        }
        *link = region->next;
    }
    region->bucket = bucket;
    if (bucket) {
        region->next = *bucket;
        *bucket = region;
    }
}

static bool overlaps(struct focus focus, const char *at, size_t size)
{
    return (uintptr_t)at < focus.to && (uintptr_t)at + size > focus.from;
}

/* Does another region show this element already? That ends cycles, too. */
static bool is_shown_elsewhere(struct span span, const struct shape *shape,
                               const struct region *own)
{
    struct focus first = {(uintptr_t)span.at, (uintptr_t)span.at + 1};
    if (span.count == 0 || (own && own->at == span.at)) {
        return false;
    }
    for (struct region *at = *bucket_of(span.block); at; at = at->next) {
        if (at != own && at->shape == shape &&
            overlaps(first, at->at, at->count * shape->size)) {
            return true;
        }
    }
    return false;
}

/* ---- Cells ---------------------------------------------------------------*/

static const struct leaf *leaf_of(const struct region *region, size_t number)
{
    return &shadow.layout->leaves[region->shape->first_leaf + number];
}

static uint64_t rank_of(const struct region *region, size_t leaf)
{
    return region->rank | (uint64_t)(leaf + 1) << 8 * (6 - region->depth);
}

/* Freed by the caller. */
static char *name_of(const struct region *region, size_t leaf, const char *end)
{
    char name[JOURNAL_TEXT_MAX];
    const char *prefix = region->prefix, *own = leaf_of(region, leaf)->name;
    size_t length = strlen(prefix);
    bool is_joined = length == 0 || own[0] == '\0' || prefix[length - 1] == '>';
    snprintf(name, sizeof(name), "%s%s%s%s", prefix, is_joined ? "" : ".", own,
             end);
    return lab_xstrdup(name);
}

static void set_value(struct region *region, size_t element, size_t leaf,
                      struct value value)
{
    struct cell *cell = &region->cells[element * region->shape->leaf_count];
    if (value_equal(cell[leaf].value, value)) {
        return;
    }
    cell[leaf].value = value;
    if (region->names[leaf] == 0) {
        char *name = name_of(region, leaf, "");
        region->names[leaf] =
            emit_name(name, rank_of(region, leaf), region->index_count);
        free(name);
    }
    if (region->is_array) {
        region->indexes[region->index_count - 1] = (uint32_t)element;
    }
    shadow.changed(&(struct change){region->server, region->names[leaf],
                                    region->indexes, region->index_count,
                                    value});
}

static void drop(struct region **slot);

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void show(struct region *region, size_t count)
{
    size_t width = region->shape->leaf_count;
    if (count == region->shown) {
        return;
    }
    for (size_t i = count * width; i < region->shown * width; i++) {
        set_value(region, i / width, i % width, (struct value){VALUE_NONE, 0});
        drop(&region->cells[i].region);
    }
    region->cells =
        lab_xrealloc(region->cells, (count * width + 1) * sizeof(struct cell));
    for (size_t i = region->shown * width; i < count * width; i++) {
        region->cells[i] = (struct cell){.region = NULL};
    }
    region->shown = count;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void drop(struct region **slot)
{
    struct region *region = *slot;
    if (region) {
        show(region, 0);
        move_to_bucket(region, NULL);
        free(region->prefix);
        free(region->names);
        free(region->copy);
        free(region->cells);
        free(region);
        *slot = NULL;
    }
}

/* Takes over the prefix. */
static struct region *region_new(uint32_t shape, char *prefix, uint64_t rank,
                                 int server)
{
    struct region *region = lab_xcalloc(1, sizeof(*region));
    region->shape = &shadow.layout->shapes[shape];
    region->prefix = prefix;
    region->names =
        lab_xcalloc(region->shape->leaf_count + 1, sizeof(*region->names));
    region->rank = rank;
    region->server = server;
    return region;
}

static struct region *child_new(const struct region *parent, size_t element,
                                size_t leaf, bool is_array)
{
    struct region *child =
        region_new(leaf_of(parent, leaf)->target,
                   name_of(parent, leaf, is_array ? "[]" : "->"),
                   rank_of(parent, leaf), parent->server);
    memcpy(child->indexes, parent->indexes, sizeof(child->indexes));
    if (parent->is_array) {
        child->indexes[parent->index_count - 1] = (uint32_t)element;
    }
    child->index_count = parent->index_count + is_array;
    child->depth = parent->depth + 1;
    child->is_array = is_array;
    return child;
}

/* ---- Comparing -----------------------------------------------------------*/

static void refresh(struct region *region, struct span span,
                    struct focus focus);

/* Is this the result of new[] for a class with a destructor? Its block then
 * begins with a cookie that ends with the count (Itanium C++ ABI, 2.7). */
static bool has_cookie(const char *at, const struct sim_extent *extent,
                       size_t size)
{
    size_t count, before = (uintptr_t)at - (uintptr_t)extent->block;
    if (extent->where != SIM_IN_BLOCK || before < sizeof(count) ||
        (before & (before - 1)) != 0 ||
        (before > sizeof(count) && size % before != 0)) {
        return false;
    }
    memcpy(&count, at - sizeof(count), sizeof(count));
    return extent->room % size == 0 && extent->room / size == count;
}

/* Does a pointer lead to as many elements as the rest of its block holds? */
static bool fills_block(const struct leaf *leaf, const char *at,
                        const struct sim_extent *extent)
{
    const struct shape *shape = &shadow.layout->shapes[leaf->target];
    if (leaf->is_single || shape->is_flexible) {
        return false;
    }
    return at == extent->block
               ? !shape->is_polymorphic && extent->room % shape->size == 0
               : has_cookie(at, extent, shape->size);
}

/* The elements to which a link leads. */
static struct span span_of(const struct leaf *leaf, const char *here,
                           struct sim_extent *extent, int server)
{
    const struct shape *shape = &shadow.layout->shapes[leaf->target];
    struct span span = {.at = here,
                        .is_exact = leaf->kind == LEAF_LIST ||
                                    leaf->kind == LEAF_VECTOR};
    size_t most = leaf->count > 0 ? leaf->count : SIZE_MAX;
    if (leaf->kind != LEAF_ARRAY) {
        memcpy(&span.at, here, sizeof(span.at));
    }
    *extent = sim_probe_extent(span.at, server);
    if (leaf->kind == LEAF_LIST) {
        memcpy(&most, here + sizeof(span.at), sizeof(most));
    } else if (leaf->kind == LEAF_VECTOR) {
        memcpy(&most, here + sizeof(span.at), sizeof(most));
        most = (most - (uintptr_t)span.at) / shape->size;
    } else if (leaf->kind == LEAF_POINTER &&
               !fills_block(leaf, span.at, extent)) {
        most = 1;
    }
    span.block = extent->block;
    span.count = extent->room / shape->size;
    span.count = span.count < most ? span.count : most;
    span.count = span.count < ELEMENTS_MAX ? span.count : ELEMENTS_MAX;
    return span;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void follow(struct region *region, size_t element, size_t number,
                   struct focus focus)
{
    const struct leaf *leaf = leaf_of(region, number);
    const struct shape *shape = &shadow.layout->shapes[leaf->target];
    const char *here =
        region->at + element * region->shape->size + leaf->offset;
    struct region **child =
        &region->cells[element * region->shape->leaf_count + number].region;
    struct sim_extent extent;
    struct span span = span_of(leaf, here, &extent, region->server);
    bool is_freed = extent.where == SIM_IN_FREED;
    if (is_freed && focus.from > 0 && *child && (*child)->at == span.at) {
        return; /* the result of realloc() is about to be stored */
    }
    bool is_array = leaf->kind != LEAF_POINTER || span.count > 1 ||
                    shape->leaf_count == 0 ||
                    shadow.layout->leaves[shape->first_leaf].name[0] == '\0';
    bool is_alias =
        leaf->kind == LEAF_POINTER && is_shown_elsewhere(span, shape, *child);
    /* The nodes of a queue come and go, and would crowd out all else. */
    bool is_chain = shape->is_node && !is_array && span.count > 0 && !is_alias;
    const char *state = is_freed ? "(freed)" : is_chain ? "(linked)" : NULL;
    set_value(region, element, number,
              state ? (struct value){VALUE_TEXT, emit_text(state)}
                    : (struct value){VALUE_NONE, 0});
    bool is_hidden = span.count == 0 || is_alias || is_chain ||
                     region->depth + 1 == DEPTH_MAX ||
                     region->index_count + is_array > JOURNAL_INDEXES_MAX;
    if (is_hidden || (*child && (*child)->is_array != is_array)) {
        drop(child);
    }
    if (!is_hidden) {
        *child = *child ? *child : child_new(region, element, number, is_array);
        bool has_moved = (*child)->at != span.at;
        refresh(*child, span, has_moved ? everything : focus);
    }
}

/* For a leaf within optionals, in the element at this address: do they all have
 * a value, and is the flag of one in focus? */
struct presence {
    bool exists, may_have_changed;
};

static struct presence presence_of(const struct leaf *leaf, const char *at,
                                   struct focus focus)
{
    struct presence presence = {true, false};
    while (leaf->flag != 0) {
        leaf = &shadow.layout->leaves[leaf->flag - 1];
        presence.exists &= at[leaf->offset] == 1;
        presence.may_have_changed |= overlaps(focus, at + leaf->offset, 1);
    }
    return presence;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void compare(struct region *region, size_t element, struct focus focus,
                    bool is_new)
{
    const struct shape *shape = region->shape;
    const char *at = region->at + element * shape->size;
    char *copy = region->copy + element * shape->size;
    bool follows = shadow.thorough || region->shown <= SHORT;
    bool is_same = !is_new && memcmp(at, copy, shape->size) == 0;
    if (is_same && !follows && !shape->has_links) {
        return;
    }
    for (size_t i = 0; i < shape->leaf_count; i++) {
        const struct leaf *leaf = leaf_of(region, i);
        const char *here = at + leaf->offset;
        struct presence presence = presence_of(leaf, at, focus);
        bool is_fresh = is_new || presence.may_have_changed;
        if (!is_fresh && !overlaps(focus, here, leaf->size + !leaf->size)) {
            continue;
        }
        if (!presence.exists) {
            set_value(region, element, i, (struct value){VALUE_NONE, 0});
            drop(&region->cells[element * shape->leaf_count + i].region);
        } else if (leaf_is_link(leaf)) {
            follow(region, element, i, is_fresh ? everything : focus);
        } else if (is_fresh || (follows && leaf_is_indirect(leaf)) ||
                   (!is_same &&
                    (leaf->bits > 0 ||
                     memcmp(here, copy + leaf->offset, leaf->size) != 0))) {
            set_value(region, element, i,
                      leaf_value(shadow.layout, leaf, here, region->server));
            memcpy(copy + leaf->offset, here, leaf->size);
        }
    }
    if (is_new || (focus.from == 0 && !is_same)) {
        memcpy(copy, at, shape->size);
    }
}

/* Has nobody written these bytes, or only zeros? */
static bool is_blank(const char *at, size_t size)
{
    return size == 0 || ((at[0] == 0 || (uint8_t)at[0] == UNSET_BYTE) &&
                         memcmp(at, at + 1, size - 1) == 0);
}

/* The number of elements without the spare ones at the end. */
static size_t in_use(const struct region *region, struct span span,
                     struct focus focus)
{
    size_t size = region->shape->size, count = span.count;
    size_t least = region->shown < count ? region->shown : count;
    if (span.is_exact || !region->is_array) {
        return count;
    }
    size_t end = (focus.to - (uintptr_t)span.at - 1) / size + 1;
    count = focus.from > 0 && end < count ? end : count;
    if (count <= least) {
        return least;
    }
    const char *rest = span.at + least * size;
    if (is_blank(rest, (count - least) * size) &&
        (span.count > SHORT || rest[0] != 0)) {
        return least;
    }
    for (; count > least; count--) {
        const char *last = span.at + (count - 1) * size;
        if (!is_blank(last, size) || (span.count <= SHORT && last[0] == 0)) {
            break;
        }
    }
    return count;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void refresh(struct region *region, struct span span, struct focus focus)
{
    size_t size = region->shape->size;
    size_t before = region->shown, count = in_use(region, span, focus);
    size_t first = 0, end = before < count ? before : count;
    region->at = span.at;
    region->count = span.count;
    move_to_bucket(region, bucket_of(span.block));
    show(region, count);
    if (count > before) {
        region->copy = lab_xrealloc(region->copy, count * size);
    }
    uintptr_t at = (uintptr_t)span.at;
    if (focus.from > 0) {
        size_t last = focus.to > at ? (focus.to - at - 1) / size + 1 : 0;
        first = focus.from > at ? (focus.from - at) / size : 0;
        end = last < end ? last : end;
    } else if (end > SHORT && !shadow.thorough && !region->shape->has_links &&
               memcmp(span.at, region->copy, end * size) == 0) {
        end = 0;
    }
    for (size_t i = first; i < end; i++) {
        compare(region, i, focus, false);
    }
    for (size_t i = before; i < count; i++) {
        compare(region, i, everything, true);
    }
}

static void look_at_root(int server, size_t number, uint32_t shape,
                         const char *name, const char *at)
{
    struct region **root = &shadow.roots[server][number];
    struct sim_extent extent = sim_probe_extent(at, server);
    struct span span = {at, 1, true, extent.block};
    const struct shape *type = &shadow.layout->shapes[shape];
    if (shape == 0 || extent.room < type->size ||
        (number >= LAYOUT_ROOTS && is_shown_elsewhere(span, type, *root))) {
        drop(root);
        return;
    }
    if (!*root) {
        *root = region_new(shape, lab_xstrdup(name), (uint64_t)number << 56,
                           server);
    }
    refresh(*root, span, everything);
}

void shadow_look(int server, const struct shadow_roots *roots, bool thorough)
{
    const struct layout *layout = shadow.layout;
    shadow.thorough = thorough;
    for (size_t i = 0; i < LAYOUT_ROOTS; i++) {
        bool is_above = i != ROOT_RAFT && layout->roots[ROOT_RAFT] != 0;
        look_at_root(server, i, layout->roots[i], is_above ? "service" : "",
                     roots->made[i]);
    }
    for (size_t i = 0; i < layout->global_count; i++) {
        look_at_root(server, LAYOUT_ROOTS + i, layout->globals[i].shape,
                     layout->globals[i].name,
                     roots->image ? roots->image + layout->globals[i].offset
                                  : NULL);
    }
    shadow.thorough = false;
}

/* The outermost region that holds the first of these bytes. */
static struct region *region_at(int server, const void *address,
                                struct sim_extent *extent)
{
    struct focus first = {(uintptr_t)address, (uintptr_t)address + 1};
    struct region *found = NULL;
    *extent = sim_probe_extent(address, server);
    for (struct region *at = extent->room > 0 ? *bucket_of(extent->block)
                                              : NULL;
         at; at = at->next) {
        if (at->server == server &&
            overlaps(first, at->at, at->count * at->shape->size) &&
            (!found || at->depth < found->depth)) {
            found = at;
        }
    }
    return found;
}

bool shadow_covers(int server, const void *address)
{
    struct sim_extent extent;
    return region_at(server, address, &extent) != NULL;
}

void shadow_look_at(int server, const void *address, size_t size)
{
    struct sim_extent extent;
    struct region *region = region_at(server, address, &extent);
    /* realloc() may have cut the block since the last look. */
    if (region && size > 0 &&
        sim_probe_extent(region->at, server).room >=
            region->count * region->shape->size) {
        struct span span = {region->at, region->count, false, extent.block};
        refresh(region, span,
                (struct focus){(uintptr_t)address, (uintptr_t)address + size});
    }
}
