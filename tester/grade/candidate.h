/* candidate.h - the code that is graded: compiled in the cage, loaded once, and
 * run by workers (worker.h).
 * Layer: tester/grade. */
#ifndef TESTER_GRADE_CANDIDATE_H
#define TESTER_GRADE_CANDIDATE_H

#include "tester/grade/status.h"
#include "tester/grade/terms.h"
#include "tester/grade/worker.h"
#include "tester/run/cage/compiler.h"
#include "tester/run/setup/implementation.h"

/* One build of it. */
struct build {
    char *path;               /* of the plug-in; NULL: the reference */
    unsigned roles;           /* 0: it cannot run */
    unsigned traits;          /* that it declares, of those that excuse it */
    enum grade_status status; /* why it cannot run, if one was given */
    char *problem;            /* then the words of the compiler or loader */
    bool is_other_dialect;    /* that is why it is refused */
    bool compiled;            /* here, from sources */
    bool is_uncaged;          /* its compiler was */
    struct compiler_version built_with; /* if it was compiled here */
    struct toolchain toolchain;
    struct digest sources_hash;
    json_t *account; /* of its files (submission.h); may be NULL */
};

enum { EXPLAINED_MOST = 3 }; /* each costs a compilation */

struct candidate {
    const struct terms *terms;
    const char *student;   /* borrowed; may be NULL */
    struct budget *budget; /* for its runs; borrowed; may be NULL */
    struct build plain, race;
    struct digest plugin_hash;
    bool machine_failed; /* so it gets no grade, rather than 0 points */
    bool restored;       /* from a report, so there is no plug-in to run */
    char *scratch;       /* see candidate_scratch() */
    /* The losses_subject() of each picture that quotes its code; borrowed. */
    const char *explained[EXPLAINED_MOST];
};

/* Take --impl, and --race-impl if races are checked. False: that failed through
 * no fault of the student, and a line says why. Close it in any case. */
bool candidate_open(struct candidate *candidate, const struct terms *terms);
/* The same without a build for races. */
bool candidate_open_plain(struct candidate *candidate,
                          const struct terms *terms);

/* In place of that, take from a report what opening the same sources showed. */
void candidate_restore(struct candidate *candidate, const struct terms *terms,
                       const json_t *report);

void candidate_close(struct candidate *candidate);

/* The compiler that these sources would get now. This process asks each of the
 * two compilers only once, and its children inherit the answers. */
struct submission;
struct compiler_version candidate_compiler(const struct submission *submission);
struct compiler_version candidate_compiler_for(bool cxx);

/* A folder that is removed at the end. NULL: a line says why there is none. */
const char *candidate_scratch(struct candidate *candidate);

/* The beginning of a worker for a task of cmd_task.c on one of the builds. */
struct worker candidate_worker(const struct candidate *candidate,
                               const char *task, uint64_t spare, bool race,
                               bool state_warns);

/* The next result of a worker, with "notes" and the "message" of its "failure";
 * the caller owns it. NULL: there is no more. It is scrubbed. */
json_t *candidate_result(const struct candidate *candidate,
                         struct worker *worker);

/* Remove the grader's folders from a text, so that no file depends on where it
 * was made. */
void candidate_scrub(const struct candidate *candidate, char *text);

/* terms_stamp(), "sources_hash", "plugin_hash", and in a batch "student". */
void candidate_stamp(const struct candidate *candidate, json_t *object);

#endif
