import assert from 'node:assert/strict';
import { randomBelow } from '@konsul/runtime/internal';
import { simulatedCluster, whoAreYou } from '../simulated-cluster.js';

/** The longest time from a fault, or from its end, until all lists are right and stay so. */
const AGREEMENT_MS = 75_000;
const LASTING_MS = 5_000;
const STALL_MS = 15_000;
const STEP_MS = 100;

/** Takes a large cluster through one fault after another. Yields the time to agree after each. */
export async function* timesToAgree({ seed, count, expect }) {
  const onStart = (process) => {
    process.run = process.cluster.members().find(({ name }) => name === process.cluster.name).run;
    process.heard = [];
    process.cluster.topic('news').subscribe((text) => process.heard.push(text));
    process.hasChanged = true;
    for (const event of ['member-joined', 'member-left', 'member-failed'])
      process.cluster.on(event, () => Object.assign(process, { hasChanged: true }));
  };
  const sim = simulatedCluster({ seed, count, expect, onStart });
  const { world, names } = sim;
  const runsOf = (list) => String(list.map(({ run }) => run).sort());
  const listOf = (process) => {
    if (process.hasChanged) process.list = runsOf(process.cluster.members());
    process.hasChanged = false;
    return process.list;
  };
  const agrees = (side) => {
    const runs = runsOf(side.map(sim.at));
    return side.every((name) => listOf(sim.at(name)) === runs);
  };

  /** Each side must list exactly its own members. Calls, messages and commands then work in the first. */
  async function measure(fault, sides, startMs = world.clock.nowMs()) {
    let agreedMs = world.clock.nowMs() - startMs;
    while (world.clock.nowMs() < startMs + agreedMs + LASTING_MS) {
      if (!sides.every(agrees)) agreedMs = world.clock.nowMs() - startMs + STEP_MS;
      assert.ok(agreedMs <= AGREEMENT_MS, `seed ${seed}: the lists differ after: ${fault}`);
      await sim.sleep(STEP_MS);
    }
    const members = sides[0].map(sim.at);
    const [{ cluster, group }] = members;
    cluster.topic('news').publish(fault);
    const owners = await sim.run(() =>
      Promise.all(members.map((one) => one.cluster.callOwner(fault, whoAreYou, undefined))),
    );
    assert.equal(new Set(owners).size, 1, `seed ${seed}: two owners after: ${fault}`);
    await sim.until(() => members.every(({ heard }) => heard.at(-1) === fault), 1_000);
    if (group !== undefined && members.length === count)
      await sim.run(() => group.submit({ add: fault }));
    return [fault, Math.round(agreedMs)];
  }
  const without = (gone) => names.filter((name) => !gone.includes(name));
  const [one, tenth, third] = [1, count / 10, count / 3].map((size) => names.slice(-size));

  // With few peers, and members that stall as on a busy machine, first lists have holes.
  world.dns.set('app', names.slice(0, 3));
  const rng = world.rng('stalls');
  for (const name of names.filter((_, at) => at % 5 === 4)) {
    const atMs = randomBelow(rng, 20);
    world.clock.schedule(atMs, () => world.pause(name));
    world.clock.schedule(atMs + randomBelow(rng, STALL_MS), () => world.resume(name));
  }
  await sim.sleep(STALL_MS);
  yield measure('all start at once, and a fifth stalls', [names]);
  world.crash(one[0], { type: 'process' });
  yield measure('one is killed', [without(one)]);
  world.restart(one[0]);
  yield measure('it starts again', [names]);
  for (const name of tenth) world.crash(name);
  yield measure('a tenth loses power', [without(tenth)]);
  for (const name of tenth) world.restart(name);
  yield measure('they start again', [names]);
  world.pause(one[0]);
  yield measure('one is frozen', [without(one)]);
  world.resume(one[0]);
  yield measure('it goes on', [names]);
  const endLoss = world.degrade({ lossRatio: 0.3 });
  await sim.sleep(20_000);
  endLoss();
  yield measure('a loss of 30 % of all packets ends', [names]);
  const endDrop = world.partition([one, without(one)]);
  yield measure("one member's packets are dropped", [without(one)]);
  endDrop();
  yield measure('they pass again', [names]);
  const heal = world.partition([third, without(third)]);
  const cutAtMs = world.clock.nowMs();
  yield measure('a third is cut off, as the others see it', [without(third)]);
  yield measure('and as all see it', [without(third), third], cutAtMs);
  heal();
  yield measure('the partition ends', [names]);
  world.dns.set('app', names);
  for (let at = 0; at < count; at += tenth.length) {
    const wave = names.slice(at, at + tenth.length);
    await sim.run(() => Promise.all(wave.map((name) => sim.at(name).cluster.close())));
    for (const name of wave) world.move(name);
    for (const name of wave) world.restart(name);
    await sim.until(() => wave.every(sim.isReady));
  }
  yield measure('a rolling deployment ends', [names]);
}
