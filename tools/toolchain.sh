#!/bin/sh
# Installs GCC 16, CMake 4.4 and Node.js 26 from conda-forge, for a system that has older ones.
# It needs micromamba. Afterwards, put FOLDER/bin first in PATH.
# Usage: tools/toolchain.sh FOLDER
set -eu
[ $# = 1 ] || { echo "usage: $0 FOLDER" >&2 && exit 2; }
command -v micromamba >/dev/null ||
    { echo "$0: micromamba is not in PATH; see \"The compiler\" in docs/install.md" >&2 && exit 2; }
folder=$(realpath -m "$1")
machine=$(uname -m)
platform=linux-64
[ "$machine" = x86_64 ] || platform=linux-$machine

micromamba create --yes --quiet --prefix "$folder/gcc" --override-channels -c conda-forge "gxx_impl_$platform=16"
micromamba create --yes --quiet --prefix "$folder/tools" --override-channels -c conda-forge cmake=4.4 nodejs=26

# This compiler would write its own folder into every program, and so into installs, packages and handouts.
# Only C++, for which g++ passes -shared-libgcc, and the sanitizers' run-time libraries need that folder.
sanitized='%:sanitize(address)|%:sanitize(thread)|%:sanitize(undefined)|%:sanitize(leak)'
sed -i -E "s/%\{!static:(-rpath [^}]*)\}/%{shared-libgcc:\1;!nodefaultlibs:%{$sanitized:\1}}/" "$folder"/gcc/lib/gcc/*/*/specs

# Without --sysroot, this compiler would see conda's own C library instead of the system's libraries.
mkdir -p "$folder/bin"
for name in cc gcc c++ g++; do
    printf '#!/bin/sh\nexec "%s" --sysroot=/ "$@"\n' "$folder/gcc/bin/$machine-conda-linux-gnu-$name" >"$folder/bin/$name"
    chmod +x "$folder/bin/$name"
done
for name in cmake ctest node npm; do
    ln -sf "../tools/bin/$name" "$folder/bin"
done
