# The checks, on a bare Debian 12 with the tools of tools/toolchain.sh: .ci/run installs what is missing.
name: ci
on:
  push:
  pull_request:
  schedule:
    - cron: '0 3 * * 0' # more seeds, and some rows of make check-release

jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        command: >-
          ${{ fromJSON(github.event.schedule && '[
            "make check-all THOROUGH=1 EFFORT=2",
            "make -k check-other_builds check-clang-hashes check-asan-tester check-asan-embed check-tsan-sim check-tsan-hosts",
            "make -k check-class-asan check-shrink-asan check-hunt-asan check-term_record-asan",
            "make -k check-arm64 check-arm64-switch check-handout_machines",
            "make -k check-attacks check-whole-handout check-bare-autograder",
            "make check-all-builds",
            "make check-sid"
          ]' || '[".ci/run", "make check-all THOROUGH=1"]') }}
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
          && printf "[safe]\ndirectory = /raftlab\n" >~/.gitconfig
          && tools/deps.sh ccache && ${{ matrix.command }}'
