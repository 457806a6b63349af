#!/usr/bin/env bash
# The public headers, the skeletons and the references are valid in both dialects, also for the
# oldest gcc on this machine, and each of these compilers objects to a student's usual slips.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
helpers=(check_with compilers_of each_compiler)
read -ra c_flags <<<"$("$lab" flags)"
read -ra cxx_flags <<<"$("$lab" flags --c++)"
mapfile -t headers < <(tools/manifest.sh handed-out | grep -v '^raftapi/cxx/' | grep '\.h$' | tools/manifest.sh paths)
skeletons=(course/labs/*/*.c course/new-protocol/*.c examples/raft/raft.c)
references=(raft/*.c kvraft/*.c course/labs/*/solution/*.c)

# compilers_of <gcc or g++> <old dialect> <new dialect>: commands, one in each line.
compilers_of() {
    local oldest
    oldest=$(compgen -c "$1-" | grep -E -- '^[^-]+-(1[1-9]|[2-9][0-9])$' | sort -V | head -n 1)
    printf '%s\n' "$1 -std=$2" "$1 -std=$3"
    [ -z "$oldest" ] || echo "$oldest -std=$2"
}
mapfile -t c_compilers < <(compilers_of gcc gnu11 gnu23)
mapfile -t cxx_compilers < <(compilers_of g++ gnu++20 gnu++23)

# check_with <compiler and dialect> <option or source...>
check_with() {
    local flags=("${c_flags[@]}")
    [[ $1 != g++* ]] || flags=("${cxx_flags[@]}" -xc++)
    LC_ALL=C "${1% *}" "${flags[@]}" "${1#* }" -idirafter course -fsyntax-only "${@:2}"
}

# each_compiler <source> <regular expression> <compiler and dialect...>: each line that is
# marked "// slip" has one diagnostic, which matches the expression. No other line has any.
each_compiler() {
    local compiler marked
    marked=$(sed -n '\|// slip$|=' "$1" | paste -sd ' ')
    for compiler in "${@:3}"; do
        check_with "$compiler" "$1" 2>&1 | grep -E ': (warning|error): ' >"$out"
        [ "$(sed -nE "s/^[^:]*slips\.c:([0-9]+):.*($2).*/\1/p; t; p" "$out" | paste -sd ' ')" = "$marked" ]
        fact "$compiler objects to exactly the lines $marked" $?
    done
}

c_is_valid_in_both_dialects() {
    local compiler header
    for header in "${headers[@]}"; do
        echo "#include \"$PWD/$header\"" >"$case_folder/${header//\//-}.c"
    done
    for compiler in "${c_compilers[@]}"; do
        holds "$compiler takes each header" check_with "$compiler" -Werror "$case_folder"/*.c
        holds 'and each skeleton' check_with "$compiler" -Werror "${skeletons[@]}"
        holds 'and each reference' check_with "$compiler" -Werror "${references[@]}"
    done
}

cxx_is_valid_in_both_dialects() {
    local compiler all=$case_folder/all.cpp
    tools/manifest.sh handed-out | grep -vE '^(labapi/test|raftapi/cxx/)' | grep -E '\.(h|hpp)$' |
        sed 's/.*/#include "&"/' | sort -s -t . -k 2 >"$all"
    for compiler in "${cxx_compilers[@]}"; do
        holds "$compiler takes the headers" check_with "$compiler" -Werror "$all"
        holds "and Raft's skeleton" check_with "$compiler" -Werror course/labs/raft/raft.cpp
        ! thorough || holds 'and the others' check_with "$compiler" -Werror course/labs/kvraft/kvraft.cpp \
            course/labs/{0-warmup,gossip,kvsrv,mapreduce,paxos,pb,txn}/*.c course/new-protocol/*.c
    done
}

each_macro_with_a_value_initializes_auto() {
    cat >"$case_folder/auto.c" <<'END'
#include "labapi/test_more.h"
#include "raftapi/lab_helpers.h"
RECORD(entry, U64(term));
RECORD(saved, LIST(entry, log));
struct node;
SERVER_RPC(node, Ask, entry, entry);
void use(struct cluster *c, struct saved *saved, struct entry *entry)
{
    auto state = PACK(saved, saved);
    auto literal = PACK(entry, &(struct entry){.term = 1});
    auto error = UNPACK(saved, state, saved);
    auto made = LAB_NEW(struct saved);
    auto first = LIST_AT(saved->log, 0);
    auto longer = LIST_PUSH(entry, saved->log, &first);
    auto kept = LIST_TRUNCATE(entry, saved->log, 1);
    auto left = LIST_DROP_FRONT(entry, saved->log, 1);
    auto replied = call_server(c, 0, Ask, entry, &(struct entry){});
    auto freed = (FREE(saved, saved), true);
}
END
    holds 'it compiles' check_with 'gcc -std=gnu23' -Werror -Wno-unused-variable "$case_folder/auto.c"
}

an_ignored_result_draws_a_warning() {
    cat >"$case_folder/slips.c" <<'END'
#include "raftapi/raftapi.h"
RECORD(vote, U64(term));
RPC(Vote, vote, vote);
void use(struct raft_config *config, struct apply_msg msg, struct vote *vote)
{
    call_Vote(config->peers[0], vote, vote); // slip
    labrpc_call(config->peers[0], "", &record_vote, vote, &record_vote, vote); // slip
    record_unpack(&record_vote, msg.bytes, vote); // slip
    apply_put(config->apply, msg); // slip
    UNPACK(vote, msg.bytes, vote); // slip
    (void)call_Vote(config->peers[0], vote, vote);
    (void)apply_put(config->apply, msg);
    (void)UNPACK(vote, msg.bytes, vote);
}
END
    each_compiler "$case_folder/slips.c" 'warning: ignoring return value' "${c_compilers[@]}"

    cat >"$case_folder/slips.c" <<'END'
#include "raftapi/raftapi.hpp"
RECORD(vote, U64(term));
RPC(Vote, vote, vote);
void use(raft_config &config)
{
    call_Vote(config.peers[0], {}); // slip
    lab::unpack<vote>(""); // slip
    lab::apply(config.apply, 1, 1, ""); // slip
    lab::apply_snapshot(config.apply, 1, 1, ""); // slip
    (void)call_Vote(config.peers[0], {});
}
END
    each_compiler "$case_folder/slips.c" 'warning: ignoring return value' "${cxx_compilers[-1]}"
}

a_thread_of_another_type_is_refused() {
    cat >"$case_folder/slips.c" <<'END'
#include "raftapi/lab_helpers.h"
struct server { struct thread_group threads; };
struct vote { int peer, term; };
struct append { int peer, term; };
void tick(struct server *), other(struct vote *), untyped(void *, void *);
void ask(struct server *, struct vote *), peek(struct server *, const struct vote *);
void greet(struct server *, int *), *returns(struct server *);
void use(struct server *server, const struct vote vote, struct append append)
{
    LAB_THREAD_START(server, tick);
    LAB_THREAD_START(server, ask, vote);
    LAB_THREAD_START(server, peek, (struct vote){1, 2});
    LAB_THREAD_START(server, greet, vote.peer + 1);
    LAB_THREAD_START(server, ask, append); // slip
    LAB_THREAD_START(server, ask); // slip
    LAB_THREAD_START(server, tick, 0); // slip
    LAB_THREAD_START(server, greet, 1L); // slip
    LAB_THREAD_START(server, other); // slip
    LAB_THREAD_START(server, returns); // slip
    LAB_THREAD_START(server, untyped, vote); // slip
}
END
    each_compiler "$case_folder/slips.c" 'static assertion failed: "?LAB_THREAD_START' "${c_compilers[@]}" "${cxx_compilers[@]}"
}

a_jump_past_a_scoped_lock_is_refused() {
    cat >"$case_folder/slips.c" <<'END'
#include "raftapi/lab_helpers.h"
void use(pthread_mutex_t *mutex, int way)
{
    switch (way) {
    case 0: { LAB_LOCKED(mutex); LAB_LOCKED(mutex + 1); break; }
    case 1: LAB_LOCKED(mutex); break;
    case 2: break; // slip
    }
}
END
    each_compiler "$case_folder/slips.c" 'error: .*jump' "${c_compilers[@]}" "${cxx_compilers[@]}"
}

run_cases "$@"
