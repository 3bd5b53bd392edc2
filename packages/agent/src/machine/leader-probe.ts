import type { Cancel, Clock } from '@konsul/runtime';
import { statusLeader } from '../features/operations/operator/endpoints.js';
import type { Requester } from '../request/requester.js';
import type { SyncTiming } from './sync-timing.js';

interface LeaderProbeOptions {
  readonly requester: Requester;
  readonly clock: Clock;
  readonly timing: SyncTiming;
  readonly signal: AbortSignal;
}

/**
 * Asks for the leader every few seconds, which costs the servers far less than a sync. Calls
 * `onBack` at the first answer, and at each one that follows a failure. So a sync that fails for
 * another reason than the link is not repeated at this pace.
 */
export function probeLeader(
  { requester, clock, timing, signal }: LeaderProbeOptions,
  onBack: () => void,
): Cancel {
  let isStopped = false;
  let wasReached = false;
  const later = (): Cancel =>
    clock.schedule(clock.nowMs() + timing.probeDelayMs(), () => void ask());
  const ask = async (): Promise<void> => {
    const leader = await requester.serve(statusLeader, {}, { signal }).catch(() => '');
    if (isStopped) return;
    cancel = later();
    if (leader !== '' && !wasReached) onBack();
    wasReached = leader !== '';
  };
  let cancel = later();
  return () => {
    isStopped = true;
    cancel();
  };
}
