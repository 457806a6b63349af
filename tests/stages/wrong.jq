# Compares a report with a row of expected.txt, whose last two columns are $all and
# $none.
def id: "\(.belongs_to // .part)/\(.name)";
def matches($pattern): $pattern != "-" and (id | test($pattern));
def chosen($this; $other):
    .tests[] | select(if $this == "rest" then matches($other) | not else matches($this) end);

# The tests that keep the stage from earning what it must not.
def must_fail($all; $none):
    [chosen($none; $all) | .blocked_by // select(.kind == "test" and .verdict != "not run").name] | unique[];

# Prints a line for each difference.
def wrong($all; $none):
    (chosen($all; $none)
        | select(.verdict != "pass" or .points_earned != .points)
        | "\(id) must earn all points: \(.verdict), \(.failure.message // .why)"),
    (chosen($none; $all)
        | select(.points_earned > 0)
        | "\(id) earns points for work that is missing"),
    (([$all, $none], [$none, $all]) as [$this, $other]
        | select($this != "-" and [chosen($this; $other)] == [])
        | "no test matches \($this)"),
    (([.tests[].points_earned] | add) as $sum
        | select((.score - $sum | fabs) > 0.01 or (.score == .max_score) != ($none == "-"))
        | "the score is \(.score) of \(.max_score), and the tests earn \($sum)"),
    (([.tests[].runs[]?.policy // empty] | unique) as $policies
        | select($all != "-" and $ENV.MIXED == "1" and ($policies | length) < 5)
        | "the seeds cover only the policies \($policies)"),
    (select(.not_judged > 0) | "\(.not_judged) runs were not judged");
