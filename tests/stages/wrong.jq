# Compares a report with a row of expected.txt, whose last two columns are $all and
# $none. With ONLY_MISSING=1, only the tests of the last column are of interest.
def only_missing: $ENV.ONLY_MISSING == "1";
def id: "\(.belongs_to // .part)/\(.name)";
def matches($pattern): $pattern != "-" and (id | test($pattern));
def is_chosen($this; $other): if $this == "rest" then matches($other) | not else matches($this) end;
def chosen($this; $other): .tests[] | select(is_chosen($this; $other));

# Reduces an expanded rubric to the tests of interest, and the gates.
def needed($all; $none):
    .parts |= map(.name as $part | .tests |= map(select((only_missing | not) or .gate
        or ({$part, belongs_to: .needs, name: (.name // .test)} | is_chosen($none; $all))))
        | select(.tests != []));

# Prints a line for each difference.
def wrong($all; $none):
    (chosen($all; $none)
        | select(.verdict != "pass" or .points_earned != .points)
        | "\(id) must earn all points: \(.verdict), \(.failure.message // .why)"),
    (chosen($none; $all)
        | select(.points_earned > 0)
        | "\(id) earns points for work that is missing"),
    (((select(only_missing | not) | [$all, $none]), [$none, $all]) as [$this, $other]
        | select($this != "-" and [chosen($this; $other)] == [])
        | "no test matches \($this)"),
    (([.tests[].points_earned] | add) as $sum
        | select((.score - $sum | fabs) > 0.01 or (.score == .max_score) != ($none == "-"))
        | "the score is \(.score) of \(.max_score), and the tests earn \($sum)"),
    (([.tests[].runs[]?.policy // empty] | unique) as $policies
        | select($all != "-" and $ENV.POLICIES == "5" and ($policies | length) < 5)
        | "the seeds cover only the policies \($policies)"),
    (select(.not_judged > 0) | "\(.not_judged) runs were not judged");
