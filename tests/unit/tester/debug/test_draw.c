/* test_draw.c - the random plans of the shrinker (tester/debug/shrink/draw.h).
 * Layer: tests. */
#include "tests/support/suites.h"

#include <sys/wait.h>

#include "tester/cluster/tape/write.h"
#include "tester/debug/shrink/draw.h"
#include "tests/support/reference.h"

enum { DRAFTS = 12 };

/* In a process of its own, as a process has one run. It must pass. */
static FILE *play(struct subject subject, const char *raft)
{
    int status;
    FILE *file = tmpfile();
    ck_assert_ptr_nonnull(file);
    pid_t child = fork();
    if (child == 0) {
        static struct verdict verdict;
        setenv("RAFT", raft, 0);
        struct lab_run run = {.impl = reference_open()};
        struct lab_test test = subject.test(subject.state, &run);
        tape_begin(fileno(file));
        lab_test_run(&test, &run, &verdict);
        if (verdict.kind != VERDICT_PASS) {
            fprintf(stderr, "%s: %s\n", verdict.rule, verdict.what);
        }
        _exit(verdict.kind != VERDICT_PASS ||
              tape_end(file, &test, &run, &verdict, plugin_path(raft)) != 0);
    }
    ck_assert_int_eq(waitpid(child, &status, 0), child);
    ck_assert_int_eq(status, 0);
    return file;
}

/* Otherwise a search could tell the story of a bug that is not there. */
START_TEST(a_correct_raft_passes_a_draft_and_its_plan)
{
    static struct shrink_plan plan;
    bool members = _i % 2 == 1;
    const char *raft = members ? "fullraft.so" : "raft.so";
    plan =
        (struct shrink_plan){.head = {.title = (char[]){"draft"},
                                      .servers = 3 + _i % 3,
                                      .voters = members ? 7 : 0,
                                      .seed = 1 + (uint64_t)_i,
                                      .watch_saves = true},
                             .lenient = true,
                             .may_use = members ? USES_ALL : USES_CHANGES - 1};
    struct draft draft = {&plan, .number = (uint64_t)_i};
    FILE *file = play(draft_subject(&draft), raft);
    struct tape *tape = probed_tape(file);
    ck_assert_ptr_nonnull(tape);
    draft_recall(&draft, tape);
    tape_close(tape);
    fclose(file);
    ck_assert_uint_gt(plan.count, 40);
    ck_assert_int_eq(plan.steps[plan.count - 1].kind, DO_AGREE);
    ck_assert(plan_is_valid(&plan));
    fclose(play(plan_subject(&plan), raft));
}
END_TEST

SUITE(tester_draw)
{
    Suite *suite = suite_create("tester_draw");
    TCase *drafts = tcase_create("drafts");
    tcase_add_loop_test(drafts, a_correct_raft_passes_a_draft_and_its_plan, 0,
                        DRAFTS);
    suite_add_tcase(suite, drafts);
    return suite;
}
