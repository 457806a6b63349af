#!/usr/bin/env bash
# A crash loses everything, and plug-ins that would share state or break replay
# are refused. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
# shellcheck source=tests/support/facts.sh
. tests/support/facts.sh
read -ra flags < <("$lab" flags)
raft=$scratch/raft.o
holds "the Raft compiles" cc "${flags[@]}" -O0 -w -Draft_make=inner_make -c \
    -o "$raft" tests/plugins/compact/raft.c

# build <name> [source...]: links the Raft with constructed.c and the sources.
build() {
    holds "$1 compiles" cc "${flags[@]}" -o "$scratch/$1.so" "$raft" \
        tests/plugins/lives/constructed.c "${@:2}"
}

build constructed
shows 0 '^3 passed, 0 failed' test TestPersist12C TestPersist22C TestContractRestart \
    --impl "$scratch/constructed.so"
! grep -q 'has left' "$out"
fact "what a constructor allocates is no leak" $?
expect 0 '^nothing found' env -C "$scratch" "$lab" search --depth 3 --impl constructed.so

cat >"$scratch/unique.s" <<'END'
.data
.globl shared_counter
.type shared_counter, %gnu_unique_object
shared_counter: .long 0
.section .note.GNU-stack, "", %progbits
END
build unique "$scratch/unique.s"
shows 2 'defines shared_counter as a unique symbol .* -fno-gnu-unique' \
    test TestInitialElection2A --impl "$scratch/unique.so"

# with <instruction>: builds reads.so, with a function that holds the instruction.
with() {
    echo "void draw(void); void draw(void) { __asm__ volatile(\"$1\"); }" >"$scratch/reads.c"
    build reads "$scratch/reads.c"
}

# refused <instruction> <its name>
refused() {
    with "$1"
    shows 2 "uses the instruction $2 in draw at 0x.* could not be replayed" \
        test TestInitialElection2A --impl "$scratch/reads.so"
}

if [ "$(uname -m)" = aarch64 ]; then
    refused 'mrs x0, s3_3_c2_c4_0' 'mrs rndr'
    refused 'mrs x1, cntvct_el0' 'mrs cntvct_el0'
elif grep -q RAFTLAB_ZYDIS build/found/cflags; then
    refused 'rdrand %rax' rdrand
    refused 'rdseed %eax' rdseed
    refused rdtsc rdtsc
    refused rdtscp rdtscp
    # The bytes of rdtsc inside a number, and an instruction that resembles rdrand.
    with "mov \$0x310f, %eax; cmpxchg16b (%rdi)"
    shows 0 '^1 passed' test TestInitialElection2A --impl "$scratch/reads.so"
else
    skip "refusing unrepeatable instructions" "built without Zydis" 10
fi
facts_end
