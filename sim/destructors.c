/* destructors.c - destructors of static and thread_local objects in C++.
 * Layer: sim. See destructors.h, and the Itanium C++ ABI, "DSO Object
 * Destruction API". */
#include "sim/destructors.h"

#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"
#include "sim/image/imports.h"
#include "sim/node_internal.h"
#include "sim/race/race.h"
#include "sim/real/mode.h"

/* It lies in the heap of its server. */
struct destructor {
    void (*run)(void *);
    void *object;
    struct destructor *next;
};

static void push(struct destructor **list, void (*run)(void *), void *object)
{
    struct destructor *entry = lab_xmalloc(sizeof(*entry));
    *entry = (struct destructor){run, object, *list};
    *list = entry;
}

static void run_all(struct destructor **list)
{
    while (*list) {
        struct destructor entry = **list;
        free(*list);
        *list = entry.next;
        entry.run(entry.object);
    }
}

/* With real threads they never run: the image may be reset before exit(). */
static int at_server_exit(void (*run)(void *), void *object, void *)
{
    if (!real_on() && sched.current->node) {
        push(&sched.current->node->statics, run, object);
    }
    return 0;
}

static int at_thread_exit(void (*run)(void *), void *object, void *)
{
    if (sched.current->node) {
        push(&sched.current->thread_locals, run, object);
    }
    return 0;
}

void destructors_run(struct thread *me)
{
    struct sim_node *node = me->node;
    run_all(&me->thread_locals);
    if (node->may_end && node->living == 1 && node->statics) {
        race_leave_out(me); /* it comes after all threads of the server */
        run_all(&node->statics);
        run_all(&me->thread_locals);
    }
}

static uintptr_t replacement(const char *name)
{
    /* Fibers are threads that glibc does not know of. */
    static const char single_threaded = 0;
    if (strcmp(name, "__cxa_atexit") == 0) {
        return (uintptr_t)at_server_exit;
    }
    if (real_on()) {
        return 0;
    }
    if (strcmp(name, "__libc_single_threaded") == 0) {
        return (uintptr_t)&single_threaded;
    }
    return strcmp(name, "__cxa_thread_atexit_impl") == 0
               ? (uintptr_t)at_thread_exit
               : 0;
}

void destructors_redirect(const struct link_map *map)
{
    imports_redirect(map, replacement);
}
