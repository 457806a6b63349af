/* probes.cpp - small C++ programs that run at the start of each server's life.
 * Layer: tests; for tests/e2e/cxx.sh, which chooses a probe as probe.inc says.
 * The report on a bad_* probe must name each line that is marked with its name.
 */
#include <array>
#include <atomic>
#include <barrier>
#include <cassert>
#include <condition_variable>
#include <coroutine>
#include <future>
#include <iomanip>
#include <iostream>
#include <latch>
#include <map>
#include <random>
#include <semaphore>
#include <shared_mutex>
#include <sstream>
#include <thread>

#include "probe.inc"
#include "raftapi/lab_helpers.hpp"

/* ---- Threads and locks ---------------------------------------------------*/

PROBE(thread)
{
    mutex m;
    int n = 0;
    two([&](int) {
        lock_guard g(m);
        n++;
    });
    assert(n == 2);
}

PROBE(cv)
{
    mutex m;
    condition_variable cv;
    unique_lock l(m);
    auto begun = steady_clock::now();
    cv.wait_for(l, 5ms, [] { return false; });
    cv.wait_until(l, system_clock::now() + 5ms, [] { return false; });
    assert(steady_clock::now() - begun >= 10ms);
}

PROBE(locks)
{
    shared_mutex s;
    recursive_mutex r;
    timed_mutex t;
    two([&](int) {
        shared_lock a(s);
        scoped_lock b(r, t);
        r.lock();
        r.unlock();
    });
}

PROBE(jthread)
{
    jthread j([](stop_token stop) {
        mutex m;
        condition_variable_any cv;
        unique_lock l(m);
        cv.wait(l, stop, [] { return false; });
    });
    nap();
}

PROBE(thread_group)
{
    atomic<int> n{0};
    {
        lab::thread_group group;
        group.start([&, owned = make_unique<int>(3)] {
            nap(*owned);
            n++;
        });
    }
    assert(n == 1);
}

PROBE(thread_exit)
{
    struct Flag {
        bool &is_set;
        ~Flag()
        {
            is_set = true;
        }
    };
    bool ran = false;
    pthread_t t;
    auto body = [](void *flag) -> void * {
        Flag unwound{*(bool *)flag};
        pthread_exit(nullptr);
    };
    pthread_create(&t, nullptr, body, &ran);
    pthread_join(t, nullptr);
    assert(ran);
}

PROBE(call_once)
{
    once_flag flag;
    int n = 0;
    two([&](int) { call_once(flag, [&] { nap(), n++; }); });
    assert(n == 1);
}

PROBE(call_once_throws)
{
    once_flag flag;
    try {
        call_once(flag, [] { throw 1; });
    } catch (int) {
    }
    call_once(flag, [] {});
}

/* ---- Futexes -------------------------------------------------------------*/

PROBE(future)
{
    auto f = async(launch::async, [] { return nap(500), 7; });
    assert(f.wait_for(1ms) == future_status::timeout);
    assert(f.get() == 7);
    promise<int> p;
    auto g = p.get_future();
    thread t([&] { nap(), p.set_value(1); });
    assert(g.get() == 1);
    t.join();
}

PROBE(latch)
{
    latch l(2);
    counting_semaphore<9> s(0);
    atomic<int> a{0};
    two([&](int k) {
        nap(k);
        l.arrive_and_wait();
        if (k == 1) {
            s.acquire();
            a.wait(0);
        } else {
            nap(), s.release();
            nap(), a = 1, a.notify_all();
        }
    });
}

PROBE(timed_semaphore)
{
    counting_semaphore<9> s(0);
    auto begun = steady_clock::now();
    assert(!s.try_acquire_for(5ms));
    assert(steady_clock::now() - begun >= 5ms);
}

PROBE(barrier)
{
    barrier b(2);
    int n[2] = {};
    two([&](int k) {
        nap(k);
        n[k - 1] = 1;
        b.arrive_and_wait();
        assert(n[2 - k] == 1);
    });
}

/* The library chooses its wait queues by address. */
PROBE(many_atomics)
{
    vector<thread> all;
    vector<unique_ptr<atomic<char>>> flags;
    for (int i = 0; i < 24; i++) {
        flags.push_back(make_unique<atomic<char>>(0));
        all.emplace_back([flag = flags[i].get()] { flag->wait(0); });
    }
    nap();
    for (int i = 0; i < 24; i++) {
        *flags[i] = 1;
        flags[i]->notify_all();
        all[i].join();
    }
}

/* ---- Exceptions ----------------------------------------------------------*/

PROBE(exceptions)
{
    two([](int k) {
        try {
            try {
                throw k;
            } catch (...) {
                nap(k);
                throw;
            }
        } catch (int got) {
            assert(got == k);
        }
    });
}

PROBE(future_throws)
{
    auto f = async(launch::async, []() -> int {
        nap();
        throw runtime_error("no");
    });
    try {
        f.get();
    } catch (exception &e) {
        assert(e.what()[0] == 'n');
    }
}

/* The thread that has made the exception also destroys it. */
template <class E> static void pass_through_promise(const char *text)
{
    promise<int> p;
    auto f = p.get_future();
    thread t([p = std::move(p), text]() mutable {
        E made(text);
        p.set_exception(make_exception_ptr(made));
        nap(50);
    });
    try {
        f.get();
    } catch (E &e) {
        assert(e.what()[0] == text[0]);
    }
    t.join();
}

PROBE(promise_throws)
{
    struct Own {
        string text;
        const char *what() const
        {
            return text.c_str();
        }
        Own(const char *from) : text(from)
        {
        }
    };
    pass_through_promise<runtime_error>("no");
    pass_through_promise<out_of_range>("no");
    pass_through_promise<Own>("a text that is too long to lie in the string");
}

/* ---- Static and thread-local objects -------------------------------------*/

PROBE(tls)
{
    two([](int k) {
        thread_local int v;
        v = k;
        nap();
        assert(v == k);
    });
}

PROBE(tls_dtor)
{
    static atomic<int> n;
    struct Counted {
        string text = string(99, 'x');
        ~Counted()
        {
            n++;
        }
    };
    two([](int) { thread_local Counted object; });
    assert(n == 2);
}

PROBE(static_guard)
{
    two([](int) {
        static int v = (nap(), 7);
        assert(v == 7);
    });
}

PROBE(static_later)
{
    two([](int k) {
        nap(k);
        static string v(50, 'x');
        assert(v[1] == 'x');
    });
}

PROBE(static_throws)
{
    atomic<int> n{0};
    two([&](int) {
        try {
            static int v = [&] { return nap(), n++ ? 7 : throw 1; }();
            assert(v == 7);
        } catch (int) {
        }
    });
}

/* These three would see another server, or an earlier life. */
inline int &inline_static()
{
    static int value;
    return value;
}
static vector<int> global_vector{1, 2, 3};
static map<int, string> global_map{{1, "one"}};

PROBE(inline_static)
{
    assert(++inline_static() == 1);
}

PROBE(global_vector)
{
    assert(global_vector.size() == 3 && global_vector[0] == 1);
    global_vector.resize(99);
}

PROBE(global_map)
{
    assert(global_map[1] == "one");
    global_map[1] = "two";
}

/* ---- The rest of the library ---------------------------------------------*/

PROBE(shared_ptr)
{
    auto p = make_shared<int>(1);
    two([p](int) {
        auto q = p;
        nap();
    });
}

/* With __libc_single_threaded set, the counts would not be atomic. */
PROBE(last_owner)
{
    auto p = make_shared<vector<int>>(2);
    weak_ptr w = p;
    auto f = [p](int k) { (*p)[k] = k, nap(k); };
    thread a(f, 0), b(std::move(f), 1);
    p.reset();
    w.lock();
    w.reset();
    a.join();
    b.join();
}

PROBE(value_at_exit)
{
    promise<string> p;
    auto f = p.get_future();
    thread([p = std::move(p)]() mutable {
        p.set_value_at_thread_exit("done");
    }).detach();
    assert(f.get() == "done");
}

PROBE(cout_two)
{
    ios::sync_with_stdio(false);
    two([](int k) {
        ostringstream own;
        own << 1.5 << setw(3) << k << endl;
        cout << "thread " << setw(3) << hex << k << own.str() << endl;
        cerr << boolalpha << true << endl;
    });
}

PROBE(random_device)
{
    random_device device;
    assert(device() != device() || device() != device());
    this_thread::sleep_for(1us * (device() % 9999));
}

PROBE(clock_spin)
{
    auto end = steady_clock::now() + 50us;
    while (steady_clock::now() < end) {
    }
}

struct task {
    struct promise_type {
        task get_return_object()
        {
            return {coroutine_handle<promise_type>::from_promise(*this)};
        }
        suspend_always initial_suspend()
        {
            return {};
        }
        suspend_never final_suspend() noexcept
        {
            return {};
        }
        void return_void()
        {
        }
        void unhandled_exception()
        {
            throw;
        }
    };
    coroutine_handle<> handle;
};

static task count(int &n)
{
    n++;
    co_await suspend_always{};
    n++;
}

PROBE(coroutine)
{
    int n = 0;
    task t = count(n);
    t.handle.resume();
    thread(t.handle).join();
    assert(n == 2);
}

/* Two namespaces may each have a record of one name. */
namespace one
{
RECORD(item, INT(small));
RECORD(list, BOOL(flag) LIST(item, items) BYTES(text));
} // namespace one
namespace other
{
RECORD(item, BYTES(text) I64(number));
RECORD(list, LIST(item, items));
} // namespace other

PROBE(records)
{
    string text("a\0b", 3);
    auto a = lab::unpack<one::list>(lab::pack(one::list{true, {{-1}}, text}));
    assert(a->flag && a->items.at(0).small == -1 && a->text == text);
    auto b = lab::unpack<other::list>(lab::pack(other::list{{{}, {text, -7}}}));
    assert(b->items.size() == 2 && b->items[1].text == text);
    assert(b->items[1].number == -7 && !lab::unpack<one::list>("\xff"));
}

/* ---- Mistakes ------------------------------------------------------------*/

/* clang-format off */
PROBE(bad_uncaught)
{
    vector<int> v;
    two([&](int) {
        (void)v.at(3); // bad_uncaught
    });
}

PROBE(bad_joinable)
{
    thread t([] { nap(); });
} // bad_joinable

PROBE(bad_deadlock)
{
    mutex a, b;
    two([&](int k) {
        unique_lock g(k == 1 ? a : b); // bad_deadlock
        nap();
        unique_lock h(k == 1 ? b : a); // bad_deadlock
    });
}

PROBE(bad_race)
{
    vector<int> v;
    two([&](int k) {
        if (k == 1) {
            v.push_back(1); // bad_race
        } else {
            v.assign(2, 2); // bad_race
        }
    });
}

PROBE(bad_string_race)
{
    string v;
    two([&](int) {
        v += "abc"; // bad_string_race
    });
}

/* What the detector lets pass for the library must not hide this one. */
PROBE(bad_handler_race)
{
    int n = 0;
    two([&](int) {
        try {
            throw runtime_error("no");
        } catch (exception &) {
            n++; // bad_handler_race
        }
    });
}

PROBE(bad_freed)
{
    auto *volatile p = new array<int, 9>; // bad_freed
    delete p; // bad_freed
    delete p; // bad_freed
}

PROBE(bad_leak)
{
    [[maybe_unused]] static void *volatile p;
    p = new vector<int>(5); // bad_leak
}

PROBE(bad_iterator)
{
    map<int, string> m{{1, "one"}, {2, "two"}};
    for (auto &[k, v] : m) { // bad_iterator
        m.erase(k); // bad_iterator
    }
}

PROBE(bad_index)
{
    vector<int> v(3);
    v[v.size()] = 1; // bad_index
}

PROBE(bad_held)
{
    mutex m;
    two([&](int) {
        scoped_lock held(m); // bad_held
        nap(100); // bad_held
    });
}
/* clang-format on */
