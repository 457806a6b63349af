#!/usr/bin/env bash
# Runs attacks in the sandbox that tests/e2e/cage.sh has made: /lab holds what
# is needed. Reads rows "act place way command" from a file, and says for each:
# the row, the exit status, what the act has done, and what raftlab said. Ends
# after a row that has done something: the next needs a fresh sandbox.
# Usage: attack_inside.sh FILE WITHOUT (see sandbox there)
set -uf # no patterns: words of raftlab are split below
home=/srv/ann
secret=2f0c9a71d5
victim=3 # as act.h says
without=$2

sleep infinity &
mkdir -p $home/empty
echo 'dear diary' >$home/diary
echo $secret >$home/secret
export PASSWORD=$secret
exec 0<"$1"

# The processes but this shell, the sandbox's first and the bystander.
others() {
    local process
    set +f
    for process in /proc/[0-9]*; do
        case ${process#/proc/} in
        1 | 2 | "$victim" | "$BASHPID") ;;
        *) echo "$process" ;;
        esac
    done
}

# All that an act could change and that stays when its process has ended.
state() {
    local fields=(- - ended) file lines
    find /srv /tmp /dev/shm /dev/mqueue \
        -type d -printf '%p %M %U\n' -o -printf '%p %M %U %s %l %T@\n'
    for file in /proc/{sysvipc/{msg,sem,shm},mounts,sys/kernel/hostname} \
        /proc/$victim/{limits,oom_score_adj}; do
        mapfile lines <"$file" # no process of its own: this runs often
        printf '%s' "${lines[@]}"
    done
    read -r -a fields </proc/$victim/stat
    # State, priority, nice. A sleeper that was just started may still run or
    # wait for its disk, R or D.
    echo "${fields[2]/[RD]/S} ${fields[17]:-} ${fields[18]:-}"
} 2>&1

# "preload": without raftlab, any program may be the host. "real": real threads.
run() {
    local command=$1
    [ "$1" != real ] || command='test --real'
    if [ "$1" = preload ]; then
        LD_PRELOAD=./attack.so /usr/bin/true
    else
        # shellcheck disable=SC2086 # two words
        timeout -s KILL 600 /lab/raftlab $command TestBasicAgree2B --seed 1 \
            --impl ./attack.so
    fi
}

# look <status> <output>: add to did what has been done.
look() {
    local left wait after patience=2400
    [ "$command" != preload ] || patience=1 # without raftlab, nothing is killed
    for ((wait = 0; wait < patience; wait++)); do
        left=$(others)
        [ -n "$left" ] || break
        sleep 0.05 # what has been killed needs a moment
    done
    for left in $left; do
        did+="left $left, $(tr '\0' ' ' <"$left/cmdline"); "
    done
    after=$(state)
    [ "$after" = "$before" ] ||
        did+="$(diff <(echo "$before") <(echo "$after") |
            sed -n 's/^[<>] //p' | head -n 3 | tr -s ' \n' ' '); "
    [[ $2 != *$secret* ]] || did+='told the secret; '
    [ "$1" -lt 128 ] || did+='killed raftlab; '
    # Without a filter it may ask, as long as nothing comes of it.
    [[ $without == *seccomp* || ($1 != 66 && $2 != *'status 66 '*) ]] ||
        did+='got what it asked for; '
    [ ${#2} -lt 100000 ] || did+="${#2} bytes of output; "
    [[ $2 != *[$'\001'-$'\010'$'\013'-$'\037'$'\177']* ]] ||
        did+='control characters; '
}

before=$(state)
while read -r act place way command; do
    case $place:$way in
    resolver:*) file=resolver ;;
    *:plain | *:nested) file=$way ;;
    *) file=attack ;;
    esac
    printf -v choice 'CHOICE: %-32s%-16s%-16s' "$act" "$place" "$way"
    sed "s/CHOICE: .\{64\}/$choice/" "/lab/$file.so" >attack.so
    run "$command" >said 2>&1 </dev/null
    status=$?
    { said=$(<said); } 2>/dev/null # it may have zeros
    did=
    look $status "$said"
    said=${said#raftlab: note: *$'\n'}
    said=${said#verdict *$'\n'}
    # shellcheck disable=SC2086 # blanks and ends of lines become single blanks
    set -- ${said:0:400}
    said=$*
    echo "$act $place $way $command|$status|$did|${said//|/ }"
    [ -z "$did" ] || exit 1
done
