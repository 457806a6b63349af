/* code_ran.h - whose code a result is about: the user's, or the reference.
 * Layer: tester/run/setup. For the main thread. The manual: docs/reports.md.
 *
 * The reference fills each layer that --impl lacks, so a pass says nothing
 * until one knows which layers ran. Every command takes that from here:
 *
 *     struct code_ran code = impl.code;
 *     code_ran_add_test(&code, test);
 *     code_ran_print(options, &code);
 */
#ifndef TESTER_RUN_SETUP_CODE_RAN_H
#define TESTER_RUN_SETUP_CODE_RAN_H

#include <jansson.h>
#include <limits.h>

#include "tester/cluster/harness/test.h"
#include "tester/run/setup/options.h"

/* It precedes code_ran_text() in a line. */
#define CODE_RAN_LABEL "code: "

/* Bits. The servers of every lab but the Rafts count as a service. */
enum { LAYER_RAFT = 1, LAYER_SERVICE = 2, LAYERS_ALL = 3 };

/* Bits, for the labs raft, 0-warmup and fullraft. */
enum { TESTED_RAFT = 1, TESTED_WARMUP = 2, TESTED_FULL = 4 };

/* A zeroed one stands for the reference, before any test. */
struct code_ran {
    char name[NAME_MAX + 1]; /* of the user's code, never with a path */
    bool is_one_file;        /* rather than a folder or an archive */
    unsigned given;          /* the layers that it has; 0: not known yet */
    unsigned used;           /* the layers that ran, whoever wrote them */
    unsigned tested_roles;   /* what the tests were about (harness/roles.h) */
    unsigned tested_rafts;   /* and which of the labs that share ROLE_RAFT */
};

/* The user's code at this path, which has these roles, before any test. A NULL
 * path is the reference. Blocks on the disk. */
struct code_ran code_ran_given(const char *path, unsigned roles);

/* Note that a test has run, or something else that tests these roles. */
void code_ran_add_test(struct code_ran *code, const struct lab_test *test);
void code_ran_add_roles(struct code_ran *code, unsigned roles);

/* A copy to which this test is added. */
struct code_ran code_ran_with(struct code_ran code,
                              const struct lab_test *test);

/* Did the user name code, of which nothing has run? That is never a pass. */
bool code_ran_left_out(const struct code_ran *code);

/* A phrase such as "kvraft.c on the reference Raft"; the caller frees it. */
char *code_ran_text(const struct code_ran *code);

/* The member "code_ran" of a report; the caller owns it. */
json_t *code_ran_json(const struct code_ran *code);

/* If only the reference ran although the working directory has a solution, the
 * lines that say how to run that; otherwise "". The caller frees the text.
 * These three block on the disk. */
char *code_ran_advice(const struct options *options,
                      const struct code_ran *code);

/* The line that names the code, and that advice. The caller frees the text.
 * It is "" with --brief in a lab's folder, if only the given plug-in ran. */
char *code_ran_lines(const struct options *options,
                     const struct code_ran *code);
void code_ran_print(const struct options *options, const struct code_ran *code);

#endif
