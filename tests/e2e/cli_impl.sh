#!/usr/bin/env bash
# needs: plugins/*.so
# needs: deps-clang
#
# --impl refuses what is not a usable plug-in, and says why.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/cli.sh

reference=$build/raft.so
head -c 1000 "$reference" >"$scratch/cut.so"
head -c 40 "$reference" >"$scratch/short.so"
: >"$scratch/empty.so"
echo 'int x;' >"$scratch/text.so"
cp "$reference" "$scratch/foreign.so"
printf '\002' | dd of="$scratch/foreign.so" bs=1 seek=18 conv=notrunc 2>"$err"
cp "$reference" "$scratch/unreadable.so"
chmod 000 "$scratch/unreadable.so"
mkfifo "$scratch/fifo.so"

usage "no/such.so: .*No such file" test 2A --impl no/such.so
usage "has no .c file" test 2A --impl "$scratch"
usage "not a regular file" test 2A --impl /dev/null
usage "not a regular file" test 2A --impl "$scratch/fifo.so"
[ -r "$scratch/unreadable.so" ] || usage "Permission denied" \
    test 2A --impl "$scratch/unreadable.so"
for kind in cut short empty text foreign; do
    usage "$scratch/$kind.so: " test 2A --impl "$scratch/$kind.so"
done
usage "machine|architecture" test 2A --impl "$scratch/foreign.so"
usage "program|executable" test 2A --impl "$lab"
usage "raft_snapshot, raft_kill" test 2A --impl "$bait/missing.so"
usage "fork.*socket|socket.*fork" test 2A --impl "$bait/refused.so"
usage "undefined: (nobody_defines_this, nor_this|nor_this, nobody_defines_this)$" \
    test 2A --impl "$bait/unresolved.so"
# shellcheck disable=SC2086 # flags are words
{
    flags=$("$lab" flags)
    echo 'int library(void);' >"$scratch/library.c"
    cc -shared -o "$scratch/liblibrary.so" -x c "$scratch/library.c"
    cc $flags -Wl,--no-as-needed -o "$scratch/needs.so" tests/plugins/bad/decent.c \
        -L"$scratch" -llibrary
}
usage "needs the library liblibrary.so, .* link it into the plug-in" \
    test 2A --impl "$scratch/needs.so"
case $build in
*/plain | */clang)
    for cc in gcc clang; do
        # shellcheck disable=SC2086 # flags are words
        $cc $flags -fsanitize=address -o "$scratch/asan.so" \
            tests/plugins/bad/decent.c
        usage "compiled with -fsanitize=address.*without.*--race" \
            test 2A --impl "$scratch/asan.so"
    done
    # shellcheck disable=SC2086 # flags are words
    clang $flags -fsanitize=undefined -o "$scratch/ubsan.so" \
        tests/plugins/bad/decent.c
    usage "__ubsan_handle.*; compile without -fsanitize=undefined$" \
        test 2A --impl "$scratch/ubsan.so"
    # It has a name that plug-ins may need, and says on loading where it is.
    printf '%s\n' '#include <stdio.h>' '#include <stdlib.h>' \
        '__attribute__((constructor)) static void run(void)' \
        '{ fclose(fopen(getenv("RAN"), "w")); }' >"$scratch/library.c"
    cc -shared -fPIC -o "$scratch/libatomic.so.9" -Wl,-soname,libatomic.so.9 \
        "$scratch/library.c"
    # shellcheck disable=SC2086 # flags are words
    cc $flags -Wl,--no-as-needed -o "$scratch/brings.so" \
        tests/plugins/bad/decent.c -L"$scratch" -l:libatomic.so.9
    export RAN=$scratch/ran LD_LIBRARY_PATH=$scratch
    usage "needs the library libatomic.so.9, which is not in /.*LD_LIBRARY" \
        test 2A --impl "$scratch/brings.so"
    unset LD_LIBRARY_PATH
    [ ! -e "$RAN" ]
    fact "a library that a plug-in brings does not run outside of the cage" $?
    ;;
esac
cp "$lab" "$scratch/alone"
run "$scratch/alone" test 2A
[ $status = 2 ] &&
    grep -q "^raftlab: the reference Raft is not beside .*--impl FILE.so$" "$err"
fact "a copied program asks for --impl" $?
mkdir "$scratch/raft_only"
cp "$lab" "$reference" "$scratch/raft_only"
run "$scratch/raft_only/raftlab" test TestInitialElection2A
[ $status = 0 ]
fact "without the reference service, Rafts can be tested" $?
run "$scratch/raft_only/raftlab" test TestBasic3A
[ $status = 2 ] && grep -q "^raftlab: the reference service is not beside.*/kvraft.so" "$err"
fact "and a test of services says what is missing" $?
usage "loading it failed: .*(abort|SIGABRT)" \
    grade --impl "$bait/bad_constructor.so" --report "$scratch/r.json"
[ ! -e "$scratch/r.json" ]
fact "no report is begun for a plug-in that cannot be loaded" $?
cli_end
