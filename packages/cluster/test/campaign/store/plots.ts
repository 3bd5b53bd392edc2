import { pick, randomBelow, shuffle } from '@konsul/runtime';
import { drawPlan, STRANGER } from '../faults.js';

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
    callers.pauseMsMax = 2_000;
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

/** The random faults take care only of the disks of one group. */
export const PLOTS = [
  { play: randomFaults, mayReplicate: false },
  { play: randomFaults, mayReplicate: false },
  { play: rolling, mayReplicate: true },
  { play: blueGreen, mayReplicate: true },
  { play: allAtOnce, mayReplicate: true },
];
