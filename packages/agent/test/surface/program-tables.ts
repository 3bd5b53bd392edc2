// The tables in which the programs declare what they offer. The recorder resolves these imports in
// the checkout of the release.
export { commands as serfCommands } from '../../../serf/src/cli/command-tree.js';
export { allCommands } from '../../src/cli/testing/all-commands.js';
export { agentKeys } from '../../src/config/schema/agent-keys.js';
export { allRoutes } from '../../src/features/registry.js';
export { metricList } from '../../src/telemetry/metric-list.js';
export { probeContext } from '../reference/route-probe.js';
