#!/usr/bin/env bash
# Runs tests/e2e/cxx*.sh with other compilers than the system's, and their probes in the
# arm64 cross build. COMPILERS names the compilers.
set -euo pipefail
cd "$(dirname "$0")/../.."
cross=$PWD/build/cross/arm64

for compiler in ${COMPILERS:-g++-11 clang++}; do
    echo "== $compiler"
    CXX=$compiler tests/e2e/cxx.sh | grep -v '^ok '
    CXX=$compiler tests/e2e/cxx_everyday.sh | grep -v '^ok '
done

echo '== arm64'
printf '#!/usr/bin/env bash\nexec %q %q "$@"\n' "$cross/run" "$cross/tree/raftlab" >"$cross/raftlab"
chmod +x "$cross/raftlab"
for script in cxx cxx_everyday; do
    lab=$cross/raftlab CC=$cross/cc CXX=aarch64-linux-gnu-g++ tests/e2e/$script.sh | grep -v '^ok '
done
