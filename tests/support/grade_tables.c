/* grade_tables.c - the notation of the tables in tests/unit/tester/grade.
 * Layer: tests. See grade_tables.h. */
#include "tests/support/grade_tables.h"

#include <check.h>
#include <fcntl.h>
#include <math.h>
#include <string.h>
#include <unistd.h>

#include "tester/run/cage/compile_enter.h"
#include "tester/util/files.h"
#include "tester/util/text.h"

char *example_text(const char *text)
{
    static const char *const tests[] = {
        ['a'] = "TestInitialElection2A", ['b'] = "TestReElection2A",
        ['c'] = "TestManyElections2A",   ['d'] = "TestBasicAgree2B",
        ['e'] = "TestRPCBytes2B",        ['k'] = "TestOnePartition3A",
    };
    char *whole;
    FILE *stream = text_stream(&whole, NULL);

    for (const char *at = text; at && *at; at++) {
        if (*at == '$') {
            fputs(tests[(unsigned char)*++at], stream);
        } else {
            fputc(*at == '\'' ? '"' : *at, stream);
        }
    }
    fclose(stream);
    return whole;
}

json_t *example_json(const char *members)
{
    char *inside = example_text(members), *text = text_of("{%s}", inside);
    json_error_t error;
    json_t *json = json_loads(text, 0, &error);
    ck_assert_msg(json, "%s: %s", text, error.text);

    free(text);
    free(inside);
    return json;
}

/* ---- Rubrics and runs ---------------------------------------------------*/

json_t *example_document(const char *top, const char *parts)
{
    json_t *by_name = example_json(parts), *list = json_array(), *rows;
    const char *name;
    json_object_foreach(by_name, name, rows)
    {
        for (size_t i = 0; i < json_array_size(rows); i++) {
            json_t *row = json_array_get(rows, i);
            if (json_is_string(row)) {
                json_array_set_new(rows, i, json_pack("{s:O}", "test", row));
            }
        }
        json_array_append_new(
            list, json_pack("{s:s, s:O}", "name", name, "tests", rows));
    }
    json_decref(by_name);

    json_t *document =
        json_pack("{s:i, s:i, s:o}", "seeds", 4, "points", 1, "parts", list);
    json_object_update_new(document, example_json(top));
    return document;
}

struct rubric example_rubric(const char *top, const char *parts)
{
    struct rubric rubric = {.count = 0};
    json_t *document = example_document(top, parts);
    ck_assert_msg(rubric_add_json(&rubric, "table", NULL, document), "%s",
                  rubric.error);
    json_decref(document);
    return rubric;
}

static int count_runs(const char *runs, const char *letters)
{
    int count = 0;
    for (; *runs && *runs != ' '; runs++) {
        count += strchr(letters, *runs) != NULL;
    }
    return count;
}

json_t *example_result(const char *runs)
{
    json_t *result = json_object();
    member_set_number(result, "passed", count_runs(runs, "p"));
    member_set_number(result, "failed", count_runs(runs, "fuchm"));
    member_set_number(result, "not_applicable", count_runs(runs, "nt"));
    member_set_number(result, "not_judged", count_runs(runs, "?!"));
    member_set_number(result, "unsafe_runs", count_runs(runs, "u"));
    member_set_number(result, "crashed_runs", count_runs(runs, "c"));

    if (count_runs(runs, "h!") > 0) {
        json_object_set_new(result, "stopped", json_true());
    }
    if (count_runs(runs, "m") > 0) {
        json_object_set_new(result, "failure",
                            json_pack("{ss}", "code", "E332"));
    }
    if (count_runs(runs, "?") > 0) {
        member_set_number(result, "no_verdict", count_runs(runs, "?"));
    }
    if (count_runs(runs, "t") > 0) {
        json_object_set_new(result, "test_fault", json_object());
    }
    if (count_runs(runs, "i") > 0) {
        json_object_set_new(result, "internal", json_object());
    }
    return result;
}

/* ---- Expectations -------------------------------------------------------*/

static bool matches(const json_t *actual, json_t *wanted)
{
    if (json_is_null(wanted) || !actual) {
        return json_is_null(wanted) && !actual;
    }
    if (json_is_number(wanted)) {
        return json_is_number(actual) && fabs(json_number_value(actual) -
                                              json_number_value(wanted)) < 1e-9;
    }
    if (!json_is_object(wanted) && !json_is_array(wanted)) {
        return json_equal(actual, wanted);
    }

    bool does = json_typeof(actual) == json_typeof(wanted) &&
                json_array_size(actual) == json_array_size(wanted);
    for (size_t i = 0; i < json_array_size(wanted); i++) {
        does &= matches(json_array_get(actual, i), json_array_get(wanted, i));
    }
    const char *name;
    json_t *member;
    json_object_foreach(wanted, name, member)
    {
        does &= matches(json_object_get(actual, name), member);
    }
    return does;
}

void example_expect(const char *row, const json_t *actual, const char *members)
{
    json_t *wanted = example_json(members), *member;
    ck_assert_msg(json_object_size(wanted) > 0, "%s: expects nothing", row);

    const char *name;
    json_object_foreach(wanted, name, member)
    {
        const json_t *found = json_object_get(actual, name);
        ck_assert_msg(matches(found, member),
                      "%s: %s should be %s, not %.1500s", row, name,
                      json_dumps(member, JSON_ENCODE_ANY),
                      found ? json_dumps(found, JSON_ENCODE_ANY) : "absent");
    }
    json_decref(wanted);
}

/* ---- The folder ---------------------------------------------------------*/

static char *folder;
static int former_folder, former_output, former_errors;

void example_enter_folder(void)
{
    former_folder = open(".", O_RDONLY | O_CLOEXEC);
    folder = folder_temporary("test");
    ck_assert(folder && chdir(folder) == 0);
    setenv("XDG_STATE_HOME", folder, 1);

    former_output = dup(STDOUT_FILENO);
    former_errors = dup(STDERR_FILENO);
    int printed = open("printed", O_WRONLY | O_CREAT | O_APPEND, 0600);
    ck_assert_int_ge(dup2(printed, STDOUT_FILENO), 0);
    ck_assert_int_ge(dup2(printed, STDERR_FILENO), 0);
    close(printed);
}

void example_leave_folder(void)
{
    fflush(NULL);
    dup2(former_output, STDOUT_FILENO);
    dup2(former_errors, STDERR_FILENO);
    ck_assert_int_eq(fchdir(former_folder), 0);

    close(former_output);
    close(former_errors);
    close(former_folder);
    discard_folder(folder);
}

bool example_has_printed(void)
{
    fflush(NULL);
    bool has = lseek(STDERR_FILENO, 0, SEEK_END) > 0;
    ck_assert_int_eq(ftruncate(STDERR_FILENO, 0), 0);
    return has;
}

void example_write(const char *path, json_t *json)
{
    char *text = json_dumps(json, JSON_ENCODE_ANY);
    ck_assert(file_write(".", path, bytes_of_text(text)));
    free(text);
    json_decref(json);
}
