/* passages.h - an explanation as it is shown, on a terminal or on a page.
 * Layer: tester/debug/view. Nothing blocks or shares state.
 *
 *     passages_open(&all);
 *     fputs("  at 2 s server 0 ...\n", passage_begin(&all, PASSAGE_PROSE));
 *     fputs(passages_text(&all), stdout);
 *     passages_close(&all);
 *
 * A terminal prints the text as it is. A page lays out each passage by its
 * kind, and chooses nothing. */
#ifndef TESTER_DEBUG_VIEW_PASSAGES_H
#define TESTER_DEBUG_VIEW_PASSAGES_H

#include <stdint.h>
#include <stdio.h>

#include "tester/debug/view/listed_code.h"

enum passage_kind {
    PASSAGE_FAILURE, /* what broke */
    PASSAGE_PROSE,   /* other lines that may be wrapped */
    PASSAGE_LISTING, /* rows of code or of a table, which are aligned */
    PASSAGE_KINDS,
};

/* It must not be moved while it is open. */
struct passages {
    FILE *stream;
    char *text;
    size_t size, count;
    struct passage {
        enum passage_kind kind;
        size_t begin; /* in the text; it ends where the next one begins */
    } *at;

    size_t quoted_count;
    struct quoted_lines *quoted; /* what its listings quote */
};

/* What one thread did between two waits. Times are virtual microseconds. */
struct told_turn {
    uint64_t begin, end;
    bool has_message; /* which has begun it; the rest is about that call */
    bool is_reply;
    int from, to;
    uint64_t sent;
};

void passages_open(struct passages *all);
void passages_close(struct passages *all);

/* Returns the stream for whole lines of this kind, until the next call. */
FILE *passage_begin(struct passages *all, enum passage_kind kind);

void passages_note_quote(struct passages *all, struct quoted_lines quoted);

/* Append a copy of the other passages. */
void passages_add(struct passages *all, struct passages *other);

/* All lines so far. The text is borrowed until the next change. */
const char *passages_text(struct passages *all);

/* Write a JSON array with [kind, text] for each passage that has any text. */
void passages_write(struct passages *all, FILE *to);

#endif
