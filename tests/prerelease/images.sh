#!/usr/bin/env bash
# needs: deps-images
#
# Builds the containers of the repository and of a handout with
# the commands of their READMEs, and works in each as its ordinary user. Both folders
# are cloned as on Windows, and have lost their modes. Needs root and apt's mirror.
#
# No engine runs: buildah builds and enters the images with chroot, and debootstrap
# stands in for the base image. WORK=folder keeps the images and the clones.
set -u
cd "$(dirname "$0")/../.." || exit 2
[ $UID = 0 ] || { echo "$0 needs root" >&2 && exit 2; }
. tests/support/facts.sh
. tests/support/windows.sh
work=$(realpath -m "${WORK:-$scratch}")
mkdir -p "$work" || exit 2
buildah=(buildah --root "$work/images" --runroot "$work/run" --storage-driver "${STORAGE_DRIVER:-overlay}")
trap '"${buildah[@]}" rm --all >/dev/null; rm -rf --one-file-system "$scratch"' EXIT
# By default buildah raises these limits, which a machine may forbid.
isolated=(--isolation chroot --ulimit "nofile=$(ulimit -Hn)" --ulimit nproc=16384)

# make_base: as bare as Debian's slim image, and under its name.
make_base() {
    local name suite base=$scratch/base
    name=$(sed -n 's/^FROM \(debian:[^ ]*\).*/\1/p' course/handout/Dockerfile)
    ! "${buildah[@]}" inspect --type image "$name" >/dev/null 2>&1 || return 0
    suite=${name#debian:}
    tools/platforms/debian_root.sh new "$base" "${suite%-slim}" || return
    sed -i '/^student:/d' "$base"/etc/{passwd,group} && rm -rf "$base"/{student,var/lib/apt/lists/*}
    printf '%s\n' force-unsafe-io path-exclude=/usr/share/{doc,info,locale,man}/\* \
        'path-include=/usr/share/doc/*/copyright' >"$base/etc/dpkg/dpkg.cfg.d/slim"
    "${buildah[@]}" from --name base scratch && "${buildah[@]}" add base "$base" / &&
        "${buildah[@]}" config --cmd bash --env PATH=/usr/local/bin:/usr/sbin:/usr/bin base &&
        "${buildah[@]}" commit --rm base "docker.io/library/$name"
}

# arrive <folder> <name of its clone>: follows the clone's README up to the shell.
# Sets $folder, and $enter to the command that runs a program in the container.
arrive() {
    local build run container
    folder=$work/$2
    [ -d "$folder" ] || { windows_clone "$1" "$folder" && lose_modes "$folder"; } || return
    chown -R 1000:1000 "$folder"
    read -r -a build < <(sed -n 's/^    docker build //p' "$folder/README.md")
    run=$(grep '^    docker run ' "$folder/README.md")
    [[ $run =~ -v\ \"\$\{PWD\}:([^\"]*)\"\ -p\ 127\.0\.0\.1:8000:8000\ -e\ ([^ ]*)\ ([^ ]*)$ ]] ||
        { echo "cannot imitate: $run" && return 1; }
    env -C "$folder" "${buildah[@]}" bud "${isolated[@]}" --layers --pull-never "${build[@]}" &&
        container=$("${buildah[@]}" from --pull-never "${isolated[@]}" "${BASH_REMATCH[3]}") || return
    enter=("${buildah[@]}" run --isolation chroot -v "$folder:${BASH_REMATCH[1]}" --env "${BASH_REMATCH[2]}" "$container" --)
}

inside() { "${enter[@]}" bash -ec "$1"; }

# has_home: a user whom the image does not know, as after "--user", can keep a cache.
has_home() {
    # shellcheck disable=SC2016 # for the container's shell
    holds 'any uid has a home' "${enter[@]:0:${#enter[@]}-2}" --user 1234 "${enter[@]: -2}" \
        bash -ec 'mkdir -p "$HOME"/{.cache,.local/state}/raftlab && rm -r "$HOME"/{.cache,.local}'
}

# browse <command> <arguments of $enter...>: runs the playground in a network of its own,
# and asks for its address from another one, as an engine's proxy does. Run it in new
# namespaces, so that neither network leads anywhere else.
browse() {
    local address
    mount -t tmpfs tmpfs /run && ip netns add labs &&
        ip link add host type veth peer name eth0 netns labs &&
        ip address add 192.0.2.1/24 dev host && ip link set host up &&
        ip -n labs address add 192.0.2.2/24 dev eth0 && ip -n labs link set eth0 up || return
    address=$(grep -m 1 '^http://' < <(ip netns exec labs "${@:2}" bash -ec "$1")) || return
    ask() { curl -s --noproxy '*' --connect-to 127.0.0.1:8000:192.0.2.2:8000 -o /dev/null -w '%{http_code} ' "$@"; }
    ask "$address"
    ask -H 'Host: 192.0.2.2:8000' "$address"
    ask -H 'Origin: http://example.test' "$address"
    ask http://127.0.0.1:8000/
}

# plays <command>: the page is served, but not to another Host or Origin, or without the token.
plays() {
    holds "$1 is asked from outside" unshare --net --mount --pid --fork --kill-child --mount-proc \
        bash -c "$(declare -f browse); browse \"\$@\"" - "$1" "${enter[@]}"
    has '^200 403 403 403 $'
}

everything='^total +([1-9][0-9]*) of +\1 '
holds 'the base image is made' make_base || facts_exit

# ---- The repository ----

holds "the repository's image is built" arrive . raftlab || facts_exit
expect 0 '^student$' inside 'id -un'
has_home
expect 0 "$everything" inside 'make grade'
holds 'it has all that make check needs' inside 'tools/deps.sh check course redis'
expect 2 '^Task 1 of ' inside 'rm -rf mine; ./raftlab new mine; make -C mine next'
holds 'a solution may include the headers of the system' inside 'tests/e2e/system_headers.sh'
expect 0 '^3 passed' inside './raftlab test 2A --impl tests/zoo/objects/raft.cpp'
plays 'make play'
expect 0 '^The handout is in' inside "rm -rf staff handout; ./raftlab new --course staff
    sed -i 's/\"raft\": {}/&, \"kvraft\": {}/' staff/course.json
    ./raftlab handout handout --course staff --machines native"

# ---- Its handout ----

holds "the handout's image is built" arrive "$folder/handout" labs || facts_exit
expect 0 '^student$' inside 'id -un'
has_home
expect 0 '^ok +run' inside 'make doctor'
cp course/labs/raft/raft.c "$folder/raft"
expect 2 '^Task 1 of ' inside 'make -C raft next'
cp examples/raft/raft.c "$folder/raft"
expect 0 "$everything" inside 'make -C raft grade PART=2A SEEDS=1'
expect 0 '^Hand in' inside 'make -C raft handin'
plays 'make -C raft play'
expect 0 '^picture: build/why.html' inside '! make -C raft 2B SEEDS=1; make -C raft why'
holds 'the picture is in the shared folder' test -s "$folder/raft/build/why.html"

# "Run it for real", in the text of the lab kvraft.
cp tests/plugins/compact/raft.c "$folder/raft"
tests/stages/cut.sh kvraft 3B >"$folder/kvraft/kvraft.c"
# shellcheck disable=SC2016 # for the container's shell
expect 0 '^hello$' inside 'cd kvraft; coproc timeout 600 make -s cluster; exec 3<&"${COPROC[0]}"
    client=$(grep -m 1 redis-cli <&3); eval "$client SET x hello; $client GET x"
    echo quit >&"${COPROC[1]}"; wait'
facts_end
