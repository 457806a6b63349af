/* checks.c - what the compiler's further checks call in a build for --race:
 * reads of arguments, indexes of arrays, and arithmetic.
 * Layer: sim; part of the race detector. Exported to plug-ins. The flags are in
 * tester/run/cage/plugin_flags.c. While the detector is off, all just return.
 *
 * Names and types are those of gcc and clang (compiler-rt, ubsan_handlers.h).
 * The linker renames the calls of the handlers, so that a plug-in that is
 * linked with the real library still reaches that. */
#include <inttypes.h>
#include <stdio.h>

#include "sim/advice.h"
#include "sim/image/symbols.h"
#include "sim/plugin_internal.h"
#include "sim/race/memory.h"
#include "sim/race/report.h"
#include "sim/sanitizer.h"

#define CALLER __builtin_return_address(0)

/* ---- Structs that are passed by value ------------------------------------*/

/* The thread sanitizers miss some of these reads, but the address sanitizers
 * report all. In a build for the address sanitizer, its runtime has the names.
 */
#ifndef SIM_ADDRESS_SANITIZER

#define HOOK(name, ...)                                                        \
    void name(__VA_ARGS__) __asm__("__asan_" #name);                           \
    void name(__VA_ARGS__)

/* gcc calls these before every ordinary load, too. Looking for a race twice
 * would cost a tenth of the run, so they only check the heap. */
#define SMALL_LOAD(size)                                                       \
    HOOK(load##size##_noabort, uintptr_t at)                                   \
    {                                                                          \
        if (race_me() && !sched.every_access) {                                \
            race_check_heap(at, size, RACE_READ);                              \
        }                                                                      \
    }

#define LOAD(name, size, ...)                                                  \
    HOOK(name, __VA_ARGS__)                                                    \
    {                                                                          \
        race_observe_passed(at, size, CALLER);                                 \
    }

SMALL_LOAD(1)
SMALL_LOAD(2)
SMALL_LOAD(4)
SMALL_LOAD(8)
LOAD(load16_noabort, 16, const void *at)
LOAD(loadN_noabort, size, const void *at, size_t size)
LOAD(loadN, size, const void *at, size_t size)

HOOK(handle_no_return, void)
{
}

#endif

/* ---- Values --------------------------------------------------------------*/

#define HANDLES(name) __asm__("__wrap___ubsan_handle_" #name)

struct type {
    uint16_t kind;
    uint16_t info; /* twice the logarithm of the width, plus 1 if signed */
    char name[];   /* in quotes */
};

/* Only checks with two operands of different types have the second. */
struct check {
    const char *file;
    uint32_t line, column;
    const struct type *types[2];
};

struct number {
    char text[24];
    bool is_negative;
};

static struct number number_of(const struct type *type, uintptr_t value)
{
    unsigned width = 1U << (type->info >> 1);
    struct number number = {"a number", false};
    if (width <= 64) { /* a wider one is passed by its address */
        uint64_t sign = type->info & 1 ? UINT64_C(1) << (width - 1) : 0;
        uint64_t mask = UINT64_MAX >> (64 - width);
        number.is_negative = (value & sign) != 0;
        snprintf(number.text, sizeof(number.text), "%s%" PRIu64,
                 number.is_negative ? "-" : "",
                 (number.is_negative ? -value : value) & mask);
    }
    return number;
}

/* ---- Indexes -------------------------------------------------------------*/

/* Has the compiler also checked the last member of a struct, which a program
 * may allocate larger than it is declared? */
static bool checks_trailing_arrays(const void *pc)
{
    uint32_t file = symbols_place((uintptr_t)pc).file;
    const struct sim_plugin *plugin =
        file >= SIM_PLUGIN_FILE ? sim_plugin_numbered(file - SIM_PLUGIN_FILE)
                                : NULL;
    return plugin && plugin->checks_trailing_arrays;
}

void race_bad_index(const struct check *check, uintptr_t index)
    HANDLES(out_of_bounds);
void race_bad_index(const struct check *check, uintptr_t index)
{
    static const char rule[] = "out of bounds";
    if (!race_me()) {
        return;
    }
    char what[128];
    struct number number = number_of(check->types[1], index);
    bool is_certain = number.is_negative || !checks_trailing_arrays(CALLER);
    if (!is_certain && advice_has_warned(rule, CALLER)) {
        return;
    }
    snprintf(what, sizeof(what), "%s the index %s in an array of type %.60s",
             is_certain ? "uses" : "used", number.text, check->types[0]->name);
    if (is_certain) {
        race_report_here(rule, what);
    }
    advice_warn(rule, what, CALLER, NULL);
}

/* ---- Arithmetic ----------------------------------------------------------*/

/* These only warn: a hash function overflows on purpose, and gets the result
 * that it expects. */
static const char overflow[] = "integer overflow";

static bool is_news(const void *pc)
{
    return race_me() && !advice_has_warned(overflow, pc);
}

static void overflowed(const struct check *check, uintptr_t left, char sign,
                       uintptr_t right, const void *pc)
{
    if (is_news(pc)) {
        const struct type *type = check->types[0];
        char what[128];
        snprintf(what, sizeof(what),
                 "computed %s %c %s, which does not fit in %.40s",
                 number_of(type, left).text, sign, number_of(type, right).text,
                 type->name);
        advice_warn(overflow, what, pc, NULL);
    }
}

#define OVERFLOW(name, sign)                                                   \
    void race_##name(const struct check *, uintptr_t, uintptr_t)               \
        HANDLES(name);                                                         \
    void race_##name(const struct check *check, uintptr_t left,                \
                     uintptr_t right)                                          \
    {                                                                          \
        overflowed(check, left, sign, right, CALLER);                          \
    }

OVERFLOW(add_overflow, '+')
OVERFLOW(sub_overflow, '-')
OVERFLOW(mul_overflow, '*')

void race_negate_overflow(const struct check *check, uintptr_t value)
    HANDLES(negate_overflow);
void race_negate_overflow(const struct check *check, uintptr_t value)
{
    overflowed(check, 0, '-', value, CALLER);
}

void race_wide_shift(const struct check *check, uintptr_t value, uintptr_t bits)
    HANDLES(shift_out_of_bounds);
void race_wide_shift(const struct check *check, uintptr_t, uintptr_t bits)
{
    if (is_news(CALLER)) {
        char what[128];
        snprintf(what, sizeof(what), "shifted a value of type %.40s by %s bits",
                 check->types[0]->name, number_of(check->types[1], bits).text);
        advice_warn(overflow, what, CALLER, NULL);
    }
}
