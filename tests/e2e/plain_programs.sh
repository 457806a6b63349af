#!/usr/bin/env bash
# needs: build/lib/libraftlab-sim.a build/lib/libraftlab-base.a
#
# A program on the plain libraries (docs/install.md) never dies in silence.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
cat >"$scratch/dies.c" <<'END'
#include <setjmp.h>
#include <string.h>
#include "sim/node.h"
#include "sim/sim.h"
static void serve(void *pointer) { *(volatile int *)pointer = 1; }
static void crash(void *pointer)
{
    struct sim_node *node = sim_node_new("server", 2);
    sim_node_boot(node);
    sim_node_call(node, "serve", serve, pointer);
}
static jmp_buf outside;
static void jump(void *unused) { longjmp(outside, 1); }
static void report(void) {}
int main(int argc, char **argv)
{
    static struct sim_result result;
    if (strcmp(argv[1], "jump") == 0 && setjmp(outside) == 0) {
        sim_run(&(struct sim_options){.seed = 6}, jump, NULL, &result);
    }
    sim_run(&(struct sim_options){.seed = 7, .cannot_return = argc > 2 ? report : NULL}, crash, NULL, &result);
}
END
holds 'the program is built' cc -g -U_FORTIFY_SOURCE -I. -o "$scratch/dies" "$scratch/dies.c" \
    build/lib/libraftlab-{sim,base}.a -lseccomp -ldl -lpthread -lm

expect 3 '^raftlab: crash at seed 7, on server 2: segmentation fault through a null pointer' "$scratch/dies" crash
has_no 'raftlab itself'
expect 0 '^serve at .*dies.c:5' sh -c "$(sed -n 's/.*, run: //p' "$out")"
expect 3 '^raftlab: .*run of seed 6 had ended.*longjmp' "$scratch/dies" jump

"$scratch/dies" crash 'with its own report' >"$out" 2>&1
fact 'cannot_return replaces the message' $(($? != 3 || $(wc -c <"$out") > 0))

# The raftlab program reports the crash of a child itself, and only once.
read -ra flags < <("$lab" flags)
echo '__attribute__((constructor)) static void begin(void) { *(volatile int *)0 = 1; }' >"$scratch/begin.c"
holds 'the plug-in is built' cc "${flags[@]}" -o "$scratch/begin.so" tests/plugins/compact/raft.c "$scratch/begin.c"
shows 2 'segmentation fault' test TestInitialElection2A --impl "$scratch/begin.so"
has_no 'at seed'
facts_end
