#!/usr/bin/env bash
# needs: kit deps-course-check
#
# Runs what "make autograder" writes as the platforms do: in a root of its own,
# where setup.sh has installed all there is; as in a container, without
# namespaces, mounts, cgroups and network; on one processor, with 768 MB. It prints
# the CPU times, which "make bench" judges. Needs root.
# Usage: tests/e2e/autograder.sh [SUITE]. With a suite of Debian, it makes that system from apt's
# mirror. Otherwise it borrows this machine's programs, and runs no setup.sh.
# Last line: "N passed, N failed".
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL
root=$scratch/root suite=${1-}
home=$root/autograder
results=$home/results/results.json
compact=tests/plugins/compact/raft.c
[ "$(id -u)" = 0 ] || { skip 'the autograders' 'needs root' && facts_exit; }

borrowed=()
if [ -n "$suite" ]; then
    tools/platforms/debian_root.sh new "$root" "$suite" >"$out" || exit 2
else
    install -d -m 755 "$root" && install -d -m 1777 "$root/tmp" || exit 2
    for folder in /usr /etc /bin /sbin /lib*; do
        borrowed+=(--ro-bind "$folder" "$folder")
    done
    borrowed+=(--tmpfs /usr/local) # an image has only its distribution's compiler
fi

# memory_of <pid>: the MB of all processes below it, and the largest of them.
memory_of() {
    ps -e --forest -o pid=,ppid=,rss= | awk -v top="$1" '
        $1 == top || $2 in below {
            below[$1]; sum += $3
            if ($3 > most) { most = $3; largest = $1 }
        }
        END { print int(sum / 1024), largest }'
}

# watch_memory <pid>: above the limit, kill the largest process, as Linux would.
watch_memory() {
    local sum largest
    peak=0
    while kill -0 "$1" 2>/dev/null; do
        read -r sum largest < <(memory_of "$1")
        [ "$sum" -le "$peak" ] || peak=$sum
        [ "$sum" -le 768 ] || kill -KILL "$largest"
        sleep 0.2
    done
}

# contained <parts that the system lacks> <command of the shell>
contained() {
    local rights=() right processor
    for right in CHOWN DAC_OVERRIDE FOWNER KILL SETGID SETUID SETPCAP SYS_CHROOT; do
        rights+=(--cap-add "CAP_$right")
    done
    processor=$(taskset -cp $$ | grep -o '[0-9]*$')
    taskset -c "$processor" bwrap --bind "$root" / "${borrowed[@]}" --proc /proc --dev /dev \
        --unshare-pid --unshare-net --die-with-parent --cap-drop ALL "${rights[@]}" \
        --clearenv --setenv PATH /usr/bin:/bin --chdir /autograder --seccomp 9 \
        bash -c "TIMEFORMAT='%0U %0S'; time { $2; }" >"$out" 2>&1 \
        9< <(tests/support/lacking.sh --filter "$1") &
    local pid=$! user system
    watch_memory $pid
    wait $pid
    status=$?
    read -r user system < <(tail -n 1 "$out")
    fact "it ends well after $((user + system)) s of CPU time, with $peak MB" $status
}

# json_holds <what> <file> <condition of jq>
json_holds() {
    cp "$2" "$out" && is_true "$3" "$2"
    fact "$1" $?
}

# deploy <arguments of make autograder...>
deploy() {
    rm -rf "$scratch/made" "$home"
    mkdir -p "$home/source"
    make -s -o kit autograder DEST="$scratch/made" "$@" >"$out" 2>&1 &&
        unzip -q "$scratch/made/gradescope.zip" -d "$home/source" &&
        cp "$home/source/run_autograder" "$home"
    fact "make autograder $*" $?

    [ -z "$suite" ] || holds 'and its setup.sh' bwrap --bind "$root" / --proc /proc --dev /dev \
        --unshare-pid --cap-add ALL bash /autograder/source/setup.sh
}

# gradescope <parts that the system lacks> <file or folder> [when]
gradescope() {
    rm -rf "$home"/{submission,results}
    mkdir "$home"/{submission,results}
    cp -r "$2" "$home/submission"
    echo "{\"created_at\": \"${3:-2027-01-31}T14:22:32.365935-07:00\"}" \
        >"$home/submission_metadata.json"
    contained "$1" ./run_autograder
    holds 'its results.json fits the schema' tests/support/grades.py conforms "$results"
}

score='(.score // ([.tests[].score] | add))'

# The default dialect is C23, for which a borrowed compiler may be too old.
if [ -n "$suite" ]; then
    deploy LAB=raft MINUTES=40
    gradescope namespaces $compact
    json_holds "a right Raft earns all of the default rubric" "$results" \
        "($score - ([.tests[].max_score] | add) | fabs) < 0.001"
fi

mkdir -p "$scratch"/{staff,repository/{raft,0-warmup}}
head -c 32 /dev/urandom >"$scratch/staff/key"
cat >"$scratch/staff/raft.json" <<'T'
{"secret": "the covert base of all seeds", "seeds": 2, "points": 1,
 "deadline": "2027-02-01T00:00:00Z", "parts": [{"name": "2B", "tests": [
  {"test": ["TestBasicAgree2B", "TestRejoin2B"]}, {"races": "TestBasicAgree2B"},
  {"test": "TestFailAgree2B", "visibility": "after_published"}]}]}
T
deploy RUBRICS="$scratch/staff" KEY="$scratch/staff/key" MINUTES=40
cp $compact "$scratch/repository/raft"
cp course/labs/0-warmup/warmup.c "$scratch/repository/0-warmup"
echo '#include "/autograder/source/raftlab/rubrics/raft.json"' >"$scratch/thief.c"
echo 'int no_raft;' >"$scratch/none.c"
for lacks in namespaces namespaces,landlock; do
    gradescope $lacks "$scratch/repository"
    json_holds "without $lacks, a whole repository is graded" "$results" \
        "$score == 4 and (.output | test(\"compiled: repository/raft/raft.c\"))"
    # What the script has compiled itself has no hash of its sources.
    [ $lacks = namespaces ] && confirmed=0 || confirmed=1
    shows "$confirmed" '^seal: valid' appeal "$home/results/report.json" --impl $compact \
        --rubric "$home/source/raftlab/rubrics/raft.json" --seal "$scratch/staff/key" \
        --submitted 2027-01-31T21:22:32Z
    has '^rubric and options: the same'
    gradescope $lacks "$scratch/thief.c"
    json_holds "a source cannot include the rubric" "$results" \
        "$score == 0 and (tojson | test(\"Permission denied\") and (test(\"covert\") | not))"
    gradescope $lacks "$scratch/none.c"
    json_holds "what is no Raft earns 0" "$results" "$score == 0"
    gradescope $lacks README.md
    json_holds "an upload without sources is told why it has 0 points" "$results" \
        '.score == 0 and (.output | test("it has no .c file"))'
done

# Where the script compiles, it must give the compiler the submission's headers too.
mkdir "$scratch/headers" && cp $compact "$scratch/headers/all.h"
echo '#include "all.h"' >"$scratch/headers/raft.c"
gradescope namespaces,landlock "$scratch/headers"
json_holds "a submission's own header is found" "$results" "$score == 4"

# Only a compiler for C23 can tell this.
if [ -n "$suite" ]; then
    { cat $compact && echo 'void *nothing = nullptr;'; } >"$scratch/newer.c"
    for lacks in namespaces namespaces,landlock; do
        gradescope $lacks "$scratch/newer.c"
        json_holds "without $lacks, code in the other dialect is told so" "$results" \
            '.score == 0 and (.output | test("compiles only as C23"))'
    done
fi

mkdir "$scratch/objects"
cp tests/zoo/objects/raft.cpp "$scratch/objects"
echo 'int class = sizeof(_Bool); /* only C takes this */' >"$scratch/objects/helper.c"
gradescope namespaces,landlock "$scratch/objects"
json_holds "without a cage for the compiler, C++ is graded too" "$results" \
    "$score == 4 and (.output | test(\"with libstdc\"))"
gradescope namespaces $compact 2027-03-01
json_holds "what is late earns 0" "$results" "$score == 0"

! grep -rlE 'covert|TestFailAgree2B' "$scratch/made/classroom50" >"$out"
fact "the bundle for Classroom 50 has no secret" $?
[ -z "$suite" ] || DEBIAN_FRONTEND=noninteractive chroot "$root" \
    apt-get install -y --no-install-recommends python3 >"$out" 2>&1
cp -r "$scratch/made/classroom50" "$scratch/repository" "$home"
checkout=$home/repository
sed -i 's/term_at(rf, index) == entry->term/true/' "$checkout/raft/raft.c"
ln -s raft/raft.c "$checkout/result.json"
chown -R 1001 "$checkout" "$home/classroom50"
contained namespaces 'cd repository && CLASSROOM=ds ASSIGNMENT=raft GITHUB_ACTOR=ada \
    SUBMISSION_TAG=submit/1 COMMIT_URL=c RELEASE_URL=r REVIEW_URL=v \
    setpriv --reuid=1001 --regid=1001 --clear-groups python3 ../classroom50/autograder.py'
json_holds "a wrong Raft loses a point there" "$checkout/result.json" \
    '[.schema, .classroom, .submission, .score, ."max-score"] ==
     ["classroom50/result/v1", "ds", "submit/1", 2, 3]'
json_has "$scratch/made/classroom50.json" '.runtime["runs-on"] | test("^ubuntu-[0-9.]+$")'
jq -r '.release_assets[]' "$scratch/made/classroom50.json" | (cd "$checkout" && xargs ls) >"$out"
fact "all release assets are there" $?
{ unzip -l "$checkout/raftlab-failures.zip" && cat "$checkout/release-body.md"; } >"$out"
has 'TestRejoin2B.html'
has '^## Preview: 2 of 3 points'

thorough || facts_exit

sed 's/^    restore(rf);/for (;;) __builtin_memset(malloc(1 << 20), 1, 1 << 20);/' \
    $compact >"$scratch/hog.c"
gradescope namespaces "$scratch/hog.c"
json_holds "what takes all memory earns 0" "$results" "$score == 0"
# That one may reach its own limit between two looks. This one waits to be killed.
grow='for (int i = 0; i < 800000; i++) __builtin_memset(malloc(1000), 1, 1000);'
sed "s/^    restore(rf);/$grow for (;;) {}/" $compact >"$scratch/large.c"
gradescope namespaces "$scratch/large.c"
json_holds "what the container has no room for earns 0, and is told why" "$results" \
    "$score == 0 and (tojson | test(\"more than 512 MiB\"))"
# So many seeds that no machine is done in time.
rubric=$home/source/raftlab/rubrics/raft.json
jq '.parts[0].tests[1:][].seeds = 100000' "$rubric" >"$out" && cp "$out" "$rubric"
# A slow machine gets more time, until the first test fits into it.
for minutes in 0.75 1.5 4 12; do
    echo "{\"labs\": [\"raft\"], \"minutes\": $minutes}" >"$home/source/settings.json"
    gradescope namespaces $compact
    ! is_true "$score > 0" "$results" || break
done
json_holds "when time runs out, what was earned stays" "$results" "$score == 1"
facts_end
