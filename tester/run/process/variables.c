/* variables.c - finds members of an unknown struct raft.
 * Layer: tester/run/process. See variables.h. */
#include "tester/run/process/variables.h"

#include <ctype.h>
#include <dwarf.h>
#include <elfutils/libdw.h>
#include <gelf.h>
#include <stdio.h>
#include <string.h>

enum { DEPTH_MAX = 6, MEMBERS_MAX = 5000 };

/* In lower case, and without underscores. */
static const char *const spellings[VARIABLES] = {
    [NEXT_INDEX] = " nextindex nextidx nextindexes nextindices ",
    [MATCH_INDEX] = " matchindex matchidx matchindexes matchindices ",
    [COMMIT_INDEX] = " commitindex commitidx ",
    [LAST_APPLIED] = " lastapplied lastappliedindex lastappliedidx ",
};

/* VARIABLES: it is none of them. */
static enum variable variable_named(const char *name)
{
    char word[sizeof(((struct path *)NULL)->name) + 2] = " ";
    size_t length = 1;
    if (strlen(name) + 3 > sizeof(word)) {
        return VARIABLES;
    }
    for (; *name != '\0'; name++) {
        if (*name != '_') {
            word[length++] = (char)tolower((unsigned char)*name);
        }
    }
    word[length] = ' ';
    int variable = 0;
    while (variable < VARIABLES && !strstr(spellings[variable], word)) {
        variable++;
    }
    return (enum variable)variable;
}

struct search {
    struct path *paths;
    int members; /* that were looked at */
};

static uint64_t number_of(Dwarf_Die *die, unsigned name)
{
    Dwarf_Attribute attribute;
    Dwarf_Word word = 0;
    return dwarf_formudata(dwarf_attr(die, name, &attribute), &word) == 0 ? word
                                                                          : 0;
}

/* The type of a member, pointer or array, without typedefs and qualifiers. */
static bool type_of(Dwarf_Die *die, Dwarf_Die *type)
{
    Dwarf_Attribute attribute;
    return dwarf_formref_die(dwarf_attr(die, DW_AT_type, &attribute), type) &&
           dwarf_peel_type(type, type) == 0;
}

static bool is_for_each_peer(const struct path *path)
{
    size_t strides = 0;
    for (int i = 0; i < path->hop_count; i++) {
        strides |= path->hops[i].stride;
    }
    return strides != 0;
}

/* Of several members with one meaning, the first counts. */
static void take(struct search *search, struct path path, Dwarf_Die *type)
{
    enum variable variable = variable_named(path.name);
    int size = dwarf_bytesize(type);
    uint64_t encoding = number_of(type, DW_AT_encoding);
    if (variable < VARIABLES && search->paths[variable].name[0] == '\0' &&
        size > 0 && size <= 8 && encoding >= DW_ATE_signed &&
        encoding <= DW_ATE_unsigned_char &&
        is_for_each_peer(&path) == (variable <= MATCH_INDEX)) {
        path.size = (size_t)size;
        path.is_signed = encoding <= DW_ATE_signed_char;
        search->paths[variable] = path;
    }
}

static bool is_raft(Dwarf_Die *type)
{
    const char *name = dwarf_diename(type);
    return dwarf_tag(type) == DW_TAG_structure_type && name &&
           strcmp(name, "raft") == 0 && !dwarf_hasattr(type, DW_AT_declaration);
}

/* Extend a path through a pointer or an array to its element. The first of them
 * is taken to have an element for each peer. False: it leads nowhere. */
static bool step_in(struct path *path, Dwarf_Die *type, Dwarf_Die *element)
{
    Dwarf_Word size;
    if (!type_of(type, element) || is_raft(element) ||
        dwarf_aggregate_size(element, &size) != 0) {
        return false;
    }
    if (dwarf_tag(type) == DW_TAG_pointer_type) {
        if (path->hop_count == HOPS_MAX) {
            return false;
        }
        path->hop_count++;
    } else if (is_for_each_peer(path)) {
        return false;
    }
    if (!is_for_each_peer(path)) {
        path->hops[path->hop_count - 1].stride = size;
    }
    return true;
}

/* NOLINTNEXTLINE(misc-no-recursion): DEPTH_MAX bounds it */
static void descend(struct search *search, struct path path, Dwarf_Die *type,
                    int depth)
{
    Dwarf_Die member, inner;
    int tag = depth < DEPTH_MAX ? dwarf_tag(type) : DW_TAG_invalid;
    if (tag == DW_TAG_base_type) {
        take(search, path, type);
    } else if ((tag == DW_TAG_pointer_type || tag == DW_TAG_array_type) &&
               step_in(&path, type, &inner)) {
        descend(search, path, &inner, depth + 1);
    }
    for (bool more =
             tag == DW_TAG_structure_type && dwarf_child(type, &member) == 0;
         more && search->members++ < MEMBERS_MAX;
         more = dwarf_siblingof(&member, &member) == 0) {
        if (dwarf_tag(&member) != DW_TAG_member ||
            dwarf_hasattr(&member, DW_AT_bit_size) ||
            !type_of(&member, &inner)) {
            continue;
        }
        struct path longer = path;
        const char *name = dwarf_diename(&member);
        snprintf(longer.name, sizeof(longer.name), "%s", name ? name : "");
        longer.hops[longer.hop_count - 1].offset +=
            number_of(&member, DW_AT_data_member_location);
        descend(search, longer, &inner, depth + 1);
    }
}

static bool find_raft(Dwarf *dwarf, Dwarf_Die *raft)
{
    Dwarf_CU *at = NULL;
    Dwarf_Die unit;
    while (dwarf_get_units(dwarf, at, &at, NULL, NULL, &unit, NULL) == 0) {
        for (bool more = dwarf_child(&unit, raft) == 0; more;
             more = dwarf_siblingof(raft, raft) == 0) {
            if (is_raft(raft)) {
                return true;
            }
        }
    }
    return false;
}

struct variables variables_find(const void *file, size_t bytes)
{
    struct variables found = {0};
    Dwarf_Die raft;
    elf_version(EV_CURRENT);
    /* The interface lacks a const; libelf only reads. */
    Elf *elf = elf_memory((char *)(uintptr_t)file, bytes);
    Dwarf *dwarf = elf ? dwarf_begin_elf(elf, DWARF_C_READ, NULL) : NULL;
    if (dwarf && find_raft(dwarf, &raft)) {
        descend(&(struct search){found.of, 0}, (struct path){.hop_count = 1},
                &raft, 0);
    }
    dwarf_end(dwarf);
    elf_end(elf);
    return found;
}
