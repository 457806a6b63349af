/* region.c - the copies of a server's arrays and nodes, and their cells.
 * Layer: tester/debug/variables. See region.h. */
#include "tester/debug/variables/region.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/owned.h"
#include "tester/debug/variables/emit.h"

enum { BUCKETS = 1 << 12 };

struct shadow shadow;
static struct region *buckets[BUCKETS];

/* ---- Regions by address --------------------------------------------------*/

static struct region **bucket_of(const char *block)
{
    uint64_t hash = (uintptr_t)block * UINT64_C(0x9e3779b97f4a7c15);
    return &buckets[(hash >> 32) % BUCKETS];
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

void region_place(struct region *region, struct span span)
{
    region->at = span.at;
    region->count = span.count;
    region->round = shadow.round;
    move_to_bucket(region, bucket_of(span.block));
}

bool region_is_shown(struct span span, const struct shape *shape,
                     const struct region *own)
{
    struct focus first = {(uintptr_t)span.at, (uintptr_t)span.at + 1};
    bool keeps = !span.block || (!shadow.sought && !shape->is_node);
    if (span.count == 0 || (keeps && own && own->at == span.at)) {
        return false;
    }
    for (struct region *at = *bucket_of(span.block); at; at = at->next) {
        if (at != own && at->shape == shape &&
            (keeps || at->round == shadow.round) &&
            overlaps(first, at->at, at->count * shape->size)) {
            return true;
        }
    }
    return false;
}

struct region *region_at(int server, const void *address,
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

/* ---- Cells ---------------------------------------------------------------*/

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

/* In a trace, p->x stays the same cell when it becomes p[0].x. */
static uint32_t emit_cell(struct region *region, size_t element, size_t leaf)
{
    uint32_t number, life = shadow.life;
    if (region->names[leaf] == 0) {
        OWNED char *name = name_of(region, leaf, "");
        region->names[leaf] =
            emit_name(name, rank_of(region, leaf), region->index_count,
                      region->is_in_node);
    }
    if (region->is_array) {
        region->indexes[region->index_count - 1] = (uint32_t)element;
    }
    uint64_t key[] = {(uint64_t)region->server, life, region->way, element,
                      shadow.sought ? rank_of(region, leaf)
                                    : region->names[leaf]};
    if (emit_is_new(JOURNAL_CELL, key, sizeof(key), &number)) {
        EMIT(JOURNAL_CELL, (uint64_t)region->server, life, region->names[leaf]);
        for (int i = 0; i < region->index_count; i++) {
            EMIT(region->indexes[i]);
        }
    }
    return number;
}

void region_set(struct region *region, size_t element, size_t leaf,
                struct sight sight)
{
    struct cell *cell = cell_of(region, element, leaf);
    if (shadow.is_silent || (value_equal(cell->sight.value, sight.value) &&
                             cell->sight.digest == sight.digest &&
                             cell->sight.copies == sight.copies)) {
        return;
    }
    cell->sight = sight;
    if (cell->number == 0) {
        cell->number = emit_cell(region, element, leaf);
    }
    struct author by = shadow.author();
    EMIT(JOURNAL_WRITE, cell->number, by.site, by.turn, sight.value.kind,
         sight.value.bits, sight.digest, sight.copies, sight.flags);
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
void region_show(struct region *region, size_t count)
{
    size_t width = region->shape->leaf_count;
    if (count == region->shown) {
        return;
    }
    for (size_t i = count * width; i < region->shown * width; i++) {
        region_set(region, i / width, i % width, nothing);
        region_drop(&region->cells[i].region);
    }
    region->cells =
        lab_xrealloc(region->cells, (count * width + 1) * sizeof(struct cell));
    for (size_t i = region->shown * width; i < count * width; i++) {
        region->cells[i] = (struct cell){.region = NULL};
    }
    if (count > region->shown) {
        region->copy = lab_xrealloc(region->copy, count * region->shape->size);
    }
    region->shown = count;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
void region_drop(struct region **slot)
{
    struct region *region = *slot;
    if (region) {
        while (!region->chain && region->older) {
            region_drop(&region->older);
        }
        *slot = region->older;
        region_show(region, 0);
        move_to_bucket(region, NULL);
        free(region->prefix);
        free(region->names);
        free(region->copy);
        free(region->cells);
        free(region);
    }
}

struct region *region_new(struct region model, char *prefix)
{
    struct region *region = lab_xmalloc(sizeof(*region));
    *region = model;
    region->prefix = prefix;
    region->names =
        lab_xcalloc(region->shape->leaf_count + 1, sizeof(*region->names));
    return region;
}

static uint64_t way_to(const struct region *region, size_t element)
{
    return (region->way + element + 1) * UINT64_C(0x9e3779b97f4a7c15);
}

struct region *region_child_new(const struct region *parent, size_t element,
                                size_t leaf, bool is_array)
{
    struct region *child = region_new(
        (struct region){
            .shape = &shadow.layout->shapes[leaf_of(parent, leaf)->target],
            .rank = rank_of(parent, leaf),
            .server = parent->server},
        name_of(parent, leaf, is_array ? "[]" : "->"));
    memcpy(child->indexes, parent->indexes, sizeof(child->indexes));
    if (parent->is_array) {
        child->indexes[parent->index_count - 1] = (uint32_t)element;
    }
    child->index_count = parent->index_count + is_array;
    child->way = way_to(parent, element);
    child->depth = parent->depth + 1;
    child->is_array = is_array;
    child->is_in_node = parent->is_in_node;
    return child;
}

struct region *region_reach_node(struct region *chain, const char *at)
{
    struct sim_extent extent = sim_probe_extent(at, chain->server);
    struct span span = {at, 1, true, at};
    struct region *node = *bucket_of(at);
    if (extent.block != at || extent.room < chain->shape->size ||
        region_is_shown(span, chain->shape, NULL)) {
        return NULL;
    }
    while (node && (node->chain != chain || node->at != at)) {
        node = node->next;
    }
    if (!node) {
        int last = chain->index_count - 1;
        node = region_new(*chain, lab_xstrdup(chain->prefix));
        node->indexes[last] =
            chain->older ? chain->older->indexes[last] + 1 : 0;
        node->way = way_to(chain, node->indexes[last]);
        node->is_array = node->is_chain = false;
        node->is_in_node = true;
        node->chain = chain;
        chain->older = node;
    }
    region_place(node, span);
    node->queued = NULL;
    chain->length++;
    return node;
}

uint32_t shadow_cell_at(int server, const void *address)
{
    struct sim_extent extent;
    const struct region *region = region_at(server, address, &extent);
    while (region) {
        size_t offset = (uintptr_t)address - (uintptr_t)region->at, i = 0;
        size_t element = offset / region->shape->size;
        offset %= region->shape->size;
        while (i < region->shape->leaf_count &&
               offset - leaf_of(region, i)->offset >=
                   leaf_of(region, i)->size) {
            i++;
        }
        if (element >= region->shown || i == region->shape->leaf_count) {
            return 0;
        }
        /* The count of a list stands for all of it. */
        const struct cell *cell = cell_of(
            region, element, i + (leaf_of(region, i)->kind == LEAF_LIST));
        if (leaf_of(region, i)->kind != LEAF_ARRAY) {
            return cell->sight.value.kind != VALUE_NONE ? cell->number : 0;
        }
        region = cell->region;
    }
    return 0;
}
