import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { memberOf } from '../../store/simulated-clients.js';

const PATIENT = { timeoutMs: 60_000 };
/** Each election may lose the duration of a message and of a commit. */
const LATE_MS = 1_000;

/** A write times out on a link that delivers it later. Its process then writes the key again. */
export async function abandonedWrite({ sim, rng, note }) {
  const { world, roles } = sim;
  for (const [key, role] of ['client', pick(rng, ['client', 'copy', 'voter'])].entries()) {
    const map = roles[role].map('registers');
    await sim.run(() => map.set(key, 'first', PATIENT));
    const member = { voter: 'n1', copy: 'web' }[role] ?? memberOf(sim, roles.client).name;
    const others = sim.names.filter((name) => name !== member);
    const delayMs = 5_000 + randomBelow(rng, 3_000);
    const latency = { type: 'uniform', minMs: delayMs, maxMs: delayMs };
    const faults = {
      cut: () => world.partition([[member], others]),
      'late requests': () => world.degrade({ latency }, { from: [member], to: others }),
      'late answers': () => world.degrade({ latency }, { from: others, to: [member] }),
    };
    const fault = pick(rng, ['cut', ...Object.keys(faults)]);
    note(`${fault} at ${member} for ${delayMs}, while the ${role} writes`);
    world.clock.schedule(sim.nowMs() + delayMs, faults[fault]());
    await sim.failure(() => map.set(key, 'abandoned', { timeoutMs: 500 }));
    const writeAgain = pick(rng, [
      () => map.delete(key, PATIENT),
      () => roles[role].transaction((tx) => tx.delete(map, key), PATIENT),
    ]);
    await sim.run(writeAgain);
    await sim.sleep(15_000);
    const found = await sim.run(() => map.get(key, PATIENT));
    assert.equal(found, undefined, `an abandoned write of the ${role} has undone its delete`);
  }
}

/** After an idle period the followers fail, and the leader takes a write that commits much later. */
export async function delayedEntry({ sim, rng, note }) {
  const { world, roles } = sim;
  const [idleMs, downMs] = [pick(rng, [10_000, 60_000]), pick(rng, [8_000, 20_000, 50_000])];
  const ttlMs = 600_000;
  const map = roles.voter.map('expiring');
  const calledAtMs = sim.nowMs();
  await sim.run(() => map.set('long', true, { ttlMs }));
  const returnedAtMs = sim.nowMs();
  await sim.run(() => map.set('short', true, { ttlMs: idleMs + 5_000 }));
  await sim.sleep(idleMs);
  const leader = sim.storeLeader();
  const followers = sim.voters().filter((name) => name !== leader.name);
  note(`${followers} freeze for ${downMs}`);
  for (const name of followers) world.pause(name);
  await sim.failure(() => leader.store.map('other').set('k', 1, { timeoutMs: 500 }));
  await sim.sleep(downMs);
  for (const name of followers) world.resume(name);
  for (const [role, store] of Object.entries(roles)) {
    const own = store.map('expiring');
    const found = await sim.run(() => own.get('short', PATIENT));
    assert.equal(found, undefined, `a key lives after its end, at the ${role}`);
    const askedAtMs = sim.nowMs();
    const passedMs = ttlMs - (await sim.run(() => own.ttl('long')));
    assert.ok(passedMs > askedAtMs - returnedAtMs - LATE_MS, `the ${role} has lost time`);
    assert.ok(passedMs <= sim.nowMs() - calledAtMs + 1, `the ${role} has gained time`);
  }
}
