name: ci
on:
  push: { branches: [main] }
  pull_request:
  workflow_dispatch:
    inputs:
      stages: { description: "The stages of .ci/run; empty for all.", type: string }
  workflow_call:
permissions: { contents: read }
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/linux
      # Root installs the real peers, and runs the tests of containers and of the owners of files.
      - run: sudo env "PATH=$PATH" .ci/without-skips .ci/run "$STAGES"
        env: { STAGES: "${{ inputs.stages }}" }
