# Every check, on a bare Debian 12: .ci/run installs what is missing.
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
        group: [smoke, labs, platforms, tools, sanitizers]
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0 # make lint-new compares with an earlier commit
      # gcc 12's thread sanitizer knows no more bits of address randomization;
      # a container has this setting of its host.
      - run: sudo sysctl vm.mmap_rnd_bits=28
      # Cages are tested, too (docs/cage.md).
      - run: sudo sysctl -e kernel.apparmor_restrict_unprivileged_userns=0
      # Other projects' test files and the releases' plug-ins (RAFTLAB_TESTDATA)
      # are not in the repository.
      # Privileged: gdb and the sanitizers turn randomization off, and cages are
      # made of namespaces.
      - run: >
          docker run --rm --privileged --volume "$PWD:/raftlab"
          --env MAY_SKIP=no.test.data --workdir /raftlab debian:12
          sh -c 'printf "[safe]\ndirectory = /raftlab\n" >~/.gitconfig && .ci/run ${{ matrix.group }}
          ${{ github.event.schedule && matrix.group == 'platforms' && '&& make attacks determinism course-check' || '' }}'
