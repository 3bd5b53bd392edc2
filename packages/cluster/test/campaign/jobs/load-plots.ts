// Faults while all processes call the queues.
import { pick, randomBelow, shuffle } from '@konsul/runtime/internal';
import { Bills } from './bills.js';
import { CLIENT, MEMBERS, NODES, VOTERS } from './fleet.js';
import { Bulky, Throttled } from './limits.js';
import { Replaced, Steered } from './shared-ids.js';

const FAULTS = ['block', 'block', 'kill', 'kill', 'cut', 'cut', 'close', 'delayAnswers'];
/** Within an election, around the end of a lease, and beyond the shortest `stallMs`. */
const FAULTS_MS = [200, 3_000, 8_000, 11_000, 16_000];
const DOWNTIMES_MS = [3_000, 15_000, 3_600_000, 3 * 86_400_000];
/** The copy and the client may run through a downtime up to this length. */
const OUTLIVED_MS = 15_000;

async function underLoad(parts, workloads, play) {
  for (const workload of workloads) workload.start();
  await parts.sim.sleep(3_000);
  await play();
  await parts.fleet.untilWorks();
  await parts.sim.sleep(2_000);
  for (const workload of workloads) workload.isStopped = true;
  for (const workload of workloads) await workload.finish();
}

function drawWorkloads(parts) {
  return [new Bills(parts), new (pick(parts.rng, [Throttled, Replaced, Steered]))(parts)];
}

/** Each of some nodes has one fault. The faults overlap, so the majority may be lost. */
async function playFaults({ fleet, sim, rng }, types) {
  const names = shuffle(rng, [...NODES]).slice(randomBelow(rng, 4));
  let endMs = 0;
  for (const name of names) {
    const startMs = randomBelow(rng, 8_000);
    const durationMs = pick(rng, FAULTS_MS) + randomBelow(rng, 3_000);
    fleet.after(startMs, () => fleet.after(durationMs, fleet[pick(rng, types)](name)));
    endMs = Math.max(endMs, startMs + durationMs);
  }
  await sim.sleep(endMs + 1);
}

export function randomFaults(parts) {
  return underLoad(parts, drawWorkloads(parts), () => playFaults(parts, FAULTS));
}

export function fullStore(parts) {
  return underLoad(parts, [new Bulky(parts)], async () => {
    await parts.sim.sleep(4_000);
    await playFaults(parts, FAULTS);
  });
}

export async function randomBlocks(parts) {
  const bills = new Bills(parts);
  await underLoad(parts, [bills, new Throttled(parts)], () => playFaults(parts, ['block']));
  bills.checkNoReruns();
}

/** Some jobs fall due within the downtime, and some soon after it. */
export function downtime(parts) {
  const { fleet, sim, rng } = parts;
  const workloads = drawWorkloads(parts);
  const downMs = pick(rng, DOWNTIMES_MS);
  const names = downMs > OUTLIVED_MS ? NODES : pick(rng, [VOTERS, MEMBERS]);
  return underLoad(parts, workloads, async () => {
    for (const delayMs of [downMs / 2, downMs / 2, downMs + 15_000, downMs + 15_000])
      await sim.run(() => workloads[0].call(fleet.at(CLIENT), 'add', { delayMs }));
    await sim.sleep(randomBelow(rng, 3_000));
    const how = pick(rng, ['kill', 'kill', 'close']);
    const restarts = names.map((name) => fleet[how](name));
    await sim.until(() => !names.some((name) => fleet.at(name)));
    await sim.sleep(downMs);
    for (const restart of shuffle(rng, restarts)) {
      restart();
      await sim.sleep(randomBelow(rng, pick(rng, [1, 2_000])));
    }
  });
}
