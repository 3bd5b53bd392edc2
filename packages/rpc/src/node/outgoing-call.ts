import type { CancelSignal } from '@konsul/runtime';
import type { CallMetadata } from '../core/index.js';
import type { CallProgress } from '../core/progress.js';

/** The options of a call whose request or answer may take long to travel. */
export interface TransferOptions {
  /**
   * If true, each byte of progress adds 1 ms to the time limit, up to `timeoutMs` from that moment.
   * The call then times out only if it stalls or moves less than 1 kB/s. Default false.
   */
  readonly isExtendedByProgress?: boolean | undefined;
  /**
   * Called as a large answer arrives, as another datacenter confirms a large request, and when the
   * handler calls `reportProgress`.
   */
  readonly onProgress?: ((progress: CallProgress) => void) | undefined;
  /**
   * If true, the request to another datacenter and its answer may overtake large bodies and bursts,
   * and be overtaken. Default false: a peer starts calls in the order in which they were made.
   */
  readonly isUnordered?: boolean | undefined;
}

/** The options of a call. */
export interface CallOptions extends TransferOptions {
  /**
   * The time limit for the answer, including dialling, in milliseconds; 0 for no limit. Default 60
   * s.
   */
  readonly timeoutMs?: number;
  /** Texts for the handler's `context.metadata`, such as the context of a trace; at most 16 KiB. */
  readonly metadata?: CallMetadata | undefined;
  /** Cancels the call. */
  readonly signal?: AbortSignal;
  /** Cancels a call that has no `signal`. It can be cheaper to make than an `AbortSignal`. */
  readonly cancellation?: CancelSignal | undefined;
  /**
   * Called when the peer has been reached and the request is sent: from then on the call may run.
   */
  readonly onSent?: () => void;
  /**
   * With `isUnordered`, a small request to another datacenter overtakes the bursts of other classes.
   * Default: the method's name.
   */
  readonly trafficClass?: string | undefined;
}

export interface StreamingCallOptions extends CallOptions {
  /**
   * The flow control window: the bytes of answers that the peer may send before they are read, up
   * to 1 MiB. Default 256 KiB.
   */
  readonly windowBytes?: number;
}

/** A call with all its options resolved. */
export interface OutgoingCall {
  readonly method: string;
  readonly body: Uint8Array;
  readonly metadata?: CallMetadata | undefined;
  readonly deadlineMs: number;
  readonly signal: CancelSignal | undefined;
  readonly transfer?: TransferOptions & Pick<CallOptions, 'trafficClass'>;
}
