#!/usr/bin/env bash
# needs: kit
#
# Every command that runs a solution names the code that ran, layer by layer, and so does
# every report. If only the reference ran beside a solution, the last rows give a command
# which, pasted into a shell, runs that solution.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC CFLAGS SEED SEEDS ARGS V
export XDG_CACHE_HOME=$scratch/cache
root=$PWD
raft=TestInitialElection2A service=TestBasic3A

# Every path needs quotes.
home="$scratch/Ada's labs"
mkdir -p "$home/bin" && ln -s "$lab" "$home/bin/raftlab" && lab=$home/bin/raftlab
cd "$home" || exit 2

# typed <command...>: runs it on 80 columns. A cluster is told to quit.
typed() {
    local serve=()
    [[ $* != *' play'* ]] || serve=(until_served)
    COLUMNS=80 "${serve[@]}" "$@" >"$out" 2>&1 <<<quit
    status=$?
}

# names <regular expression>: the last command has named this code.
names() { has "(^|; )code: $1\$"; }

# pasted: runs the command that the last one has suggested, with all of its rows.
pasted() {
    local command
    command=$(awk 'sub(/^To run your code: ?/, "") { on = 1 } on { print; if (!/\\$/) exit }' "$out")
    fact "it suggests ${command//$scratch/}" $((${#command} == 0))
    typed sh -c "$command"
}

# leads_to_own <arguments of raftlab...>: they run the reference, and their advice does not.
leads_to_own() {
    typed "$lab" "$@"
    names 'the reference.*'
    pasted
    names '.*(folder|submission|\.[cC]|\.so|src).*'
    has_no 'nothing in .* was tested|To run your code'
}

# ---- Each command of the table ----------------------------------------------------

"$lab" new mine >/dev/null && cd mine || exit 2
cp "$root/examples/raft/raft.c" raft.c

declare -A runs=(
    [play]=''
    [next]='--seeds 1'
    [test]="$raft --json test.json --tape run.tape"
    [cluster]='--dir data'
    [replay]="$raft --seed 1"
    [shrink]="$raft --seed 1"
    [why]="$raft --seed 1"
    [debug]="$raft --seed 1"
    [grade]="$raft --seeds 1"
    [selftest]="$raft --seeds 1"
    [run]='--drop 20%'
    [search]='--depth 1'
    [sweep]="$raft -o ../swept"
    [bench]='traft --seeds 2'
)
slow='next selftest bench debug'
further_down='view merge hunt batch term appeal'
# "mutants" runs only the patches that it names, and "build" only loads.
runs_no_solution='labs new list flags explain handout autograder rubric build gather similar
    mutants lincheck datadriven doctor version help'

reached=0
for command in $(sed -nE 's/^(COMMAND|COMMAND_AS|STAFF)\((\w+).*/\2/p' "$root/tester/cli/commands.def" | xargs); do
    reached=$((reached + 1))
    if grep -qw "$command" <<<"$runs_no_solution"; then
        shows 0 '^usage' "$command" --help
        has_no '^  --impl'
    elif [[ ! -v runs[$command] ]]; then
        grep -qw "$command" <<<"$further_down"
        fact "this script says whether $command runs a solution" $?
    elif thorough || ! grep -qw "$command" <<<"$slow"; then
        [ "$command" != debug ] || needs gdb || continue
        read -r -a arguments <<<"${runs[$command]}"
        leads_to_own "$command" "${arguments[@]}"
    fi
done
counted commands $reached "$(grep -v '^GROUP' "$root/tester/cli/commands.def" | grep -c '^[A-Z]')"

json_has test.json '.code_ran | .raft == "own" and .service == "none"'
shows 0 '^code: the Raft in this folder$' view run.tape
holds 'the picture names it' grep -qF '"code_ran":"the Raft in this folder"' run.html
"$lab" view run.tape --format json | head -n 1 >head.json
json_has head.json '.code_ran == "the Raft in this folder"'
shows 0 '^code: the reference Raft$' merge ../swept
json_has ../swept/report.json '.results[0].code_ran.raft == "reference"'
json_has ../swept-mine/report.json '.results[0].code_ran.raft == "own"'

# The advice is in sight, and scripts still find the counts in the last line.
typed "$lab" grade $raft --seeds 1
ending=$(tail -n 6 "$out")
[[ $ending == *'code: the reference Raft'*'To run your code'*$'\n1 passed, 0 failed' ]]
fact 'the last rows of a grade name the reference' $?

# ---- Each layer, from each side ---------------------------------------------------

mkdir -p "$home/plain" && cd "$home/plain" || exit 2
mkdir both && cp "$root/examples/raft/raft.c" both && cp "$root/course/labs/kvraft/kvraft.c" both
echo 'int edited;' >>both/kvraft.c && echo 'int changed;' >>both/raft.c
"$lab" build both/raft.c -o r.so >/dev/null && "$lab" build both/kvraft.c -o kv.so >/dev/null &&
    "$lab" build both -o both.so >/dev/null && cp "$root/build/plain/raft.so" same.so || exit 2

while read -r impl test from_raft from_service text; do
    typed "$lab" test "$test" --impl "$PWD/$impl" --time-limit 2 --json r.json
    names "$text"
    has_no 'To run your code'
    json_has r.json ".code_ran | [.raft, .service, .text] == [\"$from_raft\", \"$from_service\", \"$text\"]"
done <<EOF
r.so    $raft               own       none      r.so
r.so    $service            own       reference the reference service on r.so
r.so    TestUnreliableKVSrv none      reference the reference service; nothing in r.so was tested
kv.so   $raft               reference none      the reference Raft; nothing in kv.so was tested
kv.so   $service            reference own       kv.so on the reference Raft
both.so $raft               own       none      the Raft in both.so
both.so $service            own       own       both.so
same.so $service            reference reference the reference service and Raft
EOF

# A pass of the reference is none of the code that was named.
for command in "test $raft --impl" "replay $raft --seed 1 --impl" "sweep $raft -o left-out"; do
    read -ra words <<<"$command"
    shows 3 'nothing in kv.so was tested' "${words[@]}" ./kv.so
done

# ---- Reports ----------------------------------------------------------------------

# reports_name <folder> <text>
reports_name() {
    local file
    for file in report.json results.json student/{report.json,feedback.txt,junit.xml,results.tap}; do
        holds "$1/$file names $2" grep -qF "$2" "$1/$file"
    done
    grep -raoE ".{0,40}($scratch|$root).{0,40}" "$1/student" "$1/results.json" >"$out"
    fact 'students see no path' $(($? != 1))
}

shows 0 '^code: the reference Raft$' grade $raft --seeds 1 -o ours
reports_name ours 'the reference Raft'
cp r.so 'a<b>.so'
shows 0 '^code: a<b>.so$' grade $raft --seeds 1 -o named --impl "$PWD/a<b>.so"
holds 'a name stays text' python3 -c 'import xml.dom.minidom as m; m.parse("named/student/junit.xml")'
shows 1 '^code: none ran$' grade $raft --seeds 1 --impl kv.so

mkdir -p class/ada && cp both/kvraft.c class/ada
typed "$lab" batch class $service --lab kvraft --seeds 1 -o grades
reports_name grades/reports/ada 'the submission on the reference Raft'
shows 0 '^code: the submission on the reference Raft$' \
    appeal grades/reports/ada/student/case-*.tar --batch grades

"$lab" new --course staff >/dev/null && mkdir staff/uploads/kvraft && cp -R class/ada staff/uploads/kvraft
echo "{\"seeds\": 1, \"parts\": [{\"name\": \"3A\", \"tests\": [{\"test\": \"$service\"}]}]}" >staff/kv.json
jq '.labs = {kvraft: "kv.json"}' staff/course.json >course.new && mv course.new staff/course.json
typed "$lab" term staff
reports_name staff/grades/kvraft/reports/ada 'the submission on the reference Raft'
rm -r staff

typed "$lab" hunt --lab gossip --seeds 1 --junit hunt.xml -o hunted
names 'the reference service'
holds 'so does its JUnit file' grep -qF 'value="the reference service"' hunt.xml

# ---- Folders without a solution ---------------------------------------------------

mkdir "$home/other" && cd "$home/other" || exit 2
echo 'int main(void) { return !raft_make(0); }' >raft.c
touch Makefile compile_flags.txt && mkfifo pipe.c && ln -s nowhere gone.c
for folder in "$home/other" "$root" "$root/raft" "$root/course/labs/raft" "$root/examples/vr"; do
    cd "$folder" || exit 2
    shows 0 '^code: the reference Raft$' test $raft
    has_no 'To run your code'
done

# ---- Folders with one -------------------------------------------------------------

enter() { mkdir -p "$home/$1" && cd "$home/$1" || exit 2; }

enter one && cp "$root/examples/raft/raft.c" "./-Ada's \$raft.c"
leads_to_own test $raft
leads_to_own test $raft --impl ../plain/kv.so

thorough || facts_exit

enter windows && sed 's/$/\r/' "$root/examples/raft/raft.c" | iconv -t UTF-16 >Raft.C
leads_to_own test $raft
enter project && cp -R "$root/tests/zoo/actor" src && mkdir include && mv src/*.h include
leads_to_own test $raft
enter plain/both
leads_to_own test $service --time-limit 2
enter plain/class/ada
leads_to_own test $raft

enter cxx && "$lab" new --c++ . >/dev/null
leads_to_own grade $raft --seeds 1

enter protocol && "$lab" new --protocol . >/dev/null
RAFTLAB=$lab SEEDS=1 leads_to_own test $raft

# The untouched skeleton of each lab, among those of all others.
enter course && "$lab" new . >/dev/null
mapfile -t labs < <("$lab" labs | cut -d ' ' -f 1 | grep -vx raft)
for name in "${labs[@]}"; do
    [ -d "$name" ] || "$lab" new --lab "$name" . >/dev/null
done
for name in "${labs[@]}"; do
    enter "course/$name"
    test=$("$lab" rubric --expand --lab "$name" | jq -r '.parts[0].tests[0].test')
    leads_to_own test "$test" --time-limit 2
done
enter course
leads_to_own grade $raft $service --seeds 1

# A handout has no reference, so there is no result to mistake.
"$lab" handout "$home/handout" --labs raft --machines native >"$out" 2>&1
fact 'a handout is written' $?
enter handout/raft
for command in test grade; do
    expect 2 'type: make test$' ../raftlab/raftlab $command $raft
done
typed make test TEST=$raft SEEDS=1
has "^fail +$raft"
has_no '^code: '
typed make replay
names 'lab\.so'

facts_end
