/* contents.h - commands, messages and saved logs as items of a sheet.
 * Layer: tester/debug/view, internal. Needs no knowledge of the Raft: a command
 * is what was given to raft_start(), and an entry is a record that holds one.
 */
#ifndef TESTER_DEBUG_VIEW_CONTENTS_H
#define TESTER_DEBUG_VIEW_CONTENTS_H

#include "tester/cluster/harness/observe.h"
#include "tester/debug/view/sheet.h"

/* Begins with the sheet, and zeros. */
struct contents {
    struct view_sheet *sheet;
    struct map *commands, *indexes;
    int64_t command_count;
    uint64_t term_field; /* of entries in messages; 0: not known */
    bool term_signed;    /* it is an INT or an I64 */
};

/* The entries in what one server has saved. Begins with zeros; free(entries) */
struct saved_entries {
    struct {
        size_t end; /* in the saved state */
        struct view_item *item;
    } * entries;
    size_t count, room;
    bool term_signed; /* as the entries were read */
};

/* Give a command its number, as the oracle does: 1, 2, ... */
int64_t contents_submit(struct contents *contents, struct bytes command);

/* That number; 0: nobody has submitted these bytes. */
int64_t contents_command(const struct contents *contents, struct bytes bytes);

/* A leader has given a command this place. */
void contents_place(struct contents *contents, int64_t command, uint64_t term,
                    uint64_t index);

struct content {
    struct view_item *item; /* the values; it needs their names and meanings */
    bool has_command, says_no;
};
struct content contents_message(struct contents *contents,
                                const struct labrpc_event *rpc);

/* Return the last entry of a save, [term, command], in which the command is 0
 * if it is empty, and -1 if nobody has submitted it. NULL: none is found. */
struct view_item *contents_log(struct contents *contents,
                               struct saved_entries *log,
                               const struct persister_event *save);

/* After the sheet was written. */
void contents_release(struct contents *contents);

#endif
