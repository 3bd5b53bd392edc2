name: ci
on:
  push: { branches: [main] }
  pull_request:
  workflow_dispatch:
    inputs:
      stages: { description: "The stages of .ci/run; empty for all.", type: string }
  workflow_call:
    inputs:
      nodes:
        { description: "The versions of Node, as a list in JSON.", type: string, required: true }
permissions: { contents: read }
jobs:
  check:
    runs-on: ubuntu-latest
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: ${{ fromJSON(inputs.nodes || '[20, 22, 24, 26]') }}
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/linux
        with: { node: "${{ matrix.node }}" }
      # Root installs the real peers, and runs the tests of containers and of the owners of files.
      - run: sudo env "PATH=$PATH" SIMULATION_NODE=node .ci/without-skips .ci/run "$STAGES"
        env: { STAGES: "${{ inputs.stages }}" }
