import type { CancelSignal, Clock } from '@konsul/runtime';
import type { AttemptOutcome } from '../core/call-messages.js';
import type { RouterServer } from '../core/router-server.js';
import type { RouteFinder } from './route.js';

/** The part of one attempt that `send` needs. */
export interface Attempt {
  /** Aborted when the result of this attempt is no longer needed. It is made on first use. */
  readonly signal: AbortSignal;
  /** Like `signal`, and cheaper, but not accepted by the APIs of Node. This package always sets it. */
  readonly cancellation?: CancelSignal;
  /** Call this when the request is sent: from then on it may run. */
  readonly onSent: () => void;
  /**
   * Call this when bytes of the request or the answer have arrived. The call stays at its server while
   * they do, even if pings wait behind them. This package always sets it.
   */
  readonly onProgress?: () => void;
  /**
   * True if the server has said that it cannot serve, and no other can. It must then take the call
   * instead of refusing it. This package always sets it.
   */
  readonly isLastResort?: boolean;
}

export interface RoutedCallOptions<Answer> {
  readonly router: RouteFinder;
  readonly datacenter: string;
  /** Whether the call may run twice without harm, as a read may. */
  readonly isRepeatable: boolean;
  readonly send: (server: RouterServer, attempt: Attempt) => Promise<Answer>;
  readonly judge: (error: unknown) => AttemptOutcome;
  /**
   * Whether an error is the refusal of a server that cannot serve, and has not run the call. Such an
   * error is not given to `judge`. Default: no error is.
   */
  readonly isNotServing?: (error: unknown) => boolean;
  /**
   * Whether a server that cannot serve always refuses this call. Its answer then counts as a ping, which
   * spares the calls that wait at that server theirs. Default false.
   */
  readonly isRefusable?: boolean;
  /** Whether a repeatable call waits on purpose, so that its slowness alone is no sign of a fault. */
  readonly isLongPoll?: boolean;
  /** Whether a server can take this call. Default: every server can. */
  readonly canTake?: ((server: RouterServer) => boolean) | undefined;
  /** Servers with the same result count as one, which a call tries once. Default: the address. */
  readonly placeOf?: (server: RouterServer) => string;
  /** Called when a server fails the call or falls silent, also if there is no other to try. */
  readonly onFailover?: (() => void) | undefined;
  /** Abort it to give up the call. */
  readonly signal?: AbortSignal | undefined;
  /** Cancels a call that has no `signal`. It can be cheaper to make than an `AbortSignal`. */
  readonly cancellation?: CancelSignal | undefined;
  readonly clock: Clock;
}
