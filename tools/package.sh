#!/usr/bin/env bash
# make deb, make dist: packs what "make install" would install into one file in
# the folder DEST, and prints that file's name.
set -euo pipefail
cd "$(dirname "$0")/.."
umask 022
: "${DEST:=build/packages}"
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
version=$(build/plain/raftlab --version | cut -d' ' -f2)
name=raftlab other=raftlab-student
[ "${REFERENCES:-}" != 0 ] || name=raftlab-student other=raftlab

dist() {
    local top
    top=$name-$version-$(uname -m)
    local root=$scratch/$top
    PREFIX=$root DESTDIR='' tools/install.sh install >/dev/null
    # Writing into the files keeps the hard links of the labs' program.
    cp build/relocatable/{raftlab,labs-program} "$root/lib/raftlab"
    tools/bundle.sh build/relocatable/raftlab "$root/lib/raftlab" build/plain/cluster-host
    find "$root" -name '*.pc' -exec sed -i "s|^prefix=.*|prefix=\${pcfiledir}/../..|" {} +
    file=$top.tar.gz
    tar -czf "$scratch/$file" -C "$scratch" --sort=name --owner=0 --group=0 "$top"
}

# The files that Debian's policy asks for. The copyright file is the owner's to write.
follow_policy() {
    local library=$1/usr/lib/$SONAME maintainer=$2
    gzip -9n "$1/usr/share/man/man1/raftlab.1"
    gzip -9n <<END >"$1/usr/share/doc/$name/changelog.gz"
$name ($version) unstable; urgency=medium

  * /usr/share/doc/raftlab/CHANGELOG.md lists the changes.

 -- $maintainer  $(LC_ALL=C date -uR -d "@${SOURCE_DATE_EPOCH:-$(stat -c %Y CHANGELOG.md)}")
END
    mkdir -p "$1/usr/share/lintian/overrides"
    cat >"$1/usr/share/lintian/overrides/$name" <<END
# Failure messages, "raftlab why" and the script for gdb read the debug information.
$name: unstripped-binary-or-object [usr/lib/raftlab/*]
END
    [ -e "$library" ] || return 0
    strip --strip-unneeded --remove-section=.comment "$library"
    echo "${SONAME/.so./ } $name (>= $version)" >"$1/DEBIAN/shlibs"
    echo 'activate-noawait ldconfig' >"$1/DEBIAN/triggers"
}

deb() {
    local root=$scratch/debian/$name architecture libraries staff=', jq, zip'
    local maintainer="${DEBFULLNAME:-unspecified}${DEBEMAIL:+ <$DEBEMAIL>}"
    local compilers='Solutions compile with gcc 11 or later, and those in C23 with gcc 13 or later.'
    if [ "$name" = raftlab ]; then
        compilers+=$'\n Writing a handout or an autograder needs GCC 16 or clang 22.'
    else
        staff=
    fi
    architecture=$(dpkg --print-architecture)
    PREFIX=/usr DESTDIR=$root tools/install.sh install >/dev/null
    rm "$root/usr/lib/raftlab/installed.sha256" # dpkg keeps its own record
    mkdir -p "$root/DEBIAN" "$root/usr/share/doc/$name"
    follow_policy "$root" "$maintainer"
    # dpkg-shlibdeps insists on running in a source package.
    touch "$scratch/debian/control"
    # The system's libgcc_s comes first, because that of a compiler under another prefix has no package.
    libraries=$(cd "$scratch" && dpkg-shlibdeps -O --warnings=0 -l"/lib/$(dpkg-architecture -qDEB_HOST_MULTIARCH)" \
        "$root"/usr/lib/raftlab/{raftlab,cluster-host})
    cat >"$root/DEBIAN/control" <<END
Package: $name
Version: $version
Architecture: $architecture
Maintainer: $maintainer
Installed-Size: $(du -sk "$root/usr" | cut -f1)
Depends: ${libraries#*=}, libarchive13t64 | libarchive13, gcc, libc6-dev, make$staff
Recommends: bubblewrap, g++, gdb, redis-tools, pkgconf, libjansson-dev, libseccomp-dev
Suggests: python3, libprotobuf-c-dev, check
Conflicts: $other
Replaces: $other
Section: education
Priority: optional
Description: deterministic tester for distributed systems labs in C
 raftlab runs a cluster of Raft or key/value servers in one process, in virtual
 time and from one seed, and grades them.
 .
 $compilers
END
    (cd "$root" && find usr -type f -exec md5sum {} + | sort -k 2 >DEBIAN/md5sums)
    file=${name}_${version}_$architecture.deb
    dpkg-deb --root-owner-group --build "$root" "$scratch/$file" >/dev/null
}

"$1"
mkdir -p -- "$DEST"
mv -- "$scratch/$file" "$DEST"
echo "$DEST/$file"
