#!/usr/bin/env bash
# Scenarios with lasting links, single messages and changing members. Last line:
# "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
file=$scratch/s.json

# scenario <more keys> <step>...: each step is "WORD" or "WORD, MORE KEYS".
scenario() {
    local step steps=()
    for step in "${@:2}"; do
        steps+=("{\"do\": \"${step%%,*}\"${step#"${step%%,*}"}}")
    done
    (IFS=$'\n' && printf '{"format": "raftlab-scenario/1", "title": "t", %s, "steps": [\n%s]}\n' \
        "$1" "$(sed '$!s/$/,/' <<<"${steps[*]}")") >"$file"
}
three='"servers": 3'
members='"servers": 4, "voters": [0, 1, 2]'
led=('time_out, "server": 0' 'wait, "ms": 250')
commit='expect, "what": "a commit", "ms": 3000'

# ---- Links last, in the direction and for the messages that they name --------

scenario "$three" "${led[@]}" 'partition, "with": [1]' \
    'link, "from": 0, "to": 2, "state": "cut", "only": "replies"' \
    'link, "from": 2, "to": 0, "state": "cut", "only": "requests"' "$commit"
shows 0 '^5 passed' run "$file" --seeds 5
scenario "$three" "${led[@]}" 'partition, "with": [1]' \
    'link, "from": 2, "to": 0, "state": "held"' "$commit"
shows 1 'server 0 leads, but committed no command within 3000 ms' run "$file"
has 'server 2: up, cannot send to server 0 or 1,'
shows 1 '^kept all 5 steps' shrink "$file" --seed 1 -j 1 -o "$scratch/shrunk.json"

scenario "$three" 'link, "from": 0, "to": 1, "state": "cut"' 'elect, "server": 0, "with": [1]'
shows 3 'step 2: server 0 was not elected' run "$file"
scenario "$three" 'partition, "with": [0]' heal 'elect, "server": 0, "with": [1]'
shows 0 '^1 passed' run "$file" --judge --tape "$scratch/tape"
shows 1 'a leader with a quorum stays' run examples/chain.json --tape "$scratch/tape"
shows 1 'the same run as on the tape' replay "$scratch/tape"
shows 0 '^5 passed' run examples/chain.json --seeds 5 --impl build/plain/fullraft.so

# ---- Single messages ---------------------------------------------------------

ask=('time_out, "server": 0')
scenario "$three" "${ask[@]}" 'deliver, "from": 0, "to": 1' 'deliver, "from": 1, "to": 0' \
    'offer, "command": "x"'
shows 0 '^1 passed' run "$file"
scenario "$three" "${ask[@]}" 'deliver, "from": 0, "to": 1' 'offer, "command": "x"'
shows 3 'step 3: no server leads' run "$file"
scenario "$three" "${ask[@]}" 'lose, "from": 0, "to": 1' 'deliver, "from": 0, "to": 1'
shows 3 'step 3: no such message is delayed' run "$file"
scenario "$three" "${ask[@]}" 'copy, "from": 0, "to": 1' 'deliver, "from": 0, "to": 1' \
    'deliver, "from": 0, "to": 1, "may_refuse": true'
shows 0 '^1 passed' run "$file" --log net
holds "the request arrived twice" test "$(grep -c 'S1 .*RequestVote.* from S0' "$out")" = 2

# ---- Steps that would check nothing ------------------------------------------

scenario "$members" 'elect, "server": 0, "with": [1]' 'transfer, "server": 1, "to": 2'
shows 3 'step 2: the server does not lead' run "$file"
scenario "$members" read
shows 2 'use "read_index"' run "$file"

# ---- A further step never changes the run before it --------------------------

# The log up to the last step's beginning, or its end.
log() { "$lab" run "$file" --log all | grep '^\[' | sed '/ end$/,$d'; }
extends() {
    scenario "$1" "${@:2:$#-2}" && log >"$scratch/before" &&
        scenario "$@" && log >"$scratch/after" &&
        [ "$(wc -l <"$scratch/before")" -gt 20 ] &&
        head -n "$(wc -l <"$scratch/before")" "$scratch/after" | diff - "$scratch/before"
}
while read -r step; do
    holds "$step leaves the past alone" \
        extends "$members" "${led[@]}" 'offer, "command": "x"' "$step"
done <<'T'
link, "from": 0, "to": 1, "state": "held"
partition, "with": [0]
heal
wait, "ms": 100
time_out, "server": 1
deliver, "from": 0, "to": 1
lose, "from": 0, "to": 1
copy, "from": 0, "to": 1
offer, "command": "y", "voters": [0, 1]
expect, "what": "a commit", "ms": 100
transfer, "to": 1
read_index
settle
change, "server": 0, "voters": [0, 1], "command": "y"
elect, "server": 1, "with": [2]
crash, "server": 0
crash_at, "server": 0, "point": "after save", "nth": 1
restart, "server": 0
snapshot, "server": 0
T
timed=('cut, "server": 0, "at_ns": 1000000000' 'crash, "server": 1, "at_ns": 9000000000')
scenario "$three, \"drops\": true" "${timed[@]}" && log | grep '^\[ *[0-8]\..* net ' >"$scratch/before"
scenario "$three, \"drops\": true" "${timed[@]}" \
    'drop, "from": 0, "to": 1, "message": "request", "at_ns": 9500000000'
holds "a drop leaves the past alone" diff "$scratch/before" <(log | grep '^\[ *[0-8]\..* net ')

# ---- Optional functions ------------------------------------------------------

scenario "$three, \"voters\": [0, 1, 2]" "${led[@]}" read_index
shows 3 'does not define raft_read' run "$file" --impl build/plain/raft.so
scenario "$members" "${led[@]}" read_index
shows 3 'does not define raft_change' run "$file" --impl build/plain/raft.so
shows 0 '^1 passed' run "$file" --verify
scenario "$members" "${led[@]}" 'partition, "with": [0]' read_index
shows 0 '^1 passed, 0 failed$' run "$file" --judge # the read never returns

# ---- Wrong files -------------------------------------------------------------

refused() {
    scenario "$2" 'wait, "ms": 1' "$3"
    rejects "^raftlab: .*/s.json:$1" run "$file"
}
refused '3: .*there is no server 4' "$members" 'offer, "command": "x", "voters": [0, 4]'
refused '3: .*at least one voter' "$members" 'offer, "command": "x", "voters": []'
refused '1: voters: must name at least one' '"servers": 3, "voters": []' heal
refused '1: .*at most 8 servers' '"servers": 9, "voters": [0]' heal
refused '3: .*both a voter and a learner' "$members" \
    'offer, "command": "x", "voters": [0], "learners": [0]'
refused '3: .*needs the first voters' "$three" 'transfer, "to": 1'
refused '3: .*must differ' "$three" 'link, "from": 1, "to": 1, "state": "cut"'
refused '3: .*"open", "cut", "held"' "$three" 'link, "from": 0, "to": 1, "state": "down"'
facts_end
