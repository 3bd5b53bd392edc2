// Starts the same cluster of each compared program, and loads them in turns.
import { mkdirSync } from 'node:fs';
import { AgentCluster } from '../../../test/support/load/agent-cluster.mjs';
import { withDirectory } from '../../../test/support/load/paths.mjs';
import { withProfiles } from '../speed/profiles.mjs';
import { inTurns } from '../speed/sides.mjs';

const PORTS_PER_CLUSTER = 100;

/** Three servers and a client agent. Long timeouts keep a load from causing an election. */
export const WITH_CLIENT = {
  size: 3,
  clientCount: 1,
  settings: { performance: { raft_multiplier: 5 } },
};

/** Removes Consul's variables, which would redirect commands, and turns off its check for updates. */
export function clearConsulVariables() {
  for (const name of Object.keys(process.env)) {
    if (name.startsWith('CONSUL_')) delete process.env[name];
  }
  process.env['CHECKPOINT_DISABLE'] = '1';
}

/** The options with the single executable as a third side, if there is one. */
export function withExecutable(options) {
  const { commands, executable } = options;
  return executable ? { ...options, commands: { ...commands, executable } } : options;
}

/** Calls `make` for each side at the same time, and resolves with the results by side. */
export async function bySide(sides, make) {
  const entries = Object.entries(sides).map(async ([side, one]) => [side, await make(one, side)]);
  return Object.fromEntries(await Promise.all(entries));
}

/**
 * Runs `use` with a cluster for each of `commands`, by side. `shape` has further options of the
 * clusters; by default each is one server.
 */
export function withClusters({ commands, port }, shape, use) {
  return withDirectory(async (parent) => {
    const clusters = await bySide(commands, (command, side) => {
      const directory = `${parent}/${side}`;
      const basePort = port + Object.keys(commands).indexOf(side) * PORTS_PER_CLUSTER;
      mkdirSync(directory);
      return new AgentCluster({ command, directory, basePort, size: 1, ...shape });
    });
    try {
      await bySide(clusters, (cluster) => cluster.start());
      return await use(clusters, parent);
    } finally {
      await bySide(clusters, (cluster) => cluster.stop());
    }
  });
}

/**
 * Loads each cluster in turns with the load that `loadOf` makes for it.
 *
 * @returns two lines: the rate, and the CPU time that all agents together need for a request.
 */
export async function rateAndCpu(measure, { clusters, loadOf }, options) {
  const sides = await bySide(clusters, (cluster) => ({
    load: loadOf(cluster),
    cpuS: () => cluster.use().cpuS,
  }));
  const around = (rounds) => withProfiles(clusters.ours, options.profile, measure, rounds);
  const of = await inTurns(sides, { ...options, around });
  const both = (figure) => ({ ours: of('ours')[figure], peer: of('peer')[figure] });
  return [
    { measure: `${measure}, rate`, unit: 'per second', ...both('rate') },
    { measure: `${measure}, CPU`, unit: 'µs', ...both('cpuUs') },
  ];
}
