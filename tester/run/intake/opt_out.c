/* opt_out.c - the names by which code can switch the race detector off.
 * Layer: tester/run/intake. See opt_out.h. */
#include "tester/run/intake/opt_out.h"

#include <ctype.h>
#include <stdcountof.h>
#include <string.h>

/* From "Common Function Attributes" and "Common Predefined Macros" in gcc's
 * manual, and "ThreadSanitizer" in clang's. */
static const struct {
    const char *name;
    bool in_strings; /* _Pragma() and optimize() take it in a string */
} names[] = {
    {"no_sanitize_thread", true},
    {"no-sanitize", true},
    {"disable_sanitizer_instrumentation", true},
    {"__SANITIZE_THREAD__", false},
    {"thread_sanitizer", false},
    {"_GLIBCXX_TSAN", false},
    {"__tsan_", false},
    {"RAFTLAB_RACE", false}, /* our own flags define it */
};

static bool contains(struct bytes text, const char *part)
{
    return text.size > 0 && memmem(text.data, text.size, part, strlen(part));
}

static bool equals(struct bytes text, const char *word)
{
    return bytes_equal(text, bytes_of(word, strlen(word)));
}

/* Do the arguments of no_sanitize list only other sanitizers, as in
 * ("address", "undefined")? A macro or an escape could stand for any. */
static bool spares_race_detector(struct bytes rest)
{
    static const char *const others[] = {"address", "undefined", "memory",
                                         "leak"};
    const char *text = (const char *)rest.data;
    bool is_quoted = false;
    size_t at = 0, listed = 0;
    while (at < rest.size && text[at] != ')') {
        size_t length = 0;
        for (size_t i = 0; is_quoted && i < countof(others); i++) {
            size_t own = strlen(others[i]);
            if (own <= rest.size - at && !memcmp(text + at, others[i], own)) {
                length = own;
                listed++;
            }
        }
        if (length == 0 && !isspace((unsigned char)text[at]) &&
            text[at] != '(' && text[at] != '"' && text[at] != ',') {
            return false;
        }
        is_quoted ^= text[at] == '"';
        at += length > 0 ? length : 1;
    }
    return listed > 0;
}

const char *opt_out_name(struct bytes token, struct bytes rest)
{
    bool is_string = contains(token, "\"");
    for (size_t i = 0; i < countof(names); i++) {
        if ((names[i].in_strings || !is_string) &&
            contains(token, names[i].name)) {
            return names[i].name;
        }
    }
    bool is_attribute =
        equals(token, "no_sanitize") || equals(token, "__no_sanitize__");
    return (is_attribute && !spares_race_detector(rest)) ||
                   (is_string && contains(token, "no_sanitize("))
               ? "no_sanitize"
               : NULL;
}
