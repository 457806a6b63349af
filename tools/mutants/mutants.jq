# What tools/mutants/mutant.sh and tools/mutants/mutants.sh make of reports. docs/kill-matrix.md.

def suites: "standard", "directed", "swarm";
def suite: {S: "directed", C: "directed", W: "swarm"}[.part] // "standard";

# From `raftlab list --json`: what grade runs of a suite with its nth seed.
def tests_of($labs; $wanted; $nth):
    .[] | select(suite == $wanted and (.belongs_to // .part | test("^(\($labs))")))
    | select(.seeds == 0 or .seeds >= $nth) | .name;

# The classes of harm, by the codes of docs/failures.md.
def classes: {
    safety: "^E(1..|2..|50[1-6]|51[2467]|53[0-2]|54[02]|60[24])",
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
    (suites as $suite | "\($suite): \(kill_by($suite) | if . then in_words else "survives" end)"),
    if .killed_at then "\(.name): killed with seed number \(.killed_at) of \(.seeds)"
    elif .otherwise then "\(.name): breaks no rule of \(.harm), but fails \(.otherwise | in_words)"
    else "\(.name): survives \(.seeds) seeds" end;

# ---- All mutants ----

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

def row: "| " + (map(tostring) | join(" | ")) + " |";
def heading: "", row, (map("---") | row);

# Killed within 20 seeds by one of these suites.
def killed_by($suites):
    map([.kills[] | select(.suite | IN($suites[])) | .seeds] | min) | within(20);

def corpus_row:
    counts as $n | map(select(.harm != "none")) | [.[0].corpus, $n.total, (if .[0].harm == "any" then "not known" else $n.harmful end), $n.killed_at_1]
    + if .[0].corpus == "mechanical" then ["", "", "\($n.killed_at_20) at \(.[0].seeds) seeds", "", ""]
      else [killed_by(["standard"]), killed_by(["standard", "directed"]), $n.killed_at_20,
            (map([.killed_at, .otherwise.seeds | values] | min) | within(20)), $n.killed_at_400] end
    | row;

def mutant_row:
    [.name, .harm, (kill_by(suites) | if . then "\(.seeds): \(.test[4:]), \(.code)" else "-" end)] | row;

def totals_table: .mutants |
    (["corpus", "patches", "harmful", "killed at 1 seed", "at 20: standard", "and directed",
      "and swarm", "by any rule", "at 400"] | heading),
    (group_by(.corpus)[] | corpus_row);

def mutant_tables: .mutants |
    (map(select(.corpus != "mechanical")) |
        "", "### Not killed within 20 seeds",
        (["patch", "harm", "killed at", "by a rule of another class", "why"] | heading),
        (.[] | select((.killed_at // 21) > 20)
            | [.name, .harm, .killed_at // "-", (.otherwise | if . then "\(.seeds): \(.rule)" else "-" end), .why] | row),
        (group_by(.corpus)[] | "", "### Corpus: \(.[0].corpus)",
            (["patch", "harm", suites] | heading), (.[] | mutant_row)));
