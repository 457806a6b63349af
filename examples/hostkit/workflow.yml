# Copy this to .github/workflows/raftlab.yml, and fill in the three values under "env".
# It fails if a hunt finds anything that is not in findings.json.
name: raftlab
on: [push, pull_request]
permissions:
  contents: read
# Write the values here, because a pull request from a fork gets no repository variables.
env:
  RAFTLAB_REPOSITORY: '' # a public copy of raftlab, as owner/name
  RAFTLAB_REF: '' # the tag or full commit hash of a release; seeds change between releases
  FOLDER: raftlab # of your adapter
jobs:
  hunt:
    runs-on: ubuntu-latest
    container: debian:forky-slim # it has GCC 16, which building raftlab needs
    steps:
      # Given empty values, actions/checkout would take your own repository, or the
      # newest raftlab.
      - name: Check the settings
        run: |
          : "${RAFTLAB_REPOSITORY:?set it in this workflow file to a copy of raftlab, as owner/name}"
          : "${RAFTLAB_REF:?set it in this workflow file to a release of raftlab}"
      - run: apt-get update && apt-get install -y --no-install-recommends ca-certificates g++ gcc git libc6-dev make
      - uses: actions/checkout@v7
      - uses: actions/checkout@v7
        with:
          repository: ${{ env.RAFTLAB_REPOSITORY }}
          ref: ${{ env.RAFTLAB_REF }}
          path: .raftlab-source
      - run: make -C .raftlab-source -j4 install PREFIX="$HOME/.local"
      - run: make -C "$FOLDER" hunt RAFTLAB="$HOME/.local/bin/raftlab"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: hunt
          path: |
            ${{ env.FOLDER }}/hunt.xml
            ${{ env.FOLDER }}/hunt-*
