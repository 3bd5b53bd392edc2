import assert from 'node:assert/strict';
import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { drawPlan, STRANGER } from '../faults.js';

const LEASE_MS = 10_000;
const DOWNTIMES_MS = [3_000, 30_000, 3_600_000, 3 * 86_400_000];
/** The copy and the clients run through a downtime up to this length. */
const OUTLIVED_MS = 30_000;

async function untilReady({ sim }, names) {
  if (!(await sim.world.runUntilAsync(() => names.every(sim.isReady), 60_000)))
    throw new Error(`${names} is not ready\n${sim.describe()}`);
}

async function stop({ sim, faults }, names, how) {
  faults.script.push(`at ${Math.round(sim.nowMs())}: ${how} ${names}`);
  for (const name of names) sim.at(name).isClosing = true;
  if (how === 'close') await sim.closeTogether(names);
  else for (const name of names) sim.world.crash(name, { type: how });
}

/** The faults of the scene `random`. Each process that starts has either program. */
async function randomFaults(parts) {
  const { sim, faults, callers, rng } = parts;
  sim.world.addNode(STRANGER, () => undefined);
  parts.programOf = () => pick(rng, ['old', 'new']);
  // A partition of an hour adds nothing to the scene `random` but CPU time.
  const plan = drawPlan(rng, sim.names).filter(({ fault }) => fault.type !== 'long-partition');
  const startMs = sim.nowMs();
  for (const planned of plan) faults.schedule({ ...planned, atMs: startMs + planned.atMs });
  sim.world.clock.schedule(startMs + 25_000, () => {
    callers.pauseMsMax = 3_000;
  });
  await sim.world.runUntilAsync(() => faults.openCount === 0, 3_600_000);
}

/** Replaces each member, and waits only for `isReady`. Half of the seeds then roll back. */
async function rolling(parts) {
  const { sim, rng } = parts;
  const how = pick(rng, ['close', 'close', 'power', 'process']);
  const losesDisks = pick(rng, [false, true]);
  for (const program of pick(rng, [['new'], ['new', 'old']])) {
    parts.programOf = () => program;
    for (const name of shuffle(rng, [...sim.names])) {
      await stop(parts, [name], how);
      if (losesDisks) sim.world.loseDisk(name);
      sim.world.restart(name);
      await untilReady(parts, [name]);
      await sim.sleep(randomBelow(rng, 1_000));
    }
  }
}

async function blueGreen(parts) {
  const { sim } = parts;
  const blue = [...sim.names];
  const green = blue.map((name) => `${name}-green`);
  parts.programOf = () => 'new';
  for (const name of green) sim.add(name);
  await untilReady(parts, green);
  await stop(parts, blue, 'close');
  for (const name of blue) sim.remove(name);
}

async function allAtOnce(parts) {
  const { sim, rng } = parts;
  await stop(parts, sim.names, pick(rng, ['close', 'power']));
  parts.programOf = () => 'new';
  await sim.sleep(randomBelow(rng, 15_000));
  for (const name of sim.names) sim.world.restart(name);
}

/**
 * Stops all members, or all but one, once or several times. Either one clock is wrong, or the members
 * come back at different times: with both, no majority might confirm the downtime.
 */
async function downtimes(parts) {
  const { sim, faults, callers, clocks, diskless, rng } = parts;
  const wrong = pick(rng, [undefined, pick(rng, sim.names)]);
  if (wrong !== undefined && pick(rng, [true, false])) clocks.jump([wrong]);
  for (let count = pick(rng, [1, 2, 2, 3]); count > 0; count -= 1) {
    const names = shuffle(rng, [...sim.names]).slice(pick(rng, [0, 0, 1]));
    // A member that stays up costs CPU time for every second.
    const downMs = pick(rng, names.length < sim.names.length ? [3_000, 12_000] : DOWNTIMES_MS);
    // A client that dies later, while it waits for the lock, would hold up the check below.
    if (count === 1) diskless.calm();
    if (count === 1) await sim.run(() => callers.holdLock(sim.at(names[0])));
    await sim.run(() => callers.prepareFor(downMs, sim.running()[0]));
    await sim.sleep(randomBelow(rng, 1_500));
    await stop(parts, names, pick(rng, ['close', 'power', 'power', 'process']));
    if (names.includes(wrong) && pick(rng, [true, false])) clocks.setWhileDown(wrong);
    if (downMs > OUTLIVED_MS) diskless.stop();
    await sim.sleep(downMs);
    if (downMs > OUTLIVED_MS) diskless.start();
    for (const name of names) {
      faults.script.push(`at ${Math.round(sim.nowMs())}: start ${name}`);
      sim.world.restart(name);
      await sim.sleep(randomBelow(rng, wrong === undefined ? pick(rng, [1, 4_000]) : 500));
    }
    if (pick(rng, [true, false])) await killNextLeader(parts);
    await sim.untilStoreWorks();
    await sim.sleep(1_000);
  }
  // The last holder has died with the lock, and a downtime makes no lease longer than it was.
  const holdCount = callers.holds.length;
  const worksSinceMs = sim.nowMs() - 1_000;
  await sim.run(() => sim.stores()[0].lock('order', () => undefined, { timeoutMs: 60_000 }));
  const freeAfterMs = (callers.holds[holdCount]?.startMs ?? sim.nowMs()) - worksSinceMs;
  assert.ok(freeAfterMs < LEASE_MS + 2_000, `a dead holder has kept the lock ${freeAfterMs} ms`);
}

/** Kills a leader while it counts a downtime, or just afterwards. */
async function killNextLeader(parts) {
  const { sim, rng } = parts;
  await sim.world.runUntilAsync(() => sim.storeLeader() !== undefined, 60_000);
  const { name } = sim.storeLeader();
  await sim.sleep(randomBelow(rng, pick(rng, [10, 200])));
  await stop(parts, [name], 'power');
  sim.world.restart(name);
}

/**
 * Cuts a member off while it holds the lock, and lets it write with the lock's signal. In half of the
 * seeds, the answer to its last renewal has come seconds late.
 */
async function cutOffHolder({ sim, faults, callers, rng }) {
  const process = pick(rng, sim.running());
  const others = sim.names.filter((name) => name !== process.name);
  const note = (text) => faults.script.push(`at ${Math.round(sim.nowMs())}: ${text}`);
  const holder = await sim.run(() => callers.holdLock(process));
  if (pick(rng, [true, false])) {
    note(`the answers to the holder ${process.name} are late`);
    const latency = { type: 'uniform', minMs: 2_600, maxMs: 2_600 };
    const undo = sim.world.degrade({ latency }, { from: others, to: [process.name] });
    await sim.sleep(3_000 + randomBelow(rng, 3_000));
    undo();
  }
  note(`the holder ${process.name} is cut off`);
  const heal = sim.world.partition([[process.name], others]);
  await sim.sleep(randomBelow(rng, pick(rng, [1, 7_000])));
  holder.write();
  await sim.sleep(11_000 + randomBelow(rng, 3_000));
  note('the network heals');
  heal();
  await sim.sleep(3_000);
  holder.end();
}

/** The random faults take care only of the disks of one group. */
export const PLOTS = [
  { play: randomFaults, mayReplicate: false },
  { play: randomFaults, mayReplicate: false },
  { play: rolling, mayReplicate: true },
  { play: blueGreen, mayReplicate: true },
  { play: allAtOnce, mayReplicate: true },
  { play: downtimes, mayReplicate: true, setsClocks: true, countsAllTime: true },
  { play: cutOffHolder, mayReplicate: false, countsAllTime: true },
];
