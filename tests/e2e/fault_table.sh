#!/usr/bin/env bash
# Each lab's grade plays every fault that its text allows (tester/cluster/rounds/README.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
table=tools/docs/faults.py

# The table plays runs until each fault has occurred. More effort adds runs that might contradict a reason.
holds 'every fault takes effect in every lab, or has a reason that no run contradicts' $table --seeds $((EFFORT - 1))

# edited <jq filter>: the check of one lab, with other reasons.
edited() {
    jq "$1" tests/data/fault_reasons.json >"$scratch/reasons.json" &&
        $table --reasons "$scratch/reasons.json" kvsrv
}
expect 1 "^kvsrv: 'crash' took no effect" edited 'map(.faults -= ["crash"])'
expect 1 "^kvsrv: 'lost message' has a reason" edited 'map(.faults += ["lost message"])'
expect 1 '^kvsrv: neither its text' edited 'map(.words += " on Sundays")'
facts_end
