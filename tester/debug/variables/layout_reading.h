/* layout_reading.h - what the readers of debug information share.
 * Layer: tester/debug/variables, internal; in the cage. Nothing blocks. */
#ifndef TESTER_DEBUG_VARIABLES_LAYOUT_READING_H
#define TESTER_DEBUG_VARIABLES_LAYOUT_READING_H

#include <dwarf.h>
#include <elfutils/libdw.h>

#include "tester/debug/variables/layout.h"

enum { NESTING_MAX = 12 };

struct reading {
    struct layout *layout;
    bool shows_configurations; /* such as struct raft_config */
    Elf *elf;
    Dwarf *dwarf; /* NULL: the file has no debug information */
    Dwarf_Die types[LAYOUT_SHAPES]; /* of the shapes */
    /* Not NULL: the shape is a node of such a map, and its type the pair. */
    const struct map_form *maps[LAYOUT_SHAPES];
};

/* Open the content of an ELF file for a zeroed layout. */
void layout_begin(struct reading *in, const void *file, size_t bytes);

void layout_read_globals(struct reading *in);

/* Give all shapes their leaves, and close the file. */
void layout_end(struct reading *in);

enum found { FOUND_TYPE, FOUND_VOID, FOUND_NOTHING };

const char *die_name(Dwarf_Die *die);

/* The type of an entry, without typedefs and qualifiers. */
enum found die_type(struct reading *in, Dwarf_Die die, Dwarf_Die *type);

uint32_t die_size(Dwarf_Die *type);

/* A new shape gets its leaves later, so that they lie side by side. */
uint32_t layout_shape_of(struct reading *in, Dwarf_Die *type);

/* False: there is no room for it. */
bool layout_add_leaf(struct layout *layout, struct shape *shape,
                     const struct leaf *leaf);

struct leaf leaf_named(struct leaf leaf, const char *member);

/* Add the leaves of a type, which lies where `leaf` says. */
void layout_flatten(struct reading *in, struct shape *shape, Dwarf_Die *type,
                    struct leaf leaf, int depth);

/* Note that the value of this member cannot be read. */
void layout_add_unread(struct layout *layout, const struct leaf *leaf);

/* ---- layout_library.c ----------------------------------------------------*/

/* Does the type's name begin like that of a template, such as "pair<"? */
bool die_is_instance(Dwarf_Die *type, const char *beginning);

/* layout_flatten() for a class of the C++ library. */
void layout_flatten_library(struct reading *in, struct shape *shape,
                            Dwarf_Die *type, struct leaf leaf, int depth);

/* Add the leaves of a shape that is the node of a map. */
void layout_flatten_node(struct reading *in, uint32_t number);

#endif
