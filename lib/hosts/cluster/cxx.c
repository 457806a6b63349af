/* cxx.c - what the linker options for C++ make a plug-in call.
 * Layer: hosts/cluster. raftapi/exports.list names the simulator's versions. */
#include <pthread.h>

#include "hosts/cluster/cluster.h"
#include "raftapi/cxx/terminate.h"

#define WRAPS(name, type, function, parameters)                                \
    type function parameters __asm__("__wrap_" name);                          \
    type function parameters

/* ---- Mistakes ------------------------------------------------------------*/

void lab_terminate(const char *type, const char *what)
{
    if (!type) {
        give_up("std::terminate() was called; was a std::thread neither joined "
                "nor detached?");
    }
    give_up("a thread did not catch its %s%s%s", type, what ? ": " : "",
            what ? what : "");
}

void lab_misuse(const char *sentence)
{
    give_up("%s", sentence);
}

WRAPS("_ZSt21__glibcxx_assert_failPKciS0_S0_", void, broken_precondition,
      (const char *, int, const char *function, const char *condition))
{
    give_up("a precondition of the C++ library was broken: %s in %s",
            condition ? condition : "?", function ? function : "?");
}

struct source_location {
    const char *file;
    uint32_t line, column;
};

WRAPS("__ubsan_handle_missing_return", void, lacks_return,
      (const struct source_location *at))
{
    give_up("%s:%u: this function lacks a return statement", at->file,
            (unsigned)at->line);
}

WRAPS("__ubsan_handle_divrem_overflow", void, divides_badly,
      (const struct source_location *at))
{
    give_up("%s:%u: a division by zero", at->file, (unsigned)at->line);
}

WRAPS("__ubsan_handle_divrem_overflow_abort", void, divides_fatally,
      (const struct source_location *at))
{
    divides_badly(at);
}

/* Threads can share only the streams that stay synchronized. */
WRAPS("_ZNSt8ios_base15sync_with_stdioEb", bool, keep_synchronized, (bool))
{
    return true;
}

/* ---- Local statics: Itanium C++ ABI, "One-time Construction API" ---------*/

struct guard {
    atomic_uchar done; /* compiled code reads this byte */
    bool running;
};

static pthread_mutex_t guards = PTHREAD_MUTEX_INITIALIZER;
static pthread_cond_t guard_left = PTHREAD_COND_INITIALIZER;

WRAPS("__cxa_guard_acquire", int, enter_guard, (struct guard * guard))
{
    pthread_mutex_lock(&guards);
    while (guard->running) {
        pthread_cond_wait(&guard_left, &guards);
    }
    bool is_first = guard->running = !guard->done;
    pthread_mutex_unlock(&guards);
    return is_first;
}

WRAPS("__cxa_guard_abort", void, leave_guard, (struct guard * guard))
{
    pthread_mutex_lock(&guards);
    guard->running = false;
    pthread_cond_broadcast(&guard_left);
    pthread_mutex_unlock(&guards);
}

WRAPS("__cxa_guard_release", void, finish_guard, (struct guard * guard))
{
    guard->done = 1;
    leave_guard(guard);
}
