import type { SimulatedAgent } from '../../../src/testing/index.js';
import { PROMISES } from './promises.js';
import { NEVER, type Site } from './site.js';
import type { ServerFault } from './story.js';

/** Longer than two TTLs. */
const CUT_MS = 45_000;
/** Long enough for gossip to find a server failed. */
const DOWN_MS = 15_000;

/**
 * Inflicts a fault on one server at a time, and resolves when all serve again.
 *
 * @param register - sends a registration. Two of them meet each loss of the leader.
 */
export async function inflictOnServers(
  site: Site,
  fault: ServerFault,
  register: () => Promise<void>,
): Promise<void> {
  const { world, sleep } = site.federation;
  const leader = await site.leader();
  const followers = site.servers.filter((one) => one !== leader);
  const follower = followers[site.story.seed % followers.length] ?? leader;
  const outOfService = async (server: SimulatedAgent, work: () => Promise<void>) => {
    site.recoveredMs.set(server, NEVER);
    await Promise.all([work(), ...(server === leader ? [register(), register()] : [])]);
    await site.until(PROMISES.steps, () => site.ask(server, 'GET status/ready'));
    site.recoveredMs.set(server, site.nowMs);
  };
  if (fault === 'rolling restart') {
    for (const server of [...followers, leader]) {
      await outOfService(server, async () => {
        world.crash(server.name, { type: 'process' });
        await sleep(DOWN_MS);
        world.restart(server.name);
      });
    }
  } else if (fault === 'removed server') {
    await outOfService(follower, async () => {
      site.removed.add(follower.name);
      await follower.running?.leave();
      await sleep(DOWN_MS);
      world.restart(follower.name);
    });
  } else {
    const server = fault === 'cut leader' ? leader : follower;
    const others = site.servers.filter((one) => one !== server).map(({ name }) => name);
    await outOfService(server, async () => {
      const heals = [world.block([server.name], others), world.block(others, [server.name])];
      await sleep(CUT_MS);
      for (const heal of heals) heal();
    });
  }
  site.count(`faults: ${fault}`);
}
