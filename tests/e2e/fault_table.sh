#!/usr/bin/env bash
# Each lab's grade plays every fault that its text allows (tester/cluster/rounds/README.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
table=tools/docs/faults.py

holds 'every fault takes effect in every lab, or has a reason' $table

# edited <jq filter>: the check of one lab, with other reasons.
edited() {
    jq "$1" tests/data/fault_reasons.json >"$scratch/reasons.json" &&
        $table --reasons "$scratch/reasons.json" kvsrv
}
expect 1 "^kvsrv: 'crash' took no effect" edited 'map(.faults -= ["crash"])'
expect 1 "^kvsrv: 'lost message' has a reason" edited 'map(.faults += ["lost message"])'
expect 1 '^kvsrv: neither its text' edited 'map(.words += " on Sundays")'

thorough || facts_exit
holds 'no run contradicts a reason' $table --seeds "$EFFORT"
facts_end
