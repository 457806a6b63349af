#!/usr/bin/env bash
# needs: plain-kit mutants/raft/03-*.so
# needs: mutants/raft/02-*.so mutants/raft/06-*.so
# needs: mutants/kv/07-*.so
# needs: plugins/uninitialised.so
# needs: build/demo/partition
#
# Output shown in documents is what the commands print now, and tools/docs/docs.sh
# finds it out when it is not. A reader can follow the examples (tools/docs/examples.py).
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# judge <what> <status of the check> <text in what it says> <text of a document>
judge() {
    local said status
    printf '%s\n' "$4" >"$scratch/document.md"
    said=$(tools/docs/docs.sh --check "$scratch/document.md")
    status=$?
    [ $status = "$2" ] && [[ $said == *"$3"* ]]
    fact "$1" $? "$said"
}

fence=$'\x60\x60\x60'
# block <command> <output shown>
block() {
    printf '%s\n' "<!-- docs: $1 -->" "${fence}console" "\$ $1" "$2" "$fence" \
        '<!-- docs: end -->'
}

judge 'fresh output passes' 0 '1 passed, 0 failed' "$(block 'echo one' one)"
judge 'stale output is named' 1 'document.md:1: stale: run make docs' \
    "$(block 'echo one' two)"
judge 'real times do not count' 0 '1 passed' "$(block \
    'echo "pass     TestX2A   3.532 s  0.002 s     3"' \
    'pass     TestX2A   3.532 s  0.017 s     3')"
judge 'virtual times do' 1 'stale' "$(block \
    'echo "pass     TestX2A   3.532 s  0.002 s     3"' \
    'pass     TestX2A   3.533 s  0.002 s     3')"
judge 'a command that is wrong' 1 'status 2 of: ./raftlab nonsense' \
    "$(block './raftlab nonsense' '')"
judge 'a block without an end' 1 'no end of this block' '<!-- docs: echo one -->'
judge 'a misspelled block' 1 "document.md:1: write '<!-- docs: COMMAND" '<!--docs: echo one -->'
judge 'an end without a block' 1 'document.md:2: write' $'text\n<!-- docs: end -->'

# fenced <language> <text> <command...>
fenced() {
    printf '<!-- docs: %s -->\n' "${@:3}"
    printf '%s\n' "$fence$1" "$2" "$fence" '<!-- docs: end -->'
}

judge 'numbers of lines count' 1 'stale' "$(block 'echo raft.c:191' raft.c:192)"
judge 'each gap is marked' 0 '1 passed' "$(fenced console $'$ seq 6\n...\n2\n3\n...\n5\n...' 'seq 6 => grep "[235]"')"
judge 'a gap without a mark is stale' 1 '> ...' "$(fenced console $'$ seq 2\n2' 'seq 2 => tail -n 1')"
judge 'no command seems silent' 1 '> ...' "$(fenced console '$ seq 2' 'seq 2 => :')"
judge 'a repeated line opens no gap' 0 '1 passed' \
    "$(fenced console $'$ seq 2; seq 3\n...\n2\n3' 'seq 2; seq 3 => tail -n 2')"
for filter in 'cut -c 1' 'sed "s/^/ /"' 'sed s/$/.0/' tac 'sed p'; do
    judge "the filter $filter is refused" 1 'was not printed' "$(fenced console '' "seq 10 11 => $filter")"
done
expect 1 'was not printed' tools/docs/docs.sh "$scratch/document.md"
expect 1 'was not printed' tools/docs/docs.sh "$scratch/document.md" # although nothing is left to write
judge 'a path stays absolute' 0 '1 passed' "$(block 'realpath examples' /path/to/raftlab/examples)"

hidden=$(fenced text one 'echo one | tee file' 'cat file')
judge 'commands may be shown before their block' 0 '1 passed' \
    $'    echo one | tee file   # first\nThen type `cat file`.\n'"$hidden"
judge 'a hidden command is refused' 1 'not show the command: echo one' $'    cat file\n'"$hidden"
judge 'and so is one that differs' 1 'not show the command: cat file' $'    echo one | tee file\n    cat file -n\n'"$hidden"
judge 'a generator is free' 0 '1 passed' "$(fenced c two 'echo one => sed s/one/two/')"
judge 'but no example sees its files' 1 'No such file' "$(fenced c one 'echo one | tee file' && block 'cat file' one)"
saved=$(fenced json '{}' '> a.json' && block 'cat a.json' '{}')
judge 'a fence can be saved as a file' 0 '2 passed' $'Write `a.json`:\n'"$saved"
judge 'which the page must name' 1 'not name the file: a.json' "$saved"
judge 'cd lasts' 0 '2 passed' "$(block 'mkdir a && cd a && echo in' in && block pwd /path/to/raftlab/a)"
judge 'a test may fail under make' 0 '1 passed' \
    "$(block "echo 'a:; @exit 1' >a.mk && make -f a.mk" 'make: *** [a.mk:1: a] Error 1')"

# examples <lines of a document...>
examples() {
    printf '%s\n' "$@" >"$scratch/page.md"
    tools/docs/examples.py "$scratch/page.md"
}

mutant=build/plain/mutants/raft/03-commits-one-replica-short.so
use='./raftlab test --impl build/plain/mutants/raft/03-*.so'
include='<!-- docs: sed -n 1p base/version.h -->'
holds 'included code has a fence, and files are built before their use' examples \
    "$include" "${fence}c" "$fence" '    ./raftlab test --impl build/plain/raft.so' \
    "    make $mutant" "    $use" '    make fast && build/fast/raftlab list'
expect 1 'page.md:2: base/version.h is included without a fence' examples "$include" ''
expect 1 'page.md:2: no step before this builds .*/03-' examples \
    '    make check check-docs' "    $use" "${fence}console" "\$ $use" "$fence" "Run \`$use\`." \
    '    build/fast/raftlab list' '    make build/plain/nothing.so' "    make $mutant"
has 'page.md:4: no step'
has 'page.md:6: no step'
has 'page.md:7: no step before this builds build/fast/raftlab'
has 'page.md:8: make has no rule for build/plain/nothing.so'
holds 'a reader can follow the examples of all documents' tools/docs/examples.py

# The target itself, so this renews stale documents in the checkout.
sums() { find . -path ./build -prune -o -name '*.md' -print0 | sort -z | xargs -0 cksum; }
sums >"$scratch/before"
needs gdb 'the blocks that show gdb'
holds 'make docs succeeds' make -s -o deps -o deps-check -o raftlab -o plain-kit docs
holds 'and has nothing to renew; if it had, commit the result' diff "$scratch/before" <(sums)
facts_end
