name: nightly
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  # A matrix has 256 jobs at most, so each version of Node gets its own matrix of tests.
  long:
    strategy:
      fail-fast: false
      matrix:
        # The oldest version that Konsul supports, and the two newest with long-term support.
        node: [20, 24, 26]
    uses: ./.github/workflows/long-tests.yml
    with:
      node: ${{ matrix.node }}
