/* options.h - the command line of raftlab as data.
 * Layer: tester/run/setup; includes sim. */
#ifndef TESTER_RUN_SETUP_OPTIONS_H
#define TESTER_RUN_SETUP_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>

#include "base/version.h"
#include "sim/sim.h"
#include "tester/cluster/harness/settings.h"
#include "tester/cluster/scenario/timed/from_options.h"
#include "tester/run/process/setup_error.h"
#include "tester/run/setup/dialect_choice.h"
#include "tester/util/complain.h"

enum {
    OPTIONS_SEEDS_MAX = 100000,
    OPTIONS_PARALLEL_MAX = 512,
    OPTIONS_TIME_LIMIT_S_MAX = 86400,
    OPTIONS_MEMORY_MIB_MAX = 1 << 24,
    OPTIONS_DEPTH_MAX = 16,
    OPTIONS_DECISIONS_MAX = 64,
    OPTIONS_SUBMITTED_MAX = 16,
    OPTIONS_KNOWN_MAX = 16,
    OPTIONS_STATES_MAX = 100000000,
    OPTIONS_MANY_SEEDS = 20, /* default of bench and mutants; else it is 1 */
};

struct code_ran; /* code_ran.h */
struct json_t;

/* Files of extensions or of corrections, all of which apply. */
struct decision_files {
    const char *at[OPTIONS_DECISIONS_MAX];
    int count;
};

struct options {
    const char *program; /* argv[0], for commands that we print */
    /* The user's command, changed to run the working directory's solution; the
     * caller frees it. The function and its result may be NULL. */
    char *(*command_for_solution)(const struct code_ran *code);
    /* What the caller wants beyond the command line: */
    bool graded;         /* points are at stake, and the output is feedback */
    bool sources_only;   /* students chose the paths: take none for a plug-in */
    bool all_tests;      /* without names, select the ungraded tests too */
    bool interactive;    /* hints that nobody asked for are welcome */
    bool marks_commands; /* a zero byte precedes the commands of a failure */
    bool replaying;      /* a failure need not say how to replay it */
    bool must_apply;     /* it is an error if no run was applicable */
    bool timeline;       /* show the events of the only or first failing run */
    bool lists_steps;    /* show those of the only test, a scenario */
    size_t rows_above;   /* that the command has printed before its suite */
    bool help;           /* --help: explain the command */
    const char *const *names; /* arguments that are no options; borrowed */
    int name_count;
    const char *impl;              /* as given; NULL: the reference */
    struct dialect_choice dialect; /* a rubric file may still override it */
    bool seed_given, seeds_given;
    uint64_t seed;
    uint64_t seeds;
    const char *spare; /* a lab or a rubric: suite/sparing.h; NULL: none */
    int parallel;
    /* Ask policy_of_run() for the policy. To flags and build, `race` means
     * compiling for the detector; to lincheck, the time limit is real. */
    struct run_settings settings;
    bool mixed; /* several policies, by the number of the seed */
    bool policy_given, state_given, traits_given;
    const char *json_path;    /* report; NULL none */
    const char *explain_path; /* the folder for stories of failures */
    const char *tape_path, *trace_path;
    const char *program_tape; /* that is the test's name: taped.h; else NULL */
    const char *log_topics;
    const char *output_path; /* -o; lincheck --html */
    const char *format;      /* view; NULL: html */
    struct { /* view, why: for a reader in another folder; NULL: not given */
        const char *title, *command;
    } page;
    const char *story; /* play: the recording to write; NULL: none */
    bool json;         /* list, lincheck: print JSON */
    bool no_color;
    bool verbose;   /* all that is known of a failure */
    bool brief;     /* test: end with one failure, on one screen */
    bool fail_fast; /* test: stop after the first failure */
    bool all_steps; /* next --list */
    bool no_diagnosis;
    bool verify;
    bool without_gdb;       /* debug: a debugger has started this process */
    bool coverage, explore; /* list the situations; branch at new ones */
    bool classic;           /* grade: the tests of the labs only */
    const char
        *race_impl;    /* grade: the submission for --race, or its sources */
    const char *patch; /* mutants */
    bool real;         /* real threads and real time */
    bool judge;
    bool unjudged; /* grade --no-judge */
    bool cxx;      /* flags, new: for C++ */
    bool lines;    /* flags, build: compile to report lines and stores */
    bool compiler; /* flags: print its name instead */
    const char *lines_impl; /* such a plug-in, or its sources; NULL: impl */
    struct {                /* why */
        const char *name;   /* NULL: none */
        int server;
        bool server_given;
        bool branches; /* list them in place of a variable */
    } variable;
    bool weak_cage;      /* grade even without a filter of system calls */
    bool own_code;       /* compile it even if this machine has no cage */
    bool whole, quiet;   /* lincheck: not key by key; verdicts only */
    bool untyped;        /* lincheck: 3 equals "3" */
    bool all_keys;       /* lincheck: do not stop at a violation */
    bool rewrite;        /* datadriven: store the actual output in the files */
    const char *initial; /* lincheck: value of registers; NULL: none given */
    uint64_t steps;      /* lincheck: budget for each key; 0: the default */
    uint64_t memory_mib; /* lincheck: budget; 0: the default */
    int port;            /* play; 0: any that is free */
    struct {             /* search: its bounds */
        int servers, depth, commands, faults;
        uint64_t states; /* the most steps to judge */
        bool states_given;
        bool members, servers_given, depth_given;
        bool messages;    /* also steps on single messages */
        int seconds;      /* 0: no cap; shrink and why: their default */
        const char *only; /* kinds of steps; NULL: the default */
    } search;
    struct { /* the commands that grade; NULL: not given */
        const char *lab, *rubric, *course, *out, *key, *public_key;
        const char *submitted[OPTIONS_SUBMITTED_MAX]; /* [PART=]TIME or FILE */
        int submitted_count;
        struct decision_files extensions, corrections;
        const char *class_list, *gradebook;
        const char *encoding; /* of the CSV files that are not Unicode */
        /* Those that a batch recorded before 0.10. It ends with NULL. */
        const char *const *old_tables;
        const char *column, *zone, *dates;
        const char *due_parts; /* --deadline: grade/due_tests.h */
        const char *batch; /* appeal: the folder whose options apply */
        bool rubric_given; /* even as the built-in one */
        bool check;        /* batch: only unpack and compile; term: preview */
        bool expand;       /* rubric: print a row for each item */
        bool failed_first; /* grade: see grade/retry.h */

        const char *kept_rubric; /* its tests apply: grade/kept_rubric.h */
        bool names_recalled;     /* from the last batch, rather than typed */
        int times_recalled;      /* so many of `submitted` are, too */
        bool may_lack_times;     /* as that batch did, before 0.10 */
    } grade;
    struct {
        bool imports;      /* the names after the course are batches */
        const char *rerun; /* a deadline or a lab; NULL: none */
        /* Of the deadline that is being graded; NULL outside a term: */
        const char *deadline;
        const struct due_tests *tests; /* NULL: all of the kept rubric */
        bool is_converted;             /* grade/term/conversion.h */
        bool is_strict;                /* grade/term/strict.h */
        const uint64_t *first_seeds; /* as in struct rubric */
        /* The lab as the course defined it when the rubric was kept; see
         * grade/revision.h. NULL: that rubric applies as it is. */
        const struct json_t *definition;
    } term;
    struct { /* handout, autograder; NULL: not given */
        const char *labs, *tests, *rubrics, *machines, *other;
        int minutes;
    } kit;
    struct {
        const char *known[OPTIONS_KNOWN_MAX]; /* files of earlier hunts */
        int known_count;
        const char *junit; /* NULL: none */
        int shrink_s;      /* for all findings together; -1: the default */
        bool no_by_kind;
    } hunt;
    bool new_protocol; /* new --protocol */
    bool new_course;   /* new --course */
    bool new_host;     /* new --host */
    bool all_sources;  /* gather --whole */
    bool only_loads;   /* build --load: no reference is needed */
    bool new_update;   /* new: bring a folder up to date */
    struct {
        bool against;     /* --against was given, */
        int before;       /* behind so many names */
        const char *base; /* NULL: none */
    } similar;
    struct {               /* sweep; 0 and NULL: the default */
        unsigned policies; /* a bit for each; bit SIM_POLICIES is "mixed" */
        int shard_seeds, timeout_s, jobs;
        const char *driver, *hosts;
        bool plan_only, one_shard;
        uint64_t shard;
    } sweep;
    struct { /* 0 and NULL: not given */
        const char *dir, *history;
        int servers;
    } cluster;
    struct fault_options faults; /* run */
    /* --impl, if the command has opened it already. A suite borrows it. */
    const struct implementation *opened;
};

/* The hidden command that runs a worker of the grader. */
#define CMD_TASK_NAME "grade-task"
/* In its command line, this word precedes the causes of earlier failures. */
#define CMD_TASK_CAUSES "--earlier-causes"

#endif
