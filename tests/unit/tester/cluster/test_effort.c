/* test_effort.c - the sentence on what took the CPU time of a run.
 * Layer: tests. */
#include "tests/support/suites.h"

#include <string.h>

#include "base/bytes.h"
#include "tester/cluster/harness/effort.h"
#include "tester/cluster/harness/lab.h"

enum { LIMIT_S = 24 };

/* One server, which has saved so many gigabytes in whole. */
static const char *text_of(int saved_gb, struct lab_stats stats, uint64_t steps)
{
    enum { PIECE = 1 << 20 };
    static char text[256];
    static uint8_t piece[PIECE];
    static struct verdict verdict;
    struct server server = {.wired.persister = persister_new()};
    struct lab_test test = {.name = "slow"};
    struct lab lab = {
        .test = &test, .verdict = &verdict, .count = 1, .servers = &server};
    verdict.stats = stats;
    verdict.run.steps = steps;
    for (int i = 0; i < saved_gb << 10; i++) {
        persister_save_state(server.wired.persister, bytes_of(piece, PIECE));
    }
    /* The next life's copy counts on. */
    struct persister *former = server.wired.persister;
    server.wired.persister = persister_copy(former);
    persister_free(former);
    strcpy(text, "stopped");
    effort_add(&lab, LIMIT_S * UINT64_C(1000000), text, sizeof(text));
    persister_free(server.wired.persister);
    return text;
}

START_TEST(what_took_most_is_named)
{
    struct lab_stats none = {.rpcs = 0};
    struct lab_stats some = {.rpcs = 100000, .rpc_bytes = 100000000};
    struct lab_stats many = {.rpcs = 800000, .rpc_bytes = 100000000};
    const uint64_t million = 1000000;
    ck_assert_str_eq(text_of(0, many, 9 * million),
                     "stopped\nthe servers made 800000 calls with 0.1 GB; are "
                     "entries sent again before the peer could answer?");
    ck_assert_ptr_nonnull(strstr(text_of(0, some, 100 * million),
                                 "\nthe scheduler ran 100.0 million times;"));
    ck_assert_ptr_nonnull(strstr(text_of(0, none, 9), "account for little"));
    ck_assert_ptr_nonnull(strstr(text_of(0, some, 9), "account for little"));
}
END_TEST

START_TEST(whole_saves_are_counted_over_the_lives_of_a_server)
{
    ck_assert_ptr_nonnull(
        strstr(text_of(2, (struct lab_stats){.rpcs = 1}, 1000000),
               "\n2.1 GB went through persister_save_state; see "
               "persister_save_end"));
}
END_TEST

SUITE(tester_effort)
{
    Suite *suite = suite_create("tester_effort");
    TCase *tc = tcase_create("effort");
    tcase_add_test(tc, what_took_most_is_named);
    tcase_add_test(tc, whole_saves_are_counted_over_the_lives_of_a_server);
    suite_add_tcase(suite, tc);
    return suite;
}
