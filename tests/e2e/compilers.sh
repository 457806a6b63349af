#!/usr/bin/env bash
# needs: kit deps-clang
#
# If a student's compiler differs from the grader's, that either costs nothing, or both the student
# and the staff are told. An autograder says where it can run.
#
# Laws:
# - The mistakes of which gcc 12 only warns compile under every grader.
# - If a hand-in fails with another compiler than its student's, the staff are told both, in every repetition
#   of the batch.
# - A handout's container has the grader's compiler, or the staff are warned.
# - An autograder that is written fits Classroom 50, and names an image whose glibc will do.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset CC CXX MAKEFLAGS MAKELEVEL
top=$PWD
solution=$top/examples/raft/raft.c
one=TestInitialElection2A
cd "$scratch" || exit 2

own=$("$lab" flags --compiler)
expect 0 "^(gcc|clang) $(cc -dumpversion | cut -d. -f1)$" echo "$own"
CC=absent rejects "CC='absent'" flags --compiler

# ---- What gcc 12 only warns of ----

cat >sloppy.c <<'END'
void *pointer(int number) { return number; }
void *no_value(void *arg) { if (!arg) return; return arg; }
void value(void) { return 1; }
char *unqualified(const char *text) { return text; }
static counter;
END
echo 'int narrow(long wide) { register int all[] = {wide}; return all[0]; }' >sloppy.cpp
echo 'int call(void) { return undeclared(); }' >undeclared.c
echo 'long *other(short *pointer) { return pointer; }' >other.c

check_leniency() {
    shows 0 'warning: ' build sloppy.c -o x.so --std "$1"
    shows 0 'warning: ' build sloppy.cpp -o x.so --std "$1"
    shows 1 'error: .*implicit-function-declaration' build undeclared.c -o x.so --std "$1"
    shows 1 'error: .*incompatible-pointer-types' build other.c -o x.so --std "$1"
}
check_leniency c23
check_leniency c11
CC=clang CXX=clang++ check_leniency c11

# ---- The staff's remarks ----

# upload <student> <source> <notes...>
upload() {
    local note
    mkdir -p "class/$1" && cp "$2" "class/$1/raft.c"
    for note in "${@:3}"; do
        : >"class/$1/compiled-with-${note/ /-}.txt"
    done
}
upload differs other.c 'gcc 99'
upload same other.c "$own"
upload passes "$solution" 'gcc 99'
upload unclear other.c 'gcc 98' 'gcc 99'
upload forged other.c 'cmd 1' 'gcc 0' 'gcc 1234' 'gcc 99.txt'

batch=(batch class "$one" --seeds 1)
for round in first repeated rescored; do
    [ $round != rescored ] || : >class/differs/notes.txt
    holds "the $round batch" "$lab" "${batch[@]}" --out grades
    has "^for the staff: differs .*$own.*gcc 99"
    expect 0 '^1$' grep -c 'make handin' grades/grades.csv
done
json_has grades/reports/passes/report.json \
    '.score == 5 and (.intake | .student_compiler == "gcc 99" and .left_out == []) and (has("uncaged") | not)'

rm -r class && upload passes "$solution"
expect 0 'warning: .*no cage' "$top/tests/support/lacking.sh" landlock,namespaces "$lab" "${batch[@]}" --cage=weak --out weak
json_has weak/reports/passes/report.json '.score == 5 and .uncaged'

# ---- The course ----

mkdir staff
course() { echo "{\"format\": \"raftlab-course/1\", \"compiler\": $1, \"labs\": {\"raft\": {}}}" >staff/course.json; }
for wrong in 12 null '""' '"gcc"' '"gcc 12.2"' '"g++ 12"' '"gcc -1"' '"gcc 99999999999999999999"'; do
    course "$wrong"
    rejects '\.compiler: ' rubric --course staff
done

thorough || facts_exit

# This readelf says that raftlab was built on a system with the glibc in $GLIBC.
mkdir tools
cat >tools/readelf <<END
#!/bin/sh
[ "\$1" = -V ] || exec $(command -v readelf) "\$@"
echo "Name: GLIBC_\$GLIBC Flags: none"
END
chmod +x tools/readelf

# write <glibc> <handout or autograder> <options...>
write() { rm -rf made && PATH=$PWD/tools:$PATH GLIBC=$1 "$lab" "$2" made --tests $one "${@:3}"; }

course '"gcc 11"'
holds 'a handout for gcc 11' write 2.34 handout --course staff --machines native
has_no 'Warning: the grader'
expect 0 '^FROM .*ubuntu:22.04 AS labs$' cat made/.devcontainer/Dockerfile
expect 0 'Warning: .*gcc 11.*gcc 14' write 2.38 handout --course staff --machines native
expect 0 '^FROM .*debian:13-slim AS labs$' cat made/.devcontainer/Dockerfile

CC=gcc holds 'a handout without a course' write 2.34 handout --rubrics built-in --labs raft --machines native --std c11
cp "$solution" made/raft
expect 0 '^Hand in' make -s -C made/raft handin CC=gcc
has_no Warning
printf '#ifndef __clang__\n#error\n#endif\n' >>made/raft/raft.c
expect 0 '^Warning: .*clang [0-9]+.*gcc [0-9]+' make -s -C made/raft handin CC=clang
cp made/raft/handin/raft.zip class/ada.zip
CC=gcc shows 0 '^for the staff: ada .*gcc [0-9]+.*clang [0-9]+' "${batch[@]}" --rubric built-in --out other

# ---- Autograders ----

# padded <MiB>: writes autograders whose program is larger by that much, even when packed.
padded() {
    head -c "$1M" /dev/urandom >noise
    printf '.section .noise,"R"\n.incbin "noise"\n' | cc -c -Wa,--noexecstack -xassembler -o noise.o - || return
    CC="cc -Wl,$PWD/noise.o" write 2.34 autograder --rubrics built-in
}

course '"gcc 12"'
expect 0 'Gradescope, choose Ubuntu 24.04' write 2.38 autograder --course staff
has '^Warning: .*no Ubuntu after 22.04'
has '^Warning: .*gcc 12'
json_has made/classroom50.json '.runtime["runs-on"] == "ubuntu-24.04"'
expect 0 'Gradescope, choose Ubuntu 26.04' write 2.41 autograder --rubrics built-in
json_has made/classroom50.json '.runtime["runs-on"] == "ubuntu-26.04"'
expect 2 'glibc 2.100' write 2.100 autograder --rubrics built-in

expect 0 'debug information' padded 5
has 'Gradescope, choose Ubuntu 22.04'
holds 'the bundle fits' test "$(tar -czf - -C made/classroom50 . | wc -c)" -le $((10 << 20))
holds 'and still grades' env -C class/passes python3 "$PWD/made/classroom50/autograder.py"
json_has class/passes/result.json '.score == 5'
expect 2 'at most 10 MiB' padded 10
holds 'nothing is written' test ! -e made
facts_end
