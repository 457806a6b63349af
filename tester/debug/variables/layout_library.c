/* layout_library.c - the variables within types of the C++ library.
 * Layer: tester/debug/variables. See layout_reading.h.
 *
 * They are known by their standard names and their sizes. What their first
 * bytes hold is the same in libstdc++ and libc++, unless the sizes differ. */
#include <stdcountof.h>
#include <string.h>

#include "tester/debug/variables/layout_reading.h"

enum { WORD = sizeof(void *) };

bool die_is_instance(Dwarf_Die *type, const char *beginning)
{
    return strncmp(die_name(type), beginning, strlen(beginning)) == 0;
}

/* The type of its first child with this tag. */
static bool inner_type(struct reading *in, Dwarf_Die *type, int tag,
                       Dwarf_Die *inner)
{
    Dwarf_Die child;
    for (bool more = dwarf_child(type, &child) == 0; more;
         more = dwarf_siblingof(&child, &child) == 0) {
        if (dwarf_tag(&child) == tag &&
            !dwarf_hasattr(&child, DW_AT_declaration)) {
            return die_type(in, child, inner) == FOUND_TYPE;
        }
    }
    return false;
}

/* ---- Maps ----------------------------------------------------------------*/

/* The maps of libstdc++, in words. Those of libc++ have other sizes. */
struct map_form {
    const char *name;
    uint32_t size;
    uint32_t root;        /* in the map: its pointer to the first node */
    uint32_t links, pair; /* in a node, whose links end where its pair begins */
};

static const struct map_form map_forms[] = {
    {"map<", .size = 6, .root = 2, .links = 2, .pair = 4},
    {"unordered_map<", .size = 7, .root = 2, .links = 0, .pair = 1},
};

/* Every container has this typedef, unlike a lock or a thread. */
static bool find_value_type(struct reading *in, Dwarf_Die *type,
                            Dwarf_Die *value)
{
    Dwarf_Die child;
    for (bool more = dwarf_child(type, &child) == 0; more;
         more = dwarf_siblingof(&child, &child) == 0) {
        if (dwarf_tag(&child) == DW_TAG_typedef &&
            strcmp(die_name(&child), "value_type") == 0) {
            return die_type(in, child, value) == FOUND_TYPE;
        }
    }
    return false;
}

/* Returns 0 if there is no room for another shape. */
static uint32_t node_shape(struct reading *in, const struct map_form *form,
                           Dwarf_Die *pair)
{
    struct layout *layout = in->layout;
    for (uint32_t i = 1; i < layout->shape_count; i++) {
        if (in->maps[i] == form &&
            dwarf_dieoffset(&in->types[i]) == dwarf_dieoffset(pair)) {
            return i;
        }
    }
    if (layout->shape_count == LAYOUT_SHAPES) {
        return 0;
    }

    in->types[layout->shape_count] = *pair;
    in->maps[layout->shape_count] = form;
    layout->shapes[layout->shape_count].size =
        form->pair * WORD + die_size(pair);
    return layout->shape_count++;
}

static struct leaf link_to_node(struct leaf leaf, uint32_t word, uint32_t node)
{
    leaf.kind = LEAF_POINTER;
    leaf.is_single = true;
    leaf.offset += word * WORD;
    leaf.size = WORD;
    leaf.target = node;
    return leaf;
}

void layout_flatten_node(struct reading *in, uint32_t number)
{
    const struct map_form *form = in->maps[number];
    struct shape *shape = &in->layout->shapes[number];
    struct leaf pair = {.offset = form->pair * WORD,
                        .size = die_size(&in->types[number])};

    layout_flatten(in, shape, &in->types[number], pair, 0);
    for (uint32_t word = form->links; word < form->pair; word++) {
        struct leaf link =
            link_to_node((struct leaf){.name = "link"}, word, number);
        layout_add_leaf(in->layout, shape, &link);
    }
}

/* A map is a pointer to linked nodes. Other containers cannot be read. */
static void flatten_container(struct reading *in, struct shape *shape,
                              Dwarf_Die *type, struct leaf leaf)
{
    Dwarf_Die value;
    if (!find_value_type(in, type, &value)) {
        return;
    }

    for (size_t i = 0; i < countof(map_forms); i++) {
        const struct map_form *form = &map_forms[i];
        if (!die_is_instance(type, form->name) ||
            leaf.size != form->size * WORD) {
            continue;
        }

        struct leaf root =
            link_to_node(leaf, form->root, node_shape(in, form, &value));
        if (root.target != 0 && layout_add_leaf(in->layout, shape, &root)) {
            return;
        }
    }
    layout_add_unread(in->layout, &leaf);
}

/* ---- All types -----------------------------------------------------------*/

/* Locks and threads are left out. */
/* NOLINTNEXTLINE(misc-no-recursion): NESTING_MAX bounds it */
void layout_flatten_library(struct reading *in, struct shape *shape,
                            Dwarf_Die *type, struct leaf leaf, int depth)
{
    Dwarf_Die inner;
    bool wraps = die_is_instance(type, "duration<") ||
                 die_is_instance(type, "time_point<") ||
                 die_is_instance(type, "array<");
    if (die_is_instance(type, "basic_string<char,") && leaf.size == 4 * WORD) {
        leaf.kind = LEAF_BYTES;
        layout_add_leaf(in->layout, shape, &leaf);
        return;
    }
    if (die_is_instance(type, "atomic<bool>")) {
        leaf.kind = LEAF_BOOL;
        layout_add_leaf(in->layout, shape, &leaf);
        return;
    }

    /* In C++23, g++ 16 describes a vector without its template's parameters. */
    int tag = wraps ? DW_TAG_member : DW_TAG_template_type_parameter;
    if (depth >= NESTING_MAX || (!inner_type(in, type, tag, &inner) &&
                                 !find_value_type(in, type, &inner))) {
        return;
    }
    bool is_vector = die_is_instance(type, "vector<") &&
                     leaf.size == 3 * WORD &&
                     !die_is_instance(type, "vector<bool,");
    if (is_vector || die_is_instance(type, "shared_ptr<") ||
        (die_is_instance(type, "unique_ptr<") && leaf.size == WORD)) {
        leaf.kind = is_vector ? LEAF_VECTOR : LEAF_POINTER;
        leaf.is_single = !is_vector;
        leaf.target = layout_shape_of(in, &inner);
        if (leaf.target != 0) {
            layout_add_leaf(in->layout, shape, &leaf);
        }
    } else if (die_is_instance(type, "optional<")) {
        struct leaf flag = leaf_named(leaf, "has_value");
        leaf.size = die_size(&inner);
        flag.kind = LEAF_BOOL;
        flag.offset += leaf.size;
        flag.size = 1;
        if (leaf.size > 0 && layout_add_leaf(in->layout, shape, &flag)) {
            leaf.flag = in->layout->leaf_count;
            layout_flatten(in, shape, &inner, leaf_named(leaf, "value"),
                           depth + 1);
        }
    } else if (wraps || die_is_instance(type, "atomic<")) {
        leaf.size = die_size(&inner);
        layout_flatten(in, shape, &inner, leaf, depth + 1);
    } else {
        flatten_container(in, shape, type, leaf);
    }
}
