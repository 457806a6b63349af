# shellcheck shell=bash disable=SC2153,SC2154 # kit.sh and handout.sh set the variables
# A handout's program for the other processor. Its kit comes from that processor's
# package, or in a checkout from a cross-build. tools/kit/handout.sh sources this.
other=aarch64
[ "$(uname -m)" = x86_64 ] || other=x86_64
foreign=$scratch/other

# kit_of <Debian package or tarball>: prints its kit.
kit_of() {
    case $1 in
        *.deb) dpkg-deb --fsys-tarfile "$1" ;;
        *) gzip -dc -- "$1" ;;
    esac | tar -xO --wildcards '*/lib/raftlab/kit.tar.gz'
}

# A package that was named must be right, whatever --machines says.
open_other_kit() {
    local version machine wanted
    [ -n "$OTHER" ] || return 0
    [ "$MACHINES" != native ] || fail "--other and --machines native contradict each other"
    [[ $OTHER != *.deb ]] || needs_programs dpkg-deb
    mkdir "$foreign"
    { kit_of "$(from_root "$OTHER")" | tar -xz -C "$foreign" &&
        read -r version machine <"$foreign/about"; } 2>/dev/null ||
        fail "--other $OTHER must be a Debian package or tarball of raftlab, with its references"
    read -r wanted _ <"$native/about"
    [ "$version $machine" = "$wanted $other" ] ||
        fail "--other $OTHER is raftlab $version for $machine, but must be $wanted for $other"
    diff -rq -x 'jansson*' "$native/src" "$foreign/src" >/dev/null ||
        fail "--other $OTHER has other tests than this raftlab; build both from the same sources"
    command -v "$other-linux-gnu-gcc" >/dev/null ||
        fail "--other needs the cross compiler $other-linux-gnu-gcc; on Debian and Ubuntu," \
            "install gcc-${other/_/-}-linux-gnu and libc6-dev-${debian_name[$other]}-cross"
    needs_programs "$(tools/kit/cross_cc.sh $other | cut -d ' ' -f 1)"
}

cross_build_kit() {
    echo "Building the program for $other too; --machines native (MACHINES=native) skips that."
    # The user's flags describe this machine.
    tools/platforms/cross.sh "${debian_name[$other]}" build/plain/kit.tar.gz \
        CFLAGS= CPPFLAGS= LDFLAGS= ZYDIS=0 >/dev/null &&
        mkdir "$foreign" &&
        tar -xzf "build/cross/${debian_name[$other]}/tree/build/plain/kit.tar.gz" -C "$foreign"
}

# With --machines auto, a machine that cannot make it still makes a handout.
write_other_program() {
    local why="cannot build for $other"
    if [ -z "$OTHER" ] && ! is_checkout; then
        why="--other does not name raftlab's package for $other"
    elif { [ -n "$OTHER" ] || cross_build_kit; } &&
        CC=$(tools/kit/cross_cc.sh $other) tools/kit/link.sh "$foreign" "$generated" "$kit"; then
        # shellcheck disable=SC2034 # for handout.sh
        machines=(x86_64 aarch64)
        return
    fi
    [[ $MACHINES == auto && -z $OTHER ]] || fail "$why; nothing is written"
    rm -rf "$kit/raftlab-$other" "${kit:?}/lib/$other"
    echo "Warning: $why, so this handout runs on $(uname -m) only." >&2
}
