/* compiler_messages.c - shows a compiler's messages to the sources' author.
 * Layer: tester/run/setup. See compiler_messages.h. */
#include "tester/run/setup/compiler_messages.h"

#include <stdcountof.h>
#include <stdio.h>
#include <string.h>

#include "tester/run/cage/plugin_flags.h"
#include "tester/util/clean_text.h"
#include "tester/util/text.h"

/* Headers that include each other make a chain of 200 such lines before each
 * error. Keep each line of a chain once, and no note about our own flags. */
static void drop_noise(char *text)
{
    char *to = text, *chain = text;
    for (char *line = text, *next; *line != '\0'; line = next) {
        next = strchrnul(line, '\n');
        next += *next == '\n';
        size_t length = (size_t)(next - line);
        bool links = text_begins_with(line, "In file included from ") ||
                     text_begins_with(line + strspn(line, " "), "from ");
        bool is_repeated =
            links && memmem(chain, (size_t)(to - chain), line, length);
        if (!is_repeated && !text_begins_with(line, FLAG_SPECS_NOTE)) {
            to = (char *)memmove(to, line, length) + length;
        }
        chain = links ? chain : to;
    }
    *to = '\0';
}

/* A compiler that reaches one of our limits takes that for a bug of its own,
 * and asks for a report. Cut that off, and return what it has run out of. */
static const char *cut_bug_report(char *text)
{
    static const char *const limits[][2] = {
        {"error: CPU time limit exceeded", "time"},
        {"command: CPU time limit exceeded", "time"},
        {"error: File size limit exceeded", "disk space"},
        {"command: File size limit exceeded", "disk space"},
    };
    for (size_t i = 0; i < countof(limits); i++) {
        char *at = strstr(text, limits[i][0]);
        if (at) {
            /* clang asks first, and then its driver names the limit. */
            char *request = strstr(text, "PLEASE submit a bug report");
            at = request && request < at ? request : at;
            while (at > text && at[-1] != '\n') {
                at--;
            }
            *at = '\0';
            return limits[i][1];
        }
    }
    return NULL;
}

/* Messages name files by their real paths. Print the paths that the user has
 * typed instead. Messages quote sources: a terminal must not obey these. */
void compiler_messages_print(char *text, const struct sources *sources)
{
    clean_text(text, strlen(text) + 1);
    drop_noise(text);
    const char *lacking = cut_bug_report(text);
    size_t length = strlen(sources->real);
    char *found;
    while ((found = strstr(text, sources->real)) != NULL) {
        fwrite(text, 1, (size_t)(found - text), stderr);
        fputs(sources->typed, stderr);
        text = found + length;
    }
    fputs(text, stderr);
    if (lacking) {
        fprintf(
            stderr,
            "error: the compiler needs more %s than it may have; look for "
            "a huge array, or a macro or template that expands without end\n",
            lacking);
    }
}
