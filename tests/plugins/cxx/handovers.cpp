/* handovers.cpp - each way in which the C++ library synchronizes two threads.
 * Layer: tests; for tests/e2e/cxx_handovers.sh, which chooses a probe as
 * probe.inc says. It is C++23.
 *
 * A way passes hand_over() two functions: whatever precedes `signal` happens
 * before whatever follows `wait`. The probe NAME writes a value before each
 * signal, and must pass. bad_NAME writes it after one signal, which the seed
 * chooses, and must fail. */
#include <array>
#include <atomic>
#include <barrier>
#include <cassert>
#include <condition_variable>
#include <expected>
#include <future>
#include <iostream>
#include <latch>
#include <locale>
#include <memory>
#include <memory_resource>
#include <mutex>
#include <print>
#include <semaphore>
#include <shared_mutex>
#include <sstream>
#include <stop_token>
#include <syncstream>
#include <utility>

#include "probe.inc"

using Step = function<void()>;

static int begun, racy = -1;     /* the numbers of hand-overs */
static int writer_ms, reader_ms; /* how long each sleeps before it begins */
static int value;

static void pause_for(int ms)
{
    if (ms > 0) {
        nap(ms);
    }
}

static void hand_over(const Step &signal, const Step &wait)
{
    bool is_racy = begun++ == racy;
    value = 0;

    jthread writer([&] {
        pause_for(writer_ms);
        if (is_racy) {
            signal();
            value = 42; // the late write
            nap(3);     /* the end of a thread may take locks */
        } else {
            value = 42;
            signal();
        }
    });

    pause_for(reader_ms);
    wait();
    assert(value == 42 || is_racy); // the read
}

/* The library takes another path if the signal comes before the wait, during
 * its first moments, or when the waiter sleeps. */
static void at_each_timing(void (*way)())
{
    for (auto [writer, reader] : {pair{0, 0}, {0, 1}, {1, 0}}) {
        writer_ms = writer;
        reader_ms = reader;
        way();
    }
}

/* The first pass counts the hand-overs. */
static void with_one_race(void (*way)())
{
    at_each_timing(way);
    racy = begun + rand() % begun;
    at_each_timing(way);
}

#define WAY(name)                                                              \
    static void way_##name();                                                  \
    PROBE(name)                                                                \
    {                                                                          \
        at_each_timing(way_##name);                                            \
    }                                                                          \
    PROBE(bad_##name)                                                          \
    {                                                                          \
        with_one_race(way_##name);                                             \
    }                                                                          \
    static void way_##name()

static void poll(const function<bool()> &is_done)
{
    while (!is_done()) {
        this_thread::sleep_for(100us);
    }
}

/* Its flag orders nothing, so the way itself must. */
static void hand_over_in_turn(const Step &first, const Step &second)
{
    atomic<bool> done;
    hand_over([&] { first(), done.store(true, memory_order_relaxed); },
              [&] {
                  poll([&] { return done.load(memory_order_relaxed); });
                  second();
              });
}

/* ---- Atomics -------------------------------------------------------------*/

template <class A, class T> static void wait_for_change(A &&word, T old, T next)
{
    hand_over([&] { word.store(next), word.notify_one(); },
              [&] { word.wait(old); });
}

template <class T> static void wait_for_atomic(T old, T next)
{
    wait_for_change(atomic<T>(old), old, next);
}

WAY(atomic_sizes)
{
    wait_for_atomic(false, true);
    wait_for_atomic<int16_t>(0, 1);
    wait_for_atomic<int64_t>(0, 1);
    wait_for_atomic<int *>(nullptr, &value);
    wait_for_atomic<array<uint64_t, 2>>({}, {0, 1});
    wait_for_atomic<array<uint64_t, 3>>({}, {0, 0, 1});
}

/* Only these have the size of a futex. */
WAY(atomic_int)
{
    wait_for_atomic(0, 1);
    wait_for_atomic(-1, 0);
    wait_for_atomic(0.0F, 1.0F);
}

WAY(atomic_ref)
{
    int word = 0;
    wait_for_change(atomic_ref(word), 0, 1);
}

WAY(atomic_flag)
{
    atomic_flag flag;
    hand_over([&] { flag.test_and_set(), flag.notify_all(); },
              [&] { flag.wait(false); });
}

WAY(fences)
{
    atomic<int> word;
    hand_over(
        [&] {
            atomic_thread_fence(memory_order_release);
            word.store(1, memory_order_relaxed);
            word.notify_one();
        },
        [&] {
            word.wait(0, memory_order_relaxed);
            atomic_thread_fence(memory_order_acquire);
        });
}

/* A wait orders no more than its load does. */
PROBE(bad_relaxed_wait)
{
    atomic<int64_t> word;
    writer_ms = 1;
    hand_over([&] { word = 1, word.notify_one(); },
              [&] { word.wait(0, memory_order_relaxed); });
}

/* ---- Shared ownership ----------------------------------------------------*/

WAY(atomic_shared)
{
    wait_for_atomic(shared_ptr<int>(), make_shared<int>());
}

WAY(atomic_weak)
{
    auto owner = make_shared<int>();
    wait_for_atomic(weak_ptr<int>(), weak_ptr(owner));
}

/* The last owner destroys the object after all others have used it. */
WAY(last_owner)
{
    auto first = make_shared<int>(), last = first;
    hand_over_in_turn([&] { first.reset(); }, [&] { last.reset(); });
}

/* ---- Latches, barriers and semaphores ------------------------------------*/

WAY(latch)
{
    latch one(1), two(2), polled(1);
    hand_over([&] { one.count_down(); }, [&] { one.wait(); });
    hand_over([&] { two.arrive_and_wait(); }, [&] { two.arrive_and_wait(); });
    hand_over([&] { polled.count_down(); },
              [&] { poll([&] { return polled.try_wait(); }); });
}

WAY(barrier)
{
    int phases = 0;
    barrier both(2, [&]() noexcept { phases++; });
    hand_over([&] { both.arrive_and_wait(); }, [&] { both.arrive_and_wait(); });
    hand_over([&] { both.arrive_and_drop(); },
              [&] { both.wait(both.arrive()); });
    assert(phases == 2);
}

template <class S> static void acquire_semaphore()
{
    S tokens(0);
    auto release = [&] { tokens.release(); };
    hand_over(release, [&] { tokens.acquire(); });
    hand_over(release, [&] { assert(tokens.try_acquire_for(1h)); });
    hand_over(release, [&] {
        assert(tokens.try_acquire_until(system_clock::now() + 1h));
    });
    hand_over(release, [&] { poll([&] { return tokens.try_acquire(); }); });

    auto start = steady_clock::now();
    assert(!tokens.try_acquire_until(steady_clock::time_point(-1s)));
    assert(!tokens.try_acquire_for(1ms) && steady_clock::now() >= start + 1ms);
}

WAY(semaphore)
{
    acquire_semaphore<counting_semaphore<>>();
}

WAY(semaphore_1)
{
    acquire_semaphore<binary_semaphore>();
}

WAY(semaphore_64)
{
    acquire_semaphore<counting_semaphore<PTRDIFF_MAX>>();
}

/* ---- Mutexes and condition variables -------------------------------------*/

template <class M, class Lock, class... Time> static void lock(Time... limit)
{
    M mutex;
    hand_over_in_turn([&] { scoped_lock held(mutex); },
                      [&] { assert(Lock(mutex, limit...).owns_lock()); });
}

WAY(mutex)
{
    lock<mutex, unique_lock<mutex>>();
    lock<mutex, unique_lock<mutex>>(try_to_lock);
    lock<recursive_mutex, unique_lock<recursive_mutex>>();
}

WAY(timed_mutex)
{
    lock<timed_mutex, unique_lock<timed_mutex>>(1h);
    lock<timed_mutex, unique_lock<timed_mutex>>(system_clock::now() + 1h);
    lock<recursive_timed_mutex, unique_lock<recursive_timed_mutex>>(1h);
}

WAY(shared_mutex)
{
    lock<shared_mutex, shared_lock<shared_mutex>>();
    lock<shared_mutex, unique_lock<shared_mutex>>();
    lock<shared_timed_mutex, shared_lock<shared_timed_mutex>>(1h);
    lock<shared_timed_mutex, unique_lock<shared_timed_mutex>>(1h);
}

template <class C> static void wait_for_condition()
{
    mutex guard;
    C changed;
    int signals = 0;
    auto signal = [&] {
        scoped_lock held(guard);
        signals++;
        changed.notify_one();
    };

    hand_over(signal, [&] {
        unique_lock held(guard);
        changed.wait(held, [&] { return signals == 1; });
    });
    hand_over(signal, [&] {
        unique_lock held(guard);
        changed.wait_for(held, 1h, [&] { return signals == 2; });
    });
}

WAY(condition)
{
    wait_for_condition<condition_variable>();
}

WAY(condition_any)
{
    wait_for_condition<condition_variable_any>();
}

WAY(notify_at_exit)
{
    mutex guard;
    condition_variable changed;
    bool done = false;
    auto notify = [&] {
        unique_lock held(guard);
        done = true;
        notify_all_at_thread_exit(changed, std::move(held));
    };
    hand_over([&] { jthread{notify}; },
              [&] {
                  unique_lock held(guard);
                  changed.wait(held, [&] { return done; });
              });
}

/* ---- Threads and futures -------------------------------------------------*/

/* The thread that is joined has got the value from the writer. */
template <class Join> static void join(const Join &start)
{
    latch written(1);
    auto joins = start([&] { written.wait(); });
    hand_over([&] { written.count_down(); }, [&] { joins(); });
}

WAY(join)
{
    join([](const Step &body) {
        return [joined = jthread(body)]() mutable { joined.join(); };
    });
}

WAY(async)
{
    join([](const Step &body) {
        return [result = async(launch::async, body)] { result.wait(); };
    });
}

WAY(promise)
{
    promise<int> number, timed, failed;
    auto result = number.get_future().share();
    auto late = timed.get_future(), failure = failed.get_future();
    hand_over([&] { number.set_value(1); }, [&] { result.get(); });
    hand_over([&] { timed.set_value(1); }, [&] { late.wait_for(1h); });
    hand_over([&] { failed.set_exception(make_exception_ptr(1)); },
              [&] { failure.wait_until(system_clock::now() + 1h); });
}

WAY(packaged_task)
{
    packaged_task<void()> task([] {});
    auto result = task.get_future();
    hand_over([&] { task(); }, [&] { result.get(); });
}

WAY(ready_at_exit)
{
    promise<void> done;
    auto result = done.get_future();
    hand_over([&] { jthread{[&] { done.set_value_at_thread_exit(); }}; },
              [&] { result.get(); });
}

WAY(stop_token)
{
    stop_source polled, awaited;
    hand_over([&] { polled.request_stop(); },
              [&] { poll([&] { return polled.stop_requested(); }); });
    hand_over([&] { awaited.request_stop(); },
              [&] {
                  mutex guard;
                  unique_lock held(guard);
                  condition_variable_any().wait(held, awaited.get_token(),
                                                [] { return false; });
              });
}

/* The destructor of a callback waits until another thread has run it. */
WAY(stop_callback)
{
    stop_source source;
    atomic<bool> runs;
    auto body = [&] { runs.store(true, memory_order_relaxed), nap(); };
    optional<stop_callback<Step>> callback(in_place, source.get_token(), body);
    hand_over([&] { source.request_stop(); },
              [&] {
                  poll([&] { return runs.load(memory_order_relaxed); });
                  callback.reset();
              });
}

/* ---- Initialization ------------------------------------------------------*/

WAY(call_once)
{
    once_flag flag;
    auto call = [&] { call_once(flag, [] {}); };
    hand_over_in_turn(call, call);
}

template <int> static void use_static()
{
    static string text = "not a constant";
}

/* Each hand-over needs a variable that is still uninitialized. */
WAY(local_static)
{
    static const array uses = {use_static<0>, use_static<1>, use_static<2>,
                               use_static<3>, use_static<4>, use_static<5>};
    static size_t used;
    auto use = uses.at(used++);
    hand_over_in_turn(use, use);
}

/* ---- Objects that the library shares between threads ---------------------*/

WAY(syncstream)
{
    ostringstream shared;
    auto write = [&] { osyncstream(shared) << "a line\n"; };
    hand_over_in_turn(write, write);
}

/* [handler.functions] and [mem.res.global] let each setter synchronize. */
WAY(new_handler)
{
    hand_over_in_turn([] { set_new_handler(nullptr); },
                      [] { assert(!get_new_handler()); });
}

WAY(terminate)
{
    terminate_handler handler = get_terminate();
    hand_over_in_turn([&] { set_terminate(handler); },
                      [&] { set_terminate(handler); });
}

WAY(default_memory)
{
    hand_over_in_turn([] { pmr::set_default_resource(nullptr); },
                      [] { pmr::vector<int> numbers; });
}

/* The second thread gets the block that the first has used. */
WAY(memory_pool)
{
    pmr::synchronized_pool_resource pool;
    auto use = [&] { pmr::vector<int> numbers(4, &pool); };
    hand_over_in_turn(use, use);
}

/* The last three hand nothing over, but their own accesses must not race. */
PROBE(print)
{
    two([](int k) {
        println("thread {}", k);
        println(stderr, "thread {}", k);
        println(cout, "thread {}", k);
    });
}

/* Whichever thread ends last destroys the exception. */
PROBE(shared_exception)
{
    auto use = [](const exception_ptr &copy) {
        nap();
        try {
            rethrow_exception(copy);
        } catch (const int &number) {
            assert(number == 7);
        }
    };
    exception_ptr shared = make_exception_ptr(7);
    jthread first(use, shared), second(use, shared);
    shared = nullptr;
}

/* The same holds for a facet. */
PROBE(shared_locale)
{
    struct Facet : numpunct<char> {
        char point = ',';
    };
    optional<locale> shared(in_place, locale(), new Facet);
    auto use = [](const locale &copy) {
        nap();
        auto &facet = use_facet<numpunct<char>>(copy);
        assert(static_cast<const Facet &>(facet).point == ',');
    };
    jthread first(use, *shared), second(use, *shared);
    shared.reset();
}

/* ---- Other mistakes in C++23 ---------------------------------------------*/

PROBE(bad_unreachable)
{
    unreachable();
}

PROBE(bad_expected)
{
    expected<int, int> failed = std::unexpected(1);
    value = *failed;
}

PROBE(bad_unexpected)
{
    expected<void, int> done;
    value = done.error();
}
