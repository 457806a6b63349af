/* forbidden_steps.h - the forbidden steps of a run, and which concerns its
 * failure. Layer: tester/debug/diagnose, internal; in the process of the run.
 *
 * A solution may have several bugs, so a run's first forbidden step need not
 * have to do with its failure. Each forbidden step therefore says which terms
 * or entries it puts at risk. It counts as the mistake only if the failure is
 * about one of these. A wrong message counts only once it has arrived. */
#ifndef TESTER_DEBUG_DIAGNOSE_FORBIDDEN_STEPS_H
#define TESTER_DEBUG_DIAGNOSE_FORBIDDEN_STEPS_H

#include "tester/cluster/harness/observe.h"
#include "tester/run/report/rules.h"

/* Terms or indexes, including both ends. */
struct range {
    uint64_t first, last;
};

/* As the end of a range: the highest that the group has reached so far. */
#define SO_FAR UINT64_MAX

struct risk {
    enum risk_kind {
        /* These leave each server's state consistent, and delay nothing. */
        RISKS_ELECTION,     /* the term may get a leader without a majority */
        RISKS_STALE_LEADER, /* its leader may lack the entries */
        RISKS_COMMIT,       /* the entries may be committed too early */
        /* After these, a correct server may take a forbidden step too. */
        RISKS_TERMS,   /* a server has lost, ignored or misstated them */
        RISKS_ENTRIES, /* likewise */
    } kind;
    struct range terms, entries;
};

static inline struct risk to_election(uint64_t term)
{
    return (struct risk){RISKS_ELECTION, .terms = {term, term}};
}

static inline struct risk of_stale_leader(uint64_t term)
{
    return (struct risk){RISKS_STALE_LEADER, {term, term}, {1, SO_FAR}};
}

static inline struct risk to_commit(uint64_t first, uint64_t last)
{
    return (struct risk){RISKS_COMMIT, .entries = {first, last}};
}

static inline struct risk to_terms_from(uint64_t term)
{
    return (struct risk){RISKS_TERMS, .terms = {term, SO_FAR}};
}

static inline struct risk to_entries_from(uint64_t index)
{
    return (struct risk){RISKS_ENTRIES, .entries = {index, SO_FAR}};
}

struct claim;
struct witness;

/* Keep a copy of a claim, which the caller may amend until the next call. */
struct claim *forbidden_steps_add(const struct witness *w,
                                  const struct claim *claim, struct risk risk);

/* The same for a reply before its save. It counts only if the broken rule is
 * about a majority, because the save may still follow. */
void forbidden_steps_add_unsaved(const struct witness *w,
                                 const struct claim *claim, struct risk risk);

/* The server has delivered an index that it may not commit. If a message has
 * shown that commit, it now counts even if the message never arrives. */
void forbidden_steps_confirm_commit(int server, uint64_t index);

/* Call it for each event until the test's body ends. */
void forbidden_steps_hear(const struct event *event);

/* Returns the step, which may be NULL. Returns NULL if an earlier forbidden
 * step of another kind and server may have made a correct server take it. */
const struct claim *forbidden_steps_unless_misled(const struct witness *w,
                                                  const struct claim *step);

/* Both are borrowed until the next forbidden step, and may be NULL. */
struct blame {
    const struct claim *mistake;
    const struct claim *other; /* the first step, if it is of another kind */
};

/* Choose among the forbidden steps so far, for a run that now ends by this
 * rule. Without a rule, the first forbidden step is the mistake. */
struct blame forbidden_steps_blame(const struct witness *w,
                                   const struct rule *broken);

#endif
