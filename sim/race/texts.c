/* texts.c - functions of libc that print texts or parse numbers, with what they
 * read reported to the detector.
 * Layer: sim; part of the race detector. A plug-in's imports are redirected
 * here as to libc.c, but these reads are no scheduling points. */
#include "sim/race/texts.h"

#include <stdcountof.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "sim/race/bounds.h"

#define CALLER __builtin_return_address(0)

/* With its final zero, unless the precision ends it first. */
static void reads_text(const char *text, size_t most, const void *pc)
{
    if (text && race_me()) {
        size_t length = strnlen(text, most);
        size_t size = length < most ? length + 1 : most;
        race_check_string(text, size);
        race_observe(text, size, false, pc);
    }
}

/* ---- Printing ------------------------------------------------------------*/

static bool is_one_of(char character, const char *set)
{
    return character != '\0' && strchr(set, character) != NULL;
}

/* The syntax is that of man 3 printf. On our 64-bit machines every integer and
 * every pointer takes the place of a long. */
void race_reads_format(const char *format, va_list arguments, const void *pc)
{
    static const char digits[] = "0123456789";
    va_list rest;
    va_copy(rest, arguments);
    for (const char *at = race_me() ? format : "";
         (at = strchr(at, '%')) != NULL; at++) {
        long precision = -1;
        at += 1 + strspn(at + 1, "-+ #'0");
        if (*at == '*') {
            (void)va_arg(rest, int);
        }
        at += *at == '*' ? 1 : strspn(at, digits);
        if (at[0] == '.' && at[1] == '*') {
            precision = va_arg(rest, int);
            at += 2;
        } else if (at[0] == '.') {
            precision = strtol(at + 1, NULL, 10);
            at += 1 + strspn(at + 1, digits);
        }
        size_t modifiers = strspn(at, "hljzt");
        at += modifiers;
        if (*at == 's' && modifiers == 0) {
            reads_text(va_arg(rest, const char *),
                       precision < 0 ? SIZE_MAX : (size_t)precision, pc);
            /* NOLINTNEXTLINE(bugprone-branch-clone): the types differ */
        } else if (is_one_of(*at, "diouxXcp")) {
            (void)va_arg(rest, long);
        } else if (is_one_of(*at, "eEfFgGaA") && modifiers < 2) {
            (void)va_arg(rest, double);
        } else if (!is_one_of(*at, "%m")) {
            break;
        }
    }
    va_end(rest);
}

static int watched_vfprintf(FILE *to, const char *format, va_list arguments)
{
    race_reads_format(format, arguments, CALLER);
    return vfprintf(to, format, arguments);
}

static int watched_vprintf(const char *format, va_list arguments)
{
    race_reads_format(format, arguments, CALLER);
    return vprintf(format, arguments);
}

#define PRINTS(name, stream, ...)                                              \
    static int watched_##name(__VA_ARGS__, ...)                                \
    {                                                                          \
        va_list arguments;                                                     \
        va_start(arguments, format);                                           \
        race_reads_format(format, arguments, CALLER);                          \
        int length = vfprintf(stream, format, arguments);                      \
        va_end(arguments);                                                     \
        return length;                                                         \
    }

/* The flag of _FORTIFY_SOURCE only forbids %n in a writable format. */
#define FLAG [[maybe_unused]] int flag
PRINTS(printf, stdout, const char *format)
PRINTS(fprintf, to, FILE *to, const char *format)
PRINTS(printf_chk, stdout, FLAG, const char *format)
PRINTS(fprintf_chk, to, FILE *to, FLAG, const char *format)

static int watched_puts(const char *text)
{
    reads_text(text, SIZE_MAX, CALLER);
    return puts(text);
}

static int watched_fputs(const char *text, FILE *to)
{
    reads_text(text, SIZE_MAX, CALLER);
    return fputs(text, to);
}

static size_t watched_fwrite(const void *from, size_t size, size_t count,
                             FILE *to)
{
    race_observe(from, size * count, false, CALLER);
    return fwrite(from, size, count, to);
}

/* ---- Parsing -------------------------------------------------------------*/

/* A parser reads up to the first character that is no part of the number. */
static void parsed(const char *text, char *end, char **rest, const void *pc)
{
    race_check_string(text, (size_t)(end - text) + 1);
    race_observe(text, (size_t)(end - text) + 1, false, pc);
    if (rest) {
        *rest = end;
    }
}

/* Since glibc 2.38 a program may be bound to the functions of C23, which also
 * accept 0b1. The plug-in must get those that it has asked for. */
#define PARSES(type, name, symbol)                                             \
    [[gnu::weak]] type real_##name(const char *, char **,                      \
                                   int) __asm__(symbol);                       \
    static type watched_##name(const char *text, char **rest, int base)        \
    {                                                                          \
        char *end = (char *)text;                                              \
        type value = real_##name(text, &end, base);                            \
        parsed(text, end, rest, CALLER);                                       \
        return value;                                                          \
    }

PARSES(long, strtol, "strtol")
PARSES(unsigned long, strtoul, "strtoul")
PARSES(long, strtol_c23, "__isoc23_strtol")
PARSES(unsigned long, strtoul_c23, "__isoc23_strtoul")

static long watched_atol(const char *text)
{
    char *end;
    long value = real_strtol(text, &end, 10);
    parsed(text, end, NULL, CALLER);
    return value;
}

static int watched_atoi(const char *text)
{
    char *end;
    long value = real_strtol(text, &end, 10);
    parsed(text, end, NULL, CALLER);
    return (int)value;
}

static double watched_strtod(const char *text, char **rest)
{
    char *end;
    double value = strtod(text, &end);
    parsed(text, end, rest, CALLER);
    return value;
}

/* ---- Redirecting ---------------------------------------------------------*/

uintptr_t race_text_function(const char *name)
{
    const struct {
        const char *name;
        uintptr_t function;
    } all[] = {
        {"printf", (uintptr_t)watched_printf},
        {"fprintf", (uintptr_t)watched_fprintf},
        {"vprintf", (uintptr_t)watched_vprintf},
        {"vfprintf", (uintptr_t)watched_vfprintf},
        {"__printf_chk", (uintptr_t)watched_printf_chk},
        {"__fprintf_chk", (uintptr_t)watched_fprintf_chk},
        {"puts", (uintptr_t)watched_puts},
        {"fputs", (uintptr_t)watched_fputs},
        {"fwrite", (uintptr_t)watched_fwrite},
        {"atoi", (uintptr_t)watched_atoi},
        {"atol", (uintptr_t)watched_atol},
        {"atoll", (uintptr_t)watched_atol},
        {"strtod", (uintptr_t)watched_strtod},
        {"strtol", (uintptr_t)watched_strtol},
        {"strtoll", (uintptr_t)watched_strtol},
        {"strtoul", (uintptr_t)watched_strtoul},
        {"strtoull", (uintptr_t)watched_strtoul},
        {"__isoc23_strtol", (uintptr_t)watched_strtol_c23},
        {"__isoc23_strtoll", (uintptr_t)watched_strtol_c23},
        {"__isoc23_strtoul", (uintptr_t)watched_strtoul_c23},
        {"__isoc23_strtoull", (uintptr_t)watched_strtoul_c23},
    };
    bool is_missing = !real_strtol_c23 && strstr(name, "__isoc23_") == name;
    for (size_t i = 0; !is_missing && i < countof(all); i++) {
        if (strcmp(all[i].name, name) == 0) {
            return all[i].function;
        }
    }
    return 0;
}
