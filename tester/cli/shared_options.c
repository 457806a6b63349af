/* shared_options.c - the options and help texts that several commands share.
 * Layer: tester/cli. See cmd.h. */
#include "tester/cli/cmd.h"

#include <string.h>

#include "tester/cluster/harness/traits.h"
#include "tester/grade/class/table_text.h"
#include "tester/run/rubric/course.h"

static bool store_dialect(const struct option_row *row, const char *text,
                          struct options *options)
{
    options->dialect.is_typed = dialect_named(text, &options->dialect.value);
    if (!options->dialect.is_typed) {
        complain("%s '%s': must be " DIALECT_CHOICES, row->name, text);
    }
    return options->dialect.is_typed;
}

const struct option_row std_option[] = OPT_LIST(
    OPT_CUSTOM("--std", "STD", store_dialect,
               "the dialect: c23 (the default) for C23 and C++23, or c11 for "
               "C11 and C++20"));

const struct option_row impl_option[] =
    OPT_LIST(OPT_TEXT("--impl", "PATH", impl,
                      "the solution: a .c file, a folder, an archive or a "
                      "compiled plug-in (default: the reference)"),
             OPT_ALSO(std_option));

const struct option_row jobs_option[] =
    OPT_LIST(OPT_NUMBER("-j", "N", parallel, 1, OPTIONS_PARALLEL_MAX,
                        "runs at a time (default: one per processor)"));

const struct option_row color_option[] = OPT_LIST(
    OPT_FLAG("--no-color", no_color, "print no colours, as with NO_COLOR set"));

static bool store_traits(const struct option_row *row, const char *text,
                         struct options *options)
{
    options->traits_given = true;
    options->settings.ignored_traits = TRAITS_EXCUSING;
    for (const char *at = strcmp(text, "none") == 0 ? NULL : text; at;) {
        size_t length = strcspn(at, ",");
        unsigned trait = trait_named(at, length);
        if (trait == 0) {
            complain("%s '%s': must be none, or some of %s", row->name, text,
                     traits_text(TRAITS_EXCUSING).text);
            return false;
        }
        options->settings.ignored_traits &= ~trait;
        at = at[length] == ',' ? at + length + 1 : NULL;
    }
    return true;
}

static bool store_state(const struct option_row *row, const char *text,
                        struct options *options)
{
    bool warns = strcmp(text, "warn") == 0;
    if (!warns && strcmp(text, "fail") != 0) {
        complain("%s '%s': must be warn or fail", row->name, text);
        return false;
    }

    options->settings.state_warns = warns;
    options->state_given = true;
    return true;
}

const struct option_row branch_option[] =
    OPT_LIST(OPT_TEXT("--branch", "PATH", settings.branch,
                      "take a branch that 'test --explore' printed"));

const struct option_row state_option[] = OPT_LIST(
    OPT_CUSTOM("--lab-state", "warn", store_state,
               "as in a grade, only warn about a violation that nothing "
               "but lab_state() reveals; 'fail' undoes that"),
    OPT_CUSTOM("--traits", "LIST", store_traits,
               "as in a grade, let only these of the Raft's traits "
               "excuse it, or none (docs/hunt.md)"));

static const struct option_row verify_option[] =
    OPT_LIST(OPT_FLAG("--verify", verify,
                      "repeat each run in a fresh process with other "
                      "addresses, and fail if the two differ"));

const struct option_row check_options[] =
    OPT_LIST(OPT_SECONDS("--time-limit", settings.time_limit_s,
                         "limit each run to S virtual seconds (usually 300)"),
             OPT_FLAG("--race", settings.race,
                      "detect data races; a compiled plug-in must be built "
                      "with 'raftlab flags --race'"),
             OPT_FLAG("--every-access", settings.every_access,
                      "in such a build, switch threads at any memory access; a "
                      "race then fails only through its effects",
                      OPT_GIVEN(settings.race)));

const struct option_row own_tests_option[] =
    OPT_LIST(OPT_TEXT("--lab", "LAB", grade.lab,
                      "use the tests of this lab; 'raftlab labs' lists all"),
             OPT_TEXT("--course", "DIR", grade.course,
                      "add the tests and labs that your course has of its own "
                      "(docs/own-labs.md)"));

const struct option_row run_options[] = OPT_LIST(
    OPT_ALSO(impl_option), OPT_SEED("the seed of the run"),
    OPT_CUSTOM("--policy", "POLICY", store_policy,
               "how threads are scheduled: random (the default), fifo, pct, "
               "pos, surw (experimental), stall, stall-long, or mixed to let "
               "the seed choose (docs/faults.md)"),
    OPT_ALSO(check_options), OPT_ALSO(state_option),
    OPT_FLAG("--require-optional", settings.requires_optional,
             "as in a grade, fail a test that needs an optional feature which "
             "the Raft lacks, and give a scenario only the checks that it asks "
             "for"),
    OPT_FLAG(
        "--small-storms", settings.small_storms,
        "as in a hunt, report a message storm at a tenth of the usual limit"),
    OPT_FLAG("--by-kind", settings.by_kind,
             "as in a hunt, let half of the rounds strike all messages of a "
             "method alike (docs/faults.md)"),
    OPT_ALSO(color_option), OPT_ALSO(own_tests_option));

const struct option_row watch_options[] = OPT_LIST(
    OPT_TEXT("--log", "TOPICS", log_topics,
             "print these topics, such as net,state or all; with several runs, "
             "only for those that fail"),
    OPT_WRITES_FILE("--tape", "PATH", tape_path, tape_kind,
                    "record every event of a single run"),
    OPT_WRITES_FILE("--trace", "PATH", trace_path, trace_kind,
                    "record them as lines of JSON"),
    OPT_FLAG(
        "--verbose", verbose,
        "show every server and thread in a failure, and what the code printed"),
    OPT_FLAG("--judge", judge,
             "as in a grade, confirm each pass in a process without the "
             "plug-in (docs/judge.md); doubles the CPU time"),
    OPT_ALSO(verify_option));

const struct option_row report_options[] = OPT_LIST(
    OPT_WRITES_FILE("--json", "PATH", json_path, report_kind,
                    "write a JSON report", .alias = "--report"),
    OPT_WRITES_FOLDER("--explain", "DIR", explain_path,
                      "shrink and draw one failure of each test into DIR"),
    OPT_FLAG("--no-diagnosis", no_diagnosis,
             "save time by not repeating failing runs to diagnose "
             "them (docs/diagnosis.md)"),
    OPT_FLAG("--coverage", coverage,
             "list the situations that the runs reached or missed"));

const struct option_row lines_option[] =
    OPT_LIST(OPT_TEXT("--lines-impl", "PATH", lines_impl,
                      "if --impl is a plug-in, explain its failures with these "
                      "sources, or with a build by 'flags --lines'"));

const struct option_row spare_option[] = OPT_LIST(
    OPT_TEXT("--spare", "FILE|LAB", spare,
             "if this rubric, or that of this lab, gives a test "
             "only one or two seeds, give it proportionally fewer here, and "
             "none with --race"));

const struct option_row suite_options[] = OPT_LIST(
    OPT_ALSO(impl_option), OPT_ALSO(lines_option),
    OPT_SEED("the first seed (default 1)"),
    OPT_SEEDS("the number of seeds, up to 100000 (default 1)"),
    OPT_FLAG("--fail-fast", fail_fast, "stop after the first failure"),
    OPT_FLAG("--brief", brief,
             "as in a lab's folder, end with one failure on one screen, "
             "or else look for mistakes in a few passing runs; "
             "--verbose shows all failures again"),
    OPT_ALSO(jobs_option), OPT_ALSO(run_options), OPT_ALSO(watch_options),
    OPT_ALSO(report_options));

const struct option_row story_options[] =
    OPT_LIST(OPT_SECONDS("--seconds", search.seconds,
                         "stop after S real seconds (default: a fixed amount "
                         "of work, whatever the machine's load)"),
             OPT_ALSO(branch_option), OPT_ALSO(lines_option),
             OPT_ALSO(jobs_option), OPT_ALSO(run_options));

const struct option_row page_options[] = OPT_LIST(
    OPT_TEXT("--title", "TEXT", page.title, "the picture's name for the run"),
    OPT_TEXT("--command", "TEXT", page.command,
             "the only command that the picture offers, for a reader in "
             "another folder"));

const struct option_row course_option[] =
    OPT_LIST(OPT_TEXT("--course", "DIR", grade.course,
                      "use the labs, rubrics and key of your course "
                      "(docs/courses.md)"));

static bool store_rubric(const struct option_row *row, const char *text,
                         struct options *options)
{
    options->grade.rubric = NULL;
    return strcmp(text, RUBRIC_BUILT_IN) == 0 || store_text(row, text, options);
}

const struct option_row rubric_options[] = OPT_LIST(
    OPT_TEXT("--lab", "LAB", grade.lab,
             "use the rubric of this lab, such as raft or paxos"),
    OPT_ALSO(course_option),
    OPT_CUSTOM("--rubric", "FILE", store_rubric,
               "use your own rubric (docs/rubrics.md); or " RUBRIC_BUILT_IN
               ", to ignore a course that lies here",
               OPT_FIELD(grade.rubric), OPT_GIVEN(grade.rubric_given)));

const struct option_row cage_option[] = OPT_LIST(
    OPT_WORD("--cage", "weak", weak_cage,
             "grade even where no sandbox is available; the submission can "
             "then read and delete your files"));

const struct option_row deadline_option[] = OPT_LIST(
    OPT_TEXT("--deadline", "PARTS", grade.due_parts,
             "take exactly the tests that earn points at a deadline for these "
             "parts, such as 2B or '2A 2B', and the gates that they need"));

const struct option_row terms_options[] = OPT_LIST(
    OPT_ALSO(rubric_options), OPT_ALSO(std_option),
    OPT_WORD("--points", "classic", classic,
             "grade only the tests that depend on no other part; for Raft, "
             "that is 100 points"),
    OPT_SEED("replace the rubric's first seed"),
    OPT_SEEDS("replace the rubric's number of seeds; rows with a fixed "
              "number run at most K"),
    OPT_NUMBER("--search", "STEPS", search.states, 1, OPTIONS_STATES_MAX,
               "replace the number of steps that a search judges",
               OPT_GIVEN(search.states_given)),
    OPT_CUSTOM("--policy", "POLICY", store_policy,
               "how threads are scheduled (default mixed)"),
    OPT_ALSO(cage_option), OPT_ALSO(check_options), OPT_ALSO(verify_option),
    OPT_ALSO(jobs_option));

static bool store_submitted(const struct option_row *row, const char *text,
                            struct options *options)
{
    if (options->grade.submitted_count == OPTIONS_SUBMITTED_MAX) {
        complain("%s may be given at most %d times; a file can have a column "
                 "for each part",
                 row->name, OPTIONS_SUBMITTED_MAX);
        return false;
    }
    options->grade.submitted[options->grade.submitted_count++] = text;
    return true;
}

static bool store_decisions(const struct option_row *row, const char *text,
                            struct options *options)
{
    struct decision_files *files = (void *)((char *)options + row->field);
    if (text[0] == '\0') {
        complain("%s '': must not be empty", row->name);
        return false;
    }
    if (files->count == OPTIONS_DECISIONS_MAX) {
        complain("%s takes at most %d files; add the rows to one of those",
                 row->name, OPTIONS_DECISIONS_MAX);
        return false;
    }

    files->at[files->count++] = text;
    return true;
}

static bool store_encoding(const struct option_row *row, const char *text,
                           struct options *options)
{
    if (!table_text_knows(text)) {
        complain("%s '%s': must be a name that 'iconv -l' lists, such as "
                 "windows-1250 or macintosh",
                 row->name, text);
        return false;
    }
    return store_text(row, text, options);
}

const struct option_row records_options[] = OPT_LIST(
    OPT_CUSTOM("--submitted", "[PART=]WHEN", store_submitted,
               "apply deadlines (docs/deadlines.md). WHEN is a time such as "
               "2027-02-01T23:59:00-05:00, 'on time', a CSV file of names and "
               "times, or "
               "Gradescope's submission_metadata.json. Repeat the option to "
               "give a part its own times",
               .repeats = true),
    OPT_CUSTOM("--extensions", "FILE", store_decisions,
               "a CSV file with the columns name, part, and days or until; "
               "repeat the option to apply several files",
               OPT_FIELD(grade.extensions), .repeats = true),
    OPT_CUSTOM("--corrections", "FILE", store_decisions,
               "a CSV file with the columns name, part, reason, and points, "
               "score or accept; repeat the option to apply several files",
               OPT_FIELD(grade.corrections), .repeats = true),
    OPT_CUSTOM("--encoding", "NAME", store_encoding,
               "the code page of those CSV files that are not Unicode, such as "
               "windows-1250",
               OPT_FIELD(grade.encoding)),
    OPT_TEXT("--zone", "ZONE", grade.zone,
             "the zone of times that have none, and of calendar days, such as "
             "America/New_York"),
    OPT_TEXT("--dates", "ORDER", grade.dates,
             "dmy or mdy: how to read a date such as 2/1/2027"));

bool terms_options_are_given(void)
{
    const struct option_row *rows[COMMAND_OPTIONS_MAX];
    size_t count =
        command_options(&(struct command){.options = terms_options}, rows);

    bool are = false;
    for (const struct given_option *at = command_given(); at->row; at++) {
        bool is_of_machine = at->row == jobs_option || at->row == cage_option;
        for (size_t i = 0; !is_of_machine && i < count; i++) {
            are |= at->row == rows[i];
        }
    }
    return are;
}

bool terms_option_store(const char *name, const char *value,
                        struct options *options)
{
    static const struct option_row list[] =
        OPT_LIST(OPT_ALSO(terms_options), OPT_ALSO(records_options));
    const struct option_row *rows[COMMAND_OPTIONS_MAX];
    size_t count = command_options(&(struct command){.options = list}, rows);

    for (size_t i = 0; i < count; i++) {
        if (strcmp(rows[i]->name, name) == 0 && !option_names_file(rows[i])) {
            if (rows[i]->given) {
                *((bool *)options + rows[i]->given) = true;
            }
            return rows[i]->store(rows[i], value, options);
        }
    }

    complain("the record has the option %s, which this raftlab does not know; "
             "upgrade it",
             name);
    return false;
}

const struct option_row class_options[] = OPT_LIST(
    OPT_TEXT("--class", "FILE", grade.class_list,
             "a CSV list of the class, with names, ids and perhaps teams"),
    OPT_TEXT("--gradebook", "FILE", grade.gradebook,
             "the grade book that Canvas or Moodle exported; it also serves as "
             "a list of the class"),
    OPT_TEXT("--column", "NAME", grade.column,
             "the grade book's column for the scores, if it has several"));

const char about_names[] =
    "NAMES select tests by name (TestBackup2B), prefix (TestSnapshot), pattern "
    "('Test*Agree*'), part (2A to 2D, 3A, 3B) or lab (2, 3). The default is "
    "the labs that the solution implements.\n\n"
    "Six more parts are graded: 'contract' checks the clauses of the "
    "contract, 'strict' arranges schedules that random runs rarely reach, "
    "'phases' aims faults at each step of a service's moves and reads, "
    "'workload' draws a service's inputs from their whole range, "
    "'swarm' mixes all faults, and 'episodes' plays a short random scenario "
    "for each seed. 'unordered', for services that execute commands "
    "out of order, is not graded. 'raftlab labs' lists the parts of the other "
    "labs. Prefix a year to use "
    "that year's names, as in 2025:4B (docs/labs.md).";

const char about_verdicts[] =
    "Verdicts other than pass:\n"
    "  fail              a rule was broken\n"
    "  not applicable    a directed test cannot steer this solution\n"
    "  unknown           a check could not decide\n"
    "  misuse            an API was used against its contract\n"
    "  data race         found by --race\n"
    "  memory error      a double free, overflow or use after free\n"
    "  crash             a fatal signal or a failed assertion\n"
    "  exit              the code called exit()\n"
    "  memory            the run used more than 1 GiB\n"
    "  deadlock          threads wait for each other forever\n"
    "  livelock          threads are busy but make no progress\n"
    "  timeout           the run reached its limit of virtual time\n"
    "  not judged        the run took 300 s of CPU time, or the machine's "
    "memory\n"
    "  not run           skipped after stopped runs, or at a closed gate\n"
    "  nondeterministic  found by --verify\n"
    "  no verdict        the judge could not confirm a pass\n"
    "  internal          raftlab or the machine failed, not your code";
