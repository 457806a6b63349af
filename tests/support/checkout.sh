# shellcheck shell=bash
# For scripts that edit the sources and build them. Sourced in the root.

# copy_checkout <new folder> <folder to edit...>: a checkout whose other entries are
# links, with the objects of the plain build, so that only the edits are compiled.
copy_checkout() {
    local entry
    mkdir -p "$1/build" && cp -a "${@:2}" "$1" && cp -a build/{found,gen,include} "$1/build" || return
    for entry in "$PWD"/*; do
        [ "${entry##*/}" = raftlab ] || [ -e "$1/${entry##*/}" ] || ln -s "$entry" "$1" || return
    done
    tar -c -C build --exclude={'*.so',test,tests,mutants,zoo,'*.[0-9]*'} --format=posix plain |
        tar -x -C "$1/build"
}
