import assert from 'node:assert/strict';
import { pick, randomBelow } from '@konsul/runtime/internal';
import { makePatient } from '../../slow-machines.js';

/** The configured timeout, the pause of a quiet store, and a step of the simulation. */
const DOUBT_MS = 1_000 + 2_500 + 100;

const note = ({ sim, faults }, text) =>
  faults.script.push(`at ${Math.round(sim.nowMs())}: ${text}`);

function cutOff(parts, name) {
  const { sim, diskless } = parts;
  note(parts, `${name} is cut off`);
  const others = [...sim.names, ...diskless.running().map((one) => one.name)];
  return sim.world.partition([[name], others.filter((other) => other !== name)]);
}

async function patientLeader(parts) {
  const { sim, rng } = parts;
  await sim.until(sim.storeLeader);
  const leader = sim.storeLeader();
  note(parts, `the disk of ${leader.name} stalls`);
  await makePatient(sim, leader, pick(rng, [2, 3]));
  return leader;
}

/** The followers elect a successor while the leader keeps its role. It may hold the lock. */
async function cutOffPatientLeader(parts) {
  const { sim, callers, rng } = parts;
  const leader = await patientLeader(parts);
  const holder = pick(rng, [true, false]) && (await sim.run(() => callers.holdLock(leader)));
  const heal = cutOff(parts, leader.name);
  await sim.sleep(DOUBT_MS);
  assert.ok(!leader.store.status().isLeader, 'a leader that is cut off claims to lead');
  if (holder) holder.write();
  await sim.sleep(randomBelow(rng, pick(rng, [2_000, 10_000])));
  heal();
  await sim.sleep(1_000);
  if (holder) holder.end();
}

/** The other members pause, so most doubts end in the same term. */
async function passingDoubts(parts) {
  const { sim, faults, rng } = parts;
  const leader = await patientLeader(parts);
  for (let count = 0; count < 3; count += 1) {
    const pauseMs = 900 + randomBelow(rng, 2_000);
    const followers = sim.names.filter((name) => name !== leader.name);
    for (const node of pick(rng, [followers, followers, [leader.name]]))
      faults.begin({ type: 'pause', node }, pauseMs);
    await sim.sleep(pauseMs + 1 + randomBelow(rng, 1_000));
  }
}

/** The bytes to the leader are delayed, and later those from it. It gives way, or is replaced unawares. */
async function slowLink(parts) {
  const { sim, callers, rng } = parts;
  const leader = await patientLeader(parts);
  const holder = pick(rng, [true, false]) && (await sim.run(() => callers.holdLock(leader)));
  const others = sim.names.filter((name) => name !== leader.name);
  const delayMs = pick(rng, [600, 1_200, 2_500]);
  const link = { latency: { type: 'uniform', minMs: delayMs, maxMs: delayMs } };
  note(parts, `the link of ${leader.name} takes ${delayMs} ms`);
  const undoInward = sim.world.degrade(link, { from: others, to: [leader.name] });
  await sim.sleep(pick(rng, [1, delayMs + 1_200]));
  const undoOutward = sim.world.degrade(link, { from: [leader.name], to: others });
  await sim.sleep(2_000 + randomBelow(rng, 10_000));
  if (holder) holder.write();
  undoInward();
  undoOutward();
  await sim.sleep(delayMs + 1_000);
  if (holder) holder.end();
}

/** Each sync of each member takes up to 1.5 s, while members pause or are cut off. */
async function slowDisks(parts) {
  const { sim, faults, rng } = parts;
  const { clock } = sim.world;
  const endMs = sim.nowMs() + 10_000;
  const stall = (name) => {
    const release = sim.hangDisk(name);
    clock.schedule(sim.nowMs() + 300 + randomBelow(rng, 1_200), () => {
      release();
      if (sim.nowMs() < endMs) stall(name);
    });
  };
  note(parts, 'all disks are slow');
  for (const name of sim.names) stall(name);
  while (sim.nowMs() < endMs) {
    await sim.sleep(1_000 + randomBelow(rng, 2_000));
    const node = pick(rng, [sim.storeLeader()?.name, undefined]) ?? pick(rng, sim.names);
    const durationMs = 300 + randomBelow(rng, 3_700);
    if (pick(rng, [true, false])) faults.begin({ type: 'pause', node }, durationMs);
    else clock.schedule(sim.nowMs() + durationMs, cutOff(parts, node));
    await sim.sleep(durationMs + 1);
  }
}

export const SLOW_PLOTS = [cutOffPatientLeader, passingDoubts, slowLink, slowDisks].map((play) => ({
  play,
  mayReplicate: false,
}));
