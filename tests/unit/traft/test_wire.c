/* test_wire.c - messages and saved states come back from their bytes.
 * Layer: tests. */
#include <stdlib.h>
#include <string.h>

#include "tests/support/suites.h"
#include "tests/support/tr_script.h"
#include "traft/wire.h"

static void assert_bytes(struct bytes is, const char *expected, size_t size)
{
    ck_assert_uint_eq(is.size, size);
    ck_assert_mem_eq(is.data, expected, size);
    bytes_free(&is);
}

/* Field numbers are those of the prototype, so its nodes would read it. */
START_TEST(known_fields_have_the_numbers_of_the_prototype)
{
    struct tr_message m = {.type = TR_FORWARD, .ballot = {2, 1}};
    struct tr_record *r = script_record(2, 1, 3, "x=5");
    tr_records_add(&m.records, r);
    tb_set(&m.committed, 1);
    static const char expected[] = "\x0a\x04\x08\x02\x10\x01" /* Committer */
                                   "\x12\x1d"                 /* Logs */
                                   "\x0a\x04\x08\x02\x10\x01" /* Author */
                                   "\x50\x03"                 /* Seq */
                                   "\xf2\x01\x0c"             /* Cmd */
                                   "\x52\x03set\xa2\x01\x01x" /* Op, Key */
                                   "\x80\x02\x05"             /* VI64 */
                                   "\xc2\x02\x03\x12\x01\x08" /* Overrides */
                                   "\x1a\x03\x12\x01\x02";    /* Committed */
    assert_bytes(tr_wire_encode(&m), expected, sizeof expected - 1);
    tr_record_drop(r);
    tr_message_release(&m);
}
END_TEST

static struct tr_record *config_record(int64_t slot)
{
    struct tr_command command = {
        .kind = TR_CONFIG,
        .cluster = tr_cluster_of((int64_t[]){4, 5, 6}, 3),
    };
    command.cluster.members[1].address = lab_xstrdup("host:1");
    struct tr_record *r =
        tr_record_new((struct tr_ballot){1, 4}, slot, 0, &command);
    tr_command_release(&command);
    return r;
}

static void add_records(struct tr_records *to)
{
    struct tr_command text = {
        .kind = TR_TEXT, .op = "append", .text = bytes_of("a\0b", 3)};
    struct tr_command noop = {.kind = TR_NOOP};
    struct tr_record *all[] = {
        script_record(1, 2, 70, "x=-1"),
        config_record(71),
        tr_record_new((struct tr_ballot){1, 2}, 72, 64, &text),
        tr_record_new((struct tr_ballot){1, 2}, 73, 64, &noop),
        script_record(0, 0, 74, "-"),
    };
    all[2]->client = 9;
    all[2]->client_seq = -3;
    for (size_t i = 0; i < sizeof all / sizeof all[0]; i++) {
        tr_records_add(to, all[i]);
        tr_record_drop(all[i]);
    }
}

static void assert_records(const struct tr_records *a,
                           const struct tr_records *b)
{
    ck_assert_uint_eq(a->count, b->count);
    for (size_t i = 0; i < a->count; i++) {
        ck_assert(tr_record_equal(a->at[i], b->at[i]));
    }
}

START_TEST(a_vote_comes_back)
{
    struct tr_message m =
                          {
                              .type = TR_ELECT_REPLY,
                              .cluster_id = UINT64_MAX,
                              .from = 3,
                              .to = 2,
                              .ballot = {5, 2},
                              .ok = true,
                              .need = TR_NEED_SNAPSHOT,
                              .voted_for = {5, 2},
                              .committer = {4, 1},
                              .accepted = tb_below(100),
                              .committed = tb_below(70),
                          },
                      back;
    add_records(&m.records);
    struct bytes bytes = tr_wire_encode(&m);
    ck_assert(tr_wire_decode(TR_ELECT_REPLY, bytes, &back));
    assert_records(&m.records, &back.records);
    ck_assert(tb_equal(&m.accepted, &back.accepted));
    ck_assert(tb_equal(&m.committed, &back.committed));
    struct bytes again = tr_wire_encode(&back);
    ck_assert(bytes_equal(bytes, again));
    for (size_t size = 0; size < bytes.size; size++) {
        struct tr_message part;
        if (tr_wire_decode(TR_ELECT_REPLY, bytes_of(bytes.data, size), &part)) {
            tr_message_release(&part);
        }
    }
    bytes_free(&bytes);
    bytes_free(&again);
    tr_message_release(&m);
    tr_message_release(&back);
}
END_TEST

START_TEST(a_saved_state_comes_back)
{
    struct tr_record *config = config_record(7);
    struct tr_records behind = {0};
    struct tail_bitmap applied = tb_below(66);
    add_records(&behind);
    tr_record_drop(behind.at[--behind.count]); /* the placeholder */
    for (size_t i = 0; i < behind.count; i++) {
        tb_set(&applied, behind.at[i]->slot);
    }
    struct tr_change change = {
        .voted_for = {9, 2},
        .committer = {8, 1},
        .committed = tb_copy(&applied),
        .snapshot = tr_snapshot_new(applied, config, behind,
                                    bytes_copy(bytes_of_text("state"))),
        .log_offset = 64,
    };
    struct tr_saved saved = {0}, back;
    add_records(&change.records);
    tr_saved_write(&saved, &change);
    struct bytes bytes = tr_wire_encode_saved(&saved, 2);
    ck_assert(tr_wire_decode_saved(bytes, &back));
    struct bytes again = tr_wire_encode_saved(&back, 2);
    ck_assert(bytes_equal(bytes, again));
    ck_assert_int_eq(back.log_offset, 64);
    ck_assert_ptr_null(back.records.at[0]);
    ck_assert(tr_record_equal(back.records.at[9], saved.records.at[9]));
    ck_assert(tr_record_equal(back.snapshot->config, config));
    ck_assert_uint_eq(back.snapshot->records.count, behind.count);
    ck_assert(bytes_equal(back.snapshot->state, bytes_of_text("state")));
    bytes_free(&bytes);
    bytes_free(&again);
    tr_record_drop(config);
    tr_change_release(&change);
    tr_saved_release(&saved);
    tr_saved_release(&back);
}
END_TEST

static void add_record(struct tr_records *to, int64_t slot, const char *command)
{
    struct tr_record *r = script_record(1, 2, slot, command);
    tr_records_add(to, r);
    tr_record_drop(r);
}

static void append(struct bytes *all, struct bytes part)
{
    all->data = lab_xrealloc(all->data, all->size + part.size);
    memcpy(all->data + all->size, part.data, part.size);
    all->size += part.size;
    bytes_free(&part);
}

/* Each part replaces what earlier ones have in its slots. */
START_TEST(a_state_saved_in_parts_comes_back)
{
    struct tr_records none = {0}, first = {0}, second = {0};
    struct tr_snapshot *snapshot = tr_snapshot_new(
        tb_below(5), NULL, none, bytes_copy(bytes_of_text("state")));
    snapshot->author = (struct tr_ballot){3, 1};
    struct tr_saved votes = {
        .voted_for = {4, 1}, .committed = tb_below(5), .log_offset = 5};
    struct tr_saved back;
    struct bytes all = {NULL, 0};
    add_record(&first, 5, "x=1");
    add_record(&first, 6, "x=2");
    add_record(&first, 7, "x=3");
    add_record(&second, 7, "-");
    add_record(&second, 6, "x=4");
    append(&all, tr_wire_encode_part(&first, snapshot));
    append(&all, tr_wire_encode_part(&second, NULL));
    append(&all, tr_wire_encode_saved(&votes, 2));
    ck_assert(tr_wire_decode_saved(all, &back));
    ck_assert(tr_record_equal(back.records.at[0], first.at[0]));
    ck_assert(tr_record_equal(back.records.at[1], second.at[1]));
    ck_assert_ptr_null(back.records.at[2]);
    ck_assert(tr_ballot_equal(back.snapshot->author, snapshot->author));
    ck_assert_int_eq(back.voted_for.term, 4);
    bytes_free(&all);
    tr_snapshot_drop(snapshot);
    tr_records_release(&first);
    tr_records_release(&second);
    tr_saved_release(&back);
}
END_TEST

START_TEST(a_part_of_a_snapshot_comes_back)
{
    struct tr_message m = {.type = TR_SNAPSHOT,
                           .from = 1,
                           .to = 2,
                           .sent_at = 77,
                           .part_at = 4096,
                           .last = true},
                      back;
    m.snapshot = tr_snapshot_new(tb_below(5), NULL, (struct tr_records){0},
                                 bytes_copy(bytes_of_text("end")));
    struct bytes bytes = tr_wire_encode(&m);
    ck_assert(tr_wire_decode(TR_SNAPSHOT, bytes, &back));
    ck_assert_int_eq(back.part_at, 4096);
    ck_assert_int_eq(back.sent_at, 77);
    ck_assert(back.last);
    ck_assert(bytes_equal(back.snapshot->state, bytes_of_text("end")));
    bytes_free(&bytes);
    tr_message_release(&m);
    tr_message_release(&back);
}
END_TEST

/* ---- Input ---------------------------------------------------------------*/

START_TEST(what_is_malformed_is_refused)
{
    static const struct {
        const char *bytes;
        size_t size;
    } rows[] = {
        {"\x0a", 1},             /* ends early */
        {"\x1a\x02\x08\x01", 4}, /* offset 1 */
        {"\x12\x09\xf2\x01\x06\x52\x04"
         "a\0bc",
         11},                                    /* a text with a zero */
        {"\x12\x06\xf2\x01\x03\x8a\x02\x00", 8}, /* no members */
        {"\x20\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", 11}, /* sync_end -1 */
    };
    struct tr_message m;
    for (size_t i = 0; i < sizeof rows / sizeof rows[0]; i++) {
        struct bytes bytes = bytes_of(rows[i].bytes, rows[i].size);
        ck_assert_msg(!tr_wire_decode(TR_FORWARD, bytes, &m), "row %zu", i);
    }
    ck_assert(tr_wire_decode(TR_FORWARD, bytes_of(NULL, 0), &m));
    ck_assert(!tr_wire_decode((enum tr_message_type)99, bytes_of(NULL, 0), &m));
}
END_TEST

START_TEST(many_empty_records_are_refused)
{
    enum { SIZE = 1 << 20 };
    struct tr_message m;
    struct bytes bytes = {lab_xmalloc(SIZE), SIZE};
    for (size_t i = 0; i < SIZE; i += 2) {
        memcpy(bytes.data + i, "\x12\x00", 2);
    }
    ck_assert(!tr_wire_decode(TR_FORWARD, bytes, &m));
    bytes_free(&bytes);
}
END_TEST

SUITE(traft_wire)
{
    Suite *suite = suite_create("traft_wire");
    TCase *right = tcase_create("right"), *wrong = tcase_create("wrong");
    tcase_add_test(right, known_fields_have_the_numbers_of_the_prototype);
    tcase_add_test(right, a_vote_comes_back);
    tcase_add_test(right, a_saved_state_comes_back);
    tcase_add_test(right, a_state_saved_in_parts_comes_back);
    tcase_add_test(right, a_part_of_a_snapshot_comes_back);
    tcase_add_test(wrong, what_is_malformed_is_refused);
    tcase_add_test(wrong, many_empty_records_are_refused);
    suite_add_tcase(suite, right);
    suite_add_tcase(suite, wrong);
    return suite;
}
