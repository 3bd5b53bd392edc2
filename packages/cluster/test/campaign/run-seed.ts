import assert from 'node:assert/strict';
import { pick, randomBelow, seededRng, silentLogger } from '@konsul/runtime/internal';
import { startCluster } from '../../src/index.js';
import { simulatedCluster } from '../simulated-cluster.js';
import { Advice } from './advice.js';
import {
  checkCommands,
  checkCopies,
  checkHistory,
  checkProblems,
  checkTokens,
  checkTopics,
} from './checks.js';
import { Copies } from './copies.js';
import { drawPlan, FAULTS_MS, Faults, STRANGER } from './faults.js';
import { runHistorySeed } from './history/run-history-seed.js';
import { runJobsSeed } from './jobs/run-jobs-seed.js';
import { Operator } from './operator.js';
import { SCENES } from './scenes/all.js';
import { watchSignals } from './signals.js';
import { runStoreSeed } from './store/run-store-seed.js';
import { SLOW_PLOTS } from './store/slow-plots.js';
import { Truth } from './truth.js';
import { TOPICS, Workload } from './workload.js';
import { runZonesSeed } from './zones/run-zones-seed.js';

/**
 * After the last fault, all members agree, are ready and see no problem within this time. A member
 * that alone still lists a dead one needs half of it, since nobody confirms its suspicion.
 */
const RECOVERY_MS = 60_000;
/** A receiver waits 15 s for the last messages of a member that has left. */
const LAST_MESSAGES_MS = 16_000;
/** A suspicion from the time of the faults may still end in a failure, so the recovery must last. */
const LASTING_MS = 5_000;
const COMMIT_MS = 15;

export const SCENE_NAMES = [
  'random',
  'store',
  'slow-store',
  'history',
  'jobs',
  'zones',
  ...Object.keys(SCENES),
];

/** Every fourth seed has random faults. The scenes take turns in the others. */
function sceneOf(seed) {
  const names = [...Object.keys(SCENES), 'store'];
  return seed % 4 === 0 ? 'random' : names[(seed - Math.ceil(seed / 4)) % names.length];
}

/** Races end differently if a sync takes longer than a round trip, so scenes vary both. */
function drawShape(rng, scene) {
  if (scene === 'random') {
    const count = 3 + randomBelow(rng, 5);
    return { count, expect: count >= 5 ? pick(rng, [3, 5]) : 3, linkMs: 2, syncMs: 5 };
  }
  const expect = pick(rng, [3, 3, 3, 3, 3, 5]);
  return {
    count: expect + pick(rng, SCENES[scene].spares),
    expect,
    linkMs: pick(rng, [0.2, 2, 2, 10]),
    syncMs: pick(rng, [1, 5, 5, 40]),
    isOnDisk: SCENES[scene].storages !== undefined && pick(rng, SCENES[scene].storages) === 'disk',
  };
}

/** Runs one seed, and throws if promises are broken. The message lists the first breach of each. */
export async function runSeed(seed, { scene = sceneOf(seed), onEnd = undefined } = {}) {
  if (scene === 'history') return runHistorySeed(seed, { onEnd });
  if (scene === 'store') return runStoreSeed(seed, { onEnd });
  if (scene === 'slow-store') return runStoreSeed(seed, { onEnd, plots: SLOW_PLOTS });
  if (scene === 'jobs') return runJobsSeed(seed, { onEnd });
  if (scene === 'zones') return runZonesSeed(seed, { onEnd });
  const rng = seededRng(seed);
  const shape = drawShape(rng, scene);
  const { count, expect } = shape;
  const parts = setUp(seed, shape);
  const { sim, workload, faults, copies, breaches, report } = parts;
  let cause: unknown;
  try {
    if (scene === 'random') await playRandomFaults(parts, rng);
    else await playScene(SCENES[scene], new Operator({ ...parts, rng, expect }));
    await recover(sim, workload);
    await check(sim, workload, faults);
    copies.check(workload);
  } catch (error) {
    cause = error;
    report('the run ends', error.message.split('\n')[0]);
  }
  onEnd?.(sim);
  if (breaches.size === 0) return;
  const head = `seed ${seed}, ${scene}, ${count} members, expect ${expect}:`;
  throw new Error([head, ...breaches.values(), '', ...faults.script].join('\n'), { cause });
}

function setUp(seed, { count, expect, linkMs, syncMs, isOnDisk = false }) {
  const upTo = (maxMs) => ({ type: 'uniform', minMs: maxMs / 10, maxMs });
  const nowMs = () => sim.world.clock.nowMs();
  const breaches = new Map();
  const report = (rule, detail) => {
    if (!breaches.has(rule)) breaches.set(rule, `  at ${Math.round(nowMs())}, ${rule}: ${detail}`);
  };
  const workload = new Workload(nowMs, (process, error) => advice.hear(process, error.message));
  const sim = simulatedCluster({
    seed,
    count,
    expect,
    isStarted: false,
    keepsRefusals: true,
    world: { link: { latency: upTo(linkMs) }, disk: { syncLatency: upTo(syncMs) } },
    machine: (node) => copies.machineOf(node),
    commandsOf: ({ machine }) => machine.program.commands,
    lookupOf: (node) => faults.lookupOf(node),
    onStart(process) {
      truth.watchDisk(process.name);
      workload.onStart(process);
    },
    onRefusal: workload.onFault,
    onGroup(process) {
      faults.onGroup(process);
      workload.onGroup(process);
    },
  });
  const faults = new Faults(sim, expect);
  const copies = new Copies(sim, isOnDisk);
  const truth = new Truth(sim, faults);
  const advice = new Advice({ sim, truth, report });
  watchSignals({ sim, truth, workload, advice, report });
  sim.world.dns.set('app', []);
  for (const name of [...sim.names]) sim.add(name);
  return { sim, workload, faults, copies, truth, breaches, report };
}

async function playScene({ play }, operator) {
  await operator.untilReady();
  await operator.untilCommandsRun('after the founding');
  await operator.sleep(0, 2_000);
  await play(operator);
}

/** One seed in 20 has snapshots. */
async function playRandomFaults({ sim, workload, faults }, rng) {
  addStranger(sim.world);
  for (const planned of drawPlan(rng, sim.names)) {
    faults.schedule(planned);
    const submit = () => workload.submitBefore(COMMIT_MS, sim.running());
    sim.world.clock.schedule(Math.max(0, planned.atMs - COMMIT_MS), submit);
  }
  if (randomBelow(rng, 2) === 0) await killFounder(sim, faults, rng);
  if (sim.world.seed % 20 === 0) await cutLog(sim, workload, faults, rng);
  sim.world.clock.schedule(sim.world.clock.nowMs() + 60_000, () => {
    workload.pauseMsMax = 4_000;
  });
  await sim.world.runUntilAsync(() => faults.openCount === 0, 2 * 3_600_000);
}

/** A cluster of another name, which takes and gives addresses, and must stay alone. */
function addStranger(world) {
  world.addNode(STRANGER, async ({ address: host, clock, rng, network, lookup, fail }) => {
    const machine = { host, clock, rng, network, lookup, logger: silentLogger };
    const cluster = await startCluster({ name: 'other', ...machine });
    cluster.on('member-joined', () => fail(new Error('two clusters have merged')));
    for (const topic of TOPICS)
      cluster.topic(topic).subscribe(() => fail(new Error('another cluster got a message')));
  });
}

/** Ends the founder some events after its choice: from before its first write to after the election. */
async function killFounder(sim, faults, rng) {
  const founder = () => sim.running().find(({ group }) => group?.status().groupId !== undefined);
  if (!(await sim.world.runUntilAsync(() => founder() !== undefined, FAULTS_MS))) return;
  const node = founder().name;
  let eventCount = randomBelow(rng, 2 ** randomBelow(rng, 11));
  await sim.world.runUntilAsync(() => eventCount-- === 0, FAULTS_MS);
  const how = pick(rng, ['power', 'process']);
  const fault = pick(rng, [
    { type: 'lose-disk', node },
    { type: 'crash', node, how },
  ]);
  faults.begin(fault, randomBelow(rng, 15_000));
}

/** Makes the servers take snapshots, and then one of them need one. */
async function cutLog(sim, workload, faults, rng) {
  const leader = () => sim.running().find(({ group }) => group?.status().isLeader);
  if (!(await sim.world.runUntilAsync(() => leader() !== undefined, 60_000))) return;
  workload.fill(leader());
  const atMs = sim.world.clock.nowMs() + randomBelow(rng, 10_000);
  const fault = { type: 'lose-disk', node: pick(rng, sim.names) };
  faults.schedule({ atMs, durationMs: randomBelow(rng, 5_000), fault });
}

async function recover(sim, workload) {
  const { clock } = sim.world;
  const startMs = clock.nowMs();
  const isAgreed = () => {
    const runs = String(
      sim
        .running()
        .map(({ run }) => run)
        .sort(),
    );
    const listOf = ({ cluster }) =>
      String(
        cluster
          ?.members()
          .map(({ run }) => run)
          .sort(),
      );
    return sim.running().every((process) => listOf(process) === runs);
  };
  const works = () => isAgreed() && sim.isWorking() && sim.names.every(sim.isReady);
  let recoveryMs = 0;
  while (clock.nowMs() < startMs + recoveryMs + LASTING_MS) {
    await sim.sleep(250);
    if (!works()) recoveryMs = clock.nowMs() - startMs;
    if (recoveryMs > RECOVERY_MS) assert.fail(`the cluster does not recover\n${sim.describe()}`);
  }
  workload.isStopped = true;
  const late = ({ calledAtMs, timeoutMs }) =>
    calledAtMs > startMs + recoveryMs && timeoutMs === 15_000;
  await sim.sleep(1_000);
  const lastReads = await sim.run(() =>
    Promise.all(sim.running().map((one) => workload.read(one))),
  );
  for (const call of [
    ...workload.submits.filter(late),
    ...workload.reads.filter(late),
    ...lastReads,
  ])
    assert.notEqual(
      call.returnedAtMs,
      undefined,
      `a call at ${call.process.name} at ${call.calledAtMs} fails after the faults: ${call.error}`,
    );
}

async function check(sim, workload, faults) {
  const running = sim.running();
  const { items, filler } = running[0].machine;
  checkCopies(workload, running);
  checkCommands(workload.submits, items);
  checkCommands(workload.fillers, filler);
  checkHistory(workload, items, sim.world.clock.nowMs());
  checkTokens(workload, faults.wasPaused);
  checkProblems(workload, faults.wasPaused);
  try {
    checkTopics(workload, running);
  } catch {
    await sim.sleep(LAST_MESSAGES_MS);
    checkTopics(workload, running);
  }
}
