#!/usr/bin/env bash
# needs: kit
#
# Sources, headers and grades in a folder that Docker Desktop shares with a container. There
# are no namespaces, and a Landlock rule for such a file grants nothing.
# Usage: tests/e2e/shared_folder.sh [HANDOUT]
# Without an argument, shared_folder.c imitates that. With one, the checkout and this new
# handout of Raft's part 2A are really shared: tools/platforms/9p.sh.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
root=$PWD
real=${1:-}
good=$root/examples/raft/raft.c
terms=(TestInitialElection2A --seeds 1)

cage_has landlock || { skip 'a shared folder' 'no Landlock' && facts_exit; }

# desktop <command...>: runs it where the current folder is shared.
desktop() {
    if [ -n "$real" ]; then
        "$@"
    else
        "$root/tests/support/lacking.sh" --shared . "$@"
    fi
}

# ---- The labs' headers are shared ----

mkdir "$scratch/class" && cp "$good" "$scratch/class/one.c"
holds 'a class is graded' desktop "$lab" batch "$scratch/class" "${terms[@]}" --out "$scratch/grades"
expect 0 '^one,graded,5,5,' cat "$scratch/grades/grades.csv"
json_has "$scratch/grades/reports/one/report.json" \
    '[.cage[] | select(.part | IN("landlock", "bubblewrap")).stands] == [true, false]'

# The folder of the copy must not be shared. This also shows that the imitation works.
if [ -z "$real" ]; then
    mkdir "$scratch/tmp"
    shared_tmp=(env TMPDIR="$scratch/tmp" tests/support/lacking.sh --shared "$scratch/tmp" "$lab")
    expect 2 TMPDIR "${shared_tmp[@]}" build "$good" -o "$scratch/none.so"
fi

if [ -z "$real" ]; then
    expect 1 '^missing +build .*TMPDIR' "${shared_tmp[@]}" doctor --cage=weak
    has '^untried +c\+\+'
    has_no 'apt-get install (g\+\+|bubblewrap)'
fi

# ---- A student's handout is shared ----

handout=${real:-$scratch/handout}
[ -n "$real" ] || holds 'a handout is written' "$lab" handout "$handout" --labs raft --tests 2A --machines native
cd "$handout" || exit 2
cp "$good" raft/raft.c

expect 0 '^ok +build' desktop make -s doctor
has '^ok +handin'
has '^ok +play'
has '^lacking +mount-namespace'
has_no 'apt-get install bubblewrap|seccomp=unconfined'

holds 'make handin' desktop make -s -C raft handin
holds 'the zip compiles and loads in the cage' \
    desktop raftlab/raftlab build raft/handin/raft.zip --load -o raft/build/zipped.so
holds 'the tests run from the sources' desktop raftlab/raftlab test "${terms[@]}" --impl raft/raft.c

# plays: starts the playground, and leaves its answer to one run in $scratch/answer.
plays() (
    set -m
    : >"$scratch/serving" # the job may open it late, and it holds the previous address
    desktop make -s -C raft play >"$scratch/serving" 2>&1 &
    group=$!
    trap 'kill -- -$group && wait' EXIT
    eventually grep -q -e '^http://' -e 'make.*\*\*\*' "$scratch/serving"
    cat "$scratch/serving"

    IFS=/: read -r _ _ _ host port token < <(grep '^http://' "$scratch/serving") || exit
    run='{"format": "raftlab-scenario/1", "title": "t", "servers": 3,
          "steps": [{"do": "wait", "ms": 100}]}'
    exec 3<>"/dev/tcp/$host/$port" || exit
    printf 'POST /%s/run HTTP/1.0\r\nHost: %s\r\nContent-Length: %d\r\n\r\n%s' \
        "${token%/}" "$host:$port" ${#run} "$run" >&3
    sed '1,/^\r$/d' <&3 | tee "$scratch/answer"
)
holds 'the playground answers' plays
json_has "$scratch/answer" '.runs[0].verdict == "pass"'

# After an edit, it does not play what was handed in, nor the copy that 0.6 left.
mkdir -p raft/build/handin/raft && cp "$good" raft/build/handin/raft
sed -i '1i #error edited' raft/raft.c
plays >"$out" 2>&1
has 'raft\.c:1:.*edited'
has_no '"verdict": ?"pass"'

# The cage still keeps a source from the files around it.
echo 'char tell_nobody[] = "tell_nobody";' >secret.h
printf '__asm__(".incbin \\"%s\\"");\n' "$PWD/secret.h" >thief.c
expect 1 'secret\.h' desktop raftlab/raftlab build thief.c -o thief.so

# ---- The staff's folder is shared ----

mkdir class && cp "$good" class/one.c && echo 'not C' >class/two.c
holds 'a class is graded' desktop "$lab" batch class "${terms[@]}" --out grades
expect 0 '^one,graded,5,5,' cat grades/grades.csv
has '^two,does not compile,0,5,'
expect 1 '^ok +one$' desktop "$lab" batch class "${terms[@]}" --check
facts_end
