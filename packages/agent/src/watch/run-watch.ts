import {
  type ApiClient,
  type BlockingParameters,
  blockingQuery,
  type Timers,
} from '@konsul/client/fetch/internal';
import type { Rng } from '@konsul/runtime';
import { type CheckedSubject, readWatch } from './watch-read.js';
import { WatchResult } from './watch-result.js';

/** A change that is passed to a handler. */
export interface WatchChange {
  /** The present state, as JSON in one line. */
  readonly text: string;
  /** The index of the answer; undefined: the answer has none. */
  readonly index: string | undefined;
}

/** The dependencies of a watch. */
export interface WatchHost {
  readonly client: ApiClient;
  readonly clock: Timers;
  readonly rng: Rng;
  /** Handles a change. The watch looks for the next change once the promise has settled. */
  readonly handle: (change: WatchChange) => Promise<void>;
  /** Called if a request has failed and will be repeated. */
  readonly onFailure: (error: unknown, retryMs: number) => void;
  /** Called for each answer, even one without a change. */
  readonly onAnswer?: () => void;
}

/** Answers may have many megabytes, so they are asked for rarely, and may take long. */
const WAIT_MS = 300_000;
const ANSWER_MS_MAX = 120_000;

/** Source: Consul's watch plans. */
function retryDelayMs(failureCount: number): number {
  return Math.min(180_000, 5000 * failureCount ** 2);
}

/**
 * Calls `handle` with the present state and after each change, until the signal is aborted. The
 * returned promise only rejects if `handle` rejects.
 */
export async function runWatch(
  subject: CheckedSubject,
  { client, clock, rng, handle, onFailure, onAnswer }: WatchHost,
  signal: AbortSignal,
): Promise<void> {
  const result = new WatchResult(subject.type);
  const read = async (blocking: BlockingParameters, reading: AbortSignal) => {
    const { position, body } = await readWatch(client, subject, { blocking, signal: reading });
    return { position, text: result.change(body) };
  };
  const pace = { waitMs: WAIT_MS, answerMsMax: ANSWER_MS_MAX, retryDelayMs };
  for await (const attempt of blockingQuery(read, { ...pace, clock, rng, signal })) {
    if (attempt.type === 'error') {
      onFailure(attempt.error, retryDelayMs(attempt.failureCount));
      continue;
    }
    onAnswer?.();
    const { text, position } = attempt.answer;
    if (text !== undefined) await handle({ text, index: position.index });
  }
}
