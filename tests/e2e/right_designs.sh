#!/usr/bin/env bash
# needs: pulling.so raftcore-queued.so
#
# A sample of make designs. In each lab, one correct design earns all points of a
# judged grade at one seed. It is the reference only if the lab has no other.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

designs=({0-warmup,raft,fullraft,kvraft,kvraft1,kvsrv,kvsrv1,shard,shardkv1}-stage)
for name in $(tools/manifest.sh labapi); do
    patches=("course/labs/$name"/mutants/right/*.patch)
    [ -e "${patches[0]}" ] || patches=(reference)
    designs+=("$name-$(basename "${patches[0]}" .patch)")
done
pattern=$(IFS='|' && echo "^(${designs[*]})\$")

# The grades stay there for whoever reads a failure, but none may count for a later run.
export DESIGNS_OUT=build/check/right_designs.grades
rm -rf $DESIGNS_OUT
JOBS=1 ARGS='--seeds 1' tally tests/support/designs.sh 1 "$pattern"

rubrics=(course/labs/*/rubric.json)
counted labs "$(grep -cE '^(not )?ok ' "$out")" ${#rubrics[@]}
facts_end
