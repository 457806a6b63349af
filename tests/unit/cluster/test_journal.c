/* test_journal.c - a cluster's journal, and the persister on it.
 * Layer: tests. tests/e2e/cluster.sh has the faults of the disk.
 *
 * Law: After a clean stop, a journal gives the same state or is refused,
 * wherever it is cut off. */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/random.h"
#include "hosts/cluster/cluster.h"
#include "hosts/cluster/journal.h"
#include "hosts/cluster/stop_note.h"
#include "tests/support/suites.h"

enum { SECTOR = 512, RECORDS = 3, FILE_BYTES = 4096, GAVE_UP = 2 };

static struct gauges gauges;
struct cluster cluster = {.count = 1, .dir = "", .gauges = &gauges};
static struct journal journal;
static char folder[32], why[128];

void give_up(const char *, ...)
{
    _exit(GAVE_UP);
}

static void set_up(void)
{
    strcpy(folder, "/tmp/raftlab-journal-XXXXXX");
    ck_assert(mkdtemp(folder));
    cluster.folder = open(folder, O_RDONLY | O_DIRECTORY);
    journal = journal_of(cluster.folder, 0);
    ck_assert(journal_rewrite(&journal, &(struct saved){.servers = 1}));
    gauges.saves = 0;
}

static void tear_down(void)
{
    unlinkat(cluster.folder, journal.name, 0);
    unlinkat(cluster.folder, STOP_NOTE_NAME, 0);
    rmdir(folder);
}

static bool is_text(struct bytes bytes, const char *text)
{
    return bytes_equal(bytes, bytes_of_text(text));
}

/* ---- Damage --------------------------------------------------------------*/

/* After the first record, each adds 700 bytes to the state. Zeros follow. */
static uint8_t file[FILE_BYTES];
static size_t ends[RECORDS + 1];

static void write_records(void)
{
    char text[700];
    memset(text, 'x', sizeof(text));
    ends[0] = journal.used;
    for (size_t i = 0; i < RECORDS; i++) {
        struct change change = {1, i * sizeof(text),
                                .end = bytes_of(text, sizeof(text))};
        ck_assert(journal_append(&journal, &change));
        ends[i + 1] = journal.used;
    }
    int fd = openat(cluster.folder, journal.name, O_RDONLY);
    ck_assert_int_eq(read(fd, file, sizeof(file)), sizeof(file));
    close(fd);
}

/* How many of these records are replayed; -1: the file is refused. */
static int records_in(size_t size)
{
    struct saved saved = {.servers = 0};
    bool ok = journal_replay(bytes_of(file, size), &saved, why, sizeof(why));
    int records = ok ? (int)saved.state.size / 700 : -1;
    ck_assert_int_eq(saved.state.size % 700, 0);
    saved_release(&saved);
    return records;
}

START_TEST(truncation_at_any_byte_keeps_the_whole_records)
{
    write_records();
    for (size_t size = 0; size <= FILE_BYTES; size++) {
        int whole = -1;
        while (whole < RECORDS && ends[whole + 1] <= size) {
            whole++;
        }
        ck_assert_int_eq(records_in(size), whole);
    }
}
END_TEST

START_TEST(any_sectors_of_the_last_record_may_be_unwritten)
{
    uint8_t whole[FILE_BYTES];
    write_records();
    memcpy(whole, file, sizeof(whole));
    size_t begin = ends[RECORDS - 1], first = begin / SECTOR;
    size_t sectors = (ends[RECORDS] - 1) / SECTOR - first + 1;
    ck_assert_int_ge(sectors, 2);
    for (unsigned set = 1; set < 1U << sectors; set++) {
        for (size_t at = begin; at < ends[RECORDS]; at++) {
            file[at] = set >> (at / SECTOR - first) & 1 ? 0 : whole[at];
        }
        ck_assert_int_eq(records_in(FILE_BYTES), RECORDS - 1);
        bool left_a_trace = set + 1 < 1U << sectors;
        ck_assert_int_eq(why[0] != '\0', left_a_trace);
    }
}
END_TEST

START_TEST(a_changed_bit_in_any_byte_is_refused)
{
    write_records();
    for (size_t at = 0; at < ends[RECORDS]; at++) {
        file[at] ^= 1U << at % 8;
        ck_assert_msg(records_in(FILE_BYTES) == -1, "byte %zu", at);
        file[at] ^= 1U << at % 8;
    }
    ck_assert_int_eq(records_in(FILE_BYTES), RECORDS);
}
END_TEST

static size_t seal_at(size_t at, const struct change *change)
{
    size_t size = record_packed_size(&record_change, change);
    record_pack_into(&record_change, change, file + at + JOURNAL_HEAD_BYTES,
                     size);
    journal_seal(file + at, size, at);
    return at + JOURNAL_HEAD_BYTES + size;
}

/* At every alignment, since a sector may hold a single byte of a record. */
START_TEST(zeros_in_the_last_record_do_not_hide_damage)
{
    static const uint8_t zeros[1400] = {[40] = 0xff};
    struct change last = {1, .end = bytes_of(zeros, sizeof(zeros))};
    for (size_t padding = 0; padding < SECTOR + 8; padding++) {
        struct change first = {1, .snapshot = bytes_of(zeros, padding)};
        memset(file, 0, sizeof(file));
        memcpy(file, JOURNAL_TITLE, sizeof(JOURNAL_TITLE));
        size_t begin = seal_at(strlen(JOURNAL_TITLE), &first);
        size_t end = seal_at(begin, &last), body = begin + JOURNAL_HEAD_BYTES;
        ck_assert(records_in(end) == 2 && why[0] == '\0');
        for (size_t at = begin; at < end; at += at < body ? 1 : 97) {
            file[at] ^= 0x40;
            int records = records_in(end);
            ck_assert_msg(records == -1 || (at < body && why[0] != '\0'),
                          "padding %zu, byte %zu", padding, at);
            file[at] ^= 0x40;
        }
        memset(file + body, 0, end - body);
        ck_assert(records_in(end) == 0 && strstr(why, "incomplete"));
    }
}
END_TEST

START_TEST(a_blank_sector_in_the_middle_is_refused)
{
    write_records();
    memset(file + SECTOR, 0, SECTOR);
    ck_assert_int_eq(records_in(FILE_BYTES), -1);
    ck_assert(strstr(why, "damaged"));
}
END_TEST

START_TEST(a_newer_version_is_refused)
{
    write_records();
    file[strlen(JOURNAL_TITLE) - 2]++;
    ck_assert_int_eq(records_in(FILE_BYTES), -1);
    ck_assert(strstr(why, "newer"));
}
END_TEST

/* Never regenerate this file: docs/compatibility.md. Its last record is torn.
 */
START_TEST(a_stored_journal_of_version_1_opens)
{
    struct saved saved = {.servers = 0};
    struct journal stored =
        journal_of(open("tests/data/journal-1", O_RDONLY | O_DIRECTORY), 0);
    ck_assert_msg(journal_load(&stored, &saved, why, sizeof(why)), "%s", why);
    ck_assert(strstr(why, "incomplete"));
    ck_assert_int_eq(saved.servers, 3);
    ck_assert(is_text(saved.state, "term 2, entries 3 4"));
    ck_assert(is_text(saved.snapshot, "entries 1 2"));
    saved_release(&saved);
}
END_TEST

/* ---- A clean stop --------------------------------------------------------*/

static uint64_t draws;

static uint64_t below(uint64_t bound)
{
    return random_below(random_at(1, draws++), bound);
}

/* Each record changes the state or the snapshot, to one that is new. */
static void append_drawn(struct saved *saved, int number)
{
    char text[200];
    size_t size = (size_t)snprintf(text, sizeof(text), "%0*d",
                                   1 + (int)below(150), number);
    struct change change = {.servers = 1, .offset = saved->state.size};
    if (below(4) == 0) {
        change.has_snapshot = true;
        change.snapshot = bytes_of(text, size);
    } else {
        change.offset = below(saved->state.size + 1);
        change.end = bytes_of(text, size);
    }

    ck_assert(journal_append(&journal, &change));
    saved_apply(saved, &change);
}

static void read_journal(uint8_t to[FILE_BYTES])
{
    int fd = openat(cluster.folder, journal.name, O_RDONLY);
    ck_assert_int_eq(read(fd, to, FILE_BYTES), FILE_BYTES);
    close(fd);
}

enum start { REFUSED, SAME, FORGETFUL };

static enum start start_with(struct bytes content, const struct saved *whole)
{
    struct saved saved = {.servers = 0};
    enum start start = REFUSED;
    if (journal_replay(content, &saved, why, sizeof(why)) &&
        !stop_note_contradicts(cluster.folder, 0, &saved)) {
        bool is_same = bytes_equal(saved.state, whole->state) &&
                       bytes_equal(saved.snapshot, whole->snapshot);
        start = is_same ? SAME : FORGETFUL;
    }

    saved_release(&saved);
    return start;
}

/* Cut off, or overwritten with zeros from there on. */
static enum start start_after_loss(const uint8_t *from, size_t kept,
                                   const struct saved *whole)
{
    memset(file, 0, sizeof(file));
    memcpy(file, from, kept);
    return start_with(bytes_of(file, below(2) ? kept : sizeof(file)), whole);
}

START_TEST(after_a_clean_stop_no_loss_of_records_goes_unnoticed)
{
    uint8_t running[FILE_BYTES], stopped[FILE_BYTES];
    struct saved whole = {.servers = 1};
    draws = (uint64_t)_i << 32;
    size_t before_last = 0;
    for (int left = 1 + (int)below(12); left > 0; left--) {
        before_last = journal.used;
        append_drawn(&whole, left);
    }
    read_journal(running);

    ck_assert(stop_note_write(cluster.folder, 1));
    read_journal(stopped);
    ck_assert_int_eq(start_with(bytes_of(stopped, FILE_BYTES), &whole), SAME);
    ck_assert_int_eq(start_with(bytes_of(running, FILE_BYTES), &whole), SAME);
    ck_assert_int_eq(start_after_loss(running, before_last, &whole), REFUSED);
    for (int i = 0; i < 200; i++) {
        size_t kept = below(journal.used);
        ck_assert_int_ne(
            start_after_loss(i % 2 ? running : stopped, kept, &whole),
            FORGETFUL);
    }

    /* Once the servers have run again, a shorter journal may be a crash's. */
    ck_assert(stop_note_remove(cluster.folder));
    ck_assert_int_eq(start_after_loss(running, before_last, &whole), FORGETFUL);
    saved_release(&whole);
}
END_TEST

/* ---- The persister -------------------------------------------------------*/

/* A persister is never freed; here the leak checker can still reach it. */
static struct persister *volatile ps;

static void check_holds(const char *state, const char *snapshot)
{
    struct saved saved = {.servers = 0};
    struct saved shown = {1, persister_state(ps), persister_snapshot(ps)};
    ck_assert(journal_load(&journal, &saved, why, sizeof(why)));
    ck_assert(is_text(saved.state, state) && is_text(shown.state, state));
    ck_assert(is_text(saved.snapshot, snapshot));
    ck_assert(is_text(shown.snapshot, snapshot));
    ck_assert_int_eq(persister_state_bytes(ps), strlen(state));
    ck_assert_int_eq(persister_snapshot_bytes(ps), strlen(snapshot));
    saved_release(&saved);
    saved_release(&shown);
}

START_TEST(each_save_is_in_the_file)
{
    ps = persister_open();
    persister_save(ps, bytes_of_text("abc"), bytes_of_text("S"));
    check_holds("abc", "S");
    persister_save_end(ps, 1, bytes_of_text("XYZ"));
    check_holds("aXYZ", "S");
    persister_save_state(ps, bytes_of_text("aX"));
    check_holds("aX", "S");
    persister_save(ps, bytes_of_text("aX"), bytes_of_text(""));
    check_holds("aX", "");
    persister_save_state(ps, bytes_of_text(""));
    check_holds("", "");
}
END_TEST

static off_t file_bytes(void)
{
    int fd = openat(cluster.folder, journal.name, O_RDONLY);
    off_t size = lseek(fd, 0, SEEK_END);
    close(fd);
    return size;
}

START_TEST(only_the_difference_is_written_and_the_file_stays_small)
{
    enum { MIB = 1 << 20 };
    static char state[MIB + 20];
    ps = persister_open();
    memset(state, 'a', MIB);
    for (int i = 0; i < 10; i++) {
        state[MIB + i] = 'b';
        persister_save(ps, bytes_of_text(state), bytes_of(state, MIB));
        ck_assert_int_lt(file_bytes(), 3 * MIB);
    }
    for (int i = 0; i < 12; i++) {
        state[0]++;
        persister_save(ps, bytes_of_text(state), bytes_of_text("S"));
        ck_assert_int_lt(file_bytes(), 8 * MIB);
    }
    check_holds(state, "S");
}
END_TEST

static void begin(uint64_t tag, size_t offset, const char *end,
                  const char *snapshot)
{
    struct bytes bytes = bytes_of_text(snapshot ? snapshot : "");
    persister_begin(ps,
                    (struct persister_write){tag, offset, bytes_of_text(end),
                                             snapshot ? &bytes : NULL});
}

static void check_next(uint64_t tag)
{
    struct persister_done done;
    ck_assert(persister_next(ps, &done) && done.ok && done.tag == tag);
}

START_TEST(queued_writes_end_in_order_and_share_a_sync)
{
    ps = persister_open();
    persister_save_state(ps, bytes_of_text("abc"));
    begin(7, 3, "def", NULL);
    begin(8, 5, "XY", "S");
    check_holds("abc", "");
    check_next(7);
    check_holds("abcdeXY", "S");
    begin(9, 7, "Z", NULL);
    begin(10, 2, "12", NULL);
    begin(11, 4, "3", NULL);
    check_next(8);
    check_holds("abcdeXY", "S");
    for (uint64_t tag = 9; tag <= 11; tag++) {
        check_next(tag);
    }
    check_holds("ab123", "S");
    ck_assert_int_eq(gauges.saves, 3);
}
END_TEST

START_TEST(misuse_ends_the_server)
{
    ps = persister_open();
    tear_down();
    if (_i == 0) {
        persister_save_end(ps, 1, bytes_of_text("a"));
    } else if (_i == 1) {
        begin(1, 1, "a", NULL);
    } else {
        begin(1, 0, "a", NULL);
        persister_save_state(ps, bytes_of_text("b"));
    }
}
END_TEST

SUITE(cluster_journal)
{
    Suite *suite = suite_create("cluster_journal");
    TCase *tcase = tcase_create("journal");
    tcase_add_checked_fixture(tcase, set_up, tear_down);
    tcase_add_test(tcase, truncation_at_any_byte_keeps_the_whole_records);
    tcase_add_test(tcase, any_sectors_of_the_last_record_may_be_unwritten);
    tcase_add_test(tcase, a_changed_bit_in_any_byte_is_refused);
    tcase_add_test(tcase, zeros_in_the_last_record_do_not_hide_damage);
    tcase_add_test(tcase, a_blank_sector_in_the_middle_is_refused);
    tcase_add_test(tcase, a_newer_version_is_refused);
    tcase_add_test(tcase, a_stored_journal_of_version_1_opens);
    tcase_add_loop_test(
        tcase, after_a_clean_stop_no_loss_of_records_goes_unnoticed, 0, 20);
    tcase_add_test(tcase, each_save_is_in_the_file);
    tcase_add_test(tcase,
                   only_the_difference_is_written_and_the_file_stays_small);
    tcase_add_test(tcase, queued_writes_end_in_order_and_share_a_sync);
    tcase_add_loop_exit_test(tcase, misuse_ends_the_server, GAVE_UP, 0, 3);
    suite_add_tcase(suite, tcase);
    return suite;
}
