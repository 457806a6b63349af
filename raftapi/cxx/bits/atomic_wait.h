/* atomic_wait.h - how atomics, latches, barriers and semaphores sleep and wake.
 * Layer: raftapi; public to labs, but there is nothing here to call. The flags
 * for C++ make the library's headers find this file before their own.
 *
 * Since version 16, libstdc++ keeps four functions for this in its compiled
 * part. They load the awaited value where the race detector cannot see it, and
 * they choose a queue by its address, which differs between builds. These
 * definitions take their place. They never report a value, so the library's
 * header loads it again, with the order that its caller has asked for. */
#ifndef RAFTAPI_CXX_BITS_ATOMIC_WAIT_H
#define RAFTAPI_CXX_BITS_ATOMIC_WAIT_H

#include_next <bits/atomic_wait.h>

#if _GLIBCXX_RELEASE >= 16 && __glibcxx_atomic_wait

#include <asm/unistd.h>
#include <bits/chrono.h>
#include <cerrno>

/* As in the kernel, sleeping and waking order no accesses to memory. */
#ifdef __clang__
#define RAFTLAB_UNWATCHED                                                      \
    inline __attribute__((noinline, disable_sanitizer_instrumentation))
#else
#define RAFTLAB_UNWATCHED inline __attribute__((noinline, no_sanitize_thread))
#endif

namespace raftlab_runtime
{

/* <unistd.h> and <linux/futex.h> would take names that a solution may use. The
 * operations are the private forms of those in futex(2). */
long system_call(long, ...) noexcept __asm__("syscall");
constexpr int futex_wake = 128 | 1, futex_wait_bitset = 128 | 9;

/* A futex is an int. Whoever waits for an object of another size sleeps on this
 * count of notifications, and each of those wakes them all. */
inline int notifications;

/* Sleep while the futex has its old value. NULL: there is no deadline. */
RAFTLAB_UNWATCHED std::__detail::__wait_result_type
wait_for_change(const std::__detail::__wait_args_base &__args,
                const timespec *__deadline) noexcept
{
    const int *__futex = static_cast<const int *>(__args._M_obj);
    int __old = static_cast<int>(__args._M_old);
    std::__detail::__wait_result_type __result = {};

    if (__args & std::__detail::__wait_flags::__spin_only) {
        __gthread_yield(); /* the caller may be polling */
        __result._M_timeout =
            __atomic_load_n(__futex, __ATOMIC_RELAXED) == __old;
        return __result;
    }

    long __status = system_call(__NR_futex, __futex, futex_wait_bitset, __old,
                                __deadline, nullptr, ~0U);
    __result._M_timeout = __status != 0 && errno == ETIMEDOUT;
    return __result;
}

} // namespace raftlab_runtime

namespace std::__detail
{

/* The header calls this before each look at an object that may be no futex. */
RAFTLAB_UNWATCHED bool __wait_args::_M_setup_proxy_wait(const void *__address)
{
    if (__address == _M_obj && _M_obj_size == sizeof(int)) {
        return false;
    }

    _M_obj = &raftlab_runtime::notifications;
    _M_obj_size = sizeof(int);
    _M_old = __atomic_load_n(&raftlab_runtime::notifications, __ATOMIC_SEQ_CST);
    return true;
}

inline __wait_result_type __wait_impl(const void *, __wait_args_base &__args)
{
    return raftlab_runtime::wait_for_change(__args, nullptr);
}

/* The time is one of steady_clock. */
inline __wait_result_type __wait_until_impl(const void *,
                                            __wait_args_base &__args,
                                            const chrono::nanoseconds &__time)
{
    auto __ns = __time.count() > 0 ? __time.count() : 0;
    timespec __deadline = {__ns / nano::den, __ns % nano::den};
    return raftlab_runtime::wait_for_change(__args, &__deadline);
}

RAFTLAB_UNWATCHED void __notify_impl(const void *__address, bool __all,
                                     const __wait_args_base &__args)
{
    if (__args._M_obj_size != sizeof(int)) {
        __atomic_fetch_add(&raftlab_runtime::notifications, 1,
                           __ATOMIC_SEQ_CST);
        __address = &raftlab_runtime::notifications;
        __all = true;
    }

    raftlab_runtime::system_call(__NR_futex, __address,
                                 raftlab_runtime::futex_wake,
                                 __all ? __INT_MAX__ : 1);
}

} // namespace std::__detail

#endif
#endif
