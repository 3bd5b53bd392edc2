import type * as api from '@konsul/client/api';
import { shuffle } from '@konsul/runtime/internal';
import { type Call, isDurable } from '../call.js';
import { statusAt, within } from '../operator.js';
import type { Disturbance } from '../timeline.js';
import type { Violation, WorkloadContext } from '../workload.js';
import type { Observer } from './observer.js';
import { SURVIVES_AS_PROMISED } from './promises.js';

/** "The number follows a broken link within about six seconds." */
const MEASURE_MS = 6500;
/** A deleted area carries calls until its servers have left its pool. */
const LEAVE_MS = 6000;
/** Voters with few links may need several rounds of elections. */
const SURVIVAL_MS = 30_000;
/** The promise takes these into account. It cannot foresee a slow link or an operator's next step. */
const MEASURED: readonly Disturbance['type'][] = [
  'topology',
  'partition',
  'block',
  'crash',
  'pause',
];

/**
 * Waits up to `waitMs` for the primary's promise that global writes survive a loss. Then kills the
 * primary, and as many further datacenters as the promise allows, until a durable write succeeds.
 *
 * @returns false if there was no such promise, or the broken promise.
 */
export async function loseAsPromised(
  context: WorkloadContext,
  observer: Observer,
  waitMs: number,
): Promise<boolean | Violation> {
  const { federation, timeline, nowMs } = context;
  let status: api.FederationStatus | undefined;
  const isPromised = async (): Promise<boolean> => {
    status = (await statusAt(context.client('operator', observer.primary))) as typeof status;
    const isSteady = !timeline.disturbances.some((one) => isUnmeasured(one, nowMs()));
    return isSteady && status?.State === 'open' && (status.Election?.FailureTolerance ?? 0) > 0;
  };
  if (!(await within(context, waitMs, isPromised)) || status === undefined) return false;
  const { Primary, Election } = status;
  const others = context.datacenters.filter((name) => name !== Primary);
  const lost = [Primary, ...shuffle(context.rng, others)].slice(0, Election?.FailureTolerance);
  const agents = federation.namesIn(...lost).filter((name) => federation.agent(name).running);
  const lostAtMs = nowMs();
  const losses = agents.map((node) => {
    federation.world.crash(node);
    return timeline.begin('crash', [node], lostAtMs, { type: 'crash', node, how: 'power' });
  });
  const calls: Call[] = [];
  const hasSurvived = await within(context, SURVIVAL_MS, async () => {
    if (lost.includes(observer.primary)) return false;
    const client = context.client('operator', observer.primary);
    const call = await client.put('/v1/kv/global/survived?durable', `${lostAtMs}`);
    calls.push(call);
    return isDurable(call);
  });
  const isDisturbed = timeline.disturbances.some(
    (one) => one.fromMs >= lostAtMs && one.type !== 'election' && !losses.includes(one),
  );
  for (const name of agents) if (!federation.agent(name).running) federation.world.restart(name);
  for (const loss of losses) loss.untilMs = nowMs();
  if (hasSurvived || isDisturbed) return hasSurvived;
  const detail = `${lost.join(' and ')} lost at ${lostAtMs.toFixed(0)} ms, after the promise ${JSON.stringify(Election)}, and no durable write within ${SURVIVAL_MS / 1000} s`;
  return { promise: SURVIVES_AS_PROMISED, detail, calls: calls.slice(-1) };
}

function isUnmeasured({ type, fromMs, untilMs }: Disturbance, nowMs: number): boolean {
  if (untilMs <= nowMs || type === 'election') return false;
  const brokenAtMs = fromMs + (type === 'topology' ? LEAVE_MS : 0);
  return !MEASURED.includes(type) || brokenAtMs + MEASURE_MS > nowMs;
}
