#!/usr/bin/env bash
# Prints the folder of a raftlab that also has the tests and labs of a course, and links
# it first if the user's cache has none for these sources. OWN_TESTS has the patterns of
# course.json, and OWN_LABS the labs on labapi/ to include. Their solutions are compiled in the
# dialect COURSE_STD. Beside the program are:
#
#   LAB.so, LAB-race.so   the solutions, along with our references
#   labs/LAB/LAB.h        the headers, along with ours
#   own/                  the sources as they were compiled, and their `units`
#
# The status is 3 if the tests cannot be linked.
# shellcheck source=tools/kit/kit.sh
. "${0%/*}/kit.sh"
export CC=${CC:-cc}
stage=$scratch/own
shown=${COURSE:-course} shown=${shown%/}

compiler() { sh -c "$CC \"\$@\"" - "$@"; }

stage_tests() {
    local pattern patterns file found
    read -r -a patterns <<<"$OWN_TESTS"
    [ ${#patterns[@]} != 0 ] || return 0
    for pattern in "${patterns[@]}"; do
        found=$(cd "$course" && compgen -G "$pattern" | sort) ||
            fail "$shown/course.json: .tests: there is no file $pattern"
        while read -r file; do
            [[ $file =~ ^[A-Za-z0-9_./-]*$ ]] || fail "$shown/$file: use only letters, digits and _-. in its name"
            copy_as 600 "$course/$file" "$stage/$file" || fail "cannot read $shown/$file"
            echo "$file"
        done <<<"$found"
    done | sort -u >>"$stage/units"
}

# A test may include any header of the course. One that cannot be read is not this
# lab's mistake, unless the compiler misses it.
stage_headers() {
    [ -z "$course" ] || (cd "$course" && find -L tests labs -name solution -prune -o -type f \
        \( -name '*.h' -o -name '*.def' -o -name '*.inc' \) \
        -exec cp --parents --no-preserve=mode -t "$stage" {} + 2>/dev/null) || true
}

stage_lab() {
    local lab=$1 from file part
    from=$(lab_folder "$lab")
    [[ ! -e $KIT_PROGRAMS/$lab.so || -e course/labs/$lab ]] ||
        fail "$shown/labs/$lab: one of our references has that name; rename the lab"
    for part in README.md "$lab.h" rubric.json 'tests/*.c' 'solution/*.c'; do
        (cd "$from" && compgen -G "$part") >/dev/null 2>&1 ||
            fail "$shown/labs/$lab has no $part; docs/own-labs.md lists the files of a lab"
    done
    for file in "$from"/{"$lab.h",{tests,solution}/*.{c,h,def,inc}}; do
        part=labs/$lab/${file#"$from/"}
        [[ $part =~ ^[A-Za-z0-9_./-]*$ ]] || fail "$shown/$part: use only letters, digits and _-. in its name"
        copy_as 600 "$file" "$stage/$part" || fail "cannot read $shown/$part"
        [[ $part != */tests/*.c ]] || echo "$part $lab" >>"$stage/units"
    done
}

# Compilers do not read UTF-16. Windows-1252 stays, because a string may be a test's data;
# the program converts the strings that it shows.
decode_sources() {
    local file
    find "$stage" -type f -print0 | while IFS= read -r -d '' file; do
        "$raftlab" decode-text <"$file" >"$scratch/decoded" || fail "cannot read $shown/${file#"$stage/"}"
        cp "$scratch/decoded" "$file"
    done
}

cannot_link() {
    echo "raftlab: the tests of $shown cannot be linked; define each function exactly once" >&2
    exit 3
}

link_program() {
    local new=$1 objects=$scratch/objects
    mkdir "$objects"
    tools/kit/own_units.sh "$native" "$stage" "$new" "$objects" || {
        [ $? != 3 ] || cannot_link
        fail "the tests of $shown do not compile"
    }
    echo 'const _Bool is_linked_for_course = 1;' | compiler -xc -c -o "$objects/course.o" -
    (cd "$native" && sh -c "$CC $(<ldflags) \"\$@\"" - -o "$new/raftlab" "$objects"/*.o \
        -Wl,--whole-archive framework.a tests.a -Wl,--no-whole-archive static/*.a \
        -Wl,-z,now,--as-needed,--dynamic-list=exports.list,-rpath-link,lib lib/*.so* \
        "-Wl,--disable-new-dtags,-rpath,\$ORIGIN" -ldl -lpthread -lm) || cannot_link
}

# As a grade would, so that a solution needs nothing that students lack.
build_solution() {
    local new=$1 lab=$2 race flags status=0
    for race in '' -race; do
        flags=$("$new/raftlab" flags --std "$COURSE_STD" ${race:+--race})
        read -r -a flags <<<"${flags%% -isystem *}"
        [[ $(compiler --version) == *clang* ]] || flags+=(-ftoplevel-reorder) # see plugin_flags.h
        (cd "$stage" && compiler "${flags[@]}" ${race:+-w} -isystem "$new" "-ffile-prefix-map=$stage=$folder/own" \
            -o "$new/$lab$race.so" labs/"$lab"/solution/*.c 2>"$new/messages") || status=$?
        grep -v '^cc1: .*tree-tsan0' "$new/messages" >&2 || : # gcc's remark on a flag for --race
        rm "$new/messages"
        [ $status = 0 ] || fail "the solution in $shown/labs/$lab does not compile"
    done
}

# A folder appears whole or not at all, also if two commands build it at once.
build() {
    local new lab
    [ -z "$COURSE" ] || echo "raftlab: building the tests of $shown" >&2
    open_kit plain
    decode_sources
    new=$(mktemp -d -p "$cache" .new.XXXXXX) || fail "cannot write $cache; set XDG_CACHE_HOME"
    # shellcheck disable=SC2064 # the name is known now
    trap "rm -rf ${scratch@Q} ${new@Q}" EXIT
    copy_headers "$new"
    ln -s -t "$new" "$KIT_PROGRAMS"/*.so* "$PWD"/{course,tester,tools}
    link_program "$new"
    (cd "$stage" && "$new/raftlab" list >/dev/null) || exit 2
    for lab in $OWN_LABS; do
        copy_into "$new/labs/$lab" "$stage/labs/$lab/$lab.h"
        rm -f "$new/$lab"{,-race}.so
        build_solution "$new" "$lab"
    done
    cp -R "$stage" "$new/own"
    mv -T "$new" "$folder" 2>/dev/null || [ -x "$folder/raftlab" ] || fail "cannot write $folder"
}

# Keep the eight that were used last, and any that a long batch is still running.
prune() {
    local name
    find /proc/[0-9]*/exe -printf '%l\n' >"$scratch/running" 2>/dev/null || true # others' are closed
    find "$cache" -mindepth 1 -maxdepth 1 -name '.new.*' -mmin +1440 -exec rm -rf {} +
    find "$cache" -mindepth 1 -maxdepth 1 -name '[0-9a-f]*' -printf '%T@ %f\n' | sort -rn | tail -n +9 |
        while read -r _ name; do
            grep -qF "/$name/raftlab" "$scratch/running" || rm -rf -- "${cache:?}/$name"
        done
}

needs_kit plain
mkdir "$stage"
: >"$stage/units"
stage_headers
stage_tests
for lab in $OWN_LABS; do
    stage_lab "$lab"
done

cache=${HOME:-$scratch/none}/.cache
[[ ${XDG_CACHE_HOME:-} != /* ]] || cache=$XDG_CACHE_HOME
[[ $cache != "$scratch"/* ]] || fail "set HOME or XDG_CACHE_HOME, where the program of $shown can be kept"
cache+=/raftlab
(umask 077 && mkdir -p "$cache") 2>/dev/null || fail "cannot write $cache; set XDG_CACHE_HOME"
folder=$cache/$({ stat -c '%n %s %y' "$raftlab" "$packed_kit" && echo "$COURSE_STD" && cd "$stage" &&
    find . -type f -print0 | sort -z | xargs -0 sha256sum; } | sha256sum | cut -c 1-16)
if [ ! -x "$folder/raftlab" ]; then
    build >&2
    prune
fi
touch "$folder" 2>/dev/null || true # a cache that is read-only still serves
echo "$folder"
