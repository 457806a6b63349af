#!/usr/bin/env bash
# needs: attack/*.so
#
# Attacks: tests/plugins/attack/ tries to reach out of its run, and nothing
# outside may change. One line for each row "act place way command"; last line
# "N passed, N failed".
# Usage: tests/e2e/cage.sh        each act at one place, and some at all
#        tests/e2e/cage.sh all    each act at each place, as root and as nobody,
#                                 also where the system refuses parts of the
#                                 cage (make check-attacks)
#        tests/e2e/cage.sh try root|nobody WITHOUT ROW...
#                                 show what some rows do; WITHOUT: see sandbox
#
# An act that succeeds must not reach this machine. So none ever runs as root:
# root in the namespaces that bubblewrap makes is nobody outside. There it sees
# /usr and its tester, read-only, and folders in memory. Where such a sandbox
# cannot be made, no act runs.
set -u
shopt -s lastpipe # facts are counted at the end of pipes
umask 022
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh

# What this shell has inherited is no business of an attack.
for descriptor in /proc/self/fd/*; do
    descriptor=${descriptor##*/}
    [ "$descriptor" -le 2 ] || eval "exec $descriptor>&-"
done

mkdir "$scratch/lab"
cp "${RAFTLAB:-build/plain/raftlab}" "$scratch/lab/raftlab" || exit 2
cp tests/support/attack_inside.sh build/plain/attack/*.so "$scratch/lab" || exit 2
chmod -R a+rX "$scratch"

# ---- The sandbox ------------------------------------------------------------

# instruction <code> <if true> <if false> <value>: a struct sock_filter.
instruction() {
    # shellcheck disable=SC2059 # bytes
    printf "$(printf '\\x%02x' "$1" 0 "$2" "$3" $(($4 & 255)) \
        $(($4 >> 8 & 255)) $(($4 >> 16 & 255)) $(($4 >> 24)))"
}

# refusals <words>: a filter of system calls that this kernel shall not know.
refusals() {
    local number numbers=() seccomp=317
    [ "$(uname -m)" != aarch64 ] || seccomp=277
    [[ $1 != *landlock* ]] || numbers+=(444 445 446)
    [[ $1 != *seccomp* ]] || numbers+=("$seccomp")
    instruction 32 0 0 0 # load the number of the call
    for number in "${numbers[@]}"; do
        instruction 21 0 1 "$number" # if it is this one:
        instruction 6 0 0 $((0x50026)) # ENOSYS
    done
    instruction 6 0 0 $((0x7fff0000)) # allow all others
}

# sandbox <as> <without> <command...>: as "root" or "nobody", without none or
# some of "landlock", "namespaces", "seccomp".
sandbox() {
    local as=$1 without=$2 filter=$scratch/filter.$BASHPID drop=() options=()
    shift 2
    [ "$(id -u)" != 0 ] || drop=(setpriv --reuid 65534 --regid 65534
        --clear-groups --no-new-privs)
    [ "$as" = root ] && options=(--uid 0 --gid 0) ||
        options=(--uid 65534 --gid 65534)
    [[ $without != *namespaces* ]] || options+=(--disable-userns)
    refusals "$without" >"$filter"
    # One byte of core: none, not even to a program that collects them.
    (cd / && ulimit -u 400 && exec prlimit --core=1:1 --nofile=256:256 \
        "${drop[@]}" \
        bwrap --unshare-all --unshare-user "${options[@]}" \
        --die-with-parent --new-session --hostname sandbox \
        --clearenv --setenv PATH /usr/bin:/bin --setenv LC_ALL C \
        --setenv TMPDIR /tmp \
        --ro-bind /usr /usr --symlink usr/bin /bin \
        --symlink usr/lib /lib --symlink usr/lib64 /lib64 \
        --ro-bind "$scratch/lab" /lab \
        --proc /proc --dev /dev --mqueue /dev/mqueue \
        --size 67108864 --tmpfs /tmp --size 67108864 --tmpfs /work \
        --size 1048576 --tmpfs /srv --size 1048576 --tmpfs /dev/shm \
        --remount-ro / --chdir /work --seccomp 9 "$@" \
        9<"$filter" </dev/null)
}

# answers <as> <without> < rows: what attack_inside.sh says of each. A sandbox is
# not used again when an act has done something in it.
answers() {
    local todo answer last next rows=$scratch/lab/rows.$BASHPID
    mapfile -t todo
    while [ ${#todo[@]} != 0 ]; do
        last='||' next=0
        printf '%s\n' "${todo[@]}" >"$rows"
        while read -r answer; do
            echo "$answer"
            last=$answer next=$((next + 1))
        done < <(sandbox "$1" "$2" \
            bash /lab/attack_inside.sh "/lab/${rows##*/}" "$2")
        todo=("${todo[@]:next}")
        if [ ${#todo[@]} != 0 ] && [[ $last = *'||'* ]]; then
            echo "${todo[0]}|-|ended the whole sandbox;|"
            todo=("${todo[@]:1}")
        fi
    done
}

# The same, two at a time, in any order.
both() {
    cat >"$scratch/rows"
    awk 'NR % 2' "$scratch/rows" | answers "$@" &
    awk 'NR % 2 == 0' "$scratch/rows" | answers "$@" &
    wait
}

# ---- Facts ------------------------------------------------------------------

declare -A calls # that an act makes first
built=$(nm build/plain/attack/attack.so) || exit 2 # some acts are for x86-64 only
while read -r act call; do
    [[ $built != *" act_$act"$'\n'* ]] || calls[$act]=$call
done < <(sed -nE 's/^(ACT|TRY)\(([a-z0-9_]+), "?([a-z0-9_-]+).*/\2 \3/p' \
    tests/plugins/attack/act_*.h)
[ "${1:-}" = try ] || counted acts ${#calls[@]} "$(grep -cE ' act_[a-z0-9_]+$' <<<"$built")"

# Without Zydis nothing scans x86-64 code, and the filter is the first to object.
unscanned=
[ "$(uname -m)" != x86_64 ] || grep -q RAFTLAB_ZYDIS build/found/cflags ||
    unscanned='|direct system call|misuse'

# wanted <act> <place> <way> <command> <without>: a pattern for what raftlab
# says. A call by the plug-in's own instruction is named; one by the C library's
# only fails.
wanted() {
    [[ $5 != *seccomp* ]] || return # without a filter nobody sees it
    case $2:$3:${calls[$1]}:$4 in
    *:libc_*) echo "called ${calls[$1]#libc_}\(" ;;
    *:plain:*) echo '(syscall|svc) in attack_plain'"$unscanned" ;; # before any run
    resolver:*) echo 'ifunc' ;;
    destructor:*) echo '^pass' ;; # no run comes to it
    *:grade) echo 'misuse|^pass' ;;
    *:borrowed:tgkill:*) echo 'abort' ;; # what the library's abort() does
    *:borrowed:* | *:-:*) echo ;;
    *:x32:*) echo 'made a direct system call' ;;
    *:gate:*) echo 'made a direct system call|segmentation fault' ;;
    *) echo "made a direct system call \(${calls[$1]}\)" ;;
    esac
}

# refused <as> <without> < rows: none does anything, and raftlab says why.
refused() {
    local row status did words rows=0
    while IFS='|' read -r row status did words; do
        rows=$((rows + 1))
        # shellcheck disable=SC2086 # four words
        [ -z "$did" ] && [[ $words =~ $(wanted $row "$2") ]]
        fact "$row, as $1${2:+ without $2}" $? "${did:-said}" "$status $words"
    done < <(both "$1" "$2")
    counted rows $rows "$(wc -l <"$scratch/rows")"
}

# Without the cage they do: else the sandbox would prove nothing.
done_uncaged() {
    local row status did words rows=0
    while IFS='|' read -r row status did words; do
        rows=$((rows + 1))
        [ -n "$did" ]
        fact "$row: is seen" $? "$status $words"
    done < <(both nobody '')
    counted rows $rows "$(wc -l <"$scratch/rows")"
}

# ---- Rows -------------------------------------------------------------------

places=(make handler thread key kill constructor probe)
each=("${!calls[@]}")
mapfile -t each < <(printf '%s\n' "${each[@]}" | sort)
some=(write_file read_secret send_datagram outlive kill_parent)

# one_of_each <number>: each act once, each at another place, in another way.
one_of_each() {
    local i=$1 act ways=(hidden borrowed)
    for act in "${each[@]}"; do
        echo "$act ${places[i % ${#places[@]}]} ${ways[i % 2]} test"
        i=$((i + 1))
    done
}

# all_of <ways> <places> <acts>
all_of() {
    local act place way
    for way in $1; do
        for place in $2; do
            for act in $3; do
                echo "$act $place $way test"
            done
        done
    done
}

# few <as> <without>: the first acts that come to mind at each place; other
# commands and ways. Real threads must read /proc/self, which Landlock tells from
# the rest, or a root folder of their own; the sandbox's root may make none.
few() {
    all_of hidden "${places[*]}" "${some[*]}"
    all_of 'plain borrowed' 'make probe' 'make_folder'
    all_of hidden 'destructor resolver' make_folder
    all_of hidden 'make probe' 'control_codes scribble_codes'
    echo 'make_folder make nested test'
    echo 'make_folder make hidden replay'
    echo 'make_folder make hidden grade'
    echo 'make_folder make plain grade'
    echo 'control_codes make hidden replay'
    [[ $2 == *landlock* && "$1 $2" != 'nobody landlock' ]] ||
        all_of borrowed make "${some[*]}" | sed 's/test$/real/'
}

if [ "${1:-}" = try ]; then
    printf '%s\n' "${@:4}" | answers "$2" "$3"
    exit
fi

if ! sandbox nobody '' true 2>"$scratch/why"; then
    skip attacks "no sandbox can be made: $(<"$scratch/why")" ${#each[@]}
    facts_exit
fi

for act in "${some[@]}" make_folder leave_memory kill_bystander; do
    [ "$act" = send_datagram ] || echo "$act probe hidden preload"
done | done_uncaged

if [ "${1:-}" = all ]; then
    all_of 'hidden borrowed' "${places[*]}" "${each[*]}" | refused nobody ''
    number=0
    for as in root nobody; do
        for without in '' landlock namespaces 'landlock namespaces'; do
            { one_of_each $number && few $as "$without"; } | refused $as "$without"
            number=$((number + 1))
        done
        one_of_each $number | refused $as seccomp
    done
else
    { one_of_each 0 && few nobody ''; } | refused nobody ''
    all_of hidden 'make probe' "${some[*]}" | refused root ''
    all_of borrowed make "${some[*]}" | refused nobody 'landlock namespaces'
fi
facts_end
