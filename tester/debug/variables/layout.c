/* layout.c - the variables of a plug-in, from its debug information.
 * Layer: tester/debug/variables. See layout.h. */
#include "tester/debug/variables/layout.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <gelf.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tester/debug/variables/layout_reading.h"
#include "tester/run/process/cxx_functions.h"

/* ---- The user's functions, and those of the C++ library -------------------*/

static int add_function(Dwarf_Die *function, void *context)
{
    struct layout *layout = context;
    Dwarf_Addr low, high;
    if (layout->function_count < LAYOUT_FUNCTIONS &&
        dwarf_lowpc(function, &low) == 0 && low > 1 &&
        dwarf_highpc(function, &high) == 0 && !cxx_is_foreign(function)) {
        layout->functions[layout->function_count++] =
            (struct layout_function){(uint32_t)low, (uint32_t)high};
    }
    return DWARF_CB_OK;
}

/* Ranges that overlap are equal. */
static int by_place(const void *a, const void *b)
{
    const struct layout_function *one = a, *other = b;
    return (one->low >= other->high) - (one->high <= other->low);
}

static void layout_read_functions(struct layout *layout, Dwarf *dwarf)
{
    Dwarf_Die unit;
    bool has_cxx = false;
    for (Dwarf_CU *at = NULL;
         dwarf_get_units(dwarf, at, &at, NULL, NULL, &unit, NULL) == 0;) {
        has_cxx |= cxx_is_unit(&unit);
        dwarf_getfuncs(&unit, add_function, layout, 0);
    }
    layout->function_count = has_cxx ? layout->function_count : 0;
    qsort(layout->functions, layout->function_count,
          sizeof(layout->functions[0]), by_place);
}

bool layout_is_library(const struct layout *layout, uint32_t offset)
{
    struct layout_function key = {offset, offset + 1};
    return layout->function_count > 0 &&
           !bsearch(&key, layout->functions, layout->function_count,
                    sizeof(layout->functions[0]), by_place);
}

/* ---- Types ----------------------------------------------------------------*/

enum { SHAPE_BYTES_MAX = 1 << 28 };

/* These types of libc and of the framework hold no state of the solution. But a
 * statement may read the numbers in a configuration. */
static const char foreign[] =
    " pthread_mutex_t pthread_cond_t pthread_t pthread_rwlock_t pthread_once_t"
    " pthread_key_t pthread_spinlock_t pthread_barrier_t pthread_attr_t"
    " pthread_mutexattr_t pthread_condattr_t sem_t mtx_t cnd_t thrd_t FILE"
    " rsm_machine directory thread_group record_type record_field"
    " labrpc_method ";
static const char configurations[] =
    " raft_config kv_config rsm_config clerk_config shardkv_config"
    " shardkv1_config server_config ";

/* ---- Entries of DWARF ----------------------------------------------------*/

const char *die_name(Dwarf_Die *die)
{
    const char *name = dwarf_diename(die);
    return name ? name : "";
}

static bool is_foreign(const struct reading *in, Dwarf_Die *type)
{
    char word[LAYOUT_NAME_BYTES];
    snprintf(word, sizeof(word), " %s ", die_name(type));
    return strlen(word) < sizeof(word) - 1 &&
           (strstr(foreign, word) ||
            (!in->shows_configurations && strstr(configurations, word)));
}

/* Find a definition at the top level of any source file. */
static bool find_defined(Dwarf *dwarf, int tag, const char *name,
                         Dwarf_Die *found)
{
    Dwarf_CU *at = NULL;
    Dwarf_Die unit;
    while (dwarf_get_units(dwarf, at, &at, NULL, NULL, &unit, NULL) == 0) {
        for (bool more = dwarf_child(&unit, found) == 0; more;
             more = dwarf_siblingof(found, found) == 0) {
            if (dwarf_tag(found) == tag && strcmp(die_name(found), name) == 0 &&
                !dwarf_hasattr(found, DW_AT_declaration)) {
                return true;
            }
        }
    }
    return false;
}

enum found die_type(struct reading *in, Dwarf_Die die, Dwarf_Die *type)
{
    Dwarf_Attribute attribute;
    for (int i = 0; i < NESTING_MAX; i++, die = *type) {
        if (!dwarf_attr_integrate(&die, DW_AT_type, &attribute)) {
            return FOUND_VOID;
        }
        if (!dwarf_formref_die(&attribute, type) || is_foreign(in, type)) {
            return FOUND_NOTHING;
        }
        int tag = dwarf_tag(type);
        if (tag != DW_TAG_typedef && tag != DW_TAG_const_type &&
            tag != DW_TAG_volatile_type && tag != DW_TAG_atomic_type &&
            tag != DW_TAG_restrict_type) {
            return !dwarf_hasattr(type, DW_AT_declaration) ||
                           find_defined(in->dwarf, tag, die_name(type), type)
                       ? FOUND_TYPE
                       : FOUND_NOTHING;
        }
    }
    return FOUND_NOTHING;
}

uint32_t die_size(Dwarf_Die *type)
{
    Dwarf_Word size = 0;
    return dwarf_aggregate_size(type, &size) == 0 && size <= SHAPE_BYTES_MAX
               ? (uint32_t)size
               : 0;
}

/* ---- Shapes --------------------------------------------------------------*/

/* Each source file has its own entry for a struct from a shared header. */
static bool is_same_type(Dwarf_Die *one, Dwarf_Die *other)
{
    return dwarf_dieoffset(one) == dwarf_dieoffset(other) ||
           (die_name(one)[0] != '\0' && dwarf_tag(one) == dwarf_tag(other) &&
            strcmp(die_name(one), die_name(other)) == 0 &&
            die_size(one) == die_size(other) &&
            die_number(one, DW_AT_decl_line) ==
                die_number(other, DW_AT_decl_line));
}

uint32_t layout_shape_of(struct reading *in, Dwarf_Die *type)
{
    struct layout *layout = in->layout;
    for (uint32_t i = 1; i < layout->shape_count; i++) {
        if (!in->maps[i] && is_same_type(&in->types[i], type)) {
            return i;
        }
    }
    if (layout->shape_count == LAYOUT_SHAPES || die_size(type) == 0) {
        return 0;
    }
    in->types[layout->shape_count] = *type;
    layout->shapes[layout->shape_count].size = die_size(type);
    return layout->shape_count++;
}

static enum leaf_kind kind_of_number(Dwarf_Die *type)
{
    switch (die_number(type, DW_AT_encoding)) {
    case DW_ATE_boolean:
        return LEAF_BOOL;
    case DW_ATE_float:
        return LEAF_FLOAT;
    case DW_ATE_signed:
    case DW_ATE_signed_char:
        return LEAF_SIGNED;
    default:
        return LEAF_UNSIGNED;
    }
}

/* False: its width or its sign is not known. */
static bool read_enumerators(struct reading *in, Dwarf_Die *type,
                             struct leaf *leaf)
{
    struct layout *layout = in->layout;
    Dwarf_Die one, underlying = *type;
    uint32_t width = 8 * die_size(type);
    if (width == 0 || width > 64 ||
        (!dwarf_hasattr(type, DW_AT_encoding) &&
         die_type(in, *type, &underlying) != FOUND_TYPE)) {
        return false;
    }
    leaf->kind = LEAF_ENUM;
    leaf->is_signed = kind_of_number(&underlying) == LEAF_SIGNED;
    leaf->target = layout->enumerator_count;
    for (bool more = dwarf_child(type, &one) == 0;
         more && layout->enumerator_count < LAYOUT_ENUMERATORS;
         more = dwarf_siblingof(&one, &one) == 0) {
        uint32_t at = layout->enumerator_count++;
        snprintf(layout->enumerators[at].name, LAYOUT_NAME_BYTES, "%s",
                 die_name(&one));
        layout->enumerators[at].value = leaf_widen(
            die_number(&one, DW_AT_const_value), width, leaf->is_signed);
        leaf->count++;
    }
    return true;
}

static bool is_byte(Dwarf_Die *type)
{
    uint64_t encoding = die_number(type, DW_AT_encoding);
    return encoding == DW_ATE_signed_char || encoding == DW_ATE_unsigned_char;
}

static bool has_one_dimension(Dwarf_Die *array)
{
    Dwarf_Die range;
    return dwarf_child(array, &range) == 0 &&
           dwarf_siblingof(&range, &range) != 0;
}

/* Describe a pointer or an array. False: it is of no use. */
static bool read_link(struct reading *in, Dwarf_Die *type, struct leaf *leaf)
{
    Dwarf_Die inner;
    bool is_pointer = dwarf_tag(type) == DW_TAG_pointer_type;
    enum found found = die_type(in, *type, &inner);
    leaf->size = is_pointer ? (uint32_t)sizeof(void *) : leaf->size;
    if (found != FOUND_TYPE || !(is_pointer || has_one_dimension(type))) {
        leaf->kind = LEAF_OPAQUE;
        return is_pointer && found == FOUND_VOID;
    }
    if (is_byte(&inner)) {
        leaf->kind = is_pointer ? LEAF_TEXT : LEAF_CHARS;
        leaf->is_text = strcmp(die_name(&inner), "char") == 0;
        leaf->is_signed = kind_of_number(&inner) == LEAF_SIGNED;
        return true;
    }
    leaf->kind = is_pointer ? LEAF_POINTER : LEAF_ARRAY;
    leaf->target = layout_shape_of(in, &inner);
    if (!is_pointer && leaf->target != 0) {
        leaf->count = leaf->size / in->layout->shapes[leaf->target].size;
    }
    return leaf->target != 0;
}

/* False: it is a union, a function or the like. */
static bool read_leaf(struct reading *in, Dwarf_Die *type, struct leaf *leaf)
{
    int tag = dwarf_tag(type);
    bool fits = leaf->size > 0 && leaf->size <= sizeof(uint64_t);
    if (tag == DW_TAG_structure_type) {
        leaf->kind = LEAF_BYTES;
        return leaf->size == sizeof(void *) + sizeof(size_t);
    }
    if (tag == DW_TAG_enumeration_type && fits) {
        return read_enumerators(in, type, leaf);
    }
    if (tag == DW_TAG_base_type) {
        uint64_t encoding = die_number(type, DW_AT_encoding);
        leaf->kind = kind_of_number(type);
        return fits && encoding != DW_ATE_complex_float &&
               encoding != DW_ATE_decimal_float &&
               (leaf->kind != LEAF_FLOAT || leaf->size >= sizeof(float));
    }
    return (tag == DW_TAG_pointer_type || tag == DW_TAG_array_type) &&
           read_link(in, type, leaf);
}

bool layout_add_leaf(struct layout *layout, struct shape *shape,
                     const struct leaf *leaf)
{
    if (layout->leaf_count == LAYOUT_LEAVES ||
        shape->leaf_count == LAYOUT_LEAVES_EACH || leaf->offset > shape->size ||
        leaf->size > shape->size - leaf->offset) {
        return false;
    }
    layout->leaves[layout->leaf_count++] = *leaf;
    shape->leaf_count++;
    shape->has_links |= leaf_is_link(leaf);
    shape->is_node |=
        leaf->kind == LEAF_POINTER && &layout->shapes[leaf->target] == shape;
    shape->is_flexible |= leaf->size == 0;
    return true;
}

void layout_add_unread(struct layout *layout, const struct leaf *leaf)
{
    const char *dot = strrchr(leaf->name, '.');
    const char *member = dot ? dot + 1 : leaf->name;

    for (size_t i = 0; i < LAYOUT_UNREAD; i++) {
        char *known = layout->unread[i];
        if (known[0] == '\0' || strcmp(known, member) == 0) {
            snprintf(known, LAYOUT_NAME_BYTES, "%s", member);
            return;
        }
    }
}

struct leaf leaf_named(struct leaf leaf, const char *member)
{
    size_t used = strlen(leaf.name);
    snprintf(leaf.name + used, sizeof(leaf.name) - used, "%s%s",
             used > 0 && member[0] != '\0' ? "." : "", member);
    return leaf;
}

/* Move a leaf to a member of its struct. False: the place is not known. */
static bool enter_member(Dwarf_Die *member, Dwarf_Die *type, struct leaf *leaf)
{
    *leaf = leaf_named(*leaf, die_name(member));
    leaf->offset += (uint32_t)die_number(member, DW_AT_data_member_location);
    leaf->size = die_size(type);
    leaf->bits = (uint32_t)die_number(member, DW_AT_bit_size);
    if (leaf->bits == 0) {
        return true;
    }
    /* DWARF 4 counts from the most significant bit of the storage unit. */
    uint64_t bit = dwarf_hasattr(member, DW_AT_data_bit_offset)
                       ? die_number(member, DW_AT_data_bit_offset)
                       : 8 * (uint64_t)leaf->size - leaf->bits -
                             die_number(member, DW_AT_bit_offset);
    leaf->offset += (uint32_t)(bit / 8);
    leaf->first_bit = (uint32_t)(bit % 8);
    leaf->size = (leaf->first_bit + leaf->bits + 7) / 8;
    return leaf->bits < 64;
}

static bool is_class(Dwarf_Die *type)
{
    return dwarf_tag(type) == DW_TAG_structure_type ||
           dwarf_tag(type) == DW_TAG_class_type;
}

/* ---- Structs and classes -------------------------------------------------*/

static bool is_data(Dwarf_Die *member)
{
    return (dwarf_tag(member) == DW_TAG_member ||
            dwarf_tag(member) == DW_TAG_inheritance) &&
           !dwarf_hasattr(member, DW_AT_declaration) && /* static */
           !dwarf_hasattr(member, DW_AT_artificial) &&
           !dwarf_hasattr(member, DW_AT_virtuality);
}

static bool is_count_of(const struct leaf *list, const struct leaf *leaf)
{
    size_t length = strlen(list->name);
    return list->kind == LEAF_POINTER && leaf->kind == LEAF_UNSIGNED &&
           leaf->size == sizeof(size_t) &&
           leaf->offset == list->offset + list->size &&
           strncmp(leaf->name, list->name, length) == 0 &&
           strcmp(leaf->name + length, "_count") == 0;
}

/* Make lists of the pointers in the leaves from `first` on, which are those of
 * this struct. Only in a RECORD is "x_count" known to be the length of x. */
static void find_lists(struct reading *in, Dwarf_Die *type, uint32_t first)
{
    char variable[2 * LAYOUT_NAME_BYTES];
    Dwarf_Die unused;
    snprintf(variable, sizeof(variable), "record_%s_entry", die_name(type));
    for (uint32_t i = first; i + 1 < in->layout->leaf_count; i++) {
        struct leaf *leaf = &in->layout->leaves[i];
        if (is_count_of(leaf, leaf + 1) &&
            find_defined(in->dwarf, DW_TAG_variable, variable, &unused)) {
            leaf->kind = LEAF_LIST;
            leaf->size += leaf[1].size;
        }
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): NESTING_MAX bounds it */
void layout_flatten(struct reading *in, struct shape *shape, Dwarf_Die *type,
                    struct leaf leaf, int depth)
{
    Dwarf_Die member, inner;
    if (is_class(type) && cxx_is_foreign(type) &&
        !die_is_instance(type, "pair<")) {
        layout_flatten_library(in, shape, type, leaf, depth);
        return;
    }
    if (strcmp(die_name(type), "UT_hash_handle") == 0) {
        /* Its third member is `next`, a void * to the struct around it. */
        leaf.kind = LEAF_POINTER;
        leaf.size = sizeof(void *);
        leaf.offset += 2 * leaf.size;
        leaf.target = (uint32_t)(shape - in->layout->shapes);
        layout_add_leaf(in->layout, shape, &leaf);
        return;
    }
    if (!is_class(type) || strcmp(die_name(type), "bytes") == 0) {
        bool is_read = read_leaf(in, type, &leaf) &&
                       layout_add_leaf(in->layout, shape, &leaf);
        /* Pointers to functions and to the framework hold no state. */
        if (!is_read && dwarf_tag(type) != DW_TAG_pointer_type) {
            layout_add_unread(in->layout, &leaf);
        }
        return;
    }
    uint32_t first = in->layout->leaf_count;
    for (bool more = dwarf_child(type, &member) == 0; more;
         more = dwarf_siblingof(&member, &member) == 0) {
        struct leaf part = leaf;
        if (depth < NESTING_MAX && is_data(&member) &&
            die_type(in, member, &inner) == FOUND_TYPE &&
            enter_member(&member, &inner, &part)) {
            layout_flatten(in, shape, &inner, part, depth + 1);
        }
    }
    find_lists(in, type, first);
}

/* ---- Roots ---------------------------------------------------------------*/

static uint32_t root_of(struct reading *in, const char *maker)
{
    Dwarf_Die entry, pointer, type;
    char variable[LAYOUT_NAME_BYTES]; /* of RAFT() and KV_SERVER() in C++ */
    snprintf(variable, sizeof(variable), "lab_type_of_%s", maker ? maker : "");
    return maker &&
                   (find_defined(in->dwarf, DW_TAG_variable, variable,
                                 &entry) ||
                    find_defined(in->dwarf, DW_TAG_subprogram, maker,
                                 &entry)) &&
                   die_type(in, entry, &pointer) == FOUND_TYPE &&
                   die_type(in, pointer, &type) == FOUND_TYPE
               ? layout_shape_of(in, &type)
               : 0;
}

/* 0: it has no fixed address. */
static uint64_t address_of(Dwarf_Die *variable)
{
    Dwarf_Attribute location, indexed;
    Dwarf_Op *operations;
    Dwarf_Addr address = 0;
    size_t count;
    if (!dwarf_attr(variable, DW_AT_location, &location) ||
        dwarf_getlocation(&location, &operations, &count) != 0 || count != 1) {
        return 0;
    }
    if (operations->atom == DW_OP_addr) {
        return operations->number;
    }
    return operations->atom == DW_OP_addrx &&
                   dwarf_getlocation_attr(&location, operations, &indexed) ==
                       0 &&
                   dwarf_formaddr(&indexed, &address) == 0
               ? address
               : 0;
}

/* Constants lie in segments that are read-only, at least after relocation. */
static bool is_writable(Elf *elf, uint64_t address)
{
    GElf_Phdr segment;
    bool writable = false;
    for (int i = 0; gelf_getphdr(elf, i, &segment); i++) {
        if (address - segment.p_vaddr >= segment.p_memsz) {
            continue;
        }
        if (segment.p_type == PT_GNU_RELRO) {
            return false;
        }
        writable |= segment.p_type == PT_LOAD && (segment.p_flags & PF_W);
    }
    return writable;
}

void layout_read_globals(struct reading *in)
{
    struct layout *layout = in->layout;
    Dwarf_CU *at = NULL;
    Dwarf_Die unit, die, type;
    while (dwarf_get_units(in->dwarf, at, &at, NULL, NULL, &unit, NULL) == 0) {
        for (bool more = dwarf_child(&unit, &die) == 0; more;
             more = dwarf_siblingof(&die, &die) == 0) {
            uint64_t address =
                dwarf_tag(&die) == DW_TAG_variable ? address_of(&die) : 0;
            if (address == 0 || layout->global_count == LAYOUT_GLOBALS ||
                strcmp(die_name(&die), "record_unit") == 0 || /* record.h */
                (cxx_is_unit(&unit) &&
                 (die_is_instance(&die, "lab_") || cxx_is_foreign(&die))) ||
                !is_writable(in->elf, address) ||
                die_type(in, die, &type) != FOUND_TYPE) {
                continue;
            }
            uint32_t number = layout->global_count++;
            snprintf(layout->globals[number].name, LAYOUT_NAME_BYTES, "%s",
                     die_name(&die));
            layout->globals[number].offset = (uint32_t)address;
            layout->globals[number].shape = layout_shape_of(in, &type);
        }
    }
}

void layout_begin(struct reading *in, const void *file, size_t bytes)
{
    elf_version(EV_CURRENT);
    /* The interface lacks a const; libelf only reads. */
    in->elf = elf_memory((char *)(uintptr_t)file, bytes);
    in->dwarf = in->elf ? dwarf_begin_elf(in->elf, DWARF_C_READ, NULL) : NULL;
    in->layout->shape_count = 1;
    in->layout->has_debug_information = in->dwarf != NULL;
}

void layout_end(struct reading *in)
{
    struct layout *layout = in->layout;
    for (uint32_t i = 1; i < layout->shape_count; i++) {
        struct shape *shape = &layout->shapes[i];
        shape->first_leaf = layout->leaf_count;
        shape->is_polymorphic =
            dwarf_hasattr(&in->types[i], DW_AT_containing_type);
        if (in->maps[i]) {
            layout_flatten_node(in, i);
        } else {
            layout_flatten(in, shape, &in->types[i],
                           (struct leaf){.size = shape->size}, 0);
        }
    }
    dwarf_end(in->dwarf);
    elf_end(in->elf);
}

void layout_read(struct layout *layout, const void *file, size_t bytes,
                 const char *const makers[LAYOUT_ROOTS])
{
    struct reading in = {.layout = layout};
    layout_begin(&in, file, bytes);
    if (in.dwarf) {
        for (int i = 0; i < LAYOUT_ROOTS; i++) {
            layout->roots[i] = root_of(&in, makers[i]);
        }
        layout_read_globals(&in);
        layout_read_functions(layout, in.dwarf);
    }
    layout_end(&in);
}
