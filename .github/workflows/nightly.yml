name: nightly
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  # Each test is a job of its own, so that one failure hides no other. A matrix has 256 jobs at most.
  long:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    strategy:
      fail-fast: false
      matrix:
        # The oldest version that Konsul supports, and the two newest with long-term support.
        node: [20, 24, 26]
        test:
          - PROPERTY_SEED=random READY_RUNS=2000 npx vitest run .property.test
          - KILL_COUNT=20 npm run e2e -- processes test/cluster/durability
          - CLOSING=1 npm run e2e -- processes test/cluster/closing
          - ROTATIONS=4 npm run e2e -- processes test/cluster/rotations
          - ALL_ZONES=1 npm run e2e -- slow cron/all-zones
          - SIM_SEEDS=12 npm run e2e -- simulations write-behind-faults quiet-faults hot-keys-load
          - SEEDS=48 npm run e2e -- simulations cluster/test/restore.test
          - npm run sim
          - npm run sim:deep -w packages/raft
          - npm run sim:federation -- --seeds 300
          - npm run sim:federation -- --seeds 30 --shape large
          - npm run sim:federation -- --seeds 300 --shape elections
          - npm run sim:federation -- --seeds 200 --shape discovery
          - npm run sim:federation -- --seeds 100 --shape links
          - npm run sim:federation -- --seeds 100 --shape remote
          - npm run sim:federation -- --mistakes
          - npm run mistakes
          - npm run fuzz
          - npm run raft-kv:faults
          - npm run e2e -- soak
          - npm run e2e -- production --shared-files
          - npm run e2e -- upgrade
          - npm run e2e -- upgrade --from 16e6b6534
          - npm run e2e -- upgrade --from d55848c4
          - npm run e2e -- upgrade --from 3eae0e35
          - npm run e2e -- upgrade --from fb859ea
          - npm run e2e -- traffic-upgrade
          - npm run e2e -- store-upgrade
          - npm run e2e -- store-upgrade --from 65c80cf13
          - npm run e2e -- store-upgrade --from b2f7e1072
          - npm run e2e -- store-clients
          - npm run e2e -- store-regions
          - npm run e2e -- cut-off
          - npm run e2e -- ipv6
          - npm run e2e -- cluster
          - FROM=16e6b6534 npm run e2e -- cluster --only upgrade
          - npm run e2e -- serving
          - npm run e2e -- election
          - npm run e2e -- envoy
          - npm run e2e -- fleet
          - npm run e2e -- failover
          - npm run e2e -- failover --witness
          - npm run e2e -- failover --calm
          - npm run e2e -- roots
          - npm run e2e -- failover-upgrade
          - npm run e2e -- global-lock
          - npm run e2e -- global-lock --mixed
          - ALL_TRIES=1 npx vitest run test/rollouts/thirteen
          - npm run e2e -- rollout
          - npm run e2e -- rollout-upgrade
          - npm run e2e -- mixed-hub
          - npm run e2e -- mixed-federation
          - npm run e2e -- mixed-federation --from d55848c4
          - npm run e2e -- mixed-federation --from 3eae0e35
          - npm run e2e -- mixed-federation --from 5c0f5d65
          - npm run e2e -- mixed-lists
          - npm run e2e -- explain
          - npm run e2e -- gateway
          - npm run e2e -- topology
          - npm run e2e -- restore
          - npm run e2e -- duplicate
          - npm run e2e -- names
          - npm run e2e -- mirrors
          - npm run e2e -- restore-global
          - npm run e2e -- zones
          - npm run e2e -- authorities
          - npm run e2e -- secure-federation
          - npm run e2e -- secure-later
          - npm run e2e -- secure-move
          - npm run e2e -- rotation
          - npm run e2e -- history
          - npm run e2e -- machines
          - npm run e2e -- large-values
          - npm run e2e -- catalogue
          - npm run e2e -- churn
          - npm run e2e -- demo
          - npm run e2e -- full-heap
          - npm run e2e -- full-store
          - npm run e2e -- generated-clients
          - npm run e2e -- long-life
          - npm run e2e -- publish
          # sudo looks for a program in its own path, which lacks this Node. So `env` looks for it.
          - sudo env "PATH=$PATH" npm run e2e -- runtimes
          - sudo env "PATH=$PATH" npm run e2e -- frameworks
          - sudo env "PATH=$PATH" npm run peers-test
          - sudo env "PATH=$PATH" node test/interop/kubernetes-sync.mjs
          - sudo env "PATH=$PATH" node test/interop/consul-dashboard.mjs
          - sudo env "PATH=$PATH" npm run e2e -- move-from-consul
          - sudo env "PATH=$PATH" npm run e2e -- move-federation
          - sudo env "PATH=$PATH" npm run e2e -- move-link
          - sudo env "PATH=$PATH" npm run e2e -- backup-store
          - sudo env "PATH=$PATH" bash test/interop/run-debian.sh --tools
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/linux
        with: { node: "${{ matrix.node }}" }
      - run: node tools/prepare-tests.mjs
      - run: .ci/without-skips env ${{ matrix.test }}
