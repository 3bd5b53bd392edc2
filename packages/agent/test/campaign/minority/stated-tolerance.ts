import type * as api from '@konsul/client/api';
import { pick, shuffle } from '@konsul/runtime/internal';
import { type Call, jsonOf } from '../call.js';
import { inflict } from '../faults.js';
import { within } from '../operator.js';
import type { Violation, WorkloadContext } from '../workload.js';
import { leaderFirst } from './lose-one-server.js';

/** The tolerance "follows a broken link within ten seconds". */
const MEASURE_MS = 10_000;
const SURVIVAL_MS = 10_000;
const AS_STATED = 'a datacenter survives the losses that it states';

/**
 * Cuts some links between the servers of a datacenter, or none, and reads its tolerance. Then kills
 * the leader, and as many further servers as the tolerance allows, and tries to write.
 */
export async function cutAndKill(
  context: WorkloadContext,
  datacenter: string,
): Promise<readonly Violation[]> {
  const { rng, timeline, nowMs } = context;
  const startedAtMs = nowMs();
  const servers = await leaderFirst(context, datacenter);
  if (servers === undefined || !timeline.isCalm(startedAtMs, nowMs())) return [];
  // Mostly links between followers, of which Raft notices nothing.
  const ends = servers.slice(pick(rng, [0, 1, 1]));
  const links = ends.flatMap((one, at) => ends.slice(at + 1).map((to) => [one, to] as const));
  const pairs = shuffle(rng, links).slice(0, pick(rng, [0, 1, 1, servers.length - 2]));
  const cut =
    pairs.length > 0 && inflict(context, { type: 'cut', pairs }, MEASURE_MS + SURVIVAL_MS);
  const countBefore = timeline.disturbances.length;
  await context.sleep(MEASURE_MS);
  const asked = await context.client('operator', datacenter).get('/v1/operator/autopilot/state');
  const state = jsonOf<api.AutopilotState>(asked);
  const leader = state?.Servers[state.Leader]?.Name;
  if (state === undefined || leader === undefined) {
    await cut;
    return [];
  }
  const stated = state.FailureTolerance;
  // The loss of the best linked servers does the most harm.
  const cutCount = (name: string): number => pairs.filter((pair) => pair.includes(name)).length;
  const others = servers
    .filter((name) => name !== leader)
    .sort((a, b) => cutCount(a) - cutCount(b));
  const lost = [leader, ...others].slice(0, Math.max(1, stated));
  const write = await writeWithout(context, lost, others.slice(lost.length - 1));
  await cut;
  const faults = timeline.disturbances.slice(countBefore).filter(({ type }) => type !== 'election');
  if (faults.length > lost.length) return [];
  const outcome = write === undefined ? 'stopped' : 'went on';
  context.count(`${stated} with ${pairs.length} cut, writes ${outcome}, judged`);
  // Otherwise a tolerance of 0 may be due to another victim, or to other logs than these.
  const isExact = servers.length === 3 && cutCount(leader) === 0;
  if (stated > 0 ? write !== undefined : write === undefined || !isExact) return [];
  const detail = `${datacenter} stated ${stated} with the cuts ${JSON.stringify(pairs)}, and writes ${outcome} without ${lost.join(' and ')}`;
  return [{ promise: AS_STATED, detail, calls: [asked] }];
}

/** @returns a write that succeeded while the `lost` servers were down, and the cuts lasted. */
async function writeWithout(
  context: WorkloadContext,
  lost: readonly string[],
  left: readonly string[],
): Promise<Call | undefined> {
  const waitMs = SURVIVAL_MS - 1000;
  const untilMs = context.nowMs() + waitMs;
  const kills = lost.map((node) =>
    inflict(context, { type: 'crash', node, how: 'power' }, SURVIVAL_MS),
  );
  const calls: Call[] = [];
  const writes = left.map((name) =>
    within(context, waitMs, async () => {
      const call = await context.client('operator', name).put('/v1/kv/survived', name);
      if (jsonOf(call) === true && call.returnedAtMs < untilMs) calls.push(call);
      return calls.length > 0;
    }),
  );
  await Promise.all([...kills, ...writes]);
  return calls[0];
}
