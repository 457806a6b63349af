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
