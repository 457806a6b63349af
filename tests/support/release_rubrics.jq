# What a rubric of an earlier release says, worked out without raftlab's reader, for
# release_copies.sh. Each objection is a list of what differs, so it should be empty.

def words: if type == "array" then .[] else . end;

# The names of the tests that a word selects.
def selected($tests):
    . as $word
    | if test("[*?[]") then ("^" + gsub("\\*"; ".*") + "$" | gsub("\\?"; ".")) as $pattern | $tests[].name | select(test($pattern))
      else $tests[] | select(.name == $word or .part == $word).name end;

# The rows, each with its part's name and the settings that it takes from its part.
def rows:
    [.parts[] | . as $part | .tests[]
     | ($part | {part: .name, seeds, points, part_total: .total} | del(.[] | nulls)) + .]
    | to_entries | map(.value + {number: .key});

# For each of the tests, as "raftlab list" has them, the first row that selects it.
def rows_of($tests):
    [rows[] | .test = (.test // empty | words | selected($tests))] | group_by(.test)[] | min_by(.number);

def items: [.seeds as $seeds | .parts[] | .name as $part | .tests[] | {$part, $seeds} + .];

def item_in($items): .test as $name | first($items[] | select(.test == $name)) // {};

def is_shared: .total or .part_total;

# The points and seeds that the rubric spells out, but its expanded form does not have.
def lost_numbers($tests; $expanded):
    {seeds, points} as $top
    | ($expanded | items) as $items
    | [rows_of($tests) | . + {item: item_in($items)}] as $graded
    | [rows[] | select(.test | not)] as $others
    | [$items[] | select(.test | not)] as $other_items
    | [($graded[], ($others | to_entries[] | .value + {item: $other_items[.key]})
        | (.points // $top.points) as $points
        | select(.item != {} or $points or is_shared)
        | select(.item.seeds != (.seeds // $top.seeds) or ($points and (is_shared | not) and .item.points != $points))),
       ($graded | group_by(.number)[] | select(.[0].total and (.[0].part_total | not))
        | select((map(.item.points) | add) - .[0].total | fabs > 0.001) | .[0])];

# The tests of the release that it does not grade any more.
def lost_tests($old_tests; $expanded):
    ($expanded | items) as $items | [rows_of($old_tests) | select(item_in($items) == {}).test];

# A course names a test by its part, and its lab's settings reach the tests that had none of
# their own. $items are those of a course which gives its labs the settings in $changes.
def lost_changes($old_tests; $items; $changes):
    [rows_of($old_tests) | item_in($items) as $item
     | select($item.part != .part
              or (.seeds == null and $item.seeds != $changes.seeds)
              or ($changes.points and .points == null and (is_shared | not) and $item.points != $changes.points))
     | $item + {test}];
