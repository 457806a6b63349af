# What tools/kit/kit.sh does to rubrics, as "raftlab rubric --expand" prints them:
# each row is one item, with all of its settings.

def rows: .parts[].tests[];

# Change each row by f, which may drop it. Then drop what is left without sense:
# empty parts, and rows that need a part that is gone.
def map_rows(f):
    .parts |= reduce .[] as $part ([];
        map(.name) as $before
        | [$part.tests[] | f
           | select(.races != [] and (.needs | IN(null, $before[])))] as $rows
        | if $rows == [] then . else . + [$part | .tests = $rows] end);

def among($words): [.] as $name | $words | index($name) != null;

def only($names):
    map_rows(if .races then .races |= map(select(among($names)))
             elif .test then select(.test | among($names))
             else . end);

# What --tests leaves: as only(), but a scenario must be named too. null is all.
def chosen($names):
    if $names then only($names) | map_rows(select(.scenario // "" | . == "" or among($names))) else . end;

# The tests and scenarios that the name of a part or of a scenario selects. As
# in "raftlab test 2", a digit stands for all parts that begin with it.
def named_by($word):
    .parts[] | (.name | . == $word or ($word | length == 1 and test("[0-9]")) and startswith($word)) as $all
    | .tests[] | select($all or $word == (.name // (.scenario // "" | sub(".*/"; ""))))
    | .test // .scenario // "";

def test_names: [rows | .test // empty, .races[]?];

# What anybody may read. A hidden test also leaves the checks for races.
def public:
    (test_names - [rows | select(.visibility != "visible").test]) as $names
    | del(.secret, .seed) | only($names)
    | map_rows(select(.visibility == "visible"));

# Deadlines are in UTC here, so their texts sort by time.
def last_deadline: [rows.deadline] | max;

def parts_due_earlier: last_deadline as $last | [.parts[] | select(any(.tests[]; (.deadline // $last) < $last)).name];

# One upload is for one deadline. Whether earlier parts were on time, only earlier uploads can tell.
def last_deadline_only: last_deadline as $last | map_rows(if .deadline < $last then del(.deadline) else . end);

# Students practise without a deadline, and with all feedback.
def practice: del(.files, .late_days, .grace_minutes) | map_rows(del(.deadline, .late_penalty, .feedback));

# What a program needs of a lab's description, with only the steps that name some of these
# words. A section of the text is left out if none of its graded tests remains. An empty object
# takes the place of each other step, so that the tasks keep the numbers of the text. The name
# of a course's own part may be a secret, unless it is among the public parts.
def public_description($words; $parts):
    {name, place, hashes}
    + (if .built_in then {parts, needs, skeleton, built_in}
       else {parts: ([.parts[]? | select(among($parts))] | if . == [] then null else . end)} end)
    + (if .steps then {steps: (.steps
        | map({name, section, at, seeds, tests: [.tests[] | select(among($words))]})
        | map(select(any(.tests[]; startswith("TestStep") | not)).section) as $open
        | map(if .tests != [] and (.section | among($open)) then . else {} end))} else {} end)
    | del(.. | nulls) | del(.steps | select(. // [] | all(. == {})));

# ---- The report of a grade ----

# Did the grade reach a verdict on every test that could earn points?
def is_complete:
    .status == "graded" and .not_judged == 0 and (.provisional // []) - ["not applicable"] == [];

def earning: .tests[] | select(.points_earned > 0);

# The parts in which a test earns points that it does not earn in the other report.
def parts_beyond($other):
    [$other | earning.name] as $explained | [earning | select(.name | among($explained) | not).part] | unique[];

# As in "60 of 100 points (spread 40, cost 20)".
def earnings:
    def shown: . * 100 | round / 100;
    [.parts[] | select(.points_earned > 0) | "\(.name) \(.points_earned | shown)"] as $parts
    | "\(.score | shown) of \(.max_score | shown) points" + if $parts == [] then "" else " (\($parts | join(", ")))" end;
