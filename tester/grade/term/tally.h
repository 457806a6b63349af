/* tally.h - each person's result at one deadline of a term.
 * Layer: tester/grade/term. Not thread-safe; nothing blocks or prints. */
#ifndef TESTER_GRADE_TERM_TALLY_H
#define TESTER_GRADE_TERM_TALLY_H

#include <math.h>

#include "tester/grade/class/roster.h"

/* Points that somebody does not have are NAN, which is neither 0 nor equal to
 * anything. */
#define NO_POINTS ((double)NAN)

static inline bool has_points(double points)
{
    return !isnan(points);
}

enum { GAP_BYTES = 160 };

struct result {
    double score; /* for this deadline's own tests */
    double told;  /* the same, or the last one if the machine has failed */
    double sum;   /* of the lab so far */
    /* Both or neither, from the last converted deadline so far: conversion.h */
    double published, difference;
    int days_left; /* after this deadline, or NO_LATE_DAYS */
    bool has_upload, is_excused;
    bool is_unclear;     /* who this was at another deadline */
    char gap[GAP_BYTES]; /* why the sum is withheld; "" if it is not */
};

struct tally {
    json_t *class; /* a deadline (class/deadline.h) with only its people */
    struct result *results; /* for each of them */
    size_t count;
    double max_score;
    int late_days; /* that its rubric grants */
};

/* For the people of a roster, without any results yet. `deadline` is as it is
 * recorded. The tally borrows nothing. */
struct tally tally_begin(const json_t *deadline, const struct roster *roster);
void tally_free(struct tally *tally);

/* The caller owns the JSON. */
json_t *tally_json(const struct tally *tally);

/* The reverse. False: the JSON, which may be NULL, is no tally, and the result
 * is an empty one. */
bool tally_read(struct tally *tally, json_t *json);

/* A person's entry in the class, borrowed. */
const json_t *tally_entry(const struct tally *tally, size_t person);

/* The name of a team stands among the people, but has no result of its own. */
bool tally_is_person(const struct tally *tally, size_t person);

/* A person's name, and what tells them from a namesake. The caller frees it. */
char *tally_label(const struct tally *tally, size_t person);

/* For each person of `now`, their result in an older tally of the same
 * deadline, or NULL. The caller frees the list, which borrows from `old`. */
const struct result **tally_match(const struct tally *now,
                                  const struct tally *old);

#endif
