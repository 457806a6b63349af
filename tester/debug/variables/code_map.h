/* code_map.h - the source lines of an instrumented plug-in.
 * Layer: tester/debug/variables. Nothing blocks or shares state. */
#ifndef TESTER_DEBUG_VARIABLES_CODE_MAP_H
#define TESTER_DEBUG_VARIABLES_CODE_MAP_H

#include "base/text.h"
#include "tester/debug/variables/journal.h"

enum {
    CODE_FILES = 64,
    CODE_FUNCTIONS = 2048,
    CODE_ROWS = 1 << 16,
};

/* The instructions from an offset up to that of the next row. */
struct code_row {
    uint32_t offset;
    uint32_t line; /* 0: they are none of the solution's own */
    uint16_t file, function;
    uint8_t ends_block; /* the basic block before it ends here */
    uint8_t inherits;   /* a block without a line has that of the one before */
    uint8_t follows_test; /* a conditional jump seems to precede it */
};

/* It holds no pointers, so that it can pass between processes. */
struct code_map {
    uint32_t file_count, function_count, row_count;
    char files[CODE_FILES][256]; /* paths */
    char functions[CODE_FUNCTIONS][64];
    struct code_row rows[CODE_ROWS]; /* by their offsets */
};

/* Fill a zeroed map from the content of an ELF file: code_map_read.c, which
 * needs libdw and belongs in the cage. The lines of the lab headers are left
 * out. It recognizes basic blocks by the example of one, which begins at the
 * offset `block`; without that, the map stays empty. */
void code_map_read(struct code_map *map, const void *file, size_t bytes,
                   uint32_t block);

/* Make a map from the cage safe for the functions below: bound its numbers, and
 * reduce its texts to printable ASCII. */
void code_map_check(struct code_map *map);

/* The number of rows that begin at or before this offset. */
uint32_t code_rows_up_to(const struct code_map *map, uint32_t offset);

/* The first row of a function's line; NULL: there is none. */
const struct code_row *code_row_of(const struct code_map *map,
                                   const char *function, int line);

/* Append "raft.c:94 in see_term, called at raft.c:120", or nothing.
 * Returns the first function's name, which is borrowed, or "". */
const char *code_put_site(struct text *to, const struct code_map *map,
                          const struct journal_places *site);

/* The name of a file without its folder; borrowed. */
const char *code_file_name(const struct code_map *map, uint16_t file);

#endif
