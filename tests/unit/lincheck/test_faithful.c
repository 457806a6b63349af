/* test_faithful.c - the readers keep the types of values and all clients, and
 * a hard key does not hide a violation.
 * Layer: tests. */
#include <check.h>
#include <stdcountof.h>
#include <stdlib.h>
#include <string.h>

#include "lincheck/explain.h"
#include "tests/support/busy_history.h"
#include "tests/support/history_text.h"
#include "tests/support/suites.h"

/* In the texts below, ' stands for ". */
#define EVENT(p, type, f, rest)                                                \
    "{:process " p " :type :" type " :f :" f " " rest "}\n"
#define BY(p, f, rest)    EVENT(p, "invoke", f, rest) EVENT(p, "ok", f, rest)
#define OP(f, value)      BY("0", f, ":value " value)
#define AT(key, f, value) BY("0", f, ":key " key " :value " value)
#define JSON(p, f, value)                                                      \
    "{'process': " p ", 'type': 'invoke', 'f': '" f "', 'value': " value "}\n" \
    "{'process': " p ", 'type': 'ok', 'f': '" f "', 'value': " value "}\n"
#define LINES(prefix, f, value)                                                \
    prefix " :invoke :" f " " value "\n" prefix " :ok :" f " " value "\n"
#define OWN(model)                                                             \
    "{'history': 'raftlab', 'version': 1, 'model': '" model "'}\n"
#define DID(at, f, rest)                                                       \
    "{'call': " at ", 'return': " at ", 'f': '" f "', " rest "}\n"

static const struct {
    const char *text;
    const char *shows;   /* in the explanation; NULL: it is linearizable */
    const char *warning; /* NULL: none */
} cases[] = {
    {OP("write", "4") OP("read", "'4'"), "write 4\n", NULL},
    {OP("write", "'4'") OP("read", "4"), "read -> 4\n", NULL},
    {OP("write", "4") OP("cas", "['4' 5]"), "cas \"4\" to 5", NULL},
    {OP("write", "4") OP("cas", "[4 '4']") OP("read", "'4'"), NULL, NULL},
    {OP("write", "4") OP("read", "'#4'") OP("write", "'4'"), "-> \"#4\"", NULL},
    {JSON("0", "write", "4") JSON("0", "read", "'4'"), "-> \"4\"", NULL},
    {LINES("0", "write", "4") LINES("0", "read", "'4'"), "-> \"4\"", NULL},
    {LINES(U "0", "write", "4") LINES(U "0", "read", "'4'"), "-> \"4\"", NULL},
    {OP("write", "[1 2]") OP("read", "['1' 2]"), "key \"1\": not", NULL},
    {AT("1", "write", "2") AT("'1'", "read", "nil"), NULL, NULL},
    {AT(":a", "write", "2") AT("'a'", "write", "3") AT(":a", "read", "3"),
     "key :a: not", NULL},
    {AT("1", "put", "4") AT("1", "get", "'4'"), "put 4", NULL},
    {AT("1", "append", "'4'") AT("1", "get", "4"), "get -> 4", NULL},
    {AT("1", "put", "4") AT("1", "append", "5") AT("1", "get", "'45'"), NULL,
     "compared as strings"},
    {OP("append", "1") OP("read", "['1']"), "read -> [\"1\"]", NULL},
    {OP("add", "'a'") OP("read", "#{:a}"), "read -> [:a]", NULL},
    {OP("add", "1") OP("add", "'1'") OP("read", "#{1}"), "it: [1 \"1\"]", NULL},
    {OP("add", "7") OP("add", "8") OP("read", "[7 7 8]"), "[\"7\" \"7\" \"8\"]",
     NULL},
    {OP("add", "7") OP("add", "7") OP("add", "8") OP("read", "[8 7]"), NULL,
     NULL},
    {OP("add", "1") OP("add", "'1'") OP("read", "['1' 1]"), NULL, NULL},
    {OP("enqueue", "1") OP("dequeue", "'1'"), "enqueue 1", NULL},
    {OP("enqueue", "''") OP("dequeue", "nil"), "dequeue -> nil", NULL},
    {OP("enqueue", "''") OP("dequeue", "''") OP("dequeue", "nil"), NULL, NULL},
    {OP("acquire", "1") OP("release", "'1'"), "release \"1\"", NULL},
    {OP("txn", "[[:w :x 1] [:r :x '1']]"), "[[:w :x 1] [:r :x \"1\"]]", NULL},
    {OP("txn", "[[:w :x 1] [:r 'x' nil]]"), NULL, NULL},
    {OP("txn", "[[:r :x '']]"), ":x \"\"]", NULL},
    {OP("txn", "[[:append 1 2] [:r 1 ['2']]]"), "[:r 1 [\"2\"]]", NULL},
    {OWN("register") DID("1", "write", "'value': 4")
         DID("2", "read", "'value': '4'"),
     "write 4", "mixes types"},
    {OWN("list") DID("1", "append", "'value': 4")
         DID("2", "read", "'value': ['4']"),
     "-> [\"4\"]", "mixes types"},
    {OWN("registers") DID("1", "txn", "'value': [['w', 1, 2], ['r', '1', 2]]"),
     "[[\"w\", 1, 2], [\"r\", \"1\", 2]]", "mixes types"},
    {OWN("queue") DID("1", "dequeue", "'value': ''"), NULL, NULL},
    {OWN("queue") DID("1", "enqueue", "'value': ''")
         DID("2", "dequeue", "'value': null"),
     "-> nil", "mixes types"},

    {BY(":ann", "read", ":value 1"), "client ann  read", NULL},
    {BY("'ann'", "read", ":value 1"), "client ann  read", NULL},
    {BY(":nemesis", "read", ":value 1"), "client nemesis  read", NULL},
    {JSON("'ann'", "read", "1"), "client ann  read", NULL},
    {LINES("ann", "read", "1"), "client ann  read", NULL},
    {LINES(":ann", "read", "1"), "client ann  read", NULL},
    {LINES(U ":ann", "read", "1"), "client ann  read", NULL},
    {LINES("INFO worker 0 - jepsen.util 0", "read", "1"), "client 0", NULL},
    {OWN("register") DID("1", "read", "'client': 'ann', 'value': 1"),
     "client ann  read", NULL},
    {EVENT(":a", "invoke", "write", ":value 1")
         EVENT(":b", "invoke", "write", ":value 2")
             EVENT(":a", "info", "write", "") OP("read", "1") OP("read", "2"),
     NULL, NULL},
    {OP("write", "1") EVENT(":nemesis", "info", "add", ":value 'n1'"), NULL,
     NULL},
    {OP("write", "1") BY(":nemesis", "add", ":value 'n1'"), NULL,
     "line 3: this event is left out"},
    {BY("0", "write", ":value 1 :odd 2") EVENT(":chaos", "invoke", "kill", "")
         EVENT(":chaos", "info", "kill", ""),
     NULL, "(2 left out in all); line 1: :odd"},
    {OP("write", "1") "{:process :chaos :type :info :value 2}", NULL,
     "lacks an :f"},
    {LINES("0", "write", "1") LINES(U "0", "read", "2"), NULL,
     "line 3: this event is left out"},
    {LINES(U "0", "write", "1") LINES("0", "read", "2"), NULL,
     "not an event logged by"},
};

static struct lin_history *parsed(const char *text)
{
    char *copy = lab_xstrdup(text);
    for (char *at = copy; (at = strchr(at, '\'')) != NULL;) {
        *at = '"';
    }
    struct lin_history *history = parse_bytes(bytes_of_text(copy));
    free(copy);
    return history;
}

/* Return the explanation, which is empty if the history is linearizable. */
static char *explained(struct lin_history *history)
{
    char *text = NULL;
    size_t size;
    struct lin_result result;
    FILE *to = open_memstream(&text, &size);
    lin_check(history, &lin_default_options, &result);
    lin_explain(history, &result, NULL, to);
    fclose(to);
    lin_result_release(&result);
    return text;
}

static bool has(const char *text, const char *piece)
{
    return piece ? text && strstr(text, piece) : !text || !text[0];
}

START_TEST(the_verdict_is_correct_and_survives_writing)
{
    struct lin_history *history = parsed(cases[_i].text);
    ck_assert_msg(history, "%s", message);
    char *text = explained(history), *json = NULL;
    ck_assert_msg(has(text, cases[_i].shows), "explained as: %s", text);
    const char *warning = lin_warning(history);
    ck_assert_msg(has(warning, cases[_i].warning), "warning: %s",
                  warning ? warning : "none");
    size_t size;
    FILE *to = open_memstream(&json, &size);
    ck_assert(lin_write(history, to));
    fclose(to);
    lin_history_free(history);
    free(text);
    history = parse_bytes(bytes_of(json, size));
    text = explained(history);
    ck_assert_int_eq(text[0] != '\0', cases[_i].shows != NULL);
    lin_history_free(history);
    free(text);
    free(json);
}
END_TEST

START_TEST(mistakes_are_refused_rather_than_skipped)
{
    static const char *const refused[][2] = {
        {EVENT(":ann", "ok", "read", ":value 1"), "process ann returns from"},
        {BY(":ann", "write", ":value 1") BY(":ann", "raed", ""), "unknown :f"},
        {OWN("counter") DID("1", "add", "'value': 1")
             DID("2", "read", "'value': '1'"),
         "h:3: \"value\" is not a number"},
        {OP("write", "1") BY(":ann", "raed", ":value 2"), "h:4: unknown :f"},
        {JSON("0", "write", "1") JSON("'ann'", "raed", "2"), "h:4: unknown :f"},
        {LINES("0", "write", "1") LINES("ann", "raed", "2"), "h:4: unknown :f"},
        {OP("write", "1") BY(":chaos", "kill", ""), "name it :nemesis"},
        {OP("write", "1") "{:process :ann :f :read :value 2}", "without :type"},
        {OP("write", "1") "{:process :ann :type :ok :value 2}", "without :f"},
    };
    ck_assert_ptr_null(parsed(refused[_i][0]));
    ck_assert_msg(strstr(message, refused[_i][1]), "%s", message);
}
END_TEST

START_TEST(the_initial_value_and_json_have_types)
{
    struct lin_history *history =
        parsed(BY(":ann", "read", ":value 0") OP("write", "'1'"));
    ck_assert(lin_parse_initial(history, "0"));
    char *text = explained(history);
    ck_assert_str_eq(text, "");
    free(text);
    ck_assert(lin_parse_initial(history, "\"0\""));
    struct lin_result result;
    lin_check(history, &lin_default_options, &result);
    json_t *document = lin_explain_json(history, &result);
    const char *state, *name;
    int value, client;
    ck_assert_int_eq(json_unpack(document, "{s:[{s:s, s:[{s:i, s:i, s:s}]}]}",
                                 "violations", "state", &state, "operations",
                                 "value", &value, "client", &client,
                                 "client_name", &name),
                     0);
    ck_assert(strcmp(state, "0") == 0 && strcmp(name, "ann") == 0);
    ck_assert(value == 0 && client == 1);
    json_decref(document);
    lin_result_release(&result);
    lin_history_free(history);
}
END_TEST

START_TEST(a_hard_key_does_not_delay_an_easy_violation)
{
    struct lin_history *history = busy_history_and_easy_violation(1000, 20);
    struct lin_options options = lin_default_options;
    struct lin_result first, all;
    lin_check(history, &options, &first);
    options.all_keys = true;
    lin_check(history, &options, &all);
    ck_assert_int_eq(first.verdict, LIN_NOT_LINEARIZABLE);
    ck_assert_int_eq(first.keys[0].verdict, LIN_UNKNOWN);
    ck_assert(first.keys[0].is_skipped);
    ck_assert(first.keys[1].is_certain);
    ck_assert_int_eq(all.keys[0].verdict, LIN_LINEARIZABLE);
    ck_assert_uint_lt(first.steps, 5000);
    ck_assert_uint_gt(all.steps, 4 * first.steps);
    lin_result_release(&first);
    lin_result_release(&all);
    lin_history_free(history);
}
END_TEST

SUITE(lincheck_faithful)
{
    Suite *suite = suite_create("lincheck_faithful");
    TCase *all = tcase_create("faithful");
    tcase_add_loop_test(all, the_verdict_is_correct_and_survives_writing, 0,
                        countof(cases));
    tcase_add_loop_test(all, mistakes_are_refused_rather_than_skipped, 0, 9);
    tcase_add_test(all, the_initial_value_and_json_have_types);
    tcase_add_test(all, a_hard_key_does_not_delay_an_easy_violation);
    suite_add_tcase(suite, all);
    return suite;
}
