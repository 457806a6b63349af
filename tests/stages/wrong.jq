# Reads a report, and prints a line for each way in which it differs from a row
# of expected.txt. $all and $none are the last two columns of that row.
def id: "\(.belongs_to // .part)/\(.name)";
def matches($pattern): $pattern != "-" and (id | test($pattern));
def chosen($this; $other):
    .tests[] | select(if $this == "rest" then matches($other) | not else matches($this) end);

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
    | select($all != "-" and $ENV.THOROUGH == "1" and ($policies | length) < 5)
    | "the seeds cover only the policies \($policies)"),
(select(.not_judged > 0) | "\(.not_judged) runs were not judged")
