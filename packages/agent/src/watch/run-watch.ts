import type { WatchAnswer, WatchChange, WatchPlan, WatchRequest } from './watch-plan.js';

/** The functions that a watch needs from the agent. */
export interface WatchHost {
  /** Waits for this time, or until the signal aborts. */
  readonly pause: (durationMs: number, signal: AbortSignal) => Promise<void>;
  /**
   * Sends a request to the agent. Rejects if the agent does not answer, or answers with an error.
   */
  readonly ask: (request: WatchRequest, signal: AbortSignal) => Promise<WatchAnswer>;
  /** Handles a change. The watch looks for the next change once the promise has settled. */
  readonly handle: (change: WatchChange) => Promise<void>;
  /** Called if a request has failed and will be repeated. */
  readonly onFailure: (error: unknown, retryMs: number) => void;
}

/**
 * Sends requests and calls `handle` for each change, until the signal is aborted. A failed request
 * is repeated after a pause. The returned promise only rejects if `handle` rejects.
 */
export async function runWatch(
  plan: WatchPlan,
  host: WatchHost,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const change = await nextChange(plan, host, signal);
    if (change !== undefined && !signal.aborted) await host.handle(change);
  }
}

async function nextChange(
  plan: WatchPlan,
  { pause, ask, onFailure }: WatchHost,
  signal: AbortSignal,
): Promise<WatchChange | undefined> {
  try {
    return plan.take(await ask(plan.next(), signal));
  } catch (error) {
    if (signal.aborted) return undefined;
    const retryMs = plan.fail();
    onFailure(error, retryMs);
    await pause(retryMs, signal);
    return undefined;
  }
}
