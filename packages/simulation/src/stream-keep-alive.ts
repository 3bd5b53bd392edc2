import type { Cancel } from '@konsul/runtime';
import type { NetworkFabric } from './network-fabric.js';

export interface KeepAliveOptions {
  /** The time without a packet from the peer after which the first probe is sent. */
  readonly idleMs: number;
  readonly intervalMs: number;
  /** The number of unanswered probes that breaks the stream. */
  readonly probeCount: number;
}

/** `postponed`: bytes are on their way, so their own timeout applies. */
export type ProbeResult = 'answered' | 'unanswered' | 'postponed' | 'closed';

export interface ProbedStream {
  lastHeardMs(): number;
  probe(): ProbeResult;
  timeOut(): void;
}

/**
 * Sends the keepalive probes of TCP. Probes on a healthy path would only fill the world with events, so they
 * rest after an answer until a cut begins or a machine goes down.
 */
export function keepAlive(
  { clock, faultWatchers }: NetworkFabric,
  stream: ProbedStream,
  { idleMs, intervalMs, probeCount }: KeepAliveOptions,
): Cancel {
  let cancelTimer: Cancel | undefined;
  const probe = (heardMs: number, unansweredCount: number): void => {
    cancelTimer = undefined;
    const result = stream.probe();
    if (result === 'closed') stop();
    else if (result === 'answered') return;
    else if (result === 'postponed' || stream.lastHeardMs() > heardMs) wake();
    else if (unansweredCount >= probeCount) stream.timeOut();
    else
      cancelTimer = clock.schedule(clock.nowMs() + intervalMs, () =>
        probe(heardMs, unansweredCount + 1),
      );
  };
  const wake = (): void => {
    const heardMs = stream.lastHeardMs();
    const dueMs = heardMs + idleMs * (1 + Math.floor((clock.nowMs() - heardMs) / idleMs + 1e-9));
    cancelTimer ??= clock.schedule(dueMs, () => probe(heardMs, 0));
  };
  const stop = (): void => {
    cancelTimer?.();
    faultWatchers.delete(wake);
  };
  faultWatchers.add(wake);
  if (stream.probe() !== 'answered') wake();
  return stop;
}
