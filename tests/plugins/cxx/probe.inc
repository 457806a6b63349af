/* probe.inc - runs small C++ programs at the start of each server's life.
 * Layer: tests. Include it in one file of a plug-in.
 *
 * The script overwrites `chosen` in the compiled file. It names one probe, or
 * all the correct ones; a probe named bad_* must fail. The Raft behind the
 * probes is the compact one, in C, with its raft_make() renamed. */
#ifndef TESTS_PLUGINS_CXX_PROBE_INC
#define TESTS_PLUGINS_CXX_PROBE_INC

#include <chrono>
#include <functional>
#include <map>
#include <thread>

#include "raftapi/raftapi.hpp"

using namespace std;
using namespace chrono;

static void nap(int ms = 1)
{
    this_thread::sleep_for(1ms * ms);
}

static void two(const function<void(int)> &f)
{
    thread a(f, 1); // first_of_two
    thread b(f, 2); // second_of_two
    a.join();
    b.join();
}

static map<string, void (*)()> probes;
#define PROBE(name)                                                            \
    static void probe_##name();                                                \
    [[maybe_unused]] static bool has_##name = (probes[#name] = probe_##name);  \
    static void probe_##name()

extern "C" raft *inner_make(const raft_config *config);

raft *raft_make(const raft_config *config)
{
    static const volatile char chosen[] = "probe:all                 ";
    string name;
    for (size_t i = sizeof("probe"); chosen[i] != ' '; i++) {
        name += chosen[i];
    }
    if (name != "all") {
        probes.at(name)();
    }
    for (auto &[its_name, probe] : probes) {
        if (name == "all" && !its_name.starts_with("bad_")) {
            probe();
        }
    }
    return inner_make(config);
}

#endif
