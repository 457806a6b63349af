#!/usr/bin/env bash
# needs: kit
#
# Nothing private of a course reaches students. SEED=7 draws another course.
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
unset MAKEFLAGS MAKELEVEL CC
export XDG_CACHE_HOME=$scratch/cache
root=$PWD cases=$PWD/tests/data/abd
cd "$scratch" || exit 2

# ---- The kit knows all of our sources, and none of the user's ----

"$root/tools/kit/needles.sh" --sources >sources
if git -C "$root" ls-files --error-unmatch '*.[ch]' '*.[ch]pp' '*.patch' >tracked 2>/dev/null; then
    holds 'no source of the repository is forgotten' test -z "$(grep -vxFf sources tracked)"
else
    skip 'the sources of the repository' 'no git checkout'
fi

mkdir checkout && cut -d / -f 1 sources | uniq | xargs -I{} ln -s "$root/{}" checkout
holds 'a protocol may lie in the checkout' "$lab" new --protocol checkout/vote
holds 'its files are no sources of the kit' diff sources <(checkout/tools/kit/needles.sh --sources)

# ---- A marker in each private place is in nothing that students receive ----

# mark <place>: a new marker, which is also a name in C.
mark() { echo "m$(sha256sum <<<"$seed $1" | cut -c 1-16)$1" | tee -a markers; }

# draw <choice> <word...>
draw() {
    local words=("${@:2}")
    echo "${words[$(cksum <<<"$seed $1" | cut -d ' ' -f 1) % ${#words[@]}]}"
}

# hidden_test <number> <part> <settings> <static, or nothing>: with a helper and a rule.
hidden_test() {
    local rule helper
    rule=$(mark "rule$1") helper=$(mark "helper$1")
    cat <<T
/* $(mark "comment$1") */
$(draw "kind$1" SAFETY_RULE LAB_RULE)($rule, "HID$1", "$(mark "says$1")", "$(mark "causes$1")");
$4 void $helper(struct cluster *c) { REQUIRE(c, now_ms() < 999, $rule, "$(mark "message$1")"); }
#define FAMILY$1(n) LAB_TEST(Test$(mark "name$1")##n, "$(mark "title$1")" #n, .servers = 3, .part = "$2", $3) { $helper(c); }
FAMILY$1(0)
FAMILY$1(1)
T
}

# Even a skeleton passes these tests, so the course gives their points away.
write_course() {
    local abd=c/labs/abd part ours scenario kinds='.kinds = {"abd"}' head='#include "labapi/test.h"'
    rm -rf c markers && cp -R "$cases/course" c && mkdir c/{tests,hidden} $abd/notes
    part=$(mark part) ours=$(mark ours) scenario=hidden/$(mark scenario).json
    hidden_test 1 "$part" "$kinds" "$(draw static static '')" >>$abd/tests/basic.c
    { echo "$head" && hidden_test 2 "$part" "$kinds" ''; } >"$abd/tests/$(mark file).c"
    { echo "$head" && hidden_test 3 "$ours" '' static; } >c/tests/ours.c
    printf '%s\n' "$head" "LAB_TEST(TestOpen, \"for all\", .servers = 3, .part = \"basic\", $kinds) { restart(c, 0); }" >$abd/tests/open.c
    echo "const char *$(mark solution) = \"$(mark string)\";" >>$abd/solution/abd.c
    echo "/* $(mark beside) */" | tee $abd/{draft.c,notes/plan.md,NOTES.md,tests/shared.h,solution/state.h} >c/notes.txt
    mark key | sha256sum | cut -c 1-64 | tee -a markers >c/seal.key
    jq --arg title "$(mark story)" '.title = $title' "$root/examples/what-if.json" >"c/$scenario"
    echo 2041-0 >>markers
    cat >$abd/rubric.json <<T
{"secret": "$(mark labsecret)", "note": "$(mark rubricnote)", "deadline": "2041-03-05T12:00:00Z", "seeds": 1, "parts": [
  {"name": "basic", "tests": [{"test": "basic"}, {"races": ["basic", "$part"], "points": 1}]},
  {"name": "$part", "visibility": "$(draw abd hidden after_due_date after_published)", "tests": [{"test": ["hard", "$part"]}]}]}
T
    cat >$abd/lab.json <<T
{"format": "raftlab-lab/1", "note": "$(mark labnote)", "skeleton": ["abd.c"], "parts": ["basic", "$part"], "steps": [
  {"name": "it works", "tests": ["basic", "$part"]}, {"name": "$(mark step)", "tests": ["$part"]}]}
T
    cat >c/course.json <<T
{"format": "raftlab-course/1", "secret": "$(mark secret)", "note": "$(mark note)", "tests": ["tests/*.c"],
 "given_parts": ["abd/basic", "abd/$part", "raft/$ours"],
 "seeds_by_lab": $(draw by_lab true false), "labs": {"abd": {"seed": 2}, "raft": {"deadline": "2041-04-05T12:00:00Z", "parts": {
  "$ours": {"points": 1, "visibility": "$(draw raft hidden after_due_date after_published)",
    "tests": [{"test": "$ours"}, {"scenario": "$scenario"}]}}}}}
T
}

# has_no_marker <folder>: neither in a file nor in its name.
has_no_marker() { [ -d "$1" ] && ! { grep -raoFf markers "$1" || find "$1" | grep -Ff markers; }; }

for ((seed = ${SEED:-1}; seed < ${SEED:-1} + EFFORT; seed++)); do
    write_course
    rm -rf h a
    shows 0 'none is there' handout h --course c --machines native
    has '^not handed out: abd/draft.c'
    holds "seed $seed: the handout has none of $(wc -l <markers) markers" has_no_marker h
    shows 0 'none is there' autograder a --course c --lab abd
    holds 'nor has the public bundle' has_no_marker a/classroom50
    expect 0 says2 grep -aoFf markers <(unzip -p a/gradescope.zip)
    expect 0 '^2$' jq .seed <(unzip -p a/gradescope.zip raftlab/rubrics/abd.json)
done
expect 0 '^open.c$' ls h/raftlab/labs/abd/tests
expect 2 'TestAbdBasic, seed 1: fail \(ABD2\)' make -s -C h/abd next
has '^  breaks "majority stores": '
expect 0 'the writer does not wait' make -s -C h/abd explain clean

# ---- The search finds what the staff add ----

iconv -t UTF-16 c/labs/abd/tests/hard.c >h/extra.txt
iconv -t UTF-16BE c/labs/abd/rubric.json >h/points.json
{ printf '\0' && grep labsecret markers; } >h/binary
echo "key=$(<c/seal.key)" | gzip >h/settings.gz
sed 's|^|// |' c/labs/abd/solution/abd.c | iconv -t UTF-16 >h/commented.txt
"$lab" build c/labs/abd/solution --course c --lab abd -o h/built >/dev/null && strip h/built
shows 1 '^extra.txt has, of labs/abd/tests/hard.c' handout h --course c --check
has '^points.json has the secret'
has '^binary has the secret'
has "^settings.gz/content has the course's key"
has '^commented.txt has [0-9]+ % of labs/abd/solution/abd.c'
has '^built is a compiled solution'
has_no 'none is there'

thorough || facts_exit

# The search works wherever in a page of memory the public text ends.
searches_every_size() {
    local size needle
    needle=$(printf 'line\tfile\ta%070d' 0)
    for ((size = 1 << 20; size < (1 << 20) + 4096; size += 8)); do
        printf '%*s' $size aaa >"$scratch/public"
        [ "$(awk -f "$root/tools/kit/unknown.awk" "$scratch/public" - <<<"$needle")" = "$needle" ] || return
    done
}
holds 'a needle is searched for in texts of every size' searches_every_size

# ---- A name or a line is no leak, but a large share of a solution is ----

rm -r h/{extra.txt,points.json,binary,settings.gz,commented.txt,built}
long_lines() { grep -hE '^ *[^ #].{45}' "$@"; }
{
    echo 'Hint: write start_election(), become_leader() and send_commit().'
    "$lab" list --json | jq -r '.[].title'
    for file in "$root"/{course/labs/raft/stages,tests/plugins/learner}/raft.c c/labs/abd/{solution/abd,tests/hard}.c; do
        long_lines "$file" | tail -n 1
    done
} >h/hints.md
cp "$root/tests/data/relay/tests/steps.c" h/fixture.c
echo '/* A LAB_TEST with many clients. */' >h/phrase.c # the title of a built-in test
holds 'hints and a copy of a fixture pass' "$lab" handout h --course c --check

"$root/tests/stages/cut.sh" raft 2A >h/first-part.txt
long_lines c/labs/abd/solution/abd.c | awk 'NR % 2' >h/half.txt
long_lines c/labs/abd/tests/hard.c | tail -n 4 >h/passage.txt
cp "$root/tester/labs/scenarios/members/TestLearnersAreNoQuorum.json" h/schedule.txt
shows 1 '^first-part.txt .* course/labs/raft/stages/raft.c' handout h --course c --check
has '^half.txt .* labs/abd/solution/abd.c'
has '^passage.txt .* labs/abd/tests/hard.c'
has '^schedule.txt .* TestLearnersAreNoQuorum'
has_no '^(hints.md|fixture.c|phrase.c) '

# ---- A skeleton that is solved ----

rm -rf c h && cp -R "$cases/course" c
handout=(handout h --course c --labs abd --machines native)
cp c/labs/abd/solution/abd.c c/labs/abd && cp c/labs/abd/{abd,old}.c
shows 2 '^abd/abd.c has 100 % of labs/abd/solution/abd.c' "${handout[@]}"
has '^abd/old.c has 100 %'
rm c/labs/abd/old.c
sed -i -E 's/\<server\>/self/g; s/\<offer\>/proposal/g' c/labs/abd/abd.c
shows 2 '^abd: the skeleton earns 100 of 100 points' "${handout[@]}"
has_no 'none is there'
holds 'nothing is written' test ! -e h
cp c/labs/abd/solution/abd.c c/labs/abd
sed -i 's|"labs": {|"given": ["abd/abd.c"], & "draft": {},|' c/course.json && mkdir c/labs/draft
printf '# Caf\xe9\r\n' >c/labs/abd/README.md
shows 0 'The handout is in' "${handout[@]}"
has 'the lab draft has a mistake'
shows 0 'none is there' handout h --course c --check
expect 0 ': Café$' cat h/README.md
echo '{"secret": "the seeds of a lab that is not finished", "parts": [' >c/labs/draft/rubric.json
echo 'These are the seeds of a lab that is not finished.' >h/notes
shows 1 '^notes has the secret' handout h --course c --check

# ---- Seeds ----

secrets() { for name in raft 0-warmup; do "$lab" rubric --expand --course fresh --lab $name; done | jq -r .secret | sort -u; }
shows 0 'handout DEST' new --course fresh
expect 0 '^2$' grep -cvF "$(jq -r .secret fresh/course.json)" <(secrets)
sed -i /seeds_by_lab/d fresh/course.json
holds 'a course of 0.4 keeps its seeds' test "$(secrets)" = "$(jq -r .secret fresh/course.json)"

# ---- Mistakes in a course are named ----

cp "$cases/extra/final.c" c/labs/abd/tests
shows 0 'warning: c/labs/abd/tests/final.c:[0-9]+: TestFinalB is never graded' rubric --course c --lab abd
has 'warning: c/labs/abd/rubric.json: .* add "cap_crashes": true, "cap_unfinished": true, "excused_tests": 0'
sed -i 's/"abd": {}/"abd": {"cap_crashes": false, "parts": {"hard": null, "final": {"points": 5, "visibility": "hidden", "tests": [{"test": "TestFinal*"}]}}}/' c/course.json
shows 0 'warning: .* matches TestFinalA, but it stays visible' rubric --course c --lab abd
has_no 'never graded|cap_crashes'
shows 0 'now one of' new --lab sample fresh
shows 0 '^so does a server that crashes' rubric --course fresh --lab sample
has_no warning
: >c/labs/abd/rubric.json
rejects '^raftlab: c/labs/abd/rubric.json: the file is empty' rubric --course c --lab abd
echo '{"parts": [{"name": "a", "tests": [{"test": "TestNone"}]}]}' >c/labs/abd/rubric.json
rejects '^raftlab: c/labs/abd/rubric.json: \.parts\[0\]\.tests\[0\]' rubric --course c --lab abd
facts_end
