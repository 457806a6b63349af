/* variables.h - a run in the solution's own variables: docs/variables.md.
 * Layer: tester/debug/variables. Not on a fiber, and not thread-safe.
 *
 *     struct recordable solution = recordable_of(options, impl);
 *     variables_take(&variables, &solution, job, hash, steps, WANT_FINAL);
 *     variables_print_final(&variables, false, -1, stdout);
 *
 * The run is repeated in the cage. Whatever goes wrong with that, the only
 * consequence is that less is shown. */
#ifndef TESTER_DEBUG_VARIABLES_VARIABLES_H
#define TESTER_DEBUG_VARIABLES_VARIABLES_H

#include "tester/debug/variables/locals.h"
#include "tester/debug/variables/views.h"
#include "tester/run/process/repeat.h"
#include "tester/run/process/runner.h"
#include "tester/run/setup/implementation.h"

/* A solution whose runs may be recorded. It borrows options and impl. */
struct recordable {
    const struct options *options;
    const struct implementation *impl; /* NULL: nothing may be recorded */
    bool is_stuck;    /* so the end of a long run only repeats itself */
    bool is_prepared; /* its instrumented build was asked for, */
    struct implementation lined; /* which is this; path NULL: there is none */
};

/* Nothing may be recorded of a reference solution, nor in a grade, whose tests
 * may be hidden, unless the grader asks for it with --lines-impl. This does no
 * work yet. */
struct recordable recordable_of(const struct options *options,
                                const struct implementation *impl);
void recordable_close(struct recordable *solution);

/* Let a job run the instrumented build, which this may have to compile. False:
 * there is none, or it would take seconds and the caller is not patient. */
[[nodiscard]] bool recordable_instrument(struct recordable *solution,
                                         bool is_patient,
                                         struct runner_job *job);

enum want {
    WANT_FINAL,   /* the final values */
    WANT_WRITES,  /* also each change, with lines if possible */
    WANT_SOURCES, /* also the texts of the sources */
    WANT_PLACES,  /* the same, but the lines need not fit the run */
    WANT_HISTORY, /* as WANT_WRITES, but further back in a long run */
};

/* Repeat a job whose run has ended with this hash after so many scheduling
 * steps, and wait for it. All but WANT_FINAL compile the solution the first
 * time. If nothing may be recorded, the result has neither a note nor values.
 * Free it in any case. */
void variables_take(struct variables *variables, struct recordable *solution,
                    struct runner_job job, uint64_t hash, uint64_t steps,
                    enum want want);

/* Add only the code map and the sources, given an unrepeated_block. */
void variables_take_sources(struct variables *variables,
                            const struct recordable *solution, uint32_t block);

void variables_free(struct variables *variables);

/* ---- For explanations, once variables_take() has found the lines ---------*/

/* The layout of the solution's servers in a test, for the caller to free; NULL:
 * it has none. That of a service leaves out its Raft. */
struct layout *variables_layout(const struct recordable *solution,
                                const struct lab_test *test, bool of_service);

/* The local variables of the instrumented build, for the caller to free. Those
 * of the site's functions have their types. */
struct locals *variables_locals(const struct recordable *solution,
                                const struct code_site *scene);

struct repetition {
    /* Runs in the cage before the test, and may write to this descriptor. */
    void (*begin)(const void *plan, int fd);
    const void *plan;
    bool with_lines; /* run the instrumented build */
};

/* Repeat a job, and compare it with the run of this hash. Whatever the result,
 * the caller gets and frees what was written, of which the code under test may
 * be the author. So a recording that ends its run early can be used, if it
 * carries the hash of a checkpoint. */
enum repeat_result variables_repeat(const struct recordable *solution,
                                    struct runner_job job,
                                    struct repetition repetition, uint64_t hash,
                                    struct bytes *written);

#endif
