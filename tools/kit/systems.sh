# shellcheck shell=bash
# The systems on which a handout's container or an autograder can run, and their compilers.
# shellcheck disable=SC2154 # tools/kit/kit.sh sets the variables

# The image, its glibc and its gcc; the oldest comes first.
systems='ubuntu:22.04 2.35 11
debian:12-slim 2.36 12
ubuntu:24.04 2.39 13
debian:13-slim 2.41 14
ubuntu:26.04 2.43 15
debian:forky-slim 2.43 16'

# least_glibc <folder of a raftlab>
least_glibc() {
    local programs=("$1"/raftlab-*)
    readelf -V "${programs[@]:-$1/raftlab}" "$1"/lib/*/*.so* | sed -n 's/.*Name: GLIBC_\([0-9.]*\) .*/\1/p' |
        sort -V | tail -n 1
}

# oldest_image <least glibc> <pattern for images> [compiler]: prints nothing if none will do.
oldest_image() {
    local image glibc gcc
    while read -r image glibc gcc; do
        # shellcheck disable=SC2053 # a pattern
        if [[ $image == $2 && ${3:-gcc $gcc} == "gcc $gcc" ]] && printf '%s\n' "$1" "$glibc" | sort -CV; then
            echo "$image"
            return
        fi
    done <<<"$systems"
}

# compiler_in <image>
compiler_in() { awk -v image="$1" '$1 == image { print "gcc", $3 }' <<<"$systems"; }

# graders_compiler [--c++]: the course's, or else the one that a batch here would use.
graders_compiler() {
    if [ -n "$COURSE_COMPILER" ]; then
        echo "$COURSE_COMPILER"
    else
        (cd "$start" && "$ordinary" flags --compiler "$@")
    fi
}

# say <words...>: as a paragraph that fits a terminal.
say() { echo "$*" | fold -s -w 80 | sed 's/ $//'; }
