#!/usr/bin/env bash
# needs: kit
#
# The autograder for Gradescope follows the platform's specification, and gives an upload
# the score that a batch gives it in the export. Unlike autograder.sh, this needs no root.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
root=$PWD
raft=$root/tests/plugins/compact/raft.c
results=results/results.json
cd "$scratch" || exit 2
RANDOM=147

# draw <variable> <choice...>
draw() { printf -v "$1" %s "${@:2 + RANDOM % ($# - 1):1}"; }

# deploy <zone> <members of the rubric>
deploy() {
    rm -rf staff made source export && mkdir staff export
    jq -n --arg zone "$1" '{format: "raftlab-course/1", secret: "the covert base of all seeds", $zone,
        labs: {raft: "raft.json"}}' >staff/course.json
    echo "{\"seeds\": 1, \"points\": 10, $2}" >staff/raft.json

    (umask 0 && exec "$lab" autograder made --course staff) >"$out" 2>&1
    fact "an autograder for $1" $?
    unzip -q made/gradescope.zip -d source
    sed "s|/autograder|$scratch|g" source/run_autograder >run_autograder
}

# upload <number> <file> <time> <due date> <the student's due date>: all in seconds. Adds it to the export.
upload() {
    rm -rf submission results && mkdir submission results "export/submission_$1"
    cp "$2" submission && cp "$2" "export/submission_$1"
    jq -n --argjson at "$3" --argjson due "$4" --argjson own "$5" '{created_at: ($at | todate),
        assignment: {due_date: ($due | todate)}, users: [{assignment: {due_date: ($own | todate)}}]}' \
        >submission_metadata.json

    holds "upload $1 is graded" env TZDIR=/nonexistent bash run_autograder
    holds 'by the schema' "$root/tests/support/grades.py" conforms $results
    printf '%s\n' "submission_$1:" '  :submitters:' "  - :name: Student $1" \
        "  :created_at: $(date -u -d "@$3" '+%F %T.000000000 Z')" "  :results: $(jq -c . $results)" \
        >>export/submission_metadata.yml
}

# agrees <zone> <the day before its clocks change> <uploads>
agrees() {
    local penalty free grace days minutes extension i due previews=()
    draw penalty 0.1 0.15 0.2
    draw free 0 1
    draw grace 0 10
    deploy "$1" "\"late_penalty\": $penalty, \"late_days\": $free, \"grace_minutes\": $grace, \"parts\": [
        {\"name\": \"2A\", \"deadline\": \"$2 23:59\", \"tests\": [{\"test\": \"TestInitialElection2A\"}]},
        {\"name\": \"more\", \"needs\": \"2A\", \"visibility\": \"hidden\", \"tests\": [{\"test\": \"TestReElection2A\"}]}]"
    due=$(TZ=$1 date -d "$2 23:59" +%s)

    # Every second student has an extension. The uploads are near the end of a late day.
    for ((i = 0; i < $3; i++)); do
        draw days 2 3 4
        draw extension 24 25 36 120
        draw minutes 15 30 45
        minutes=$((i / 2 % 2 ? minutes : -minutes))
        upload $i "$raft" $(($(TZ=$1 date -d "$(date -d "$2 + $days days" +%F) 23:59" +%s) + 60 * minutes)) \
            "$due" $((due + i % 2 * 3600 * extension))
        previews+=("$(jq .score $results)")
    done

    shows 0 "^$3 graded" batch export --course staff --out "grades-${1##*/}" -j 1
    has '^raftlab: warning: submission_0.*this work is late'
    for i in "${!previews[@]}"; do
        json_has "grades-${1##*/}/reports/submission_$i/report.json" ".score == ${previews[i]}"
    done
}

agrees America/New_York 2027-11-06 4
expect 0 '^600$' stat -c %a made/gradescope.zip
holds 'nothing else there has a secret' test -z "$(grep -rla covert made/classroom50*)"

echo text >report.pdf
upload 8 report.pdf 1830000000 1825000000 1825000300
json_has $results '.score == 0 and .extra_data.extension_s == 300 and (has("tests") | not)'
json_has results/report.json '.status == "refused" and (has("score") | not)'

sed -i 's/"extension_s":300/"extension_s":"soon"/' export/submission_metadata.yml
shows 2 'extension_s of submission_8 must be a whole number' batch export --course staff --out damaged

thorough || facts_exit

agrees Europe/Berlin 2027-03-27 8
agrees Australia/Lord_Howe 2027-04-03 8

# ---- An extension is for one deadline ----

deploy -05:00 '"late_penalty": 0.1, "parts": [
    {"name": "2A", "deadline": "2027-02-01 23:59", "tests": [{"test": "TestInitialElection2A"}]},
    {"name": "2B", "deadline": "2027-02-03 23:59", "tests": [{"test": "TestBasicAgree2B"}]}]'
has 'only the last deadline'
due=$(date -d '2027-02-03 23:59 -0500' +%s)
upload 0 "$raft" $((due + 86400)) "$due" $((due + 86400))
json_has $results '[.tests[].score] == [10, 10]'
shows 0 '^1 graded' batch export --course staff --out two -j 1
has_no 'this work is late'
json_has two/reports/submission_0/report.json '[.tests[].points_earned] == [7, 10]'
facts_end
