/* sheet.h - what a page knows of one run: rows, and the items that they share.
 * Layer: tester/debug/view, internal. model.js reads what sheet_write() writes.
 */
#ifndef TESTER_DEBUG_VIEW_SHEET_H
#define TESTER_DEBUG_VIEW_SHEET_H

#include <stdio.h>

#include "tester/debug/view/map.h"

/* A value of JSON, which is written once, and only if a row needs it. */
struct view_item {
    size_t number; /* 1, 2, ... */
    struct view_item
        *needs; /* names of a message's fields; an entry's predecessor */
    const uint64_t *index; /* of an entry; 0, UINT64_MAX: not known */
    unsigned pass;         /* of the sheet, in which it was written last */
    char json[];
};

/* The kinds of rows, with their items; and their numbers. */
enum row_kind {
    ROW_STEP,   /* of the scenario: ; number */
    ROW_FAULT,  /* of the harness: name, words; first argument, a sentence? */
    ROW_STATE,  /* ; role, term, commit index + 1 if known, last index */
    ROW_SAVE,   /* last entry; bytes, index of the snapshot */
    ROW_SUBMIT, /* its operation; command, index, term, voters + 256 * learners,
                   the lane of its clerk if it is a write */
    ROW_APPLY,  /* ; command, index, term, is it a snapshot? */
    ROW_MESSAGE, /* method, request, reply; enum message_number */
    ROW_LOG,     /* topic, text */
    ROW_OP, /* text, key; duration + 1, place in the order, impossible?, shard
             */
    ROW_SNAPSHOT, /* raft_snapshot(): ; index */
    ROW_GAP,      /* from here on, rows of RANK_DATA are left out */
    ROW_GROUP,    /* ; gid, first server, servers */
    ROW_CONFIG,   /* the owners of the shards; number */
    ROW_HELD,     /* a message's items; its receiver, is it the reply?, age */
    ROW_STEP_END, /* why the step was refused, or "" */
    ROW_CLOCK,    /* ; the numerator and denominator of its new rate */
    ROW_KIND,     /* of servers without Raft: its name; first server, servers */
    ROW_CALL,     /* to or from the test: method, text; to it?, duration */
};

/* Times count from the sending, plus 1; 0: never. */
enum message_number { TO, ARRIVED, ANSWERED, RETURNED, WHY, ROW_NUMBERS };

/* Rows of a higher rank are left out sooner. */
enum rank { RANK_OUTLINE, RANK_DATA, RANK_MESSAGE, RANK_DULL, RANKS };

enum { ROW_ITEMS = 3 };

struct row {
    enum row_kind kind;
    enum rank rank;
    int64_t at;   /* microseconds, or the unit of a history */
    int64_t lane; /* servers, then clients; -1: all */
    struct view_item *item[ROW_ITEMS];
    int64_t number[ROW_NUMBERS];
    size_t serial; /* keeps the order at equal times */
};

/* Empty when all is zero. */
struct view_sheet {
    struct row **rows;
    size_t count, item_count;
    size_t unread;   /* rows of RANK_DULL that were never added */
    bool has_clocks; /* rows of ROW_CLOCK are wanted */
    struct map *items;
    unsigned pass;
    int64_t focus; /* rows near this time, and near the end, are kept longest */
    FILE *draft;
    char *text;
    size_t size;
};

/* Add a row, at any time. The copy stays where it is, and may be changed. */
struct row *sheet_add(struct view_sheet *sheet, struct row row);

/* Make an item: write its JSON to the draft, then take it. */
FILE *sheet_draft(struct view_sheet *sheet);
struct view_item *sheet_item(struct view_sheet *sheet, struct view_item *needs);
struct view_item *sheet_text(struct view_sheet *sheet, const char *text);

/* Write "rows", "items" and "left_out", as further members of an object, in
 * `budget` bytes at most. */
void sheet_write(struct view_sheet *sheet, size_t budget, FILE *to);

void sheet_release(struct view_sheet *sheet);

#endif
