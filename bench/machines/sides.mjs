import { resolve } from 'node:path';
import { ownAgentCommand } from '../../test/support/load/agent-cluster.mjs';
import { findPrograms } from '../../test/support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';

const PORTS_PER_SIDE = 2_000;
const FIRST_PORT = 10_000;

/**
 * Finds the program of each side, and starts this bench again in a network without a route, so that
 * Consul cannot call out.
 *
 * @returns in that network, `name`, `command`, `port` and `profile` of each side. Outside, none.
 */
export function enterWithSides({ sides, peer, profile }) {
  // This may install Consul, so it comes before the bench leaves the network.
  const commands = sides.map((name) => commandOf(name, { peer, profile }));
  if (commands.includes(undefined) || !isInOwnNetwork()) {
    process.exitCode ??= 1;
    return [];
  }
  ip('link set lo up');
  process.env['CHECKPOINT_DISABLE'] = '1';
  return sides.map((name, number) => ({
    name,
    command: commands[number],
    port: FIRST_PORT + number * PORTS_PER_SIDE,
    profile: name === 'konsul' && profile !== '' ? resolve(profile) : '',
  }));
}

function commandOf(name, { peer, profile }) {
  if (name === 'konsul') return ownAgentCommand({ isProfiled: profile !== '' });
  if (name === 'consul') return findPrograms('consul')?.['consul'];
  if (name !== 'peer') throw new Error(`there is no side "${name}"; see --help`);
  if (peer === undefined) throw new Error('the side "peer" needs --peer');
  return peer;
}
