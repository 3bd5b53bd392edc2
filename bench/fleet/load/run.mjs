// Runs the rows of a fleet's steady load, on Konsul and then on its peer; see ../../README.md.
import { resolve } from 'node:path';
import { ownAgentCommand } from '../../../test/support/load/agent-cluster.mjs';
import { findPrograms } from '../../../test/support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../../../test/support/processes/separate-network.mjs';
import { compare } from '../../harness/series.mjs';
import { measureLoad } from './measure.mjs';
import { LOADS, sizeOf } from './rows.mjs';

export async function runLoads(names, options) {
  const { runs, secs, warm, tls } = options;
  // This may install Consul, so it comes before the bench leaves the network.
  const programs = options.sides.map((side) => programOf(side, options));
  // Consul runs only in a network without a route, so that it cannot call out.
  if (programs.some(({ command }) => command === undefined) || !isInOwnNetwork()) {
    process.exitCode ??= 1;
    return;
  }
  ip('link set lo up');
  process.env['CHECKPOINT_DISABLE'] = '1';
  for (const name of names) {
    const sides = programs.map(({ title, command, profile }) => [
      title,
      async () => ({ [name]: await measureLoad(name, command, { ...options, profile }) }),
    ]);
    const settings = { ...sizeOf(LOADS[name], options), secs, warm, tls };
    try {
      await compare({ bench: 'fleet', runCount: runs, sides: Object.fromEntries(sides), settings });
    } catch (error) {
      console.error(`${name} was not measured: ${error instanceof Error ? error.message : error}`);
      process.exitCode = 1;
    }
  }
}

function programOf(side, { peer, profile }) {
  if (side === 'konsul') {
    const command = ownAgentCommand({ isProfiled: profile !== '' });
    return { title: side, command, profile: profile && resolve(profile) };
  }
  if (side !== 'peer') throw new Error(`there is no side "${side}"; there are konsul and peer`);
  if (peer !== undefined) return { title: side, command: peer };
  return { title: 'consul', command: findPrograms('consul')?.['consul'] };
}
