/* test_refusals.c - what a persister takes neither from a server nor from the
 * transcript that a judge replays.
 * Layer: tests. */
#include <stdio.h>

#include "persister/store.h"
#include "sim/door.h"
#include "sim/node.h"
#include "tests/support/rows.h"
#include "tests/support/sim_helper.h"
#include "tests/support/suites.h"

static const struct bytes none = {NULL, 0};
static struct persister *ps;

static void set_up(void)
{
    ps = persister_new();
    persister_save(ps, bytes_of_text("abc"), bytes_of_text("s"));
}

static void tear_down(void)
{
    persister_free(ps);
}

/* ---- Each argument with bytes --------------------------------------------*/

static void save_as_state(struct bytes bytes)
{
    persister_save(ps, bytes, none);
}

static void save_state(struct bytes bytes)
{
    persister_save_state(ps, bytes);
}

static void save_end(struct bytes bytes)
{
    persister_save_end(ps, 0, bytes);
}

static void write_end(struct bytes bytes)
{
    persister_begin(ps, (struct persister_write){.end = bytes});
    ck_assert(persister_next(ps, &(struct persister_done){0}));
}

/* The address sanitizer replaces the servers' heaps, and these checks. */
#ifndef __SANITIZE_ADDRESS__
static void save_as_snapshot(struct bytes bytes)
{
    persister_save(ps, none, bytes);
}

static void write_snapshot(struct bytes bytes)
{
    persister_begin(ps, (struct persister_write){.snapshot = &bytes});
}

static const struct argument {
    void (*pass)(struct bytes bytes);
    const char *name;
} arguments[] = {
    {save_as_state, "persister_save: the state"},
    {save_as_snapshot, "persister_save: the snapshot"},
    {save_state, "persister_save_state: the state"},
    {save_end, "persister_save_end: the end"},
    {write_end, "persister_begin: the end"},
    {write_snapshot, "persister_begin: the snapshot"},
};

static void pass_too_much(void *argument)
{
    ((struct argument *)argument)->pass((struct bytes){lab_xcalloc(1, 16), 17});
}

static void pass_on_server(void *argument)
{
    struct sim_node *node = sim_node_new("server", 0);
    sim_node_boot(node);
    sim_node_call(node, "saver", pass_too_much, argument);
}

START_TEST(bytes_beyond_their_block_are_named)
{
    struct argument argument = arguments[_i];
    char words[128];
    snprintf(words, sizeof(words), "passes %s with 17 bytes", argument.name);

    sim_ends(SIM_HEAP, words, pass_on_server, &argument);
    ck_assert_uint_eq(persister_saves(ps), 1);
}
END_TEST
#endif

/* ---- Transcripts ---------------------------------------------------------*/

/* For each part of a save, a transcript has the number of bytes that are kept,
 * and then the size and the bytes of the rest. A write also says whether it has
 * a snapshot. */
#define TRANSCRIPT(text) text, sizeof(text) - 1

static const struct replay {
    void (*save)(struct bytes bytes);
    const char *transcript;
    size_t size;
    const char *refusal; /* NULL: none, and these are saved: */
    const char *state, *snapshot;
} replays[] = {
    {save_state, TRANSCRIPT("\3\1x"), NULL, "abcx", "s"},
    {save_state, TRANSCRIPT("\1\0"), NULL, "a", "s"},
    {save_state, TRANSCRIPT("\4\0"), .refusal = "keeps more than was saved"},
    {save_state, TRANSCRIPT("\0\2x"), .refusal = "ends before the test does"},

    {save_as_state, TRANSCRIPT("\0\1x\1\1y"), NULL, "x", "sy"},
    {save_as_state, TRANSCRIPT("\4\0\0\0"), .refusal = "keeps more than"},
    {save_as_state, TRANSCRIPT("\3\0\2\0"), .refusal = "keeps more than"},
    {save_as_state, TRANSCRIPT("\3\0"), .refusal = "ends before the test does"},

    {save_end, TRANSCRIPT("\3\1x"), NULL, "abcx", "s"},
    {save_end, TRANSCRIPT("\4\1x"), .refusal = "offset 4 is beyond the saved"},
    {save_end, TRANSCRIPT("\3\2x"), .refusal = "ends before the test does"},

    {write_end, TRANSCRIPT("\3\1x\0\0"), NULL, "abcx", "s"},
    {write_end, TRANSCRIPT("\0\1x\1\1y"), NULL, "x", "y"},
    {write_end, TRANSCRIPT("\4\1x\0\0"), .refusal = "offset 4 is beyond the"},
};

/* As a puppet does, this passes no bytes of its own. */
static void save_as_puppet(void *replay)
{
    ((struct replay *)replay)->save(none);
}

START_TEST(a_replay_keeps_at_most_what_was_saved)
{
    struct replay replay = replays[_i];
    FILE *file = tmpfile();
    fwrite(replay.transcript, 1, replay.size, file);
    rewind(file);
    door_replay(fileno(file), NULL, NULL);

    if (replay.refusal) {
        sim_ends(SIM_MISUSE, replay.refusal, save_as_puppet, &replay);
        ck_assert_uint_eq(persister_saves(ps), 1);
    } else {
        sim_ok(1, SIM_RANDOM, save_as_puppet, &replay);
        ck_assert(bytes_equal(persister_borrow_state(ps),
                              bytes_of_text(replay.state)));
        ck_assert(bytes_equal(persister_borrow_snapshot(ps),
                              bytes_of_text(replay.snapshot)));
    }
    fclose(file);
}
END_TEST

SUITE(persister_refusals)
{
    Suite *suite = suite_create("persister_refusals");
    TCase *all = tcase_create("refusals");
    tcase_add_checked_fixture(all, set_up, tear_down);
#ifndef __SANITIZE_ADDRESS__
    add_table_test(all, bytes_beyond_their_block_are_named, arguments);
#endif
    add_table_test(all, a_replay_keeps_at_most_what_was_saved, replays);
    suite_add_tcase(suite, all);
    return suite;
}
