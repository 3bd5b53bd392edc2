// Measures how long a cluster accepts no writes after its leader is killed; see ../README.md.

import { ownAgentCommand, withCluster } from '../../test-support/load/agent-cluster.mjs';
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { quantile, sorted } from '../../test-support/load/statistics.mjs';
import { compare, sidesWithPeer } from '../harness/series.mjs';
import { killLeaders } from './leader-kills.mjs';

const options = readOptions({ runs: 1, kills: 20, writers: 2, port: 27_500 });

async function measureCluster(cluster) {
  const { pausesMs, failureCount } = await killLeaders(cluster, options);
  const ordered = sorted(pausesMs);
  return {
    'leader killed': {
      'without writes p50 ms': quantile(ordered, 0.5),
      'p99 ms': quantile(ordered, 0.99),
      'min ms': quantile(ordered, 0),
      'failed attempts': failureCount,
    },
  };
}

const measure = (command) =>
  withDirectory((directory) =>
    withCluster({ command, directory, basePort: options.port, size: 3 }, measureCluster),
  );

await compare({
  bench: 'failover',
  runCount: options.runs,
  sides: sidesWithPeer(measure, options.peer, ownAgentCommand()),
  settings: { kills: options.kills },
});
