import type { Clock } from '@konsul/runtime';
import { releaseChunks } from '../bytes.js';
import { RaftError } from '../errors.js';
import { aborted, openCall } from './call.js';

export interface Patience {
  readonly clock: Clock;
  readonly signal: AbortSignal | undefined;
}

/**
 * The longest wait for a chunk of a backup. The group accepts no other commands during a restore,
 * so a silent source must not block it forever.
 */
const SILENCE_MAX_MS = 30_000;

/**
 * Yields the chunks of `data`, with a timeout for each.
 *
 * @throws RaftError DROPPED when none comes for 30 s, ABORTED when the signal fires.
 */
export async function* inTime(
  data: AsyncIterable<Uint8Array>,
  patience: Patience,
): AsyncGenerator<Uint8Array> {
  const source = iterate(data);
  let isOver = false;
  try {
    while (!isOver) {
      const step = await nextInTime(source, patience);
      if (step.done !== true) yield step.value;
      isOver = step.done === true;
    }
  } finally {
    if (!isOver) {
      // If the `source` generator is waiting for a chunk, it handles `return` only after that
      // chunk. So release the underlying `data` directly as well.
      source.return(undefined).catch(() => undefined);
      releaseChunks(data).catch(() => undefined);
    }
  }
}

/** Wraps `data` in a generator, so that iterables without `return` can be ended too. */
async function* iterate(data: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield* data;
}

async function nextInTime(
  source: AsyncGenerator<Uint8Array>,
  { clock, signal }: Patience,
): Promise<IteratorResult<Uint8Array>> {
  const next = source.next();
  next.catch(() => undefined);
  // Check the signal only after asking for a chunk: a stream that was never read cannot be told to
  // close its file.
  if (signal?.aborted === true) throw aborted();
  const giveUp = openCall<never>(signal);
  const stop = clock.schedule(clock.nowMs() + SILENCE_MAX_MS, () => {
    const message = `the data of the backup has stood still for ${SILENCE_MAX_MS / 1000} s`;
    giveUp.reject(new RaftError('DROPPED', message));
  });
  try {
    return await Promise.race([next, giveUp.promise]);
  } finally {
    stop();
    // Reject the promise only to remove its listener from the signal; nobody awaits it any more.
    giveUp.reject(aborted());
  }
}
