/* shrink.h - makes a failing run as short as it can be.
 * Layer: tester/debug/shrink. docs/finding-bugs.md. The index of the folder:
 *
 *     key.h          when two runs fail in the same way
 *     prober.h       runs candidates; ddmin.h chooses them
 *     actions.h      a run as what the test did, at its times
 *     action_text.h  the same in words
 *     retell.h       the steps in words, with what came of them
 *     losses.c       lost, late and repeated messages as actions
 *     own_steps.h    a timed scenario, with fewer of its own steps
 *     uses.h         which parts of the lab a candidate may use
 *     plan.h         a run as steps; from lift.c or draft.h, to simplify.c
 *     choose.h       else a scenario like the test: transcribe.h, polish.h
 *     senders.h      who sent what, for a rule that polishing adds
 *     condense.h     such a scenario of shardkv1, in the lab's words
 *     shard_search.h such a scenario from shard_draft.h and lessen.h
 *     rate.h         how often the result fails
 *     breach.h       when the saved logs first were wrong */
#ifndef TESTER_DEBUG_SHRINK_SHRINK_H
#define TESTER_DEBUG_SHRINK_SHRINK_H

#include "tester/debug/shrink/actions.h"
#include "tester/debug/shrink/own_steps.h"

enum { SHRINK_SEEDS = 20, SHORT_ENOUGH = 12 /* steps */ };

enum shrunk_form {
    SHRUNK_NOT,    /* `fit` says why */
    SHRUNK_TIMED,  /* the actions */
    SHRUNK_LIKE,   /* the plan, in which clocks run: choose.h */
    SHRUNK_LIFTED, /* the plan, which retells the run */
    SHRUNK_FOUND,  /* the plan, which a search found for the same key */
};

struct shrunk {
    enum shrunk_form form;
    enum actions_fit fit;
    struct actions actions;
    struct shrink_plan plan;
    bool minimal;     /* no single step or action can be left out */
    bool is_searched; /* the plan comes from shard_search.h, */
    size_t drafted;   /* which has tried so many */
    bool unreduced;   /* a scenario whose last demand rests on all its steps */
    struct own_steps own; /* of a timed scenario */
    bool is_own;          /* the plan is that of `own` */
    bool fails_earlier;   /* by a check that the test lacked */
    bool needs_grading;   /* the file fails only if it is run as in a grade */
    int failed, tried;    /* seeds of the plan */
    /* Of choose.h. The caller releases the texts, which the plan borrows. */
    struct scenario texts;
    const struct lab_test *from_test; /* the run that became the plan */
    uint64_t from_seed;
};

/* Shrink the prober's last run, of which this is the tape. Returns the tape of
 * the actions that were left if they were not lifted, or else NULL. The caller
 * closes it, and shrunk->actions. */
FILE *shrink(struct shrunk *shrunk, struct prober *prober, FILE *tape);

/* A scenario file gets checks that the test lacked (harness/all_checks.h). If
 * one of those fails first, make that the prober's key, and shrink for it. */
void shrink_with_all_checks(struct shrunk *shrunk, struct prober *prober);

/* The result, unless it is SHRUNK_NOT. */
struct subject shrunk_subject(struct shrunk *shrunk);

#endif
