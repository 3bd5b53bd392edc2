// Real client agents serve their applications while a server is added, one restarts, the leader
// changes, and a follower lags. MACHINES sets their number and prints the counts; SEED sets the run.
import { expect, test } from 'vitest';
import type { SimulatedAgent } from '../../src/testing/index.js';
import { type SlowSyncs, slowSyncs } from '../support/slow-syncs.js';
import { SETTING_COUNT } from './default-readers.js';
import { startMachines } from './machines.js';
import { type Step, WatchedFleet } from './watched-fleet.js';

const MACHINE_COUNT = Number(process.env['MACHINES'] ?? 6);
const SEED = Number(process.env['SEED'] ?? 1);
/** Each agent draws its own order of the servers, so with few agents a server may get none. */
const SERVER_COUNT = MACHINE_COUNT < 30 ? 3 : 5;
/** None of six agents draws the third server in 9 % of the draws, so all of these fail in 1 of 200,000 runs. */
const DRAW_COUNT = 5;
const MACHINES_PER_SERVER = 2000;
const RUN_MS_MAX = 3_600_000;

/** Within this time, each agent checks its choice of a server. */
const REBALANCE_MS = 195_000;
/** A whole number of the periods of the applications' polls, lookups and blocking queries. */
const STEADY_MS = 60_000;
const AFTERWARDS_MS = 20_000;
const FAULT_MS = 10_000;
/** While a follower lags, the log grows this often, so that it never catches up by idleness. */
const WRITE_MS = 100;
const LAGS: Readonly<Record<string, SlowSyncs>> = {
  'a follower lags': { stallMs: 300 },
  'a follower lags again and again': { stallMs: 700, fastMs: 700 },
};

/** The steady calls may be exceeded by this factor on average, and by that one in a single second. */
const TOLERANCE = { rate: 1.1, peak: 2 };
/** After a move, an agent reads each of its 70 answers again, and repeats the calls that were under way. */
const CALLS_PER_MOVE = 120;
/** The calls of a move that fall into one second: those of the blocking queries, and the first polls. */
const PEAK_PER_MOVE = 60;
/** During a lag, each poll costs a read beside its confirmation, and default queries start again. */
const CALLS_PER_LAG = 25;

const METRICS = 'telemetry { prometheus_retention_time = "1h" }';
/** Gossip makes no call to a server, and would only take CPU time. */
const QUIET_GOSSIP = 'gossip_lan { probe_interval = "5s", gossip_interval = "1s" }';

interface Scene {
  readonly fleet: WatchedFleet;
  readonly steady: Step;
}

test('agents keep their servers and answers under faults', { timeout: RUN_MS_MAX }, async () => {
  const machines = await startMachines({
    seed: SEED,
    serverCount: SERVER_COUNT,
    machineCount: MACHINE_COUNT,
    fleetSize: (SERVER_COUNT - 1) * MACHINES_PER_SERVER,
    config: ({ isServer }) => (isServer ? `${QUIET_GOSSIP}\n${METRICS}` : QUIET_GOSSIP),
  });
  const { sleep, run } = machines.federation;
  const fleet = new WatchedFleet(machines);
  const spare = machines.servers.at(-1) as SimulatedAgent;
  await run(async () => {
    await removeServer(fleet, spare);
    await fleet.readers.start();
    await sleep(REBALANCE_MS - FAULT_MS);
    const scene = { fleet, steady: await fleet.step('steady', () => sleep(STEADY_MS)) };
    expectCalm(scene, scene.steady);
    await addServer(scene, spare);
    await restartServer(scene);
    await changeLeader(scene);
    for (const [name, syncs] of Object.entries(LAGS)) await lag(scene, name, syncs);
  }, RUN_MS_MAX);
});

async function removeServer(fleet: WatchedFleet, server: SimulatedAgent): Promise<void> {
  const { world, sleep } = fleet.machines.federation;
  await server.running?.leave();
  await sleep(FAULT_MS);
  world.loseDisk(server.name);
}

/** Adds the server again while it gets no agent. The agents draw anew once they have forgotten it. */
async function addServer(
  scene: Scene,
  server: SimulatedAgent,
  drawsLeft = DRAW_COUNT,
): Promise<void> {
  const { fleet } = scene;
  const { world, sleep } = fleet.machines.federation;
  world.restart(server.name);
  const step = await fleet.step('a server is added', () => sleep(REBALANCE_MS));
  const gained = fleet.clientsOf(server);
  if (gained.length === 0 && drawsLeft > 1) {
    expectCalm(scene, step);
    await removeServer(fleet, server);
    await sleep(REBALANCE_MS);
    return await addServer(scene, server, drawsLeft - 1);
  }
  expect.soft(gained, 'the agents of the new server').not.toEqual([]);
  expect.soft(step.moves, 'only these move, and once').toEqual(gained);
  const atOnceCount = Math.ceil(gained.length / 4);
  expectLoad(scene, step, gained.length * CALLS_PER_MOVE, atOnceCount * PEAK_PER_MOVE);
  await expectSteadyAgain(scene);
}

async function restartServer(scene: Scene): Promise<void> {
  const { fleet } = scene;
  const { world, sleep } = fleet.machines.federation;
  const server = await fleet.busiestFollower();
  const own = fleet.clientsOf(server);
  const step = await fleet.step('a server restarts', async () => {
    world.crash(server.name, { type: 'process' });
    await sleep(3000);
    world.restart(server.name);
    await sleep(REBALANCE_MS);
  });
  expect.soft(fleet.clientsOf(server), 'the agents of the restarted server').toEqual(own);
  expect.soft(step.moves, 'only these move, away and back').toEqual([...own, ...own].sort());
  expectLoad(scene, step, 2 * own.length * CALLS_PER_MOVE, own.length * PEAK_PER_MOVE);
  await expectSteadyAgain(scene);
}

async function changeLeader(scene: Scene): Promise<void> {
  const { fleet } = scene;
  const old = await fleet.leader();
  await keepingAnswers(scene, async () => {
    const step = await fleet.step('the leader changes', async () => {
      await old.request('POST', '/v1/operator/raft/transfer-leader');
      await fleet.machines.federation.sleep(FAULT_MS);
    });
    expect((await fleet.leader()).name).not.toBe(old.name);
    expectCalm(scene, step);
  });
}

async function lag(scene: Scene, name: string, syncs: SlowSyncs): Promise<void> {
  const { fleet } = scene;
  const { federation } = fleet.machines;
  const [leader, follower] = [await fleet.leader(), await fleet.busiestFollower()];
  const passedOnCount = await countPassedOn(follower);
  await keepingAnswers(scene, async () => {
    const step = await fleet.step(name, async () => {
      const end = slowSyncs(federation, follower.name, syncs);
      for (let passedMs = 0; passedMs < FAULT_MS; passedMs += WRITE_MS) {
        void leader.request('PUT', '/v1/kv/load');
        await federation.sleep(WRITE_MS);
      }
      await end();
    });
    expect(await countPassedOn(follower), 'it has lagged').toBeGreaterThan(passedOnCount);
    expectCalm(scene, step, fleet.clientsOf(follower).length * CALLS_PER_LAG);
  });
}

/** Expects that the agents still have the answers which they cached before a fault. */
async function keepingAnswers(scene: Scene, fault: () => Promise<void>): Promise<void> {
  const { machines, readers } = scene.fleet;
  // An agent caches an answer at its second request.
  for (const _ of ['first', 'second']) await readers.readSettings();
  await fault();
  await expectSteadyAgain(scene);
  const { byKind } = await machines.count(() => readers.readSettings());
  // The applications may read in the same moment, but far less than one machine's settings.
  expect.soft(byKind['read'] ?? 0, 'reads of cached settings').toBeLessThan(SETTING_COUNT);
}

async function expectSteadyAgain(scene: Scene): Promise<void> {
  const { fleet } = scene;
  const { sleep } = fleet.machines.federation;
  expectCalm(scene, await fleet.step('afterwards', () => sleep(AFTERWARDS_MS)));
}

function expectCalm(scene: Scene, step: Step, extraCount = 0): void {
  expect.soft(step.moves, `${step.name}: moves`).toEqual([]);
  expectLoad(scene, step, extraCount, 0);
}

/** Expects no problem, and at most the given calls beyond the steady ones: in all, and in one second. */
function expectLoad({ steady }: Scene, step: Step, extraCount: number, extraPeak: number): void {
  const { name, counts, problems } = step;
  if (process.env['MACHINES'] !== undefined) console.log(describeLoad(step));
  const callCountMax = mostCalls(steady, counts.length) * TOLERANCE.rate + extraCount;
  const peakMax = mostCalls(steady, 1) * TOLERANCE.peak + extraPeak;
  expect.soft(problems, name).toEqual([]);
  expect.soft(sum(counts), `${name}: calls`).toBeLessThanOrEqual(callCountMax);
  expect.soft(mostCalls(step, 1), `${name}: calls in one second`).toBeLessThanOrEqual(peakMax);
}

/** The calls of the busiest span of some seconds, if the step repeated itself. */
function mostCalls({ counts }: Step, seconds: number): number {
  const spanFrom = (first: number): number[] =>
    Array.from({ length: seconds }, (_, at) => counts[(first + at) % counts.length] ?? 0);
  return Math.max(...counts.map((_, first) => sum(spanFrom(first))));
}

function describeLoad({ name, counts, moves }: Step): string {
  const rate = (sum(counts) / counts.length / MACHINE_COUNT).toFixed(2);
  const peak = (Math.max(...counts) / MACHINE_COUNT).toFixed(2);
  return `${name}: ${rate} calls a second for each machine, at most ${peak}; ${moves.length} moves`;
}

function sum(counts: readonly number[]): number {
  return counts.reduce((total, count) => total + count, 0);
}

async function countPassedOn(server: SimulatedAgent): Promise<number> {
  const { text } = await server.request('GET', '/v1/agent/metrics?format=prometheus');
  return Number(/^\w*rpc_reads_passed_on\S* (\d+)/m.exec(text)?.[1] ?? 0);
}
