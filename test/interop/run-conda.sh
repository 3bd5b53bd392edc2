#!/usr/bin/env bash
# Tests the agent with programs from conda-forge, which it installs itself. A test whose
# program cannot be had prints SKIPPED. By default each runs its quick part; `--full` runs the whole.
set -euo pipefail
cd "$(dirname "$0")/../.."
source .ci/step.sh

for test in consul-differential consul-frameworks consul-checks consul-library consul-files consul-outages bullmq-differential vault tenants nomad nomad-sidecars envoy-command envoy-bounds opentofu kubernetes-helm kubernetes-drain; do
  run_script "test/interop/$test.mjs" "$@"
done
