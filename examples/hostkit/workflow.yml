# Copy this to .github/workflows/raftlab.yml. It fails if a hunt finds anything that
# is not in findings.json. Set the repository's variables RAFTLAB_REPOSITORY (owner/name)
# and RAFTLAB_REF to a copy and a release of raftlab; seeds change between releases.
name: raftlab
on: [push, pull_request]
jobs:
  hunt:
    runs-on: ubuntu-latest
    env:
      FOLDER: raftlab # of your adapter
    steps:
      - uses: actions/checkout@v4
      - uses: actions/checkout@v4
        with:
          repository: ${{ vars.RAFTLAB_REPOSITORY }}
          ref: ${{ vars.RAFTLAB_REF }}
          path: .raftlab
      - run: make -C .raftlab -j4 install PREFIX="$HOME/.local"
      - run: make -C "$FOLDER" hunt RAFTLAB="$HOME/.local/bin/raftlab"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: hunt
          path: ${{ env.FOLDER }}/hunt-*
