/* c++config.h - the configuration of libstdc++, as the simulator needs it.
 * Layer: raftapi; public to labs, but there is nothing here to call. The flags
 * for C++ make each header of the library find this file before its own. */
#ifndef RAFTAPI_CXX_BITS_CXX_CONFIG_H
#define RAFTAPI_CXX_BITS_CXX_CONFIG_H

#include_next <bits/c++config.h>

/* A library that was built for a glibc before 2.30 lacks these. Its waits for
 * steady_clock then follow the time of day, so a seed gives another run. */
#undef _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT
#undef _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK
#undef _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK
#define _GLIBCXX_USE_PTHREAD_COND_CLOCKWAIT   1
#define _GLIBCXX_USE_PTHREAD_MUTEX_CLOCKLOCK  1
#define _GLIBCXX_USE_PTHREAD_RWLOCK_CLOCKLOCK 1

#ifdef RAFTLAB_RACE

/* Setting one of these three pointers synchronizes with later calls of the
 * setter and the getter ([handler.functions], [mem.res.global]). The library's
 * functions are not instrumented, so these stand in front of them, and show the
 * same order to the race detector by an atomic of their own. */
#define RAFTLAB_ORDER_CALLS(type, name, real_get, real_set)                    \
    type raftlab_get_##name() noexcept __asm__(real_get);                      \
    type raftlab_set_##name(type) noexcept __asm__(real_set);                  \
    inline char raftlab_order_of_##name;                                       \
    static inline type get_##name() noexcept                                   \
    {                                                                          \
        type __now = raftlab_get_##name();                                     \
        (void)__atomic_load_n(&raftlab_order_of_##name, __ATOMIC_ACQUIRE);     \
        return __now;                                                          \
    }                                                                          \
    static inline type set_##name(type __next) noexcept                        \
    {                                                                          \
        __atomic_fetch_or(&raftlab_order_of_##name, 0, __ATOMIC_RELEASE);      \
        type __former = raftlab_set_##name(__next);                            \
        (void)__atomic_load_n(&raftlab_order_of_##name, __ATOMIC_ACQUIRE);     \
        return __former;                                                       \
    }

extern "C++" {
namespace std
{
using raftlab_handler = void (*)();
RAFTLAB_ORDER_CALLS(raftlab_handler, new_handler, "_ZSt15get_new_handlerv",
                    "_ZSt15set_new_handlerPFvvE")
RAFTLAB_ORDER_CALLS(raftlab_handler, terminate, "_ZSt13get_terminatev",
                    "_ZSt13set_terminatePFvvE")

namespace pmr
{
class memory_resource;
RAFTLAB_ORDER_CALLS(memory_resource *, default_resource,
                    "_ZNSt3pmr20get_default_resourceEv",
                    "_ZNSt3pmr20set_default_resourceEPNS_15memory_resourceE")
} // namespace pmr
} // namespace std
}

#endif
#endif
