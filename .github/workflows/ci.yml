# The checks, on a bare Debian 12 with the tools of tools/toolchain.sh: .ci/run installs what is missing.
name: ci
on:
  push:
  pull_request:
  schedule:
    - cron: '0 3 * * 0' # adds the checks that take too long for every push

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    strategy:
      fail-fast: false
      matrix:
        include:
          - {group: '', weekly: platforms-sid-check} # a plain .ci/run
          - {group: smoke, weekly: check-all GROUP=smoke}
          - {group: labs, weekly: check-all GROUP=labs}
          - {group: platforms, weekly: check-all GROUP=platforms && make attacks determinism course-check}
          - {group: tools, weekly: check-all GROUP=tools}
          - {group: sanitizers, weekly: check-all GROUP=sanitizers}
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # make lint-new compares with an earlier commit
      # Older sanitizers know no more bits of address randomization;
      # a container has this setting of its host.
      - run: sudo sysctl vm.mmap_rnd_bits=28
      # Cages are tested, too (docs/judge.md).
      - run: sudo sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      # Privileged: gdb and the sanitizers turn randomization off, and cages are
      # made of namespaces.
      - run: >
          docker run --rm --privileged --volume "$PWD:/raftlab"
          --env DEV=1 --env CI=true --workdir /raftlab --user root mambaorg/micromamba:debian12-slim
          sh -c 'apt-get update && apt-get install -y libc6-dev binutils && tools/toolchain.sh /usr/local
          && printf "[safe]\ndirectory = /raftlab\n" >~/.gitconfig && .ci/run ${{ matrix.group }}
          ${{ github.event.schedule && format('&& make -k {0}', matrix.weekly) || '' }}'
