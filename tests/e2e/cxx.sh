#!/usr/bin/env bash
# needs: zoo/objects.so deps-clang
#
# Solutions in C++ (docs/cpp.md). C++ compiles slowly, so each build serves many
# checks. CXX names the compiler. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD probes=tests/plugins/cxx/probes.cpp
export CXX=${CXX:-c++}
cc=${CC:-cc}
needs "$CXX" || facts_exit
read -ra c_flags <<<"$("$lab" flags --std c11)" # a cross compiler may be too old for C23
read -ra flags <<<"$("$lab" flags --c++) ${CXXFLAGS:-}"
read -ra race_flags <<<"$("$lab" flags --c++ --race) ${CXXFLAGS:-}"

# probe <name> <arguments of raftlab test...>
probe() {
    LC_ALL=C sed "s/probe:all \{17\}/$(printf 'probe:%-20s' "$1")/" "$scratch/probes.so" >"$scratch/one.so"
    "$lab" test "${@:2}" -j 1 --impl "$scratch/one.so"
}

# mistake <name> <status> <regular expression> <arguments of raftlab test...>
mistake() {
    local line lines
    expect "$2" "$3" probe "bad_$1" "${@:4}" --verbose
    lines=$(grep -n "// bad_$1\$" $probes | cut -d: -f1)
    for line in ${lines:-none}; do
        has "probes\.cpp:$line\)"
    done
    ! grep -E '\b_Z[A-Z0-9]|\([^ ]*(\.h|\.hpp|\.tcc|\.cc|/[a-z_]+):[0-9]+\)|thread#' "$out"
    fact 'and no mangled name, no placeholder and no line of a library' $?
}

# ---- A small solution, which throws in a cluster of more than three ----

"$cc" "${c_flags[@]}" -Draft_make=inner_make -c -o "$scratch/inner.o" tests/plugins/compact/raft.c
cat >"$scratch/small.cpp" <<'END'
#include <vector>
#include "raftapi/raftapi.h"
extern "C" struct raft *inner_make(const struct raft_config *config);
struct raft *raft_make(const struct raft_config *config)
{
    std::vector<int> seen(3);
    seen.at(config->me) = 1;
    return inner_make(config);
}
END
holds 'it compiles' "$CXX" "${flags[@]}" -Werror -o "$scratch/small.so" "$scratch"/{small.cpp,inner.o}
shows 0 '^1 passed' test TestInitialElection2A --impl "$scratch/small.so"
shows 1 'small.cpp:7' test TestManyElections2A --impl "$scratch/small.so"

thorough || facts_exit

# ---- RPCs of one name in two services ----

# Without optimization, the linker would keep one call_Ask() for both files if it could.
for service in First Second; do
    cat >"$scratch/$service.cpp" <<END
#include "raftapi/raftapi.hpp"
RECORD(question, INT(number));
LABRPC_METHOD(unused, $service, Ask, question, question);
void ask_$service(labrpc_end *end) { call_Ask(end, {1}); }
END
done
cat >>"$scratch/Second.cpp" <<'END'
extern "C" struct raft *inner_make(const struct raft_config *config);
struct raft *raft_make(const struct raft_config *config)
{
    if (config->me == 1) {
        ask_Second(config->peers[0]);
    }
    return inner_make(config);
}
END
holds 'both compile' "$CXX" "${flags[@]}" -O0 -o "$scratch/twice.so" "$scratch"/{First.cpp,Second.cpp,inner.o}
shows 1 'call of Second\.Ask: the server has no service' test TestInitialElection2A --impl "$scratch/twice.so"

# ---- Two handles would kill one Raft ----

# A server may make only one Raft, so the other handle is a stand-in that nothing reads.
sed 's|/\* Your code here (3B): begin with.*|lab::raft_handle *second = (lab::raft_handle *)\&config; rf = *second;|' \
    course/labs/kvraft/kvraft.cpp >"$scratch/assigned.cpp"
holds 'the assignment of a handle compiles' "$CXX" "${flags[@]}" -Werror -o "$scratch/assigned.so" "$scratch/assigned.cpp"
shows 1 'raft_handle is assigned' test TestBasic3A --impl "$scratch/assigned.so" --json "$scratch/report.json"
json_has "$scratch/report.json" '.tests[0].runs[0].verdict == "misuse"'

# ---- The runtime ----

# An instrumented plug-in also runs without --race.
holds 'the probes compile' "$CXX" "${race_flags[@]}" -Werror -o "$scratch/probes.so" \
    $probes "$scratch/inner.o" || facts_exit
for mode in '--verify --judge' --race; do
    # shellcheck disable=SC2086 # two options
    expect 0 '^4 passed' probe all TestPersist12C TestOrderlyEnd --seeds 2 $mode --json "$scratch/report.json"
done
json_has "$scratch/report.json" '(.compiler | test("^(g|clang)\\+\\+ [0-9]")) and (.cxx_library | test("^libstdc\\+\\+ [0-9]"))'

# ---- Failures ----

first=$(grep -n first_of_two ${probes%/*}/probe.inc | cut -d: -f1) second=$((first + 1))
short=TestInitialElection2A
mistake uncaught 1 'server./probe.inc:[0-9]+ did not catch its std::out_of_range: vector' $short
mistake joinable 1 'called std::terminate' $short
mistake deadlock 1 "probe.inc:$first waits for a mutex" $short
has "probe.inc:$second waits for a mutex"
mistake freed 1 'double free' $short
mistake iterator 1 'use after free' $short
mistake index 1 'beyond the end of a vector|called abort' $short # the latter with g++ 11
mistake leak 1 'raft_kill has left 2 blocks' TestOrderlyEnd
mistake held 0 'warning: mutex held over a wait' $short
for name in race string_race handler_race; do
    mistake $name 1 'data race: server./probe.inc:[0-9]+ ' $short --race
done

zoo=$root/build/plain/zoo/objects.so
cd "$scratch" || exit 2

# ---- What is refused ----

# wrong_record <fields> <regular expression>: the compiler's first error says it.
wrong_record() {
    printf '#include "raftapi/raftapi.hpp"\nRECORD(vote, %s);\n' "$1" >record.cpp
    "$CXX" "${flags[@]}" -w -fsyntax-only record.cpp 2>&1 | grep -m 1 'error' >"$out"
    has "record.cpp:2.*$2"
}
wrong_record 'U64(term), INT(server)' 'write no comma or semicolon between fields'
wrong_record 'U32(term)' 'a field is one of U64'

# refused <regular expression> <code> <options of the compiler...>
refused() {
    printf '%s\n' "$2" >refused.cpp
    "$CXX" "${@:3}" -w -o refused.so refused.cpp compact.o
    shows 2 "$1" test $short --impl refused.so
}
"$cc" "${c_flags[@]}" -c -o compact.o "$root/tests/plugins/compact/raft.c"
[ "$(uname -m)" != x86_64 ] || refused 'rd(rand|seed) in C\+\+ code' '#include <random>
    #undef random_device
    extern "C" int f() { return std::random_device()(); }' "${flags[@]}"
refused 'undefined: Raft::tick$' 'struct Raft { void tick(); };
    extern "C" void f() { Raft().tick(); }' "${flags[@]}"
refused 'undefined: raft_kill .it is defined in C: declare it extern "C"' 'void raft_kill(int);
    extern "C" void f() { raft_kill(0); }' "${flags[@]}"
refused "raftlab flags --c\+\+" 'int *f() { return new int; }' -shared -fPIC
echo 'const char raftlab_library[] = "libc++ 190107";' |
    "$cc" "${c_flags[@]}" -o other.so compact.o -xc -
shows 2 'only libstdc\+\+ is graded' grade $short --impl other.so

# The headers for C may come first, as they do if the includes are sorted.
printf '#include "%s"\n' kvraft/kvraft.h persister/persister.h raftapi/{members.h,raftapi.h,raftapi.hpp} >sorted.cpp
echo 'void f() { lab::save(nullptr, ""); raft_kill(nullptr); lab_log("a", "b"); }' >>sorted.cpp
holds 'sorted includes compile' "$CXX" "${flags[@]}" -w -c sorted.cpp
! nm -u sorted.o | grep -E '_Z[0-9]+(raft|persister|lab|bytes)_' >"$out"
fact 'and have the linkage of C' $?
"$CXX" "${flags[@]}" -w -o sorted.so sorted.o
shows 2 'a macro such as RAFT\(\) defines them' test $short --impl sorted.so

# How a batch explains uploads that it cannot grade.
mkdir -p uploads/{named,sorts,module}
cp sorted.cpp uploads/named/raft.C
printf '%s\n' '#include <algorithm>' 'struct A {} a[2];' 'void f() { std::sort(a, a + 2); }' >uploads/sorts/raft.cpp
echo 'export module raft;' >uploads/module/raft.cppm
shows 2 'no source is named as C\+\+' batch uploads --lab raft --check --cage=weak -j 1
has 'modules are not supported'
[[ $CXX == *clang* ]] || has 'raft.cpp:3:[0-9]+: error in a template of the library'

# ---- The skeleton ----

holds 'raftlab new --c++' "$lab" new --c++ mine
expect 2 'no connected server became leader' make -s -C mine 2A SEEDS=1 CXXFLAGS=-Werror
expect 0 '^ +role +LAB_FOLLOWER' make -s -C mine why ARGS=--verbose
has '^      in ask_for_vote\(\), raft.cpp:'
printf '%s\n' '#if __has_include(<absent>)' '#include <absent>' '#endif' >>mine/raft.cpp
expect 2 'no connected server became leader' make -s -C mine 2A SEEDS=1
cp "$root/course/labs/raft/raft.cpp" mine
if needs clang++; then # it checks that the source of a precompiled header is still there
    make -s -C mine clean
    expect 2 'no connected server became leader' make -s -C mine 2A SEEDS=1 CXX=clang++ CXXFLAGS=-Werror
fi
shows 0 'raft.cpp is an unchanged skeleton' gather mine -o mine.zip

# ---- A service in C++ above a Raft in C, from their sources ----

mkdir -p mixed
cp "$root/tests/plugins/cxx/kv.cpp" mixed/kvraft.cpp
cp "$root/tests/plugins/compact/raft.c" mixed
echo 'int class = sizeof(_Bool); /* only C takes this */' >mixed/helper.c
echo '#include <absent/tests.h>' >mixed/RaftTests.cpp
shows 0 '^compiled: helper.c, kvraft.cpp, raft.c' build mixed --lab kvraft --cage=weak -o mixed.so
shows 0 '^2 passed' test TestBasic3A TestSnapshotRecover3B --judge -j 1 --impl mixed.so
shows 0 'TestInitialElection2A' grade $short --seeds 1 -j 1 --impl "$zoo" --out graded
json_has graded/student/report.json '.score == 5 and (.cxx_library | test("^libstdc")) and (.output | test("with libstdc"))'

# ---- members.hpp ----

objcopy_renames=(--redefine-sym={raft_change=inner_change,raft_transfer=inner_transfer,raft_read=inner_read})
ld -r -o full.o "$root"/build/plain/plugin/course/labs/fullraft/solution/*.o && objcopy "${objcopy_renames[@]}" full.o
holds 'members.cpp compiles' "$CXX" "${flags[@]}" -Werror -o full.so "$root/tests/plugins/cxx/members.cpp" full.o
shows 0 '^3 passed' test TestMembersChangeIsCut TestTransferNeverAnswered TestReadsLateReply -j 1 --impl full.so

# ---- Variables, gdb and similar ----

mkdir -p class/{ada,bob}
patch -s -o class/ada/raft.cpp "$root/tests/zoo/objects/raft.cpp" "$root/tests/zoo/bugs/objects/logs-not-compared.patch"
read -ra flags <<<"$("$lab" flags --c++ --lines)"
"$CXX" "${flags[@]}" -o wrong.so class/ada/raft.cpp
failing=(TestStrictFigure8Committed --seed 1 --impl wrong.so)
shows 1 '^ +state.log\[\].command +c1' test "${failing[@]}" -j 1
has '^ +role +(leader|follower)'
line=$(grep -n 'push_back(offered)' class/ada/raft.cpp | cut -d: -f1)
"$lab" why "${failing[@]}" --lines-impl wrong.so --var state.log --server 1 >"$out" 2>&1
has "state.log\[0\].command: c1 +raft.cpp:$line in on_AppendEntries"
if needs gdb; then
    printf 'continue\nvariables 4\nservers 4\n' | "$lab" debug "${failing[@]}" >"$out" 2>&1
    has "\[0\] = \{term = [0-9], command = ['\"]"
    has 'role = Raft::Role::'
    has '^ +in Raft::applier.*raft.cpp'
    ! grep '^ *in .*include/' "$out"
    fact 'and no frame of the library' $?
fi
sed 's/std:://g; s/votes/ballots/g; s/report()/this->tell()/; s/300/3'\''00/' class/ada/raft.cpp >class/bob/raft.cpp
shows 0 '100 % of class/ada, raft.cpp' similar class
has '100 % of class/bob, raft.cpp'

facts_end
