# What tools/mutants/mutant.sh and tools/mutants/mutants.sh make of reports. docs/kill-matrix.md.

def suites: "standard", "directed", "swarm";
def suite: {S: "directed", C: "directed", W: "swarm", E: "swarm"}[.part] // "standard";

# From `raftlab list --json`: what grade runs of a suite with its nth seed.
def tests_of($labs; $wanted; $nth):
    .[] | select(suite == $wanted and (.belongs_to // .part | test("^(\($labs))")))
    | select(.seeds == 0 or .seeds >= $nth) | .name;

def suites_of($labs): [suites as $suite | select([tests_of($labs; $suite; 1)] != []) | $suite];

# The classes of harm, by the codes of docs/failures.md.
def classes: {
    safety: "^E(1..|2..|50[1-6]|51[24678]|53[0-2]|54[02]|60[24])",
    progress: "^E(3..|507|515|541|60[135]|80[1-47-9]|90[67])",
    cost: "^E(4..|50[89]|53[34]|543|51[037])",
    memory: "^(E7..|E90[235]|E912|W103)",
    race: "^E805",
    warning: "^warning"
};

# From a report: the runs that speak against the code under test.
def kills($harm; $first):
    .tests[] | {suite: suite, test: .name} as $test | .runs[]
    | if .verdict == "pass" and .notes and $harm == "warning"
      then .code = "warning" | .rule = (.notes | split(":")[0])
      elif .verdict == "not judged" then select($harm == "any")
      else select(.verdict | test("^(pass|not .*|internal|unknown)$") | not) end
    | $test + {seed: (.seed | tonumber), code, rule: (.rule // .verdict)}
    | . + {seeds: (.seed - $first + 1), expected: (.code | test(classes[$harm] // ""))};

# From all of those: the first kill by each suite, and the first of another class.
def result:
    (map(select(.expected) | del(.expected)) | group_by(.suite) | map(min_by(.seed))) as $kills
    | {$kills, killed_at: ($kills | map(.seeds) | min),
       otherwise: (map(select(.expected | not) | del(.expected)) | min_by(.seed))};

def kill_by($suite): first(.kills[] | select(.suite == $suite)) // null;
def in_words: "\(.test) --seed \(.seed): \(.rule) (\(.code))";

def sentences:
    (.suites[] as $suite | "\($suite): \(kill_by($suite) | if . then in_words else "survives" end)"),
    if .killed_at then "\(.name): killed with seed number \(.killed_at) of \(.seeds)"
    elif .otherwise then "\(.name): breaks no rule of \(.harm), but fails \(.otherwise | in_words)"
    else "\(.name): survives \(.seeds) seeds" end;

# ---- All mutants ----

# Of a name such as "raft/07-vote-saved-as-none".
def corpus:
    if test("^raft/(0|1[0-4])") then "labs"
    else split("/")[0] | if IN("raft", "student", "race") then "catalogue" else . end end;

# How tools/mutants/mutant.sh judges a corpus.
def mode: {labs: "json", catalogue: "json", blind: "json", mechanical: "first"}[.] // "grade";

def is_mechanical: IN("mechanical", "references", "seconds");

# From the paths of all patches: those of the named corpora or folders, and the
# corpora that they cover completely.
def chosen($names):
    map({path: ., name: (sub(".*mutants/"; "") | rtrimstr(".patch"))}
        | .corpus = (.name | corpus)
        | .chosen = ($names == [] or any(.corpus, (.name | split("/")[0]); IN($names[]))))
    | {patches: map(select(.chosen)),
       complete: (group_by(.corpus) | map(select(all(.chosen))[0].corpus))};

def within($seeds): map(select(. != null and . <= $seeds)) | length;

def counts: map(select(.harm != "none")) as $harmful | {
    total: length,
    harmful: ($harmful | length),
    killed_at_1: ($harmful | map(.killed_at) | within(1)),
    killed_at_20: ($harmful | map(.killed_at) | within(20)),
    killed_at_400: ($harmful | map(.killed_at) | within(400))
};

def summary: counts + {
    corpora: (group_by(.corpus) | map({(.[0].corpus): counts}) | add),
    mutants: .
};

# ---- Tables ----

def row: "| " + (map(tostring) | join(" | ")) + " |";

# Killed within 20 seeds by one of these suites.
def killed_by($suites):
    map([.kills[] | select(.suite | IN($suites[])) | .seeds] | min) | within(20);

def by_any_rule($seeds): map([.killed_at, .otherwise.seeds | values] | min) | within($seeds);

def corpus_row:
    counts as $n | map(select(.harm != "none")) | [.[0].corpus, $n.total]
    + if .[0].corpus == "mechanical"
      then ["not known", $n.killed_at_1, "", "", "\($n.killed_at_20) at \(.[0].seeds) seeds", "", ""]
      elif .[0].corpus | is_mechanical then [$n.killed_at_1]
      elif (.[0].corpus | mode) == "grade"
      then [$n.harmful, (map(.killed_at) | within(infinite)), by_any_rule(infinite)]
      else [$n.harmful, $n.killed_at_1, killed_by(["standard"]), killed_by(["standard", "directed"]),
            $n.killed_at_20, by_any_rule(20), $n.killed_at_400] end
    | row;

def survivor_row:
    [.name, .harm, .killed_at // "-", (.otherwise | if . then "\(.seeds): \(.rule)" else "-" end), .why] | row;

def survivors: "Not killed within 20 seeds";
def by_suites: "By suite";
def as_graded: "In a default grade";
def at_one_seed: "With one seed of a default grade";

def columns:
    if . == by_suites
    then ["corpus", "patches", "harmful", "killed at 1 seed", "at 20: standard", "and directed",
          "and swarm", "by any rule", "at 400"]
    elif . == as_graded then ["corpus", "patches", "harmful", "killed", "by any rule"]
    elif . == at_one_seed then ["corpus", "patches", "killed"]
    else ["patch", "harm", "killed at", "by a rule of another class", "why"] end;

# From results: the rows of each document, with the titles of their tables.
def totals:
    group_by(.corpus)[]
    | {title: (.[0].corpus | if mode != "grade" then by_suites elif is_mechanical then at_one_seed else as_graded end),
       row: corpus_row};

def details:
    .[] | select(.corpus | is_mechanical | not)
    | select((.killed_at // 21) > 20) | {title: survivors, row: survivor_row};

# The same from the text that tables() has written.
def old_rows:
    foreach split("\n")[] as $line (by_suites;
        if $line | startswith("### ") then $line[4:] else . end;
        select($line | test("^\\| (?!(corpus|patch|---) )")) | {title: ., row: $line});

# From a summary: the tables in $old, with new rows for the $complete corpora.
def tables(rows; $old; $complete):
    [($old | old_rows | select(.row | split(" ")[1] | corpus | IN($complete[]) | not)),
     (.mutants | map(select(.corpus | IN($complete[]))) | rows)]
    | group_by(.title)[]
    | "", "### \(.[0].title)", "", (.[0].title | columns | row, (map("---") | row)),
      (map(.row) | sort[]);
