/* assert.c - ends the run when an invariant does not hold.
 * Layer: base. Nothing is allocated, because memory may have run out. */
#include "base/assert.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static void (*assert_hook)(const char *message);
static const char *last_reason;

const char *lab_assert_reason(void)
{
    return last_reason;
}

void lab_assert_set_hook(void (*hook)(const char *message))
{
    assert_hook = hook;
}

/* Remove the hook before it runs: an assertion that fails inside of it then
 * prints and aborts instead of calling the hook again. */
static _Noreturn void fail(const char *message, const char *reason)
{
    void (*hook)(const char *) = assert_hook;
    assert_hook = NULL;
    if (hook) {
        last_reason = reason;
        hook(message);
    }
    fprintf(stderr, "%s\n", message);
    fflush(stderr);
    abort();
}

/* raftlab compiles a solution by its absolute path, which would fill the line. */
static const char *shortened(const char *file)
{
    return file[0] == '/' ? strrchr(file, '/') + 1 : file;
}

void lab_assert_failed(const char *fact, const char *file, int line,
                       const char *function)
{
    char message[512];
    snprintf(message, sizeof(message), "%s:%d: %s: assertion failed: %s", shortened(file),
             line, function, fact);
    fail(message, fact);
}

void lab_bug(const char *file, int line, const char *function,
             const char *format, ...)
{
    char text[768]; /* what does not fit is cut off */
    char message[1024];
    va_list arguments;
    va_start(arguments, format);
    vsnprintf(text, sizeof(text), format, arguments);
    va_end(arguments);
    snprintf(message, sizeof(message), "%s:%d: %s: %s", shortened(file), line, function,
             text);
    fail(message, text);
}
