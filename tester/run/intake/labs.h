/* labs.h - how the files of each lab are recognized.
 * Layer: tester/run/intake. Not thread-safe; all results are static. Functions
 * that take a course block on the disk. */
#ifndef TESTER_RUN_INTAKE_LABS_H
#define TESTER_RUN_INTAKE_LABS_H

#include <stdint.h>

#include "tester/cluster/harness/roles.h"
#include "tester/run/rubric/course.h"

struct lab {
    const char *name; /* also its folder in a handout; NULL ends the list */
    const char *file; /* the skeleton's name */
    enum role role;
    unsigned needs; /* the roles of the labs that are linked with it */
};

/* Each lab comes before those that it needs. */
const struct lab *all_labs(void);

/* Add a row for each kind of server in a course's own lab, at the start of the
 * program. */
void all_labs_add(struct lab lab);

/* These two labs define the same functions as the Raft lab. */
bool lab_is_warmup(const struct lab *lab);
bool lab_is_full(const struct lab *lab);

/* The lab whose name the folder of this file has, or NULL. */
const struct lab *lab_of_folder(const char *file);

/* The function that only a solution of this lab defines, such as raft_make. */
const char *lab_function(const struct lab *lab);

/* Is this the hash (outline.h) of a skeleton or an example that is handed out,
 * by us or by the course? */
bool lab_code_is_ours(uint64_t hash);

/* The same, but only for what raftlab ships for its built-in labs. */
bool lab_code_is_built_in(uint64_t hash);

/* Add the course's own skeleton of a lab to the "hashes" of its description,
 * from which the program of a handout or an autograder knows them. */
void lab_add_hashes(const struct course *course, json_t *description);

/* Let lab_code_is_ours() know the skeletons of all labs of this course. A lab
 * that cannot be read has none, and nothing is printed. */
void labs_learn_skeletons(const char *course_folder);

#endif
