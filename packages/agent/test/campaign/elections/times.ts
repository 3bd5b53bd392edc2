import type { Fault } from '@konsul/simulation';
import type { Disturbance } from '../timeline.js';
import type { Violation, WorkloadContext } from '../workload.js';
import type { Observer } from './observer.js';
import { CLOSES_IN_TIME, REPLACED_IN_TIME } from './promises.js';

const LEASE_MS = 4000;
/** "A global write waits up to 12 seconds for the new primary." */
export const FAILOVER_MS = 12_000;
/** The time that `faults.ts` needs to use up the space that a log has reserved. */
export const FILLING_MS = 2000;
/** Gossip may need this long to find a datacenter again after an earlier fault. */
const AFTERMATH_MS = 30_000;

/**
 * Checks the guide's times while a fault lasts. Call it right after the fault has begun.
 *
 * @param fault - as the script has it, with the name `primary`.
 * @param hub - the datacenter without which the others cannot reach each other.
 */
export async function checkTimes(
  context: WorkloadContext,
  observer: Observer,
  { fault, durationMs, hub }: { fault: Fault; durationMs: number; hub: string | undefined },
): Promise<readonly Violation[]> {
  const { timeline, nowMs, sleep, count } = context;
  const { primary } = observer;
  const beganAtMs = nowMs();
  const isCut = isIsolation(fault, context.datacenters);
  const isFull = fault.type === 'disk-error';
  const isDown = ['crash', 'pause', 'disk-error'].includes(fault.type);
  if (!isCut && !(isDown && 'node' in fault && fault.node === 'primary')) return [];
  const lostAtMs = beganAtMs + (isFull ? FILLING_MS : 0);
  const isOther = (one: Disturbance): boolean =>
    one.type !== 'election' && (one.type !== fault.type || one.fromMs !== beganAtMs);
  const broken = (promise: string, detail: string): Violation[] => [
    {
      promise,
      detail: `${primary} is lost from ${lostAtMs.toFixed(0)} ms on, ${detail}`,
      calls: [],
    },
  ];
  const waitMs = Math.min(durationMs, lostAtMs - beganAtMs + FAILOVER_MS);
  await sleep(waitMs);
  const openAtMs = observer.leasedAtMs(primary);
  const hasTrueClock = timeline.of('clock-rate', beganAtMs - LEASE_MS).length === 0;
  if (isCut && hasTrueClock && durationMs > LEASE_MS) {
    count('leases timed');
    if (openAtMs > lostAtMs + LEASE_MS && openAtMs < beganAtMs + durationMs)
      return broken(CLOSES_IN_TIME, `and open at ${openAtMs.toFixed(0)} ms`);
  }
  const isOnly = !timeline.disturbances.some(
    (one) => isOther(one) && one.untilMs + AFTERMATH_MS > beganAtMs,
  );
  const isJudged = isOnly && beganAtMs + durationMs >= lostAtMs + FAILOVER_MS;
  if (!isJudged || (primary === hub && !isFull)) return [];
  count('failovers timed');
  return observer.primary === primary ? broken(REPLACED_IN_TIME, 'and has no successor') : [];
}

function isIsolation(fault: Fault, datacenters: readonly string[]): boolean {
  const [alone = [], others = []] = fault.type === 'partition' ? fault.groups : [];
  const isAll = others.includes('secondaries') || datacenters.every((one) => others.includes(one));
  return alone.join() === 'primary' && isAll;
}
