name: nightly
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
jobs:
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    strategy:
      fail-fast: false
      # The oldest version that Konsul supports, and the two newest with long-term support.
      matrix: { node: [20, 24, 26] }
    steps:
      - uses: actions/checkout@v4
        with: { fetch-depth: 0 }
      - uses: actions/setup-node@v4
        with: { node-version: "${{ matrix.node }}", cache: npm }
      - run: node tools/prepare-tests.mjs
      - run: npx vitest run .property.test
        env: { PROPERTY_SEED: random, READY_RUNS: 2000 }
      - run: npm run e2e -- processes test/cluster/durability
        env: { KILL_COUNT: 20 }
      - run: npm run e2e -- processes test/cluster/closing
        env: { CLOSING: 1 }
      - run: npm run e2e -- processes test/cluster/rotations
        env: { ROTATIONS: 4 }
      - run: npm run sim
      - run: npm run sim:deep -w packages/raft
      - run: npm run sim:federation -- --seeds 300
      - run: npm run sim:federation -- --seeds 30 --shape large
      - run: npm run sim:federation -- --seeds 300 --shape elections
      - run: npm run sim:federation -- --seeds 200 --shape discovery
      - run: npm run sim:federation -- --mistakes
      - run: npm run fuzz
      - run: npm run raft-kv:faults
      - run: npm run e2e -- soak
      - run: npm run e2e -- production --shared-files
      - run: npm run e2e -- upgrade
      - run: npm run e2e -- upgrade --from 3eae0e35
      - run: npm run e2e -- upgrade --from fb859ea
      - run: npm run e2e -- traffic-upgrade
      - run: npm run e2e -- cut-off
      - run: npm run e2e -- ipv6
      - run: npm run e2e -- cluster
      - run: npm run e2e -- serving
      - run: npm run e2e -- election
      - run: sudo apt-get install -y nftables && npm run e2e -- envoy
      - run: npm run e2e -- fleet
      - run: npm run e2e -- failover
      - run: npm run e2e -- failover --witness
      - run: npm run e2e -- failover --calm
      - run: npm run e2e -- roots
      - run: npm run e2e -- failover-upgrade
      - run: npm run e2e -- global-lock
      - run: npm run e2e -- global-lock --mixed
      - run: npx vitest run test/rollouts/thirteen
        env: { ALL_TRIES: 1 }
      - run: npm run e2e -- rollout
      - run: npm run e2e -- rollout-upgrade
      - run: npm run e2e -- mixed-federation
      - run: npm run e2e -- mixed-federation --from 3eae0e35
      - run: npm run e2e -- mixed-federation --from 5c0f5d65
      - run: npm run e2e -- mixed-lists
      - run: npm run e2e -- explain
      - run: sudo apt-get install -y nftables && npm run e2e -- gateway
      - run: npm run e2e -- topology
      - run: npm run e2e -- restore
      - run: npm run e2e -- restore-global
      - run: npm run e2e -- zones
      - run: npm run e2e -- authorities
      - run: npm run e2e -- secure-federation
      - run: npm run e2e -- secure-later
      - run: npm run e2e -- secure-move
      - run: npm run e2e -- history
      - run: npm run e2e -- machines
      - run: npm run e2e -- large-values
      - run: npm run e2e -- catalogue
      - run: npm run e2e -- churn
      - run: npm run e2e -- demo
      - run: npm run e2e -- full-heap
      - run: npm run e2e -- generated-clients
      - run: npm run e2e -- long-life
      - run: npm run e2e -- publish
      - run: sudo --preserve-env=PATH npm run e2e -- runtimes
      - run: sudo apt-get install -y containernetworking-plugins iptables
      - run: sudo --preserve-env=PATH npm run peers-test
      - run: sudo --preserve-env=PATH node interop/kubernetes-sync.mjs
      - run: sudo --preserve-env=PATH node interop/consul-dashboard.mjs
      - run: sudo --preserve-env=PATH npm run e2e -- move-from-consul
      - run: sudo --preserve-env=PATH npm run e2e -- move-federation
      - run: sudo --preserve-env=PATH npm run e2e -- move-link
      - run: sudo --preserve-env=PATH npm run e2e -- backup-store
      - run: sudo --preserve-env=PATH bash interop/run-debian.sh --tools
