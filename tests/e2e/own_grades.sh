#!/usr/bin/env bash
# needs: plain-kit
#
# In labs on labapi/, servers that share memory are listed, and the safety cap cannot get lost.
# shellcheck disable=SC1112 # the curly apostrophes are expected output
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC SEEDS
export XDG_CACHE_HOME=$scratch/cache LC_ALL=C
root=$PWD cases=$PWD/tests/data/abd
cd "$scratch" || exit 2

# ---- Servers that share memory ----

peers=(grade peers --lab paxos --seeds 1)
listed='check whether its servers share memory: in TestPaxosMemory, the test gave 50000 bytes to one server'
shows 0 "^for the instructor: $listed" "${peers[@]}" --impl "$cases/shared/paxos.c" --out one
json_has one/report.json '.score == .max_score and .provisional == null and .unexplained_value.bytes_received < 10'
expect 1 ':0$' grep -rcE 'share memory|unexplained' one/student
shows 0 '^part peers +55 of' "${peers[@]}"
has_no 'share memory'

mkdir -p class/{shared,packed}
cp "$cases/shared/paxos.c" class/shared
sed 's/\.value = bytes_copy(value)/.value = repacked(value, 7, 8)/
     s/bytes_copy(instance->decision)/repacked(instance->decision, 8, 7)/
     s/{message->seq, message->value}/{message->seq, repacked(message->value, 8, 7)}/
     s/call_Learned(.*;/& bytes_free(\&slot.value);/' \
    "$cases/extra/packed.inc" "$root/course/labs/paxos/solution/paxos.c" >class/packed/paxos.c
counted 'places to encode' "$(grep -c 'repacked(.*[78])' class/packed/paxos.c)" 3
for outcome in '2 graded' '0 graded, 2 kept'; do
    shows 0 "^$outcome" batch class --lab paxos --seeds 1 --out grades
    has "^for the staff: shared: $listed"
    has_no 'for the staff: packed'
done
json_has grades/reports/packed/report.json '.score == 55'
for name in $(cd "$root" && tools/manifest.sh labapi); do
    shows 0 '^total +100 of 100' grade --lab "$name" --seeds 1
    has_no 'share memory'
done

# ---- The safety cap, in a lab whose files were saved on Windows ----

cp -R "$cases/course" c
abd=c/labs/abd course=(--course c --lab abd)
jq -s '(.[0] | {cap_crashes, cap_unfinished, excused_tests}) + .[1]' \
    "$root/course/new-lab/rubric.json" "$cases/course/labs/abd/rubric.json" |
    sed 's/Registers/R\xe9gisters/' >$abd/rubric.json
printf '{"format": "raftlab-lab/1", "steps": [{"name": "caf\xe9", "tests": ["basic"]}]}' >$abd/lab.json
# The message quotes a byte that is no text, and its limit of 511 bytes falls within a character.
sed -i 's/returns the last value/returns the writer\x92s last value/; s/sees each write/sees everybody\x92s writes/
        s/asks no majority/doesn\x92t ask/; s/$/\r/
        s/"server %d returned %d after %d"/"it\x92s %c %501s\x80 %d %d %d", 255, "long"/' $abd/tests/basic.c
printf 'LAB_TEST(TestAbdPart, "t", .servers = 3, .kinds = {"abd"}, .part = "\xe9t\xe9") { (void)c; }\n' >>$abd/tests/basic.c
for file in tests/hard.c abd.h solution/abd.c; do
    iconv -f UTF-8 -t UTF-16 "$cases/course/labs/abd/$file" >$abd/$file
done

shows 0 'sees everybody’s writes' list basic TestAbdPart "${course[@]}" --json
has '"part": "été"'
shows 0 'doesn’t ask' explain ABD1 --course c
shows 0 café labs abd --course c --json
shows 0 '^total +100 of 100' grade "${course[@]}"
has_no 'share memory'

cp -R "$cases/unsafe" $'Ren\xe9'
shows 1 '^total +90 of 100' grade "${course[@]}" --impl $'Ren\xe9' --out $'caf\xe9'
mv $'caf\xe9' unsafe
json_has unsafe/report.json '.title == "Régisters" and .safety_cap.reason == "unsafe"'
json_has unsafe/report.json 'first(.tests[] | select(.unsafe_runs > 0)).unsafe
    | (.says | test("writer’s")) and (.what | test("^it’s [?] +long[?]$"))'
shows 1 '^total +90 of 100' grade "${course[@]}" --impl "$cases/asserts" --json asserts.json
json_has asserts.json '.safety_cap.reason == "crashed"'

# A regrade keeps the cap, whichever members a stored row has lost.
mkdir unsafe_class && cp -R $'Ren\xe9' unsafe_class/one
batch=(batch unsafe_class "${course[@]}" --out capped) report=capped/reports/one/report.json
shows 0 '^1 graded' "${batch[@]}"
while read -r percent lost; do
    jq "del(.tests[] | ($lost))" $report >edited && mv edited $report
    sed -i "s/\"safety_cap\": [0-9.]*/\"safety_cap\": 0.$percent/" $abd/rubric.json
    shows 0 "to $percent" "${batch[@]}"
    json_has $report ".score == $percent"
done <<'T'
80 .unsafe
70 .unsafe, .unsafe_runs
T

# A regrade finds the program of this lab.
printf '%s\n' name,points,reason one,-1,style >style.csv
shows 0 '^0 graded, 1 kept' batch --again capped --corrections style.csv
json_has $report '.score == 69'

mkdir canvas && cp "$cases/unsafe/abd.c" canvas/one_101_901_abd.c
batch=(batch canvas "${course[@]}" --out sent)
shows 0 '^1 graded' "${batch[@]}"
cp sent/reports/*/student/report.json whole.json
truncate -s 100 sent/reports/*/student/report.json
shows 0 '^0 graded, 1 kept' "${batch[@]}"
holds 'a damaged report is written again' cmp whole.json sent/reports/*/student/report.json
facts_end
