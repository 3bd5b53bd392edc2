import assert from 'node:assert/strict';
import { pick, randomBelow, silentLogger } from '@konsul/runtime/internal';
import { connectStore } from '../../../src/index.js';
import { TOO_LATE } from './diskless.js';

/** More than the senders that the answer table keeps. */
const CLIENT_COUNT = 1_200;
const AT_ONCE = 100;

/**
 * A member's write commits, but the member hears nothing of it. Before its repeats arrive, many clients
 * write once each, and end. They must not make the log forget that member.
 */
export async function shortClients({ sim, faults, callers, rng }) {
  const { world } = sim;
  const member = pick(rng, sim.storeFollowers());
  const others = () => world.nodeNames().filter((name) => name !== member.name);
  const peers = sim.names
    .filter((name) => name !== member.name)
    .map((name) => world.addressOf(name))
    .join();
  const node = await new Promise((onBoot) => world.addNode('scripts', onBoot));
  faults.script.push(`at ${Math.round(sim.nowMs())}: ${member.name} repeats beside short clients`);
  const hear = world.degrade(TOO_LATE, { to: [member.name] });
  const repeated = callers.writeOnce(member, { timeoutMs: 120_000 });
  await sim.sleep(300);
  const speak = world.block([member.name], others());
  const { clock, network, lookup } = node;
  const options = {
    name: 'app',
    peers,
    clock,
    rng: node.rng,
    network,
    lookup,
    logger: silentLogger,
  };
  const runScripts = async () => {
    for (let count = 0; count < CLIENT_COUNT / AT_ONCE; count += 1) {
      const store = connectStore(options);
      const { error } = await callers.writeOnce({ name: node.name, isClient: true, store }, {});
      assert.ifError(error);
      await store.close();
    }
  };
  await sim.run(() => Promise.all(Array.from({ length: AT_ONCE }, runScripts)));
  await sim.sleep(randomBelow(rng, 2_000));
  speak();
  await sim.sleep(randomBelow(rng, 4_000));
  hear();
  assert.ifError((await sim.run(() => repeated)).error);
  await sim.untilStoreWorks();
}
