/* code_map_read.c - reads the lines and basic blocks of a plug-in.
 * Layer: tester/debug/variables; needs libdw. See code_map.h. */
#include "tester/debug/variables/code_map.h"

#include <dwarf.h>
#include <elfutils/libdw.h>
#include <gelf.h>
#include <limits.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "tester/run/cage/sources.h"
#include "tester/run/process/cxx_functions.h"
#include "tester/util/system_header.h"
#include "tester/util/text.h"

struct reading {
    struct code_map *map;
    const uint8_t *code; /* the section .text, */
    uint64_t code_offset, code_bytes;
    Dwarf_Die *unit;
    const char *name; /* of the latest file, and its number */
    uint16_t file;
    uint64_t hook; /* what each basic block calls first */
};

/* ---- Instructions --------------------------------------------------------*/

#if defined(__x86_64__)
enum { CALL_BYTES = 5, INSTRUCTION_ALIGNMENT = 1 };
#else
enum { CALL_BYTES = 4, INSTRUCTION_ALIGNMENT = 4 };
#endif

/* The target of a direct call at this offset; 0: there is none. */
static uint64_t call_at(const struct reading *in, uint64_t offset)
{
    uint64_t at = offset - in->code_offset;
    int32_t word;
    if (at >= in->code_bytes || in->code_bytes - at < CALL_BYTES) {
        return 0;
    }
    memcpy(&word, in->code + at + CALL_BYTES - sizeof(word), sizeof(word));
#if defined(__x86_64__)
    return in->code[at] == 0xe8 ? offset + CALL_BYTES + (uint64_t)word : 0;
#else
    /* BL, with a signed distance of 26 bits in words. */
    int64_t distance = ((word & 0x3ffffff) ^ 0x2000000) - 0x2000000;
    return (uint32_t)word >> 26 == 0x25 ? offset + (uint64_t)(4 * distance) : 0;
#endif
}

/* Does a conditional jump end at this offset? On x86-64, the last bytes of
 * another instruction may look like one. */
static bool follows_test(const struct reading *in, uint64_t offset)
{
    enum { JUMP_BYTES_MOST = 6 };
    uint64_t at = offset - in->code_offset;
    if (at < JUMP_BYTES_MOST || at >= in->code_bytes) {
        return false;
    }

    const uint8_t *end = in->code + at;
#if defined(__x86_64__)
    /* Jcc, with a distance of 8 or 32 bits. */
    return end[-2] >> 4 == 7 || (end[-6] == 0x0f && end[-5] >> 4 == 8);
#else
    /* B.cond, or one of CBZ, CBNZ, TBZ and TBNZ. */
    return end[-1] == 0x54 || (end[-1] & 0x7c) == 0x34;
#endif
}

/* Does an unconditional jump begin there? */
static bool jumps_at(const struct reading *in, uint64_t offset)
{
    uint64_t at = offset - in->code_offset;
    if (at >= in->code_bytes || in->code_bytes - at < CALL_BYTES) {
        return false;
    }
#if defined(__x86_64__)
    return in->code[at] == 0xe9 || in->code[at] == 0xeb;
#else
    return in->code[at + 3] >> 2 == 5;
#endif
}

static void find_code(struct reading *in, Elf *elf)
{
    size_t names;
    GElf_Shdr header;
    if (elf_getshdrstrndx(elf, &names) != 0) {
        return;
    }
    for (Elf_Scn *at = NULL; (at = elf_nextscn(elf, at)) != NULL;) {
        const char *name = gelf_getshdr(at, &header)
                               ? elf_strptr(elf, names, header.sh_name)
                               : NULL;
        Elf_Data *data = elf_getdata(at, NULL);
        if (name && strcmp(name, ".text") == 0 && data && data->d_buf) {
            in->code = data->d_buf;
            in->code_offset = header.sh_addr;
            in->code_bytes = data->d_size;
        }
    }
}

/* ---- Rows ----------------------------------------------------------------*/

static bool is_lab_header(const char *path)
{
    for (size_t i = 0; lab_headers[i]; i++) {
        if (text_ends_with(path, lab_headers[i])) {
            return true;
        }
    }
    return is_system_header(path);
}

/* CODE_FILES: it is no file of the solution. */
static uint16_t number_file(struct reading *in, const char *name)
{
    struct code_map *map = in->map;
    char path[PATH_MAX];
    Dwarf_Attribute attribute;
    const char *folder =
        dwarf_formstring(dwarf_attr(in->unit, DW_AT_comp_dir, &attribute));
    if (!name) {
        return CODE_FILES;
    }
    bool is_whole = name[0] == '/' || !folder;
    snprintf(path, sizeof(path), "%s%s%s", is_whole ? "" : folder,
             is_whole ? "" : "/", name);
    if (is_lab_header(path)) {
        return CODE_FILES;
    }
    /* The end of a long path tells more than its beginning. */
    size_t size = strlen(path) + 1, most = sizeof(map->files[0]);
    const char *kept = path + (size > most ? size - most : 0);
    uint16_t number = 0;
    while (number < map->file_count && strcmp(map->files[number], kept) != 0) {
        number++;
    }
    if (number == map->file_count && number < CODE_FILES) {
        memcpy(map->files[map->file_count++], kept, strlen(kept) + 1);
    }
    return number;
}

static void add_row(struct code_map *map, struct code_row row)
{
    struct code_row *last = &map->rows[map->row_count - (map->row_count > 0)];
    if (map->row_count > 0 && last->offset == row.offset) {
        row.ends_block |= last->ends_block;
        *last = row;
    } else if (map->row_count < CODE_ROWS) {
        map->rows[map->row_count++] = row;
    }
}

/* The labs' macros define these, and all their code is on the macro's line. */
static bool is_generated(const char *name, const struct code_row *rows,
                         size_t count)
{
    static const char *const prefixes[] = {"call_", "handle_", "lab_"};
    bool is_named = false;
    for (size_t i = 0; i < countof(prefixes); i++) {
        is_named |= text_begins_with(name, prefixes[i]);
    }
    for (size_t i = 1; i < count; i++) {
        is_named &= rows[i].line == rows[0].line;
    }
    return is_named;
}

/* The helpers of the labs are inlined. Their code counts as the line that calls
 * them, which is that of the outermost call around this offset. */
static void take_caller(struct reading *in, Dwarf_Die scope,
                        struct code_row *row)
{
    Dwarf_Files *files;
    size_t count;
    bool more = dwarf_child(&scope, &scope) == 0;
    while (more && !(dwarf_tag(&scope) == DW_TAG_inlined_subroutine &&
                     dwarf_haspc(&scope, row->offset) == 1)) {
        more = dwarf_haspc(&scope, row->offset) == 1
                   ? dwarf_child(&scope, &scope) == 0
                   : dwarf_siblingof(&scope, &scope) == 0;
    }
    if (more && dwarf_getsrcfiles(in->unit, &files, &count) == 0) {
        size_t file = die_number(&scope, DW_AT_call_file);
        row->file = number_file(in, dwarf_filesrc(files, file, NULL, NULL));
        row->line = (uint32_t)die_number(&scope, DW_AT_call_line);
    }
}

static void take_line(struct reading *in, Dwarf_Die *function, Dwarf_Line *line,
                      struct code_row *row)
{
    int number = 0;
    const char *name = dwarf_linesrc(line, NULL, NULL);
    if (name != in->name) {
        in->name = name;
        in->file = number_file(in, name);
    }
    dwarf_lineno(line, &number);
    row->file = in->file;
    row->line = (uint32_t)number;
    if (row->file == CODE_FILES) {
        take_caller(in, *function, row);
    }
    row->line = row->file < CODE_FILES ? row->line : 0;
}

static void read_rows(struct reading *in, Dwarf_Die *function, uint64_t low,
                      uint64_t high)
{
    struct code_row row = {.function = (uint16_t)in->map->function_count};
    Dwarf_Line *before = NULL;
    for (uint64_t at = low; at < high; at += INSTRUCTION_ALIGNMENT) {
        Dwarf_Line *line = dwarf_getsrc_die(in->unit, at);
        row.offset = (uint32_t)at;
        row.inherits = line == before;
        row.follows_test = follows_test(in, at);
        /* gcc puts no hook into a block that only jumps, as into a loop. */
        row.ends_block =
            at == low || call_at(in, at) == in->hook ||
            (!row.inherits && row.follows_test && jumps_at(in, at));
        if (line && line != before) {
            take_line(in, function, line, &row);
        }
        if (line != before || row.ends_block) {
            add_row(in->map, row);
        }
        before = line;
    }
}

static int read_function(Dwarf_Die *function, void *context)
{
    struct reading *in = context;
    struct code_map *map = in->map;
    Dwarf_Addr low, high;
    const char *name = dwarf_diename(function);
    if (!name || map->function_count == CODE_FUNCTIONS ||
        dwarf_lowpc(function, &low) != 0 ||
        dwarf_highpc(function, &high) != 0 || high - low > in->code_bytes ||
        low <= 1 /* the linker has dropped it */ || cxx_is_foreign(function)) {
        return DWARF_CB_OK;
    }
    uint32_t first = map->row_count;
    first -= first > 0 && map->rows[first - 1].offset == low;
    read_rows(in, function, low, high);
    if (is_generated(name, &map->rows[first], map->row_count - first)) {
        for (uint32_t i = first; i < map->row_count; i++) {
            map->rows[i].line = 0;
        }
    }
    add_row(map,
            (struct code_row){.offset = (uint32_t)high,
                              .function = CODE_FUNCTIONS -
                                          1, /* what follows is of no other */
                              .ends_block = true});
    int length;
    name = cxx_name(function, &length);
    snprintf(map->functions[map->function_count++], sizeof(map->functions[0]),
             "%.*s", length, name);
    return DWARF_CB_OK;
}

/* Where one function ends and the next begins, the latter's row counts. */
static int by_offset(const void *a, const void *b)
{
    const struct code_row *one = a, *other = b;
    return one->offset != other->offset
               ? (one->offset > other->offset) - (one->offset < other->offset)
               : (one->line > other->line) - (one->line < other->line);
}

void code_map_read(struct code_map *map, const void *file, size_t bytes,
                   uint32_t block)
{
    struct reading in = {.map = map, .file = CODE_FILES};
    Dwarf_CU *at = NULL;
    Dwarf_Die unit;
    elf_version(EV_CURRENT);
    /* The interface lacks a const; libelf only reads. */
    Elf *elf = elf_memory((char *)(uintptr_t)file, bytes);
    Dwarf *dwarf = elf ? dwarf_begin_elf(elf, DWARF_C_READ, NULL) : NULL;
    if (dwarf) {
        find_code(&in, elf);
        in.hook = call_at(&in, (uint64_t)block - CALL_BYTES);
    }
    in.unit = &unit;
    while (in.hook != 0 &&
           dwarf_get_units(dwarf, at, &at, NULL, NULL, &unit, NULL) == 0) {
        dwarf_getfuncs(&unit, read_function, &in, 0);
    }
    qsort(map->rows, map->row_count, sizeof(map->rows[0]), by_offset);
    dwarf_end(dwarf);
    elf_end(elf);
}
