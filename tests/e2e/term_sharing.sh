#!/usr/bin/env bash
# Two assistants share a course through a group, a network drive or git (docs/instructor.md).
set -u
cd "$(dirname "$0")/../.." || exit 2
. tests/support/facts.sh
. tests/support/small_term.sh
helpers=(git decide_in clone as)
umask 022
export GIT_CONFIG_GLOBAL=/dev/null GIT_CONFIG_NOSYSTEM=1
holds 'the term is graded' make_small_term || facts_exit

before_each_case() { cd "$case_folder" && cp -a "$scratch/whole" staff; }

# ---- git ----

git() { command git -c user.name=staff -c user.email=staff@example.edu "$@"; }

clone() { git init -q staff && git -C staff add -A && git -C staff commit -qm term && git clone -q staff other; }

# decide_in <course> <row>
decide_in() {
    echo "$2" >>"$1/decisions.csv"
    shows 0 '' term "$1"
    git -C "$1" add -A && git -C "$1" commit -qm decision
}

a_clone_gives_the_same_grades_and_is_closed_to_others() {
    clone
    chmod a+rx "$scratch" .
    shows 0 '^every account could read the secrets in other, so it is now closed' term other
    has '^0 graded, 2 kept'
    books_have '40 30 59 0' other
    expect 0 '^750 640 640$' sh -c 'stat -c %a other other/course.json other/seal.key | xargs'
    expect 0 '^0$' sh -c 'git -C other status --porcelain | wc -l'

    rm other/decisions.csv
    shows 2 'decisions.csv had rows' term other
}

# Both correct Ada twice, so that her earlier reports differ too. No test can run after an upgrade.
decisions_conflict_only_in_their_own_file() {
    local build
    for build in .grader.build '"another"'; do
        rm -rf staff other && cp -a "$scratch/whole" staff
        jq ".grader.build = $build" "$scratch/whole/record/2A/deadline.json" >staff/record/2A/deadline.json
        shows 0 '' term staff
        clone

        decide_in staff ada,2A,,,1,,,first && decide_in staff ada,2A,,,2,,,second
        decide_in other ada,2A,,,-4,,,third && decide_in other ada,2A,,,-8,,,fourth && decide_in other bob,2B,,,,5,,fifth
        git -C other pull -q --no-rebase >/dev/null 2>&1
        expect 0 '^decisions.csv$' sh -c 'git -C other diff --name-only --diff-filter=U | xargs'

        shows 2 'decisions.csv:4: git has marked a conflict' term other
        sed -i '/^[<=>]\{7\}/d' other/decisions.csv
        shows 0 'the score of ada has changed from 28 to 31' term other
        books_have '31 30 59 5' other
        shows 0 '^confirmed' appeal other/grades/2A/reports/ada/student/report.json --course other

        git -C other add -A && git -C other commit -qm merge && git -C staff pull -q --no-rebase ../other
        shows 0 'the score of ada has changed from 43 to 31' term staff
        books_have '31 30 59 5'
        holds 'nothing was set aside' test ! -e staff/set-aside -a ! -e other/set-aside
    done
}

# ---- A group ----

# as <account> <arguments of raftlab...>
as() { setpriv --reuid="$1" --regid="$1" --groups=60000 program/raftlab "${@:2}"; }

two_accounts_of_a_group_take_turns() {
    [ "$(id -u)" = 0 ] || { skip 'two accounts' 'only root can act as them' && return; }
    mv staff/record/programs/* program && chmod -R a+rX program # the checkout may be closed to them
    chmod 755 "$scratch" .
    rm -r staff/{record,grades,.raftlab-lock} && chown -R 60001 staff

    # These are the manual's commands.
    chgrp -R 60000 staff && chmod -R g+rwX staff && find staff -type d -exec chmod g+s {} +
    local account score=40
    for account in 60001 60002 60001 60002; do
        score=$((score + 1))
        echo "ada,2A,,,1,,,reason $score" >>staff/decisions.csv
        XDG_STATE_HOME=/nonexistent expect 0 '^import staff/grades/2A' as $account term staff
        has_no 'cannot|warning'
        books_have "$score 30 59 0"
    done

    # The first restores a folder under the usual umask, and the second can still go on.
    mv staff/record/2A backup
    setpriv --reuid=60001 --regid=60001 --groups=60000 cp -r backup staff/record/2A
    XDG_STATE_HOME=/nonexistent expect 0 'nothing new' as 60001 term staff
    echo 'ada,2A,,,1,,,one more' >>staff/decisions.csv
    XDG_STATE_HOME=/nonexistent expect 0 'from 44 to 45' as 60002 term staff
}

# ---- A network drive ----

a_drive_may_ignore_modes() {
    echo 'int chmod(const char *path, unsigned mode) { return 0; }' | cc -shared -fPIC -x c -o drive.so -
    chmod a+rx "$scratch" . && chmod -R a+rX staff
    LD_PRELOAD=$PWD/drive.so shows 0 'warning: by their modes, every account can read the secrets in staff' term staff
    has 'nothing new to import'
}

run_cases "$@"
