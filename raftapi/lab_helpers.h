/* lab_helpers.h - optional helpers for locks, threads, timers and lists.
 * Layer: raftapi; public to labs. The manual: docs/helpers.md.
 *
 * This is plain pthreads, with nothing hidden in the tester. Use any part of
 * it, or none.
 *
 * Threads. A group belongs to one mutex of yours. Hold that mutex for every
 * call on the group or its timers, except group_init(), group_stop() and those
 * that start a thread. The list macros need whatever lock guards the list.
 *
 * Errors. A bad index, or a lack of threads or memory, ends the run with a
 * message that names your line. */
#ifndef RAFTAPI_LAB_HELPERS_H
#define RAFTAPI_LAB_HELPERS_H

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#ifdef __cplusplus
#include <type_traits>
#endif

#include "base/assert.h"
#include "base/bytes.h"
#include "base/record.h"

/* Inlined code belongs to its caller, so a failure can name the caller's line.
 */
#define LAB_HELPER static inline __attribute__((always_inline, unused))

/* ---- The clock -----------------------------------------------------------*/

/* Milliseconds on a clock that never jumps. Any thread; needs no lock. */
LAB_HELPER uint64_t clock_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec * 1000 + (uint64_t)now.tv_nsec / 1000000;
}

/* ---- A lock that ends with its block -------------------------------------*/

/* Lock the mutex, and unlock it on every way out of the enclosing block, like
 * Go's "mu.Lock(); defer mu.Unlock()". A return value is computed first. You
 * may wait or unlock in between, but must hold the mutex again when the block
 * ends. In C, pthread_exit() and longjmp() leave it locked. */
#define LAB_LOCKED(mutex) RAFTLAB_LOCKED(mutex, __COUNTER__)

#define RAFTLAB_LOCKED(mutex, number) RAFTLAB_LOCKED_AS(mutex, number)
#define RAFTLAB_LOCKED_AS(mutex, number)                                       \
    pthread_mutex_t *const lab_held_##number                                   \
        __attribute__((cleanup(lab_unlock_held), unused)) =                    \
            lab_lock_held(mutex) RAFTLAB_FORBID_JUMPS(number)

/* A goto or case that skipped the lock would unlock a wild pointer. Only gcc
 * allows that, and not past the declaration of an array of variable length. */
#if defined(__cplusplus) || defined(__clang__)
#define RAFTLAB_FORBID_JUMPS(number)
#else
/* clang-format off */
#define RAFTLAB_FORBID_JUMPS(number) ;                                         \
    _Pragma("GCC diagnostic push")                                             \
    _Pragma("GCC diagnostic ignored \"-Wvla\"")                                \
    typedef char lab_put_braces_around_LAB_LOCKED_##number[(int){1}]           \
        __attribute__((unused));                                               \
    _Pragma("GCC diagnostic pop")                                              \
    LAB_STATIC_ASSERT(1, "the caller's semicolon ends this")
/* clang-format on */
#endif

LAB_HELPER pthread_mutex_t *lab_lock_held(pthread_mutex_t *mutex)
{
    pthread_mutex_lock(mutex);
    return mutex;
}

LAB_HELPER void lab_unlock_held(pthread_mutex_t *const *held)
{
    pthread_mutex_unlock(*held);
}

/* ---- A group of threads --------------------------------------------------*/

struct thread_group {
    void *owner;            /* passed to each thread */
    pthread_mutex_t *mutex; /* yours; it guards the next two */
    pthread_cond_t changed;
    bool stopped;
    pthread_mutex_t counting; /* guards the next two */
    pthread_cond_t ended;
    int running;
};

/* The owner and the mutex are borrowed until group_stop() returns. */
LAB_HELPER void group_init(struct thread_group *group, void *owner,
                           pthread_mutex_t *mutex)
{
    pthread_condattr_t attributes;
    *group = (struct thread_group){.owner = owner, .mutex = mutex};
    pthread_condattr_init(&attributes);
    pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
    pthread_cond_init(&group->changed, &attributes);
    pthread_condattr_destroy(&attributes);
    pthread_mutex_init(&group->counting, NULL);
    pthread_cond_init(&group->ended, NULL);
}

/* Run a function on a new thread that is named after it, in the group
 * server->threads, whose owner must be `server`. The compiler checks the types:
 *
 *     LAB_THREAD_START(rf, ticker);      void ticker(struct raft *)
 *     LAB_THREAD_START(rf, ask, call);   void ask(struct raft *, struct call *)
 *
 * The optional value is a struct or a number, not a pointer. body gets a
 * pointer to a copy of it, which may be const and lasts until body returns.
 * The copy is shallow: the thread must free what the value points to. body
 * starts without the mutex, and must return without it. The caller may hold
 * it. */
#define LAB_THREAD_START(server, body, ...)                                    \
    do {                                                                       \
        RAFTLAB_AUTO lab_server = (server);                                    \
        RAFTLAB_AUTO lab_value = (lab_no_value(), ##__VA_ARGS__);              \
        RAFTLAB_CHECK_VALUE("LAB_THREAD_START", lab_value);                    \
        RAFTLAB_CHECK_BODY(body, #body, __typeof__(lab_server),                \
                           __typeof__(lab_value));                             \
        if (lab_server->threads.owner != lab_server) {                         \
            LAB_BUG("LAB_THREAD_START: first call group_init() with %s as "    \
                    "the owner",                                               \
                    #server);                                                  \
        }                                                                      \
        group_start(&lab_server->threads, #body,                               \
                    (void (*)(void *, void *))(void (*)(void)) * (body),       \
                    &lab_value, sizeof(lab_value));                            \
    } while (0)

/* The same in any group, for `void body(void *owner, void *argument)`. It needs
 * a value, whose type is not checked. */
#define GROUP_START(group, body, ...)                                          \
    do {                                                                       \
        __typeof__(__VA_ARGS__) lab_value = (__VA_ARGS__);                     \
        RAFTLAB_CHECK_VALUE("GROUP_START", lab_value);                         \
        group_start((group), #body, (body), &lab_value, sizeof(lab_value));    \
    } while (0)

#define RAFTLAB_CHECK_VALUE(macro, value)                                      \
    LAB_STATIC_ASSERT(!RAFTLAB_IS_POINTER(value),                              \
                      macro " copies a value, so pass it without &; to "       \
                            "pass a pointer, put it in a struct");             \
    LAB_STATIC_ASSERT(RAFTLAB_IS_PLAIN(value),                                 \
                      macro " copies bytes; for an object of C++, "            \
                            "use std::thread or lab::thread_group")

#define RAFTLAB_CHECK_BODY(body, name, server, value)                          \
    LAB_STATIC_ASSERT(!RAFTLAB_FITS(value, struct lab_absent) ||               \
                          RAFTLAB_TAKES(body, server),                         \
                      "LAB_THREAD_START has no value, so " name " must "       \
                      "return void and take only the server");                 \
    LAB_STATIC_ASSERT(RAFTLAB_FITS(value, struct lab_absent) ||                \
                          RAFTLAB_TAKES(body, server, value *) ||              \
                          RAFTLAB_TAKES(body, server, const value *),          \
                      "LAB_THREAD_START: " name " must return void, and take " \
                      "the server and a pointer to the type of the value")
#define RAFTLAB_TAKES(body, ...)                                               \
    RAFTLAB_FITS(__typeof__(&*(body)), void (*)(__VA_ARGS__))

/* The comma operator yields this unless a value follows it. */
struct lab_absent {
    char unused;
};
LAB_HELPER struct lab_absent lab_no_value(void)
{
    return (struct lab_absent){0};
}

#ifdef __cplusplus
#define RAFTLAB_AUTO              auto
#define RAFTLAB_FITS(...)         std::is_convertible_v<__VA_ARGS__>
#define RAFTLAB_IS_POINTER(value) std::is_pointer_v<decltype(value)>
#define RAFTLAB_IS_PLAIN(value)   std::is_trivially_copyable_v<decltype(value)>
#else
#define RAFTLAB_AUTO      __extension__ __auto_type
#define RAFTLAB_FITS(...) __builtin_types_compatible_p(__VA_ARGS__)
#define RAFTLAB_IS_POINTER(value)                                              \
    (__builtin_classify_type(value) == __builtin_classify_type(&(value)))
#define RAFTLAB_IS_PLAIN(value) 1
#endif

/* A solution may have its own, as for the macros of base/language.h. */
#ifndef LAB_IS_POINTER
#define LAB_IS_POINTER(value) RAFTLAB_IS_POINTER(value)
#endif
#ifndef LAB_IS_PLAIN
#define LAB_IS_PLAIN(value) RAFTLAB_IS_PLAIN(value)
#endif

struct group_member {
    struct thread_group *group;
    void (*body)(void *owner, void *argument);
    void *argument;
    char name[16]; /* the limit of Linux */
};

#ifndef _GNU_SOURCE
int pthread_setname_np(pthread_t thread, const char *name);
#endif

LAB_HELPER void group_count(struct thread_group *group, int change)
{
    pthread_mutex_lock(&group->counting);
    group->running += change;
    if (group->running == 0) {
        pthread_cond_signal(&group->ended);
    }
    pthread_mutex_unlock(&group->counting);
}

/* A body may have typed pointers, or only the first. Every ABI that raftlab
 * runs on passes those alike. */
#ifdef __clang__
#define RAFTLAB_CALLS_ANY_BODY __attribute__((no_sanitize("function")))
#else
#define RAFTLAB_CALLS_ANY_BODY
#endif

RAFTLAB_CALLS_ANY_BODY static inline void *lab_new_thread(void *start)
{
    struct group_member *member = (struct group_member *)start;
    struct thread_group *group = member->group;
    pthread_setname_np(pthread_self(), member->name);
    member->body(group->owner, member->argument);
    free(member->argument);
    free(member);
    group_count(group, -1);
    return NULL;
}

LAB_HELPER void group_start(struct thread_group *group, const char *name,
                            void (*body)(void *owner, void *argument),
                            const void *value, size_t size)
{
    pthread_t thread;
    struct group_member *member =
        (struct group_member *)lab_xmalloc(sizeof(*member));
    *member = (struct group_member){group, body, lab_xmalloc(size), ""};
    memcpy(member->argument, value, size);
    for (size_t i = 0; name[i] != '\0' && i + 1 < sizeof(member->name); i++) {
        member->name[i] = name[i];
    }
    group_count(group, +1);
    if (pthread_create(&thread, NULL, lab_new_thread, member) != 0) {
        abort();
    }
    pthread_detach(thread);
}

/* Wake every thread that waits in this group. */
LAB_HELPER void group_wake(struct thread_group *group)
{
    pthread_cond_broadcast(&group->changed);
}

/* Release the mutex, block until group_wake() or group_stop(), and lock it
 * again. It may also return early, so check your condition in a loop. Returns
 * false if the group has been stopped; the thread must then return. */
LAB_HELPER bool group_wait(struct thread_group *group)
{
    if (!group->stopped) {
        pthread_cond_wait(&group->changed, group->mutex);
    }
    return !group->stopped;
}

/* The same, but also return when clock_ms() reaches the deadline. */
LAB_HELPER bool group_wait_until(struct thread_group *group,
                                 uint64_t deadline_ms)
{
    struct timespec deadline = {(time_t)(deadline_ms / 1000),
                                (long)(deadline_ms % 1000) * 1000000};
    if (!group->stopped) {
        pthread_cond_timedwait(&group->changed, group->mutex, &deadline);
    }
    return !group->stopped;
}

/* Make all waits return false, and block until every thread has returned. Call
 * it once, without the mutex, and not from one of the group's threads. */
LAB_HELPER void group_stop(struct thread_group *group)
{
    pthread_mutex_lock(group->mutex);
    group->stopped = true;
    pthread_cond_broadcast(&group->changed);
    pthread_mutex_unlock(group->mutex);

    pthread_mutex_lock(&group->counting);
    while (group->running > 0) {
        pthread_cond_wait(&group->ended, &group->counting);
    }
    pthread_mutex_unlock(&group->counting);
    pthread_mutex_destroy(&group->counting);
    pthread_cond_destroy(&group->ended);
    pthread_cond_destroy(&group->changed);
}

/* ---- Timers --------------------------------------------------------------*/

/* A timer that is all zero is off. */
struct group_timer {
    bool on;
    uint64_t due_ms;
};

/* Make the timer fire once, after this many milliseconds from now. */
LAB_HELPER void timer_reset(struct thread_group *group,
                            struct group_timer *timer, uint64_t ms)
{
    uint64_t due_ms = clock_ms() + ms;
    if (!timer->on || due_ms < timer->due_ms) {
        group_wake(group); /* or its waiter would oversleep */
    }
    *timer = (struct group_timer){true, due_ms};
}

LAB_HELPER void timer_cancel(struct group_timer *timer)
{
    timer->on = false;
}

/* Block without the mutex until the timer fires, and turn it off. Other threads
 * may reset or cancel it meanwhile. Returns false if the group is stopped. */
LAB_HELPER bool timer_wait(struct thread_group *group,
                           struct group_timer *timer)
{
    while (!group->stopped && (!timer->on || clock_ms() < timer->due_ms)) {
        if (timer->on) {
            group_wait_until(group, timer->due_ms);
        } else {
            group_wait(group);
        }
    }
    timer->on = false;
    return !group->stopped;
}

/* ---- Lists ---------------------------------------------------------------*/

/* `list` is a LIST(type, list) member of a record, such as rf->saved.log. It
 * owns its elements and what they point to. Positions count from 0. The macros
 * evaluate `list` more than once, and a change may move the elements. */

/* The element at a position, which can also be assigned to. */
#define LIST_AT(list, position)                                                \
    ((list)[lab_list_check_position(LIST_PLACE("LIST_AT", list), (position),   \
                                    list##_count)])

/* Append a deep copy of *element. */
#define LIST_PUSH(type, list, ...) LIST_APPEND(type, list, (__VA_ARGS__), 1)

/* Append to the list `to` deep copies of `count` elements of the list `from`,
 * starting at position `first`. */
#define LIST_COPY(type, to, from, first, count)                                \
    do {                                                                       \
        size_t lab_count = (count);                                            \
        size_t lab_first = lab_list_check_range(LIST_PLACE("LIST_COPY", from), \
                                                (first), lab_count);           \
        if (lab_count > 0) {                                                   \
            LIST_APPEND(type, to, (from) + lab_first, lab_count);              \
        }                                                                      \
    } while (0)

/* Keep the first `count` elements, and free the others. */
#define LIST_TRUNCATE(type, list, count)                                       \
    (list##_count =                                                            \
         list_truncate(LIST_PLACE("LIST_TRUNCATE", list), &record_##type,      \
                       (struct type *){list}, (count)))

/* Free the first `count` elements, and move the others to the front. */
#define LIST_DROP_FRONT(type, list, count)                                     \
    (list##_count =                                                            \
         list_drop_front(LIST_PLACE("LIST_DROP_FRONT", list), &record_##type,  \
                         (struct type *){list}, (count)))

/* The rest of this file implements those macros. A compound literal such as
 * (struct type *){list} makes the compiler check the type. */

#define LIST_APPEND(type, list, elements, count)                               \
    ((list) = (struct type *)list_append(                                      \
         &record_##type, (struct type *){list}, &list##_count,                 \
         (const struct type *){elements}, (count)))

struct list_place {
    const char *macro, *name, *file, *function;
    int line;
    size_t length;
};
#define LIST_PLACE(macro, list)                                                \
    ((struct list_place){macro, #list, __FILE__, __func__, __LINE__,           \
                         list##_count})

/* These checks show signed numbers, since a huge one comes from a subtraction.
 */

/* Return the position, if it is below `limit`. */
LAB_HELPER size_t lab_list_check_position(struct list_place at, size_t position,
                                          size_t limit)
{
    if (position >= limit) {
        lab_bug(at.file, at.line, at.function,
                "%s: position %lld is %s of %s, whose length is %zu", at.macro,
                (long long)position,
                (long long)position < 0 ? "before the start" : "past the end",
                at.name, at.length);
    }
    return position;
}

/* Check the number of elements to keep or to drop. */
LAB_HELPER void lab_list_check_count(struct list_place at, size_t count)
{
    if (count > at.length) {
        lab_bug(at.file, at.line, at.function,
                "%s: the count is %lld, but %s has length %zu", at.macro,
                (long long)count, at.name, at.length);
    }
}

/* Return first, if the list has `count` elements from there. */
LAB_HELPER size_t lab_list_check_range(struct list_place at, size_t first,
                                       size_t count)
{
    lab_list_check_position(at, first, at.length + 1);
    if (count > at.length - first) {
        lab_bug(at.file, at.line, at.function,
                "%s: the count is %lld, but %s has length %zu, which leaves "
                "%zu from position %zu",
                at.macro, (long long)count, at.name, at.length,
                at.length - first, first);
    }
    return first;
}

/* The copies are made first, because the originals may be in the same list. */
LAB_HELPER void *list_append(struct record_type *type, void *list,
                             size_t *length, const void *elements, size_t count)
{
    char *copies = (char *)lab_xcalloc(count, type->size);
    for (size_t at = 0; at < count * type->size; at += type->size) {
        record_copy(type, (const char *)elements + at, copies + at);
    }
    char *longer = (char *)lab_xrealloc(list, (*length + count) * type->size);
    memcpy(longer + *length * type->size, copies, count * type->size);
    free(copies);
    *length += count;
    return longer;
}

LAB_HELPER size_t list_truncate(struct list_place at, struct record_type *type,
                                void *list, size_t count)
{
    lab_list_check_count(at, count);
    for (size_t i = count; i < at.length; i++) {
        record_free(type, (char *)list + i * type->size);
    }
    return count;
}

LAB_HELPER size_t list_drop_front(struct list_place at,
                                  struct record_type *type, void *list,
                                  size_t count)
{
    lab_list_check_count(at, count);
    for (size_t i = 0; i < count; i++) {
        record_free(type, (char *)list + i * type->size);
    }
    if (count > 0) {
        memmove(list, (char *)list + count * type->size,
                (at.length - count) * type->size);
    }
    return at.length - count;
}

#endif
