name: nightly
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v4
        with: { node-version: 20, cache: npm }
      - run: node tools/prepare-tests.mjs
      - run: npx vitest run .property.test
        env: { PROPERTY_SEED: random, READY_RUNS: 2000 }
      - run: npx vitest run test/cluster/durability
        env: { KILL_COUNT: 20 }
      - run: npx vitest run test/cluster/closing
        env: { CLOSING: 1 }
      - run: npx vitest run test/cluster/rotations
        env: { ROTATIONS: 4 }
      - run: npm run sim
      - run: npm run sim:deep -w packages/raft
      - run: npm run sim:federation -- --seeds 300
      - run: npm run sim:federation -- --seeds 30 --shape large
      - run: npm run sim:federation -- --mistakes
      - run: npm run fuzz
      - run: npm run raft-kv:faults
      - run: npm run soak
      - run: npm run traffic-upgrade-test
      - run: npm run cut-off-test
      - run: npx vitest run test/rollouts/thirteen
        env: { ALL_TRIES: 1 }
      - run: npm run rollout-test
      - run: npm run rollout-upgrade-test
      - run: npm run mixed-federation-test
      - run: npm run explain-test
      - run: sudo apt-get install -y nftables && npm run gateway-test
      - run: npm run topology-test
      - run: npm run restore-test
      - run: npm run authorities-test
      - run: npm run history-test
      - run: npm run large-values-test
      - run: npm run demo-test
      - run: sudo --preserve-env=PATH npm run peers-test
      - run: sudo --preserve-env=PATH bash interop/run-debian.sh --tools
