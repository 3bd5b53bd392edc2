import { connectStore } from '../../src/index.js';

/** Starts a process that is no member, and gives its client. Its lines go to `sim.log`. */
export async function addClient(sim, name, options = {}) {
  let client: unknown;
  const write = (level) => (message, fields) =>
    sim.log.push({ node: name, level, message, ...fields });
  const logger = { debug() {}, info: write('info'), warn: write('warn'), error: write('error') };
  sim.world.addNode(name, ({ clock, rng, network, lookup }) => {
    client = connectStore({
      name: 'app',
      peers: 'app',
      clock,
      rng,
      network,
      lookup,
      logger,
      ...options,
    });
  });
  while (client === undefined) await sim.sleep(1);
  return client;
}

/** The process of the member to which a client is connected. */
export function memberOf(sim, client) {
  return sim.running().find(({ cluster }) => cluster.name === client.status().member);
}
