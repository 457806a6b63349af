/* lvalue.c - finds the variable that a text denotes.
 * Layer: tester/debug/follow. See lvalue.h. */
#include "tester/debug/follow/lvalue.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/debug/follow/uses.h"
#include "tester/debug/variables/leaf_value.h"
#include "tester/util/text.h"

/* Go to a member, or with "" stay. False: the shape has no such member. */
static bool enter(struct lvalue *lvalue, const struct layout *layout,
                  const char *name, size_t length)
{
    const struct shape *shape = &layout->shapes[lvalue->shape];
    size_t used = strlen(lvalue->member);
    snprintf(lvalue->member + used, sizeof(lvalue->member) - used, "%s%.*s",
             used > 0 ? "." : "", (int)length, name);
    used = strlen(lvalue->member);

    bool is_known = length == 0 && lvalue->shape != 0;
    lvalue->leaf = NULL;
    for (uint32_t i = 0; i < shape->leaf_count; i++) {
        const struct leaf *leaf = &layout->leaves[shape->first_leaf + i];
        if (strncmp(leaf->name, lvalue->member, used) != 0 || leaf->flag > 0) {
            continue;
        }
        is_known |= leaf->name[used] == '\0' || leaf->name[used] == '.';
        if (leaf->name[used] == '\0' && !lvalue->leaf) {
            lvalue->leaf = leaf;
        }
    }
    return is_known;
}

/* Go to an element of what a pointer, an array or a vector leads to. */
static bool follow(struct lvalue *lvalue, const struct layout *layout,
                   int64_t index)
{
    const struct leaf *link = lvalue->leaf;
    if (!link || !leaf_is_link(link)) {
        return false;
    }

    uintptr_t first = (uintptr_t)lvalue_address(lvalue);
    if (link->kind != LEAF_ARRAY) {
        lvalue->part = NULL;
        if (!sim_probe_peek(&first, lvalue_address(lvalue), sizeof(first))) {
            return false;
        }
    }

    lvalue->shape = link->target;
    lvalue->base =
        (const char *)(first +
                       (uintptr_t)index * layout->shapes[link->target].size);
    lvalue->member[0] = '\0';
    return enter(lvalue, layout, "", 0);
}

/* ---- Names ---------------------------------------------------------------*/

static bool is_named(const char *name, const char *text, size_t length)
{
    return strlen(name) == length && memcmp(name, text, length) == 0;
}

static const struct local *find_local(const struct scope *scope,
                                      const char *text, size_t length)
{
    const struct local *found = NULL;
    for (uint32_t i = 0; i < scope->locals->count; i++) {
        const struct local *local = &scope->locals->at[i];
        if (range_has(local->scope, scope->offset) &&
            (local->is_argument || local->line <= scope->last_line) &&
            is_named(local->name, text, length) &&
            (!found || local->depth > found->depth)) {
            found = local;
        }
    }
    return found;
}

static bool take_local(struct lvalue *lvalue, const struct scope *scope,
                       const struct local *local)
{
    const char *address = local_address(local, scope->frame);
    if (!address || (local->is_reference &&
                     !sim_probe_peek(&address, address, sizeof(address)))) {
        return false;
    }

    lvalue->part = local->is_reference ? NULL : local;
    lvalue->base = address;
    lvalue->shape = local->shape;
    return enter(lvalue, &scope->locals->layout, "", 0);
}

/* In C++, a name that is not local may be a member of `this`. */
bool lvalue_begin(struct lvalue *lvalue, const struct scope *scope,
                  const char *text)
{
    const struct layout *layout = &scope->locals->layout;
    size_t length = word_length(text);
    const struct local *local = find_local(scope, text, length);
    const struct local *self = find_local(scope, "this", strlen("this"));
    *lvalue = (struct lvalue){.begin = text, .end = text + length};

    if (local) {
        return take_local(lvalue, scope, local);
    }
    return self && take_local(lvalue, scope, self) &&
           follow(lvalue, layout, 0) && enter(lvalue, layout, text, length);
}

/* ---- Members and indexes -------------------------------------------------*/

/* NOLINTNEXTLINE(misc-no-recursion): the statement's length bounds it */
static bool take_term(const struct scope *scope, const char **text,
                      uint64_t *term)
{
    if (isdigit((unsigned char)**text)) {
        char *end;
        *term = strtoull(*text, &end, 0);
        *text = end;
        return true;
    }

    struct lvalue inner;
    char bytes[sizeof(*term)];
    if (word_length(*text) == 0 || !lvalue_begin(&inner, scope, *text)) {
        return false;
    }
    while (lvalue_extend(&inner, scope)) {
    }
    if (!inner.leaf || !leaf_is_integer(inner.leaf) ||
        !sim_probe_peek(bytes, lvalue_address(&inner), inner.leaf->size)) {
        return false;
    }

    *term = leaf_number(inner.leaf, bytes).bits;
    *text = inner.end;
    return true;
}

/* NOLINTNEXTLINE(misc-no-recursion): likewise */
bool lvalue_index(const struct scope *scope, const char **text, int64_t *index)
{
    const char *at = *text;
    uint64_t sum = 0, term;
    if (*at != '[') {
        return false;
    }

    while (at == *text || *at == '+' || *at == '-') {
        bool subtracts = *at++ == '-';
        at += strspn(at, " ");
        if (!take_term(scope, &at, &term)) {
            return false;
        }
        sum += subtracts ? -term : term;
        at += strspn(at, " ");
    }

    *index = (int64_t)sum;
    *text = at + 1;
    return *at == ']';
}

/* A struct bytes is one leaf, so the layout lacks its members. */
static bool take_size(struct lvalue *lvalue)
{
    static const struct leaf size = {.kind = LEAF_UNSIGNED,
                                     .offset = offsetof(struct bytes, size),
                                     .size = sizeof(size_t)};
    if (!text_begins_with(lvalue->end, ".size")) {
        return false;
    }

    lvalue->base = lvalue_address(lvalue);
    lvalue->leaf = &size;
    lvalue->end += strlen(".size");
    return *lvalue->end != '(';
}

/* NOLINTNEXTLINE(misc-no-recursion): likewise */
bool lvalue_extend(struct lvalue *lvalue, const struct scope *scope)
{
    const struct layout *layout = &scope->locals->layout;
    struct lvalue next = *lvalue;
    bool is_arrow = text_begins_with(next.end, "->"), is_found;
    int64_t index;

    if (next.leaf && next.leaf->kind == LEAF_BYTES) {
        is_found = take_size(&next);
    } else if (is_arrow || *next.end == '.') {
        const char *name = next.end + (is_arrow ? 2 : 1);
        size_t length = word_length(name);
        next.end = name + length;
        is_found = length > 0 && (!is_arrow || follow(&next, layout, 0)) &&
                   enter(&next, layout, name, length);
    } else {
        is_found = lvalue_index(scope, &next.end, &index) &&
                   follow(&next, layout, index);
    }

    if (is_found) {
        *lvalue = next;
    }
    return is_found;
}
