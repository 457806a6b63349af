#!/bin/sh
# Gradescope runs this once, as root, when it builds the image.
set -eu
export DEBIAN_FRONTEND=noninteractive
apt-get update
# The last one brings libarchive, for case files, whatever its package is named.
apt-get install -y --no-install-recommends gcc g++ libc6-dev jq libarchive-tools

cd /autograder/source
chmod 700 . # hidden tests, the secret of the seeds, the key
chmod +x raftlab/raftlab
# Fail now, and not at the first submission, if the base image is too old.
raftlab/raftlab rubric raftlab/rubrics/*.json

# The gcc of Ubuntu 22.04 misreads C23. Ubuntu's toolchain team builds later ones for it.
if ! raftlab/raftlab flags >/dev/null 2>&1; then
    gcc=$(jq .gcc settings.json)
    apt-get install -y --no-install-recommends software-properties-common gpg-agent
    add-apt-repository -y ppa:ubuntu-toolchain-r/test
    apt-get install -y --no-install-recommends "gcc-$gcc" "g++-$gcc"
    update-alternatives --install /usr/bin/cc cc "/usr/bin/gcc-$gcc" 100
    update-alternatives --install /usr/bin/c++ c++ "/usr/bin/g++-$gcc" 100
fi
raftlab/raftlab flags >/dev/null
