#!/usr/bin/env bash
# The race detector knows each way in which the C++23 library synchronizes threads, and no
# run depends on how that library was configured. The script takes the default compiler.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
ways=$PWD/tests/plugins/cxx/handovers.cpp short=TestInitialElection2A
helpers=(build probe)
read -ra c_flags <<<"$("$lab" flags)"
cc "${c_flags[@]}" -Draft_make=inner_make -c -o "$scratch/inner.o" tests/plugins/compact/raft.c

# build <name> <source> <options of "raftlab flags"> [option of the compiler...]: at most once.
build() {
    local flags
    # shellcheck disable=SC2086 # there may be none
    read -ra flags <<<"$("$lab" flags --c++ $3)"
    [ -e "$scratch/$1.so" ] || holds "$1 compiles" c++ "${flags[@]}" "${@:4}" -std=gnu++23 -Werror \
        -o "$scratch/$1.so" "$2" "$scratch/inner.o"
}

# probe <name> <options of raftlab test...>
probe() {
    LC_ALL=C sed "s/probe:all \{17\}/$(printf 'probe:%-20s' "$1")/" "$scratch/ways.so" >"$case_folder/one.so"
    "$lab" test $short "${@:2}" -j 1 --impl "$case_folder/one.so"
}

each_correct_hand_over_passes() {
    local seeds=6
    ! thorough || seeds=60
    build ways "$ways" --race || return
    expect 0 "^$seeds passed" probe all --race --seeds $seeds --policy mixed
    expect 0 '^2 passed' probe all --verify --seeds 2
}

each_racy_hand_over_fails() {
    local name seeds=4 reached=0 write read
    ! thorough || seeds=40
    build ways "$ways" --race || return
    for name in relaxed_wait $(sed -n 's/^WAY(\(.*\))$/\1/p' "$ways"); do
        expect 1 "^0 passed, $seeds failed" probe "bad_$name" --race --seeds $seeds --no-diagnosis \
            --json "$case_folder/report.json"
        json_has "$case_folder/report.json" '.tests[0].runs[].code == "E805"'
        reached=$((reached + 1))
    done
    counted ways $reached $((1 + $(grep -c '^WAY' "$ways")))

    write=$(sed -n '/the late write$/=' "$ways") read=$(sed -n '/the read$/=' "$ways")
    expect 1 "handovers.cpp:$write\)" probe bad_latch --race
    has "handovers.cpp:$read\)"
}

mistakes_in_cxx23_are_named() {
    build ways "$ways" --race || return
    expect 1 'std::unreachable\(\) or another trap|trap, such as for unreachable' probe bad_unreachable
    has "handovers.cpp:$(sed -n '/^    unreachable();$/=' "$ways")\)"
    expect 1 'used the value of an expected that holds an error' probe bad_expected
    expect 1 'used the error of an expected that holds a value' probe bad_unexpected
}

# Another build of the library may define other macros, and move the objects in memory.
a_run_does_not_depend_on_the_build_of_the_library() {
    local kind
    mkdir -p "$case_folder"/{with,without}/bits
    cat >"$case_folder/waits.cpp" <<'END'
#include <atomic>
#include <condition_variable>
#include <mutex>
#include <shared_mutex>
#include <thread>
#include "raftapi/raftapi.h"
using namespace std;
static struct { char before[GAP]; atomic<bool> flag; } gates[8];
extern "C" struct raft *inner_make(const raft_config *config);
struct raft *raft_make(const raft_config *config)
{
    for (auto &gate : gates) {
        thread([&] { gate.flag.wait(false); }).detach();
    }
    thread([] {
        static timed_mutex timed;
        static shared_timed_mutex shared;
        scoped_lock held(timed, shared);
        mutex guard;
        unique_lock lock(guard);
        for (auto &gate : gates) {
            condition_variable().wait_for(lock, 300ms);
            jthread([] { (void)timed.try_lock_for(200ms), (void)shared.try_lock_shared_for(200ms); });
            gate.flag = true, gate.flag.notify_one();
        }
    }).detach();
    return inner_make(config);
}
END
    for kind in with without; do
        {
            echo '#include_next <bits/c++config.h>'
            printf '#undef _GLIBCXX_USE_PTHREAD_%s\n' COND_CLOCKWAIT {MUTEX,RWLOCK}_CLOCKLOCK
            [ $kind = without ] || printf '#define _GLIBCXX_USE_PTHREAD_%s 1\n' COND_CLOCKWAIT {MUTEX,RWLOCK}_CLOCKLOCK
        } >"$case_folder/$kind/bits/c++config.h"
        build $kind "$case_folder/waits.cpp" '' -isystem "$case_folder/$kind" -DGAP=$((${#kind} * 9)) || return
        shows 0 ' 0 failed' test $short --seeds 3 -j 1 --impl "$scratch/$kind.so" --json "$case_folder/$kind.json"
        expect 0 pthread_cond_clockwait nm -Du "$scratch/$kind.so"
        has pthread_mutex_clocklock
        has pthread_rwlock_clockrdlock
    done
    holds 'the hashes are the same' is_true_of_list 'map([.tests[].runs[].hash]) | .[0] == .[1] and (.[0] | length == 3 and all)' \
        "$case_folder"/{with,without}.json
}

std_filesystem_gets_the_advice_about_files() {
    local call
    thorough || return
    for call in 'exists("a")' 'is_symlink("a")' 'space("a")' 'permissions("a", {})' 'last_write_time("a", {})'; do
        printf '%s\n' '#include <filesystem>' 'extern "C" void *inner_make(void *config);' \
            "extern \"C\" void *raft_make(void *config) { (void)std::filesystem::$call; return inner_make(config); }" \
            >"$case_folder/files.cpp"
        build "${call%%(*}" "$case_folder/files.cpp" '' || return
        shows 1 'persister_save' test $short --impl "$scratch/${call%%(*}.so"
    done
}

run_cases "$@"
