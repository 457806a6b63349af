#!/usr/bin/env bash
# needs: plain-kit
#
# Every lab can be solved in C++ (docs/cpp.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC CXX
export XDG_CACHE_HOME=$scratch/cache
needs g++ || facts_exit
read -ra race_flags <<<"$("$lab" flags --c++ --race)"

# lenient <C source> <object>: with these options, g++ takes our solutions in C for C++.
lenient() {
    holds "$1 compiles as C++" g++ "${race_flags[@]}" -O0 -w -fpermissive -Icourse -DSTAGE=99 -c -o "$2" -xc++ "$1"
}

# ---- Each skeleton builds and runs; each built-in lab's solution passes ----

for source in course/labs/*/stages/*.c; do
    lenient "$source" "$scratch/$(basename "${source%/stages/*}").o"
done
count=0
for description in course/labs/*/lab.json; do
    folder=${description%/*} && name=${folder##*/}
    mkdir "$scratch/$name"
    for file in $(jq -r '(.skeleton_cxx // .skeleton)[]' "$description"); do
        cp "$folder/$file" "$scratch/$name/${file/%.c/.cpp}"
    done
    objects=("$scratch/$name.o")
    for needed in $(jq -r '.needs[]?' "$description"); do
        objects+=("$scratch/$needed.o")
        tests/stages/cut.sh "$needed" "$(tests/stages/cut.sh "$needed" | awk '{ print $NF }')" >"$scratch/$name/$needed.c"
    done
    first=$("$lab" list "$(jq -r '.parts[0]' "$description")" --lab "$name" | awk 'NR == 2 { print $1 }')
    shows 0 '\.cpp' build "$scratch/$name" --lab "$name" --cage weak -o "$scratch/skeleton.so"
    has_no 'pp:.*warning'
    shows 1 '^0 passed, 1 failed' test "$first" --lab "$name" --impl "$scratch/skeleton.so" --no-diagnosis
    if is_true .built_in "$description"; then
        holds "the solution of $name links" g++ "${race_flags[@]}" -o "$scratch/solved.so" "${objects[@]}"
        shows 0 '^1 passed, 0 failed' test "$first" --lab "$name" --impl "$scratch/solved.so" --race
    fi
    count=$((count + 1))
done
counted labs $count "$(find course/labs -mindepth 1 -maxdepth 1 -type d | wc -l)"

# Only the compiler can tell that a .cpp file holds C. The skeleton must not take its place.
cp course/labs/raft/raft.c "$scratch/raft"
cp tests/plugins/compact/raft.c "$scratch/raft/raft.cpp"
shows 1 'raft.cpp:.*error' build "$scratch/raft" --lab raft --cage weak -o "$scratch/skeleton.so"

# ---- Clerks, SERVER_EMBED() and TESTER_RPC(), with either language on top ----

mkdir "$scratch/mixed"
cp tests/plugins/cxx/kvpaxos.cpp course/labs/paxos/solution/paxos.c "$scratch/mixed"
shows 0 '^1 passed, 0 failed' test TestPaxosKVUnreliable --lab paxos --impl "$scratch/mixed" --race
lenient course/labs/paxos/solution/paxos.c "$scratch/paxos.o"
holds 'a service in C compiles' cc -fPIC -I. -Icourse -c -o "$scratch/kvpaxos.o" course/labs/paxos/solution/kvpaxos.c
holds 'and links' g++ "${race_flags[@]}" -o "$scratch/solved.so" "$scratch"/{kv,}paxos.o
shows 0 '^1 passed, 0 failed' test TestPaxosKVBasic --lab paxos --impl "$scratch/solved.so" --judge

# ---- Mistakes that would corrupt memory do not compile ----

# refused <regular expression> <line of C++>...
refused() {
    printf '%s\n' "${@:2}" >"$scratch/wrong.cpp"
    expect 1 "$1" g++ "${race_flags[@]}" -Icourse -fsyntax-only "$scratch/wrong.cpp"
}
for header in shardkv/shardkv.h shardkv1/shardkv1.h labs/paxos/paxos.h; do
    refused "include the lab's header before" '#include "raftapi/raftapi.hpp"' "#include \"$header\""
done
refused 'GROUP_START copies bytes' '#include "raftapi/lab_helpers.h"' 'struct owner { ~owner(); };' \
    'RECORD(a, INT(x), INT(y));' 'void f(int *p) { GROUP_START(0, 0, owner()); GROUP_START(0, 0, p); PACK(a, p); }'
has 'pass it without &'
has 'write no comma between fields'
has 'error: invalid .*const_cast'

# ---- A course's own lab, whose header knows nothing of C++ ----

cd "$scratch" || exit 2
holds 'a course is made' "$lab" new --course course
holds 'with a lab' "$lab" new --lab sample course
mkdir -p own/more
cp course/labs/sample/sample.c own/sample.cpp
shows 1 '^  breaks "sample tickets rise": ' test sample --course course --impl own

# The list is in C, and the handler in C++. Only the macros lead to their folder.
cat >own/state.hpp <<'END'
#include <map>
#include "labs/sample/sample.h"
struct sample { std::map<int, persister *> disks; };
END
cat >own/sample.cpp <<'END'
#include "state.hpp"
sample *sample_make(const server_config *config)
{
    sample *server = LAB_NEW(struct sample);
    server->disks[0] = config->persister;
    return server;
}
END
cat >own/more/take.cpp <<'END'
#include "../state.hpp"
void on_Take(sample *server, const nothing *, ticket *reply)
{
    persister *disk = server->disks.at(0);
    bytes before = persister_state(disk);
    UNPACK(ticket, before, reply);
    reply->number++;
    bytes after = PACK(ticket, reply);
    persister_save_state(disk, after);
    bytes_free(&before), bytes_free(&after);
}
END
printf '%s\n' '#include "labs/sample/sample.h"' 'SERVER_RPCS(sample, &rpc_Take);' >own/more/list.c
holds 'it is graded' "$lab" grade --course course --lab sample --impl own --seeds 1 --report report.json
json_has report.json '.score == .max_score and .score > 0 and (tostring | contains("libstdc++"))'
sed -i 's/at(0)/at(1)/' own/more/take.cpp
shows 1 'std::out_of_range' test sample --course course --impl own
has 'take.cpp:4'
facts_end
