import type { CommandId, StreamId } from './input.js';

/** The timers of a core. They hold names and numbers instead of objects. */
export type SwimTimer =
  | { readonly type: 'probe-round' }
  /** The direct ack of a probe is late. */
  | { readonly type: 'probe-timeout'; readonly seqNo: number }
  /** Time to ping again. Probes last several intervals while our own health score is above 0. */
  | { readonly type: 'probe-again'; readonly seqNo: number }
  /** The probe ends without any ack. */
  | { readonly type: 'probe-deadline'; readonly seqNo: number }
  | { readonly type: 'suspicion'; readonly name: string }
  | { readonly type: 'gossip' }
  | { readonly type: 'direct-broadcasts' }
  | { readonly type: 'push-pull' }
  | { readonly type: 'long-work' }
  | { readonly type: 'catch-up' }
  | { readonly type: 'name-claim' }
  | { readonly type: 'queue-check' }
  | { readonly type: 'relay'; readonly seqNo: number }
  | { readonly type: 'stream'; readonly streamId: StreamId }
  | { readonly type: 'command'; readonly commandId: CommandId };

/** Whether the timer continues a probe by sending more datagrams. */
export function isProbeStep(timer: SwimTimer): boolean {
  return timer.type === 'probe-timeout' || timer.type === 'probe-again';
}

/**
 * Whether the timer treats a peer's silence as a failure: a probe's timeout or deadline, or the end
 * of a suspicion.
 */
export function isFailureTimer(timer: SwimTimer): boolean {
  return (
    timer.type === 'probe-timeout' || timer.type === 'probe-deadline' || timer.type === 'suspicion'
  );
}
