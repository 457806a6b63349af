/* baseline.h - findings.json, by which a hunt tells new failures from old ones.
 * Layer: tester/suite/hunt. docs/hunt.md. Not thread-safe.
 *
 * A baseline owns all of its texts. One that is all zero is empty. */
#ifndef TESTER_SUITE_HUNT_BASELINE_H
#define TESTER_SUITE_HUNT_BASELINE_H

#include "tester/cluster/scenario/format/scenario.h"
#include "tester/debug/shrink/key.h"

/* In place of the name of a test: */
#define BY_SCENARIO "scenario" /* the finding's own */
#define BY_SEARCH   "search"

enum { BASELINE_ERROR_BYTES = SCENARIO_ERROR_BYTES + 256 };

/* What stays the same about a failure when other code is edited. */
struct signature {
    char rule[8];   /* "E101" */
    char site[160]; /* "in on_append"; "": it has none */
    /* Only of a crash, as in its key. A row that lacks one, as those of
     * releases before 0.6 do, stands for all reasons. */
    bool has_reason;
    char reason[KEY_REASON_BYTES];
};

struct known_failure {
    struct signature signature;
    char *test;
    uint64_t seed;
    /* Not in the file, but of the present hunt: */
    bool is_seen;
    uint64_t seen_seed; /* the lowest */
    char *instead;      /* how the run of `seed` ended, if not in this way */
};

struct known_finding {
    char *title;
    char *note; /* the user's; NULL: none */
    struct known_failure *failures;
    size_t count;         /* 0: it is fixed, and its scenario must not fail */
    char *scenario;       /* as scenario_text() writes it; NULL: none */
    bool scenario_strays; /* in the present hunt, it failed in another way */
    bool is_vague;        /* there, a row without a reason has covered one */
};

struct baseline {
    struct known_finding *findings;
    size_t count;
    /* Accepts codes of another form than "E101", as labs have. May be NULL. */
    bool (*is_code)(const char *word);
};

/* Add the findings of a file, without the failures that the baseline has
 * already. False: it is unchanged, and error has one line that begins with the
 * name. */
[[nodiscard]] bool baseline_read(struct baseline *baseline, const char *path,
                                 char error[BASELINE_ERROR_BYTES]);
[[nodiscard]] bool baseline_parse(struct baseline *baseline, const char *name,
                                  struct bytes text,
                                  char error[BASELINE_ERROR_BYTES]);

/* Sort it, and return the file's text for the caller to free. Findings with
 * neither a failure nor a scenario are left out. */
char *baseline_text(struct baseline *baseline);

void baseline_free(struct baseline *baseline);

/* These copy their arguments. The result is valid until the next addition. */
struct known_finding *baseline_add(struct baseline *baseline,
                                   const char *title);
struct known_failure *failure_add(struct known_finding *finding,
                                  const struct signature *signature,
                                  const char *test, uint64_t seed);

/* The last failure takes its place. */
void failure_remove(struct known_finding *finding, size_t index);

/* Return a failure that covers the signature, or NULL. With a NULL test, any
 * test will do. */
struct known_failure *failure_find(const struct known_finding *finding,
                                   const struct signature *signature,
                                   const char *test);

int signature_compare(const struct signature *a, const struct signature *b);
bool signature_covers(const struct signature *known,
                      const struct signature *seen);

#endif
