# shellcheck shell=bash disable=SC2154 # facts.sh sets the variables
# A small term for the scripts that disturb one. Source it after facts.sh, in the root.
#
# $scratch/first has graded 2A, where Ada has an extension and 40 points, and Bob 0. In
# $scratch/whole, Bob has handed in again a day late for 30, and they have 59 and 0 at 2B.

# A command after this obeys modes, even as root.
obedient=()
# shellcheck disable=SC2034 # for the scripts
[ "$(id -u)" != 0 ] || obedient=(setpriv '--bounding-set=-dac_override,-fowner' --inh-caps=-all)

tests/stages/cut.sh raft 2A >"$scratch/A.c"
tests/stages/cut.sh raft 2B >"$scratch/B.c"
cp course/labs/raft/raft.c "$scratch/none.c"

# hand_in <deadline> <Ada's code> <her time> <Bob's code> <his time>
hand_in() {
    mkdir -p "staff/uploads/$1"
    cp "$scratch/$2.c" "staff/uploads/$1/ada.c" && cp "$scratch/$4.c" "staff/uploads/$1/bob.c"
    printf 'name,submitted\nada,%s\nbob,%s\n' "$3" "$5" >"staff/uploads/$1/times.csv"
    printf 'name,Lab %s\nada,\nbob,\n' "$1" >"staff/uploads/$1/book.csv"
}

# books_have <Ada's and Bob's scores at 2A, and then at 2B> [course]
books_have() {
    expect 0 "^$1\$" scores_in_books "${2:-staff}"
}
scores_in_books() { tail -qn +2 "$1"/grades/2?/gradebook.csv | cut -d , -f 2 | tr -d '\r' | xargs; }

make_small_term() (
    cd "$scratch" && "$lab" new --course staff || return
    jq '.secret = "the same seeds in every run" | .zone = "UTC" | .labs = {raft: "raft.json"}' staff/course.json >edited
    cat edited >staff/course.json
    cat >staff/raft.json <<'END'
{"seeds": 1, "late_penalty": 0.25, "parts": [
    {"name": "2A", "deadline": "2027-02-01 18:00", "tests": [{"test": "TestReElection2A", "points": 40}]},
    {"name": "2B", "deadline": "2027-02-15 18:00", "tests": [{"test": "TestBasicAgree2B", "points": 60}]}]}
END

    hand_in 2A A '2027-02-03 09:00' none 'on time'
    echo 'ada,2A,2,,,,,illness' >>staff/decisions.csv
    "$lab" term staff && cp -a staff first || return

    hand_in 2A A '2027-02-03 09:00' A '2027-02-02 09:00'
    hand_in 2B B 'on time' A 'on time'
    echo 'ada,2B,,,-1,,,style' >>staff/decisions.csv
    "$lab" term staff && mv staff whole
)
