#!/usr/bin/env bash
# needs: lib compact.so deps-linkers
#
# However a program is linked, the result names the code that ran, a seed repeats, and the
# rest of the program is left alone (docs/embed.md).
#
# Laws:
# - The same code makes the same run from an archive, a shared library or a plug-in, and the result names it.
# - A seed repeats its run whatever other threads do, and correct linked code passes or is refused.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/libraries.sh
install_libraries "$scratch/prefix"
programs=$root/tests/programs built=$root/build/plain cc=${CC:-cc}
cd "$scratch" || exit 2
holds 'the programs compile' "$cc" -c -fPIC -g -I"$root/build/include" "$compact" "$programs"/cluster_{as_run,chaos}.c

# ---- An object of another version does not link ----

read -ra options < <(pkg-config --cflags --libs raftlab-kvraft)
mkdir -p other/embed && sed 's/"\." RAFTLAB_VERSION/".0.1"/' "$root/lib/embed/cluster.h" >other/embed/cluster.h
expect 1 'undefined reference to .raftlab_run_raft' env LC_ALL=C "$cc" -Iother -o old "$programs/cluster_as_run.c" "${options[@]}"
has 'undefined reference to .raftlab_run_kv'

# ---- Whose code runs ----

# The references' own objects stand for a user's code in many files.
ar rcs libmyraft.a "$built"/plugin/raft/*.o
ar rcs libmykv.a "$built"/plugin/kvraft/*.o
cp "$built/raft.so" libmyraft.so && cp "$built/kvraft.so" libmykv.so
linkers=(bfd)
! needs ld.lld 'links with lld' || linkers+=(lld)
for linker in "${linkers[@]}"; do
    while IFS=: read -r code files; do
        # shellcheck disable=SC2086 # a list of words
        link_with "$cc" raftlab-kvraft program -fuse-ld="$linker" -Wl,--gc-sections,--as-needed cluster_as_run.o $files
        expect 0 "^seed 1 passed .* with $code\$" ./program kv 5 1
        has_no warning
        grep '^passed' "$out" >>hashes
    done <<'END'
the reference service and Raft:
the reference service on the program's own Raft:libmyraft.a
the reference service on the program's own Raft:./libmyraft.so
the program's own service on the reference Raft:libmykv.a
the program's own service on the reference Raft:./libmykv.so
the program's own service and Raft:libmyraft.a libmykv.a
the program's own service and Raft:./libmykv.so ./libmyraft.so
END
done
expect 0 'may get mixed up' ./program raft 5 1 libmyraft.so

link_with "$cc" raftlab-kvraft loader cluster_as_run.o
holds 'one plug-in has both' "$cc" -shared -o both.so "$built"/plugin/{raft,kvraft}/*.o
while IFS=: read -r code plugin; do
    expect 0 "^seed 1 passed .* with $code\$" ./loader kv 5 1 "$plugin"
    grep '^passed' "$out" >>hashes
done <<'END'
the reference service on the Raft of libmyraft.so:libmyraft.so
the service of libmykv.so on the reference Raft:libmykv.so
the service and Raft of both.so:both.so
END
fact 'the same code makes the same run, however it gets there' $(($(sort -u hashes | wc -l) != 1))

expect 0 'undefined. protobuf_c' ./loader raft 5 1 "$built/raftcore.so"
has '^misused'

# ---- A sanitizer that would see no heap is refused ----

# clang's runtimes do not even link with the simulator.
for sanitizer in address leak; do
    link_with gcc raftlab-kvraft sanitized -fsanitize=$sanitizer "$programs/cluster_as_run.c"
    expect 0 '^misuse: .*build without -fsanitize' ./sanitized raft 5 1
done
link_with gcc raftlab-kvraft sanitized -fsanitize=undefined "$programs/cluster_as_run.c"
expect 0 '^seed 1 passed' ./sanitized raft 5 1

# ---- The example, as CMake builds it ----

mkdir prefix/bin && ln -s "$root/raftlab" prefix/bin/raftlab

# with_cmake <folder> <the Raft>
with_cmake() {
    holds "CMake configures ${2##*/}" cmake -S "$root/examples/embed" -B "$1" -DRAFT="$2"
    holds 'and builds it' cmake --build "$1"
}
if needs cmake 'the example with CMake' 5; then
    with_cmake idle "$root/course/labs/raft/raft.c"
    expect 8 '2 tests failed out of 2' ctest --test-dir idle --output-on-failure
    has "it ran the program's own Raft"
    has 'it ran the Raft of .*myraft_plugin'
fi

# ---- The rest of the program ----

needs g++ 'programs in C++' || facts_exit
link_with g++ raftlab-raft host -Wall -Wextra -Werror "$programs/cluster_host.cpp" raft.o
for name in bystander turns signals exceptions own_variables; do
    holds "the case $name" ./host $name
done
thorough || facts_exit
holds 'other threads go on beside a real run' ./host real_bystander

if needs cmake 'a Raft in C++ with CMake' 3; then
    with_cmake objects "$root/tests/zoo/objects/raft.cpp"
    expect 0 '^100% tests passed out of 2' ctest --test-dir objects --output-on-failure
fi

# ---- A seed repeats, and correct code is never accused ----

# repeats <program> [plug-in]: a seed makes the same run alone as after others.
repeats() {
    holds "$habit passes" "$1" raft pass 1 4 "${@:2}"
    expect 0 "$(grep expected "$out" | tail -n 1)" "$1" raft pass 4 4 "${@:2}"
}
link_with "$cc" raftlab-kvraft chaos cluster_chaos.o
holds 'the habits compile' g++ -std=gnu++20 -c -fPIC "$programs/cluster_habits.cpp"
for habit in device thread_local owned_text future static; do
    holds 'the Raft compiles' "$cc" -c -fPIC -I"$root/build/include" -Drand="by_$habit" "$compact"
    make_plugin $habit.so "$programs/cluster_habits.cpp" raft.o
    repeats ./chaos $habit.so
    holds 'also as a library' g++ -shared -o libhabit.so raft.o cluster_habits.o

    for files in 'raft.o cluster_habits.o' '-static-libstdc++ raft.o cluster_habits.o' ./libhabit.so; do
        # shellcheck disable=SC2086 # a list of words
        link_with g++ raftlab-kvraft linked cluster_chaos.o $files
        case $habit in
            device | thread_local) repeats ./linked ;;
            owned_text | future) expect 1 ': misuse: .*the option impl$' ./linked raft pass 2 2 ;;
        esac
    done
done

# ---- Thousands of runs of plug-ins, with tapes ----

link_with "$cc" raftlab-kvraft cases "$programs/cluster_cases.c"
for plugin in both.so device.so; do
    expect 1 'that is enough' env RAFTLAB_TAPE=last.tape IMPL=$plugin ./cases gives_up 4000
    does_not_grow "$plugin"
done

# ---- An install for students ----

REFERENCES=0 install_libraries "$scratch/bare"
link_with "$cc" raftlab-plugins bare_loader cluster_as_run.o
expect 0 'passed .* with the service and Raft of both.so$' ./bare_loader kv 5 1 both.so
expect 0 '^misuse: the program has no Raft' ./bare_loader raft 5 1
expect 0 '^misuse: the program has no service' ./bare_loader kv 5 1 libmyraft.so
facts_end
