/* everyday.cpp - ordinary C++ that needs help from the simulator, and ordinary
 * mistakes that it must name.
 * Layer: tests; for tests/e2e/cxx_everyday.sh, which chooses a probe as
 * probe.inc says. */
#include <array>
#include <atomic>
#include <cassert>
#include <future>
#include <memory>
#include <mutex>
#include <optional>
#include <regex>
#include <thread>
#include <vector>

#include "probe.inc"

/* These would see another server, an earlier life or another thread. */
inline int lives;
inline vector<int> terms{1, 2, 3};
inline thread_local int turns;

PROBE(inline_variable)
{
    assert(++lives == 1 && terms.size() == 3);
    terms.push_back(4);
    two([](int) { nap(), assert(++turns == 1); });
}

/* The script knows which libraries lack this, and counts it as skipped. */
#ifdef __cpp_lib_atomic_shared_ptr
PROBE(atomic_shared_ptr)
{
    atomic<shared_ptr<int>> latest(make_shared<int>(0));
    thread writer([&] {
        for (int i = 1; i <= 5; i++) {
            latest.store(make_shared<int>(i));
            nap();
        }
    });
    two([&](int) {
        for (int i = 0; i < 5; i++) {
            assert(*latest.load() >= 0);
            nap();
        }
    });
    writer.join();
}
#endif

PROBE(regex)
{
    two([](int) { assert(regex_match("key1", regex("key[0-9]"))); });
}

/* Two words have functions of their own. The atomic orders `published`. */
template <size_t words> static void count_in_atomic()
{
    using Value = array<uint64_t, words>;
    atomic<Value> state{};
    int published = 0;
    two([&](int k) {
        Value seen = {}, next;
        nap(k);
        while (k == 2 && state.load().back() == 0) {
            nap();
        }
        published++;
        do {
            next.fill(seen.back() + 1);
        } while (!state.compare_exchange_weak(seen, next));
    });
    assert(published == 2 && state.exchange({5}).back() == 2);
    state.store({state.load().front() + 1});
    assert(state.load().front() == 6);
}

PROBE(wide_atomics)
{
    count_in_atomic<2>();
    count_in_atomic<3>();
}

PROBE(polls_and_yields)
{
    auto vote = async(launch::async, [] { nap(5); });
    while (vote.wait_for(0s) != future_status::ready) {
        this_thread::yield();
    }
    atomic_flag taken = ATOMIC_FLAG_INIT;
    two([&](int) {
        while (taken.test_and_set()) {
            this_thread::yield();
        }
        nap();
        taken.clear();
    });
}

static void wait_holding(int times)
{
    recursive_mutex mutex;
    pthread_cond_t never = PTHREAD_COND_INITIALIZER;
    timespec past = {};
    for (int i = 0; i < times; i++) {
        mutex.lock();
    }
    pthread_cond_timedwait(&never, mutex.native_handle(), &past);
    mutex.unlock();
}

PROBE(recursive_wait)
{
    wait_holding(1);
}

/* ---- Mistakes ------------------------------------------------------------*/

PROBE(bad_recursive_wait)
{
    wait_holding(2);
}

PROBE(bad_polls)
{
    auto vote = async(launch::async, [] { nap(5); });
    while (vote.wait_for(0s) != future_status::ready) {
    }
}

/* The destructor of a key that is not the library's orders nothing. */
PROBE(bad_key_race)
{
    static int counter;
    static atomic<bool> unrelated;
    pthread_key_t key;
    pthread_key_create(&key, [](void *) {});
    thread other([&] {
        pthread_setspecific(key, &counter);
        counter++;
    });
    nap(5);
    counter += !unrelated;
    other.join();
}

#pragma GCC diagnostic ignored "-Wreturn-type"
static void *forgets_to_return(void *) // bad_return
{
    nap();
}

PROBE(bad_return)
{
    pthread_t thread;
    pthread_create(&thread, nullptr, forgets_to_return, nullptr);
    pthread_join(thread, nullptr);
}

/* A row of the library's messages must not match the element's type. */
PROBE(bad_array)
{
    array<vector<int>, 2> lists;
    volatile size_t index = 2;
    lists[index].clear();
}

PROBE(bad_empty)
{
    vector<int> log;
    log.back() = 1;
}

PROBE(bad_optional)
{
    optional<vector<int>> reply;
    reply->clear();
}

PROBE(bad_pointer)
{
    unique_ptr<int> none;
    *none = 1;
}

PROBE(bad_division)
{
    volatile int voters = 0, votes = 3;
    votes = votes / voters;
}
