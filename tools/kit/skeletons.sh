# shellcheck shell=bash disable=SC2153,SC2154 # kit.sh and handout.sh set the variables
# Grades the skeletons of a handout, because no comparison of texts finds a solution that
# was rewritten. They are compiled by the students' lab.mk, and graded by the whole rubric,
# with its hidden tests. tools/kit/handout.sh sources this.
work=$scratch/skeleton

# sources_in <folder>: those that lab.mk compiles, one name in each line.
sources_in() {
    find "$1" -maxdepth 1 -regex '.*\.\(c\|cc\|cpp\|cxx\)' -printf '%P\n' | sort
}

# copy_lab <handout> <lab> <needed labs>: into $work, without anything that could be run.
copy_lab() {
    local name
    rm -rf "$work"
    mkdir -p "$work/raftlab"
    ln -s "$raftlab" "$work/raftlab/raftlab"
    for name in $2 $3; do
        [ ! -d "$1/$name" ] || cp -RL --no-preserve=mode "$1/$name" "$work/$name"
        rm -rf "${work:?}/$name/build"
    done
    [ ! -e "$1/raftlab/std.mk" ] || cp "$1/raftlab/std.mk" "$work/raftlab"
    [ ! -d "$1/raftlab/c++" ] || cp -RL "$1/raftlab/c++" "$work/raftlab"
}

# make_in <lab> <needed labs> <target...>: the messages go to $scratch/said.
make_in() {
    local own_lab=
    ! is_own "$1" || own_lab=yes
    MAKEFLAGS='' make -s -j 2 -C "$work/$1" -f "$PWD/course/handout/lab.mk" \
        NEEDS="$2" OWN_LAB=$own_lab PARTS= CFLAGS= CXXFLAGS= "${@:3}" >"$scratch/said" 2>&1
}

# builds <lab> <needed labs>: true if the sources in $work compile and load.
builds() {
    make_in "$1" "$2" build/lab.so build/race.so &&
        "$raftlab" build "$work/$1/build/lab.so" --load --cage=weak >"$scratch/said" 2>&1
}

# On the skeleton of a lab that it needs, even a solution would earn nothing.
# solve_needs <needed labs>
solve_needs() {
    local name
    for name in $1; do
        rm -f "$work/$name/$name".{c,cpp}
        copy_into "$work/$name" "$native/solutions/$name.c"
    done
}

# grade_built <lab> <report> [option...]
grade_built() {
    rm -f "$2"
    XDG_STATE_HOME=$scratch "$raftlab" grade --rubric "$scratch/rubric.json" --report "$2" \
        --impl "$work/$1/build/lab.so" --race-impl "$work/$1/build/race.so" \
        --cage=weak --no-judge --no-diagnosis --brief "${@:3}" >"$scratch/said" 2>&1 || [ $? = 1 ] || rm -f "$2"
    [ ! -e "$2" ] || ! query is_complete -e "$2" >/dev/null || return 0
    cat "$scratch/said" >&2
    fail "the skeleton of $1 could not be graded in full; nothing is written"
}

# sources_not_given <lab>. "make c++" renames a given file from .c to .cpp.
sources_not_given() {
    local file
    sources_in "$work/$1" | while IFS= read -r file; do
        is_among "$1/$file" "$GIVEN" || is_among "$1/${file%pp}" "$GIVEN" || echo "$file"
    done
}

# grade_given <lab> <needed labs>: writes given.json, the grade of the given files alone.
# The other sources are left out, or replaced by our skeleton if the lab is one of ours.
grade_given() {
    local file others
    others=$(sources_not_given "$1")
    if [ -z "$others" ]; then
        cp "$scratch/skeleton.json" "$scratch/given.json"
    elif [[ "$GIVEN" == *" $1/"* ]]; then
        while IFS= read -r file; do
            rm "$work/$1/$file"
            [[ $(lab_folder "$1") != "$PWD/course/labs/$1" || ! -e course/labs/$1/$file ]] ||
                copy_into "$work/$1" "course/labs/$1/$file"
        done <<<"$others"
        mv "$work/$1/build" "$work/whole"
        ! builds "$1" "$2" || grade_built "$1" "$scratch/given.json" --seeds 1
        rm -rf "${work:?}/$1/build"
        mv "$work/whole" "$work/$1/build"
    fi
}

# unexplained <lab>: as LAB/PART, one in each line.
unexplained() {
    # shellcheck disable=SC2016 # for jq
    query 'parts_beyond($given[0]) | "\($lab)/\(.)" | select(IN($parts[]) | not)' -r --arg lab "$1" \
        --slurpfile given "$scratch/given.json" --argjson parts "${GIVEN_PARTS:-[]}" "$scratch/skeleton.json"
}

# open_skeleton <handout> <lab> <needed labs> [c++]: copies it to $work.
open_skeleton() {
    copy_lab "$1" "$2" "$3"
    [ -n "${4:-}" ] || return 0
    touch "$work/$2/compile_flags.txt"
    make_in "$2" "$3" c++ || fail "\"make c++\" fails in the lab $2: $(<"$scratch/said")"
}

# check_skeleton <handout> <lab> [c++]: prints what it earns. Adds the parts that it should
# not earn to $scratch/unexplained, and its name to $scratch/broken if it does not build.
check_skeleton() {
    local lab=$2 name="the ${3:+C++ }skeleton" needs below='' seeds='with one seed' parts
    needs=$(setting "$lab" needs)
    open_skeleton "$1" "$lab" "$needs" "${3:-}"
    if ! builds "$lab" "$needs"; then
        if [[ -e $work/$lab/build/lab.so && -e $work/$lab/build/race.so && -z $(sources_not_given "$lab") ]]; then
            echo "$lab: $name is given, and earns nothing because it does not load"
        else
            awk '!/^make[^ ]*: \*\*\*| -o build\// && !seen[$0]++' "$scratch/said" >&2 # each error once
            echo "$name of $lab does not compile or load" >>"$scratch/broken"
        fi
        return
    fi
    if [ -n "$needs" ]; then
        below=", on solutions of ${needs// /, }"
        solve_needs "$needs"
        if ! builds "$lab" "$needs"; then
            echo "$lab: $name does not build${below#,}, so solved code in it may earn nothing here"
            below=", on the handout's ${needs// /, }"
            open_skeleton "$1" "$lab" "$needs" "${3:-}"
            builds "$lab" "$needs" || fail "cannot build $name of $lab again: $(<"$scratch/said")"
        fi
    fi
    whole_rubric "$lab" | query practice >"$scratch/rubric.json"
    # shellcheck disable=SC2016 # for jq
    jq -r --arg lab "$lab" --argjson given "${GIVEN_PARTS:-[]}" '$given - [.parts[] | "\($lab)/\(.name)"]
        | .[] | select(startswith($lab + "/")) | "Warning: given_parts names \(.), but there is no such part."' \
        "$scratch/rubric.json" >&2
    grade_built "$lab" "$scratch/skeleton.json" --seeds 1
    echo '{"tests": []}' >"$scratch/given.json"
    parts=$(unexplained "$lab")
    [ -z "$parts" ] || { grade_given "$lab" "$needs"; parts=$(unexplained "$lab"); }
    # Wrong code may pass one seed by luck, so only a real grade can refuse a handout.
    if [ -n "$parts" ]; then
        grade_built "$lab" "$scratch/skeleton.json"
        unexplained "$lab" >>"$scratch/unexplained"
        seeds='with all seeds'
    fi
    parts=$(query earnings -r "$scratch/skeleton.json")
    echo "$lab: $name earns $parts $seeds$below"
}

# Our own skeletons in C++ take long to compile, so they are left to our tests.
# has_own_cxx <handout> <lab>
has_own_cxx() {
    local file
    for file in "$1/raftlab/c++/$2"/*; do
        cmp -s "$file" "course/labs/$2/${file##*/}" || return 0
    done
    return 1
}

# check_skeletons <handout> <lab...>: leaves the objections in $scratch/found. Do not call
# it as a condition: an error must end the script.
check_skeletons() {
    local lab
    needs_programs make
    : >"$scratch/unexplained"
    : >"$scratch/broken"
    for lab in "${@:2}"; do
        if [[ ! -d $1/$lab || -z $(sources_in "$1/$lab") ]]; then
            echo "$lab: there is no skeleton to grade"
            continue
        fi
        check_skeleton "$1" "$lab"
        ! has_own_cxx "$1" "$lab" || check_skeleton "$1" "$lab" c++
    done
    {
        cat "$scratch/broken"
        # shellcheck disable=SC2016 # for jq
        jq -Rrn --argjson parts "${GIVEN_PARTS:-[]}" '[inputs] | unique | select(. != [])
            | "students would get points in \(join(", ")) without any work",
              "To give these points away, write at the top level of course.json:",
              "    \"given_parts\": \($parts + . | tojson)"' "$scratch/unexplained"
    } >"$scratch/found"
    cat "$scratch/found" >&2
}
