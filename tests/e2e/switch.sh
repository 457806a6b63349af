#!/usr/bin/env bash
# needs: build/switch/native-asm build/switch/native-ucontext
#
# The context switch on this machine and on aarch64 (by qemu-user), each in
# assembly and by ucontext: all must print the same hash, and gdb must see the
# frames of a parked fiber. Usage: tests/e2e/switch.sh [aarch64]; without that
# argument, only this machine is tried. Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
expected=

# try <name> <command...>
try() {
    local name=$1 got
    shift
    got=$("$@" 2>&1)
    expected=${expected:-$got}
    [ "$got" = "$expected" ] && [[ $got =~ ^[0-9a-f]{16}$ ]]
    fact "$name has the same hash" $? "$got, not $expected"
}

for kind in asm ucontext; do
    try "$(uname -m), $kind" "build/switch/native-$kind"
done
if [ "${1-}" = aarch64 ]; then
    for kind in asm ucontext; do
        try "aarch64, $kind" qemu-aarch64 "build/switch/aarch64-$kind"
    done
fi

# What tools/gdb/raftlab.py makes of a parked fiber: all of its frames.
cat >"$scratch/look" <<'END'
set confirm off
break leave
ignore $bpnum 300
python gdb.execute("continue")
python n = int(value("running == workers ? 1 : 0"))
python set_registers(parked_registers(value("workers[%d].sp" % n)))
backtrace -6
kill
END

# look <name> <program> <gdb...>
look() {
    local name=$1 program=$2
    shift 2
    "$@" --batch -nx -iex 'set auto-load no' -ex 'source tools/gdb/raftlab.py' \
        -x "$scratch/look" "$program" >"$out" 2>&1
    [ "$(grep -cE '^#[0-9]+ .* (work|body) \(' "$out")" -ge 2 ]
    fact "gdb, $name: the frames of a parked fiber" $?
}

if needs gdb "fibers in gdb" 2; then
    for kind in asm ucontext; do
        look "$kind" "build/switch/native-$kind" gdb -ex 'starti'
    done
fi
if [ "${1-}" = aarch64 ]; then
    qemu-aarch64 -g "$scratch/qemu" build/switch/aarch64-asm >/dev/null 2>&1 &
    qemu=$!
    while [ ! -S "$scratch/qemu" ] && kill -0 $qemu 2>/dev/null; do
        sleep 0.1
    done
    look "aarch64, asm" build/switch/aarch64-asm timeout 600 gdb-multiarch \
        -ex "target remote $scratch/qemu"
    kill $qemu 2>/dev/null
fi

facts_end
