/* cxx_checks.c - reports the mistakes that the C++ compiler and library catch.
 * Layer: raftapi. The flags for C++ turn these checks on, and make the linker
 * rename their handlers: tester/run/cage/plugin_flags.c. */
#include <stdcountof.h>
#include <stdint.h>
#include <string.h>

#include "sim/sim.h"

#define WRAPS(name) __asm__("__wrap_" name)

/* ---- The library's preconditions -----------------------------------------*/

/* The first row applies whose type (NULL: any) and condition occur. */
static const struct {
    const char *type, *condition, *mistake;
} preconditions[] = {
    {"std::vector<", "size()", "used an index beyond the end of a vector"},
    {"std::array<", "size()", "used an index beyond the end of an array"},
    {"std::deque<", "size()", "used an index beyond the end of a deque"},
    {"basic_string<", "size()", "used an index beyond the end of a string"},
    {"std::vector<", "empty()", "took an element from an empty vector"},
    {NULL, "empty()", "took an element from an empty container"},
    {NULL, "_M_is_engaged()", "used the value of an empty optional"},
    {"std::expected<", "!_M_has_value",
     "used the error of an expected that holds a value"},
    {"std::expected<", "_M_has_value",
     "used the value of an expected that holds an error"},
    {NULL, "get() != ", "followed a null smart pointer"},
};

/* The first template in a signature is the class. Later ones may be the type of
 * its elements. */
static bool is_member_of(const char *function, const char *type)
{
    const char *found = type ? strstr(function, type) : NULL;
    return !type || (found && found < strchr(function, '<'));
}

[[noreturn]] void precondition_failed(const char *file, int line,
                                      const char *function,
                                      const char *condition)
    WRAPS("_ZSt21__glibcxx_assert_failPKciS0_S0_");

/* All arguments are null if the library was configured to be terse. */
void precondition_failed(const char *, int, const char *function,
                         const char *condition)
{
    size_t count = countof(preconditions);
    for (size_t i = 0; function && condition && i < count; i++) {
        if (is_member_of(function, preconditions[i].type) &&
            strstr(condition, preconditions[i].condition)) {
            sim_fail(SIM_CRASHED, "thread %s %s", sim_thread_name(),
                     preconditions[i].mistake);
        }
    }
    sim_fail(SIM_CRASHED,
             "thread %s broke a precondition of the C++ library%s%.200s",
             sim_thread_name(), condition ? ": " : "",
             condition ? condition : "");
}

/* ---- The compiler's checks -----------------------------------------------*/

/* As gcc and clang pass it to the handlers of -fsanitize=undefined. */
struct source_location {
    const char *file;
    uint32_t line, column;
};

[[noreturn]] void missing_return(const struct source_location *function)
    WRAPS("__ubsan_handle_missing_return");

void missing_return(const struct source_location *function)
{
    const char *slash = strrchr(function->file, '/');
    sim_fail(SIM_CRASHED,
             "a return statement is missing: thread %s reached the end of the "
             "function at %.100s:%u, which must return a value",
             sim_thread_name(), slash ? slash + 1 : function->file,
             (unsigned)function->line);
}

/* For processors that divide by zero silently, and with --race for the one
 * quotient that overflows. gcc calls the first name, and clang the second. */
[[noreturn]] void division_failed(const void *check, uintptr_t dividend,
                                  uintptr_t divisor)
    WRAPS("__ubsan_handle_divrem_overflow");
[[noreturn]] void division_aborts(const void *check, uintptr_t dividend,
                                  uintptr_t divisor)
    WRAPS("__ubsan_handle_divrem_overflow_abort");

void division_aborts(const void *check, uintptr_t dividend, uintptr_t divisor)
{
    division_failed(check, dividend, divisor);
}

void division_failed(const void *, uintptr_t, uintptr_t divisor)
{
    sim_fail(SIM_CRASHED, "arithmetic error: a division %s in thread %s",
             divisor == 0 ? "by zero" : "by zero, or one that overflows,",
             sim_thread_name());
}
