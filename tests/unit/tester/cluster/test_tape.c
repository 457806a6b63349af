/* test_tape.c - the tape of a run (tester/cluster/tape/).
 * Layer: tests. */
#include "tests/support/suites.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "tester/cluster/harness/observe.h"
#include "tester/cluster/tape/json.h"
#include "tester/cluster/tape/write.h"
#include "tests/support/reference.h"

/* What a listener hears, as lines of JSON. */
static void hear(void *to, const struct event *event)
{
    if (event->kind != EVENT_END) {
        char *line = json_event(event);
        fprintf(to, "%s\n", line);
        free(line);
    }
}

static void some_of_all(struct cluster *c)
{
    agree_sized(c, 1, 5000, ALL_SERVERS, RETRY);
    for (uint64_t value = 2; value < 200; value++) {
        int leader = check_one_leader(c);
        submit(c, leader, value);
    }
    set_reliable(c, false);
    crash(c, 1);
    agree(c, 300, 2, RETRY);
    restart(c, 1);
    agree(c, 400, ALL_SERVERS, RETRY);
    lab_log("topic", "not only ASCII: \xc3\xa4 \xff \x01");
}

/* Record a run into the file, and return what was heard. */
static FILE *record(FILE *tape)
{
    FILE *heard = tmpfile();
    ck_assert_ptr_nonnull(tape);
    ck_assert_ptr_nonnull(heard);
    tape_begin(fileno(tape));
    observe(hear, heard);
    reference_passes(some_of_all);
    fflush(heard);
    rewind(heard);
    return heard;
}

static void finish(FILE *file)
{
    struct tape_head head = {.test = (char[]){"T"}, .seed = 1, .servers = 3};
    ck_assert(head_write(file, &head));
}

static struct tape *read_back(FILE *file)
{
    char error[512] = "";
    struct tape *tape = tape_read(file, "it", error, sizeof(error));
    ck_assert_msg(tape, "%s", error);
    return tape;
}

START_TEST(a_tape_has_what_listeners_hear)
{
    char *heard = NULL, error[512] = "";
    size_t room = 0, events = 0;
    FILE *file = tmpfile(), *live = record(file);
    finish(file);
    struct tape *tape = read_back(file);
    ck_assert_str_eq(tape_head(tape)->test, "T");
    const struct event *event;
    while ((event = tape_next(tape)) && event->kind != EVENT_END) {
        char *line = json_event(event);
        ck_assert(getline(&heard, &room, live) > 0);
        heard[strlen(heard) - 1] = '\0';
        ck_assert_str_eq(line, heard);
        free(line);
        events++;
    }
    ck_assert_ptr_nonnull(event);
    ck_assert_ptr_null(tape_next(tape));
    ck_assert_msg(!tape_wrong(tape, error, sizeof(error)), "%s", error);
    ck_assert_int_lt(getline(&heard, &room, live), 0);
    ck_assert_uint_gt(events, 2000);
    tape_close(tape);
    free(heard);
    fclose(live);
    fclose(file);
}
END_TEST

/* As the file of a process that was killed: the events before are there. */
START_TEST(a_tape_may_end_within_an_event)
{
    char error[512] = "";
    FILE *file = tmpfile();
    fclose(record(file));
    fseek(file, 0, SEEK_END);
    ck_assert_int_eq(ftruncate(fileno(file), ftell(file) / 2), 0);
    finish(file);
    struct tape *tape = read_back(file);
    size_t events = 0;
    for (const struct event *event; (event = tape_next(tape)); events++) {
        ck_assert_int_ne(event->kind, EVENT_END);
    }
    ck_assert_uint_gt(events, 1000);
    ck_assert(!tape_wrong(tape, error, sizeof(error)));
    tape_close(tape);
    fclose(file);
}
END_TEST

/* Nothing happens to the run if the tape cannot be written. */
START_TEST(a_full_disk_is_reported)
{
    FILE *full = fopen("/dev/full", "we");
    ck_assert_ptr_nonnull(full);
    tape_begin(fileno(full));
    const struct verdict *verdict = reference_run(some_of_all);
    ck_assert_int_eq(verdict->kind, VERDICT_PASS);
    ck_assert_int_eq(verdict->run.trace_error, ENOSPC);
    fclose(full);
}
END_TEST

START_TEST(what_is_no_tape_gets_one_message)
{
    static const struct {
        const char *bytes, *message;
    } files[] = {
        {"", "it is no tape"},
        {"{\"steps\": []}", "it is no tape"},
        {"raftlab tape 10\n",
         "it is a tape of a newer raftlab; upgrade to read it"},
        {"raftlab tape 1\n", "it is a tape of another version of raftlab"},
        {"raftlab tape 2\n",
         "it is cut off: a tape ends with the verdict on its run"},
        {"raftlab tape 2\n\x80\xff\xff\x7ftape end",
         "it is cut off: a tape ends with the verdict on its run"},
        {"raftlab tape 2\nx\x01\x01\x01\x01tape end",
         "it is cut off: a tape ends with the verdict on its run"},
    };
    for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
        char error[512] = "";
        FILE *file = tmpfile();
        fputs(files[i].bytes, file);
        ck_assert_ptr_null(tape_read(file, "it", error, sizeof(error)));
        ck_assert_str_eq(error, files[i].message);
        fclose(file);
    }
}
END_TEST

SUITE(tester_tape)
{
    Suite *suite = suite_create("tester_tape");
    TCase *tapes = tcase_create("tapes");
    tcase_add_test(tapes, a_tape_has_what_listeners_hear);
    tcase_add_test(tapes, a_tape_may_end_within_an_event);
    tcase_add_test(tapes, a_full_disk_is_reported);
    tcase_add_test(tapes, what_is_no_tape_gets_one_message);
    suite_add_tcase(suite, tapes);
    return suite;
}
