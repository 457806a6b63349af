/* locals.c - the arguments and local variables of a plug-in's functions.
 * Layer: tester/debug/variables; needs libdw. See locals.h. */
#include "tester/debug/variables/locals.h"

#include <stdio.h>
#include <string.h>

#include "tester/debug/variables/journal.h"
#include "tester/debug/variables/layout_reading.h"
#include "tester/run/process/cxx_functions.h"

#if defined(__x86_64__)
enum { FRAME_POINTER = DW_OP_reg6 };
#else
enum { FRAME_POINTER = DW_OP_reg29 };
#endif

struct locals_reading {
    struct reading types;
    struct locals *locals;
    const struct code_site *scene;
    bool needs_shapes, is_optimized; /* the current function */
};

/* Returns how many operations the expression has; 0: it is none. */
static size_t expression_of(Dwarf_Die *die, unsigned name, Dwarf_Op **first)
{
    Dwarf_Attribute attribute;
    size_t count;
    return dwarf_attr(die, name, &attribute) &&
                   dwarf_getlocation(&attribute, first, &count) == 0
               ? count
               : 0;
}

static enum local_base base_of(Dwarf_Die *function)
{
    Dwarf_Op *operation;
    if (expression_of(function, DW_AT_frame_base, &operation) != 1) {
        return LOCAL_UNKNOWN;
    }
    return operation->atom == DW_OP_call_frame_cfa ? LOCAL_AT_CANONICAL
           : operation->atom == FRAME_POINTER      ? LOCAL_AT_POINTER
                                                   : LOCAL_UNKNOWN;
}

static void read_place(struct locals_reading *in, Dwarf_Die *variable,
                       struct local *local)
{
    Dwarf_Op *operation;
    size_t count = expression_of(variable, DW_AT_location, &operation);

    /* Only optimized code has lists of locations. */
    in->is_optimized |= count == 0 && dwarf_hasattr(variable, DW_AT_location);
    if (count == 1 && operation->atom == DW_OP_fbreg) {
        local->offset = (int32_t)operation->number;
    } else {
        local->base = LOCAL_UNKNOWN;
    }
}

static void read_type(struct locals_reading *in, Dwarf_Die *variable,
                      struct local *local)
{
    Dwarf_Die type;
    if (die_type(&in->types, *variable, &type) != FOUND_TYPE) {
        return;
    }

    local->is_reference = dwarf_tag(&type) == DW_TAG_reference_type ||
                          dwarf_tag(&type) == DW_TAG_rvalue_reference_type;
    if (!local->is_reference ||
        die_type(&in->types, type, &type) == FOUND_TYPE) {
        local->size = die_size(&type);
        local->shape =
            in->needs_shapes ? layout_shape_of(&in->types, &type) : 0;
    }
}

static void add_local(struct locals_reading *in, Dwarf_Die *scope,
                      Dwarf_Die *variable, struct local local)
{
    struct locals *all = in->locals;
    int line = 0;
    dwarf_decl_line(variable, &line);
    snprintf(local.name, sizeof(local.name), "%s", die_name(variable));
    local.line = (uint32_t)line;
    local.is_argument = dwarf_tag(variable) == DW_TAG_formal_parameter;
    read_place(in, variable, &local);
    read_type(in, variable, &local);

    Dwarf_Addr base, low, high;
    for (ptrdiff_t at = 0;
         all->count < LOCALS_MAX &&
         (at = dwarf_ranges(scope, at, &base, &low, &high)) > 0;) {
        local.scope = (struct layout_function){(uint32_t)low, (uint32_t)high};
        all->at[all->count++] = local;
    }
}

/* NOLINTNEXTLINE(misc-no-recursion): NESTING_MAX bounds it */
static void read_scope(struct locals_reading *in, Dwarf_Die *scope,
                       struct local common)
{
    Dwarf_Die child;
    common.depth++;

    for (bool more = dwarf_child(scope, &child) == 0; more;
         more = dwarf_siblingof(&child, &child) == 0) {
        int tag = dwarf_tag(&child);
        if (tag == DW_TAG_formal_parameter || tag == DW_TAG_variable) {
            add_local(in, scope, &child, common);
        } else if (tag == DW_TAG_lexical_block && common.depth < NESTING_MAX) {
            read_scope(in, &child, common);
        }
    }
}

static bool is_in_scene(const struct code_site *scene, Dwarf_Die *function)
{
    int length;
    const char *name = cxx_name(function, &length);
    char own[sizeof(scene->function)];
    snprintf(own, sizeof(own), "%.*s", length, name);

    bool is_in = strcmp(own, scene->function) == 0;
    for (size_t i = 0; i < SITE_CALLERS; i++) {
        is_in |= strcmp(own, scene->callers[i].function) == 0;
    }
    return is_in;
}

static int read_function(Dwarf_Die *function, void *context)
{
    struct locals_reading *in = context;
    Dwarf_Addr low, high;
    if (!dwarf_diename(function) || dwarf_lowpc(function, &low) != 0 ||
        low <= 1 /* the linker has dropped it */ ||
        dwarf_highpc(function, &high) != 0 || cxx_is_foreign(function)) {
        return DWARF_CB_OK;
    }

    uint32_t first = in->locals->count;
    in->needs_shapes = is_in_scene(in->scene, function);
    in->is_optimized = false;
    read_scope(in, function,
               (struct local){.function = {(uint32_t)low, (uint32_t)high},
                              .base = base_of(function)});
    if (in->is_optimized) {
        in->locals->count = first;
    }
    return DWARF_CB_OK;
}

void locals_read(struct locals *locals, const void *file, size_t bytes,
                 const struct code_site *scene)
{
    struct locals_reading in = {
        .types = {.layout = &locals->layout, .shows_configurations = true},
        .locals = locals,
        .scene = scene};
    layout_begin(&in.types, file, bytes);

    if (in.types.dwarf) {
        Dwarf_Die unit;
        for (Dwarf_CU *at = NULL; dwarf_get_units(in.types.dwarf, at, &at, NULL,
                                                  NULL, &unit, NULL) == 0;) {
            dwarf_getfuncs(&unit, read_function, &in, 0);
        }
        layout_read_globals(&in.types);
    }
    layout_end(&in.types);
}

void locals_check(struct locals *locals)
{
    locals->count = locals->count <= LOCALS_MAX ? locals->count : 0;
    for (uint32_t i = 0; i < locals->count; i++) {
        journal_make_printable(locals->at[i].name, LAYOUT_NAME_BYTES);
    }
}

const char *local_address(const struct local *local,
                          const struct sim_frame *frame)
{
    switch (local->base) {
    case LOCAL_AT_CANONICAL:
        return frame->canonical + local->offset;
    case LOCAL_AT_POINTER:
        return frame->pointer + local->offset;
    default:
        return NULL;
    }
}
