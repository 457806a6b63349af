/* remarks.c - what the staff should know about a batch besides its scores.
 * Layer: tester/grade. See remarks.h. */
#include "tester/grade/remarks.h"

#include <stdarg.h>

#include "base/assert.h"
#include "base/owned.h"
#include "base/text_file.h"
#include "tester/util/terminal.h"
#include "tester/util/text.h"

enum lead {
    PLAIN,
    WARNING,  /* on standard error */
    FOR_STAFF /* they have to decide something */
};

/* What stands between the names and the text on the terminal. */
#define AS_SUBJECT " "
#define AS_LABEL   ": "
#define UNNAMED    NULL

static const struct kind {
    const char *code, *topic;
    enum lead lead;
    const char *joint;
} kinds[REMARK_KINDS] = {
    [REMARK_INPUT] = {"input", TOPIC_CHECK, WARNING, UNNAMED},
    [REMARK_NO_TIMES] = {"no-times", TOPIC_CHECK, WARNING, UNNAMED},
    [REMARK_NO_TIME] = {"no-time", TOPIC_CHECK, WARNING, AS_LABEL},
    [REMARK_DOUBTFUL_TIME] = {"doubtful-time", TOPIC_CHECK, WARNING, AS_LABEL},
    [REMARK_NOT_LISTED] = {"not-listed", TOPIC_CHECK, WARNING, AS_LABEL},
    [REMARK_NOT_CARRIED] = {"not-carried", TOPIC_CHECK, WARNING, AS_LABEL},
    [REMARK_UNCLEAR_PERSON] = {"unclear-person", TOPIC_CHECK, FOR_STAFF,
                               UNNAMED},

    [REMARK_NO_SCORE] = {"no-score", TOPIC_CHECK, FOR_STAFF, AS_SUBJECT},
    [REMARK_NOT_RUN] = {"not-run", TOPIC_CHECK, FOR_STAFF, AS_SUBJECT},
    [REMARK_INCONCLUSIVE] = {"inconclusive", TOPIC_CHECK, FOR_STAFF, AS_LABEL},
    [REMARK_OTHER_VERSION] = {"other-version", TOPIC_CHECK, FOR_STAFF,
                              AS_SUBJECT},
    [REMARK_OTHER_LAB] = {"other-lab", TOPIC_CHECK, FOR_STAFF, AS_LABEL},
    [REMARK_OTHER_COMPILER] = {"other-compiler", TOPIC_CHECK, FOR_STAFF,
                               AS_SUBJECT},
    [REMARK_NO_CAGE] = {"no-cage", TOPIC_CHECK, WARNING, UNNAMED},
    [REMARK_ABOVE_MAXIMUM] = {"above-maximum", TOPIC_CHECK, FOR_STAFF,
                              AS_LABEL},
    [REMARK_OWN_SCORE] = {"own-score", TOPIC_CHECK, FOR_STAFF, UNNAMED},
    [REMARK_NO_SUM] = {"no-sum", TOPIC_CHECK, FOR_STAFF, UNNAMED},
    [REMARK_FAULTY_TEST] = {"faulty-test", TOPIC_CHECK, FOR_STAFF, UNNAMED},

    [REMARK_NEWER_TESTS] = {"newer-tests", TOPIC_CHECK, WARNING, UNNAMED},
    [REMARK_UNPROTECTED] = {"unprotected", TOPIC_CHECK, WARNING, UNNAMED},
    [REMARK_OTHER_BUILD] = {"other-build", TOPIC_CHANGE, PLAIN, UNNAMED},
    [REMARK_CHANGED] = {"changed", TOPIC_CHANGE, PLAIN, UNNAMED},
    [REMARK_REMOVED] = {"removed", TOPIC_CHANGE, PLAIN, UNNAMED},

    [REMARK_NOTE] = {"note", TOPIC_NOTE, PLAIN, UNNAMED},
};

static bool is_holding;

json_t *remarks_all(void)
{
    static json_t *all;
    all = all ? all : json_array();
    return all;
}

/* Only standard output is wrapped by itself. */
static void print_warning(const char *line)
{
    OWNED char *text = text_of("raftlab: warning: %s\n", line);
    OWNED char *wrapped = terminal_wrapped(text, terminal_width());
    fflush(stdout);
    fputs(wrapped, stderr);
}

static void print(const struct kind *kind, const json_t *submissions,
                  const char *text)
{
    OWNED char *line = NULL;
    for (size_t i = 0; kind->joint && i < json_array_size(submissions); i++) {
        text_add(&line, "%s%s", line ? "; " : "",
                 json_string_value(json_array_get(submissions, i)));
    }
    text_add(&line, "%s%s", line ? kind->joint : "", text);

    if (kind->lead == WARNING) {
        print_warning(line);
    } else {
        printf("%s%s\n", kind->lead == FOR_STAFF ? "for the staff: " : "",
               line);
    }
}

/* Students choose the names of their submissions and files. */
static json_t *clean_string(const char *text)
{
    OWNED char *converted = text_as_utf8(text), *line = text_as_line(converted);
    return json_string(line);
}

[[gnu::format(printf, 3, 0)]] static void add(enum remark_kind number,
                                              json_t *submissions,
                                              const char *format,
                                              va_list arguments)
{
    LAB_ASSERT(number < REMARK_KINDS && kinds[number].code);
    const struct kind *kind = &kinds[number];

    char *text;
    int length = vasprintf(&text, format, arguments);
    LAB_ASSERT(length > 0);
    json_t *added = json_pack("{s:s, s:s, s:o, s:o}", "code", kind->code,
                              "topic", kind->topic, "text", clean_string(text),
                              "submissions", submissions);
    free(text);

    json_array_append_new(remarks_all(), added);
    if (!is_holding) {
        print(kind, submissions, member_text(added, "text"));
    }
}

void remarks_hold(void)
{
    json_array_clear(remarks_all());
    is_holding = true;
}

size_t remarks_print_news(const json_t *earlier)
{
    size_t old_count = 0;
    const json_t *remark;
    for (size_t i = 0; (remark = json_array_get(remarks_all(), i)); i++) {
        const struct kind *kind = kinds;
        while (kind < &kinds[REMARK_NOTE] &&
               !member_is(remark, "code", kind->code)) {
            kind++;
        }

        bool is_old = false;
        for (size_t k = 0; !is_old && k < json_array_size(earlier); k++) {
            is_old = json_equal(json_array_get(earlier, k), remark);
        }

        if (!is_old || kind == &kinds[REMARK_NO_SCORE] ||
            member_is(remark, "topic", TOPIC_CHANGE)) {
            print(kind, json_object_get(remark, "submissions"),
                  member_text(remark, "text"));
        } else {
            old_count += member_is(remark, "topic", TOPIC_CHECK);
        }
    }
    return old_count;
}

void remark(enum remark_kind kind, const char *submission, const char *format,
            ...)
{
    json_t *names = json_array();
    if (submission) {
        json_array_append_new(names, clean_string(submission));
    }

    va_list arguments;
    va_start(arguments, format);
    add(kind, names, format, arguments);
    va_end(arguments);
}

void remark_on_several(enum remark_kind kind, const json_t *submissions,
                       const char *format, ...)
{
    json_t *names = json_array();
    for (size_t i = 0; i < json_array_size(submissions); i++) {
        const char *name = json_string_value(json_array_get(submissions, i));
        json_array_append_new(names, clean_string(name));
    }

    va_list arguments;
    va_start(arguments, format);
    add(kind, names, format, arguments);
    va_end(arguments);
}
