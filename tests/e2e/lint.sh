#!/usr/bin/env bash
# needs: deps-format
# needs: deps-lint
#
# tools/lint/lint.sh finds what it is there for: plants one violation of each rule
# and looks for its report; then the same files without them are clean.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
lint=$PWD/tools/lint/lint.sh
. tests/support/facts.sh

# tree <path> <text> ...: a tree with these files.
tree() {
    rm -rf "$scratch/tree"
    mkdir -p "$scratch/tree"
    cp .clang-format "$scratch/tree/"
    while [ $# -ge 2 ]; do
        mkdir -p "$scratch/tree/$(dirname "$1")"
        printf '%s\n' "$2" >"$scratch/tree/$1"
        shift 2
    done
}

# plant <path> <expected report> <text of the file> [<path> <text> ...]: in a
# tree with these files. An empty report: it is clean.
plant() {
    tree "$1" "${@:3}"
    local said
    said=$("$lint" "$scratch/tree" 2>&1)
    local status=$?
    [[ $status == $((${#2} > 0)) && $said == *"$2"* ]]
    fact "$1: ${2:-clean}" $? "$said"
}

head='/* x.c - a file. */'
long=$(printf '    x++;\n%.0s' {1..71})
mark=TO
mark+=DO
path=/ho
path+=me/somebody

plant base/x.c '' "$head
#include \"base/bytes.h\"
int x;"
plant base/x.c 'include: base/ may not include sim/sim.h' "$head
#include \"sim/sim.h\""
plant labrpc/x.c 'include: sim/sched.h is internal to sim/' "$head
#include \"sim/sched.h\""
thorough || facts_exit
plant sim/x.c '' "$head
#include \"sim/image/elf.h\"
#include \"sim/race/race.h\"
#include \"sim/real/libc.h\"
#include \"sim/real/mode.h\"
#include \"sim/sched.h\""
plant sim/x.c 'include: sim/ may not include sim/calls/mutex.h' "$head
#include \"sim/calls/mutex.h\""
plant sim/x.c 'include: sim/ may not include sim/race/state.h' "$head
#include \"sim/race/state.h\""
plant sim/image/x.c 'include: sim/image/ may not include sim/sim.h' "$head
#include \"sim/sim.h\""
plant sim/real/x.c 'include: sim/real/ may not include sim/race/race.h' "$head
#include \"sim/race/race.h\""
plant sim/calls/x.c '' "$head
#include \"sim/calls/mutex.h\"
#include \"sim/race/race.h\"
#include \"sim/sched.h\""
plant raft/x.c 'include: raft/ may not include sim/sim.h' "$head
#include \"sim/sim.h\""
plant raft/x.c 'include: raft/ sees lab headers only' "$head
#include \"raftapi/service.h\""
plant tester/cli/x.c '' "$head
#include \"tester/cluster/harness/cluster.h\"
#include \"tester/labs/registry.h\"
#include \"tester/run/setup/options.h\""
plant tester/cli/x.c 'include: tester/cli/ may not include tester/labs/strict.h' \
    "$head
#include \"tester/labs/strict.h\""
plant tester/grade/x.c 'include: tester/grade/ may not include tester/cli/' "$head
#include \"tester/cli/cmd.h\""
plant tests/x.c 'include: tests/ may not include tester/cli/' "$head
#include \"tester/cli/cmd.h\""
plant tester/novel/x.c 'layer: tester/novel/ has no row' "$head"
plant tester/cluster/harness/x.c 'include: tester/cluster/harness/ may not include tester/run/process/' \
    "$head
#include \"tester/run/process/runner.h\""
plant tester/labs/x.c 'include: tester/labs/ may not include tester/run/process/' "$head
#include \"tester/run/process/runner.h\""
# Within a layer, a folder may use the next one, but not the other way round.
while read -r upper lower; do
    plant "tester/$upper/x.c" '' "$head
#include \"tester/$lower/x.h\""
    plant "tester/$lower/x.c" "include: tester/$lower/ may not include tester/$upper/x.h" "$head
#include \"tester/$upper/x.h\""
done <<'T'
grade/class grade/similar
grade/similar grade
suite/sweep suite
debug/shrink debug/diagnose
run/report run/setup
cluster/harness cluster/oracle
T
plant sim/heap/x.c 'include: sim/heap/ may not include sim/race/state.h' "$head
#include \"sim/race/state.h\""
plant examples/x.c 'include: examples/ sees lab headers only' "$head
#include \"raftapi/service.h\""
plant raft/x.c 'write it from the root' "$head
#include \"raft.h\""
plant tests/x.c '' "$head
#include \"sim/sched.h\""
plant base/x.c 'base/x.c:4: function-length: 71 lines' "$head
static int x;
void f(void)
{
$long
}"
plant base/x.c '' "$head
static int x;
void f(void)
{
    /* lint: function-length one table, read at a glance */
$long
}"
plant base/x.c 'file-length: 601 lines' "$head
$(printf 'int x;\n%.0s' {1..600})"
plant base/x.c '' "$head
/* lint: file-length one table */
$(printf 'int x;\n%.0s' {1..600})"
plant base/x.c 'base/x.c:5: braces: no braces' "$head
static int x;
void f(void)
{
    if (x)
        x = 1;
}"
plant base/x.c 'base/x.c:7: braces: else without braces' "$head
static int x;
void f(void)
{
    if (x) {
        x = 1;
    } else
        x = 2;
}"
plant base/x.c '' "$head
static int x;
void f(void)
{
    do {
        x++;
    } while (x < 3);
    for (int i = 0; i < (3); i++) {
        x = \")\"[0] == ')' /* if (x) */;
    }
}"
plant base/x.c 'mark: left-over mark' "$head
/* $mark: this */"
plant base/x.c 'machine: path of one machine' "$head
static const char *x = \"$path\";"
plant base/x.c 'blanks: blank at the end' "$head
int x; "
plant base/x.c 'blanks: tab' "$head
int	x;"
plant base/x.c 'head: the first line' 'int x;'
plant base/x.c 'base/x.c: format' "$head
int  x;"
# Another version cannot check the formatting, which is a failure and no skip.
printf '#!/bin/sh\necho clang-format version 19.1.7\n' >"$scratch/clang-format"
chmod +x "$scratch/clang-format"
for formatter in "$scratch"/{clang-format,absent}; do
    CLANG_FORMAT=$formatter plant base/x.c 'is missing or not version 22' "$head"
done
if needs shellcheck; then
    plant tools/x.sh 'SC2086' "#!/bin/sh
echo \$1"
    # A success is remembered, but not once a sourced script has changed.
    # shellcheck disable=SC2016 # the text of a script
    user=$'#!/bin/sh\n. tools/y.sh\necho "$word"' head_sh=$'# shellcheck shell=sh\nexport '
    plant tools/x.sh '' "$user" tools/y.sh "${head_sh}word=a"
    plant tools/x.sh SC2154 "$user" tools/y.sh "${head_sh}other=a"
fi

# ---- Forms of install that are not portable --------------------------------

plant tools/x.sh 'x.sh:3: status: ' $'#!/bin/sh\nfalse\necho "on $(date)" \x24?'
plant tools/x.sh 'x.sh:2: install: -D' $'#!/bin/sh\ninstall -m 644 -D a b/c'
plant tools/x.sh 'x.sh:2: install: /dev/stdin' $'#!/bin/sh\necho a | install -m 644 /dev/stdin b'
plant course/Makefile 'Makefile:3: install: -D' $'all:\n\t@install \\\n\t-TDm644 a b/c'
plant tools/x.mk '' $'# not install -D\nall:\n\tinstall -d b && cc -DX /dev/stdin'

# ---- No code parses our own sentences --------------------------------------

# parses <path> <expected report> <expression in C>
parses() {
    plant "$1" "$2" "$head
int f(struct verdict *verdict)
{
    return $3;
}"
}
parses tester/cli/x.c 'x.c:4: sentence' 'strstr(verdict->what, "within ") != NULL'
parses tester/cli/x.c 'x.c:4: sentence' 'strncmp("at ", verdict[0].cause, 3)'
parses sim/x.c 'x.c:4: sentence' 'text_ends_with(verdict->notes + 1, "ms")'
parses tester/cli/x.c 'x.c:5: sentence' 'strncmp("a text that is so long that it takes up all of this line",
                   verdict->places, 3)'
parses tester/cli/x.c '' 'strstr(verdict->whatever, "x->what,") && strlen(verdict->what)'
parses tests/x.c '' 'strstr(verdict->what, "within ") != NULL'
plant tester/cli/x.c 'x.c:6: sentence' "$head
/* lint: sentence only looks for a repetition */
char *a = strstr(x.what, y.what);
int b;
int c;
char *d = strstr(x.what, y.what);"
plant tester/cli/x.c '' "$head
/* lint: sentence only looks for a repetition */
char *a = strstr(x.what, y.what);"
for script in "run.what?.includes('lost')" '/lost/.test(run.notes)' '/lost/.exec(sentence(event))'; do
    plant tester/debug/view/x.js 'x.js:1: sentence' "$script;"
done
plant tester/debug/view/x.js '' "run.what.split('\\n'); /vote/.test(event.message.method);"

# ---- Citations -------------------------------------------------------------

rules='# Rules

See [this](#51-some), [that](../base/x.c), [its folder](../base/) and §5.1.

## 5 All

- [Some](rules.md#51-some)

### 5.1 Some

(paper §5.4.2, §8) and §5 of this.'

# cite <expected report> <comment after the head>: beside the rules, in a file
# whose head names them.
cite() {
    plant base/x.c "$1" "/* x.c - a file.
 * Layer: base. docs/rules.md §5, §5.1; thesis §4.2.3. Paper: §8. */
/* $2 */" docs/rules.md "$rules"
}

# document <expected report> <text>: in a document beside the rules.
document() {
    plant docs/notes.md "$1" "$2" docs/rules.md "$rules" base/x.c "$head"
}

cite '' '§5.1 (2): see base/x.c, raft/x.c and base/*.c; Figure 8; thesis §3.10'
cite 'base/x.c:3: document: docs/none.md is not there' 'See docs/none.md.'
cite '' $'See docs/rules.md, "5.1\n * Some".'
cite 'base/x.c:3: heading: docs/rules.md has no heading "None"' 'See docs/rules.md, "None".'
cite 'docs/rules.md has no §5.2' 'docs/rules.md §5.2'
cite 'docs/rules.md has no §6' 'docs/rules.md §5 and §6'
cite 'base/x.c:4: section: docs/rules.md has no §5.10' 'By
 * §5.10: so.'
cite 'docs/rules.md has no §9.6' 'As asked (thesis §9.6), §9.6.'
cite 'the paper has no §5.7' 'paper §5.4.2, §5.7'
cite 'the thesis has no §6.6' 'Thesis §6.6: so.'
cite 'base/x.c:3: path: base/none.c is not there' 'See base/none.c.'
for old in 'Specification, section 5.1' 'Specification of raftcore, sections 1.3' \
    'Spec 5.3: so' $'as in the lab\n * document' 'architecture, section 1' \
    '../shared/spec/x' 'Paper: 5.3' 'thesis 4.2'; do
    cite 'forbidden: ' "$old"
done
plant base/x.c 'the paper has no §12.1' '/* x.c - §12.1 */'
plant tools/x.sh 'docs/rules.md has no §7' \
    $'#!/bin/sh\n# docs/rules.md §7' docs/rules.md "$rules"
document '' "# Notes

[Rules](rules.md) §5.1, \`docs/rules.md\` §5. \`[no link](none.md)\`

\`\`\`c
[no link](none.md)
\`\`\`"
document 'docs/notes.md:3: link: none.md leads to docs/none.md' '# Notes

[None](none.md)'
document 'link: docs/rules.md has no heading #52-none' '[None](rules.md#52-none)'
document 'link: ../sim/ leads to sim, which' '[None](../sim/)'
document 'docs/rules.md has no §6' '[Rules](rules.md): §6'
plant docs/rules.md 'docs/rules.md has no §6' '## 5 All

By §6.'

# With --changed: only files that differ from the commit.
tree=$scratch/changed
export NEW_SINCE=HEAD
commit=(-c user.name=x -c user.email=x commit -q -m x)
mkdir -p "$tree/base" && cp -r tools .clang-format "$tree"
for file in committed edited; do
    printf '%s\nint x; \n' "$head" >"$tree/base/$file.c"
done
git -C "$tree" init -q && git -C "$tree" add -A && git -C "$tree" "${commit[@]}"
for file in edited new; do
    printf '%s\nint y; \n' "$head" >"$tree/base/$file.c"
done
said=$("$tree/tools/lint/lint.sh" --changed 2>&1)
[ $? = 1 ] && [[ $said == *base/edited.c:2:*base/new.c:2:* ]] &&
    [[ $said != *committed* ]]
fact "--changed checks only changed files" $? "$said"
[[ $said == *'base/new.c: format'* && $said != *'base/edited.c: format'* ]]
fact "only a new file must be formatted" $? "$said"
expect 1 'cannot tell which files are new' env NEW_SINCE=absent "$tree/tools/lint/lint.sh" --changed

# The usual linters see new files, but neither old nor moved ones.
if needs eslint && needs npm; then
    echo /build >"$tree/.gitignore"
    echo 'let unused;' >"$tree/old.js"
    git -C "$tree" add -A && git -C "$tree" "${commit[@]}" && git -C "$tree" mv old.js moved.js
    holds "a moved file is not new" env -C "$tree" tools/lint/lint_new.sh
    git -C "$tree" "${commit[@]}" && echo 'const rewritten = 1;' >"$tree/moved.js"
    holds "nor is one that was moved and then rewritten" env -C "$tree" NEW_SINCE=HEAD~ tools/lint/lint_new.sh
    echo 'missing();' >"$tree/new.js"
    expect 1 "'missing' is not defined" env -C "$tree" tools/lint/lint_new.sh
    echo 'document.title = "new";' >"$tree/new.js"
    holds "a clean new file passes" env -C "$tree" tools/lint/lint_new.sh

    echo 'const count = 1; count.trim();' >"$tree/moved.js"
    holds "an older script's types are not checked" env -C "$tree" tools/lint/lint_new.sh
    printf '/* global count */\ncount.trim();\n' >"$tree/new.js"
    expect 1 "^new.js.2,7.: .*'trim' does not exist" env -C "$tree" tools/lint/lint_new.sh
    has_no moved.js
    rm "$tree/new.js"
fi

# clang-tidy's success is remembered, but not once a header has changed.
if thorough && needs clang-tidy-22; then
    cp .clang-tidy "$tree" && echo '#define PARTS 2' >"$tree/parts.h"
    printf '#include "parts.h"\nint part(int all) { int parts = PARTS; return all / parts; }\n' >"$tree/part.c"
    holds 'a clean source passes' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh
    echo '#define PARTS 0' >"$tree/parts.h"
    expect 1 'Division by zero' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh
    expect 1 'Division by zero' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh

    echo 'Checks: -*,bugprone-branch-clone' >"$tree/.clang-tidy"
    holds 'it passes with other checks' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh
    cp .clang-tidy "$tree"
    expect 1 'Division by zero' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh

    rm "$tree/part.c" && echo 'def untyped(x): return x' | tee "$tree/one.py" >"$tree/base/two.py"
    expect 1 '^one.py:1: .*no-untyped-def' env -C "$tree" SHELLCHECK=no tools/lint/lint_new.sh
    has '^base/two.py:1: .*no-untyped-def'
fi
remembered() { echo "$1" | XDG_CACHE_HOME=$scratch/cache tools/lint/remember.sh "${@:2}"; }
holds 'a linter passes' remembered same true
holds 'and does not run again on the same input' remembered same false
expect 1 '^found$' remembered other sh -c 'echo found; exit 1'

# A declaration of one's own does not get past the layers.
while read -r upper lower; do
    tree "$upper/x.c" "$head"$'\nint upper;' "$lower/x.c" "$head"$'\nextern int upper;\nint *use = &upper;'
    for folder in "$upper" "$lower"; do
        mkdir -p "$scratch/tree/build/plain/$folder"
        cc -c -o "$scratch/tree/build/plain/$folder/x.o" "$scratch/tree/$folder/x.c"
    done
    expect 1 "$lower/x.o: link: may not use upper" "$lint" "$scratch/tree"
done <<'T'
tester/cli tester/util
tester/run/report tester/run/cage
T

facts_end
