/* test_saved.c - a node reads every state that it has saved, and survives every
 * other.
 * Layer: tests. */
#include <string.h>
#include <unistd.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"
#include "traft/wire.h"

static void expect_readable(const struct tr_saved *saved)
{
    struct tr_saved back;
    struct bytes bytes = tr_wire_encode_saved(saved, 1);
    ck_assert(tr_wire_decode_saved(bytes, &back));
    ck_assert_uint_eq(back.records.count, saved->records.count);
    ck_assert(!saved->snapshot ||
              bytes_equal(back.snapshot->state, saved->snapshot->state));
    tr_saved_release(&back);
    bytes_free(&bytes);
}

/* Node 1 has a snapshot of this size, and records after it. */
static struct script *with_snapshot(size_t size)
{
    static const char *const commands[] = {"x=1", "x=2", "y+1", "y?"};
    struct script *s = script_new(3, 1);
    script_elect(s, 1, "123");
    for (int i = 0; i < 12; i++) {
        script_propose(s, 1, commands[i % 4]);
        if (i % 2 == 1) {
            script_settle(s, "123");
        }
        if (i == 5) {
            tr_node_compact(s->at[1].node,
                            (struct bytes){lab_xcalloc(size, 1), size}, 0);
        }
    }
    return s;
}

START_TEST(a_state_may_be_larger_than_a_message)
{
    struct script *s = with_snapshot(TR_WIRE_MAX + 1);
    expect_readable(&s->at[1].saved);
    script_free(s);
}
END_TEST

static void exit_if_too_large(const char *message)
{
    _exit(strstr(message, "2 GiB") ? 7 : 1);
}

/* The encoder must stop before it reads the state, which is not there. */
START_TEST(a_snapshot_that_cannot_be_read_is_not_written)
{
    struct tr_snapshot snapshot = {.state = bytes_of("", (size_t)1 << 31)};
    lab_assert_set_hook(exit_if_too_large);
    (void)tr_wire_encode_saved(&(struct tr_saved){.snapshot = &snapshot}, 1);
}
END_TEST

/* Each record overrides a window of slots, which keeps the test small. */
START_TEST(a_log_may_be_longer_than_a_bitmap_spans)
{
    struct tr_command command = script_command("x=1");
    struct tr_change change = {.voted_for = {1, 1}, .committer = {1, 1}};
    struct tr_saved saved = {0};
    for (int64_t base = 0; base <= TB_SPAN; base += TR_WINDOW) {
        int64_t end = base + TR_WINDOW;
        struct tr_record *r =
            tr_record_new(change.committer, end - 1, base, &command);
        change.committed = tb_below(end);
        tb_union(&r->overrides, &change.committed);
        tr_records_add(&change.records, r);
        tr_record_drop(r);
    }

    tr_saved_write(&saved, &change);
    expect_readable(&saved);
    tr_saved_release(&saved);
    tr_change_release(&change);
    tr_command_release(&command);
}
END_TEST

/* A change may move log_offset without bringing a new snapshot. */
START_TEST(earlier_parts_may_have_records_that_are_purged)
{
    struct script *s = with_snapshot(1);
    struct tr_record *purged = script_record(1, 1, 0, "x=1");
    struct bytes all =
        tr_wire_encode_part(&(struct tr_records){&purged, 1, 1}, NULL);
    struct bytes rest = tr_wire_encode_saved(&s->at[1].saved, 1);
    all.data = lab_xrealloc(all.data, all.size + rest.size);
    memcpy(all.data + all.size, rest.data, rest.size);
    all.size += rest.size;

    struct tr_saved back;
    ck_assert(tr_wire_decode_saved(all, &back));
    ck_assert_uint_eq(back.records.count, s->at[1].saved.records.count);
    tr_saved_release(&back);
    tr_record_drop(purged);
    bytes_free(&all);
    bytes_free(&rest);
    script_free(s);
}
END_TEST

START_TEST(a_truncated_state_is_refused)
{
    struct script *s = with_snapshot(8);
    struct bytes bytes = tr_wire_encode_saved(&s->at[1].saved, 1);
    for (size_t size = 0; size < bytes.size; size++) {
        struct tr_saved saved;
        ck_assert_msg(!tr_wire_decode_saved(bytes_of(bytes.data, size), &saved),
                      "%zu of %zu bytes are accepted", size, bytes.size);
    }
    bytes_free(&bytes);
    script_free(s);
}
END_TEST

START_TEST(a_flipped_bit_is_refused_or_a_node_starts)
{
    struct script *s = with_snapshot(8);
    struct bytes bytes = tr_wire_encode_saved(&s->at[1].saved, 1);
    size_t started = 0;
    for (size_t bit = 0; bit < 8 * bytes.size; bit++) {
        struct tr_saved saved;
        bytes.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
        if (tr_wire_decode_saved(bytes, &saved)) {
            struct tr_node *node = tr_node_new(&s->at[1].config, &saved, 0);
            struct tr_status is = tr_node_status(node);
            ck_assert(tb_is_subset(is.applied, is.committed));
            ck_assert_int_le(is.log_offset, tb_first_hole(is.applied));
            ck_assert_int_le(tr_ballot_compare(is.committer, is.voted_for), 0);
            tr_node_free(node);
            tr_saved_release(&saved);
            started++;
        }
        bytes.data[bit / 8] ^= (uint8_t)(1 << bit % 8);
    }
    ck_assert_uint_gt(started, 0);
    bytes_free(&bytes);
    script_free(s);
}
END_TEST

SUITE(traft_saved)
{
    Suite *suite = suite_create("traft_saved");
    TCase *tcase = tcase_create("saved"), *fatal = tcase_create("fatal");
    tcase_add_test(tcase, a_state_may_be_larger_than_a_message);
    tcase_add_test(tcase, a_log_may_be_longer_than_a_bitmap_spans);
    tcase_add_test(tcase, earlier_parts_may_have_records_that_are_purged);
    tcase_add_test(tcase, a_truncated_state_is_refused);
    tcase_add_test(tcase, a_flipped_bit_is_refused_or_a_node_starts);
    tcase_set_tags(fatal, ALONE);
    tcase_add_exit_test(fatal, a_snapshot_that_cannot_be_read_is_not_written,
                        7);
    suite_add_tcase(suite, tcase);
    suite_add_tcase(suite, fatal);
    return suite;
}
