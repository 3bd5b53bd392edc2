import { type Clock, type Pace, paceOf } from '@konsul/runtime/internal';

/** The package shares the event loop with a service, so its own work pauses after this time. */
export const TURN_MS = 4;

export function hostPace(clock: Clock): Pace {
  return paceOf(clock, { durationMsMax: TURN_MS, itemsMax: Number.POSITIVE_INFINITY });
}

/** Runs work to its end, over as many turns of the event loop as it needs. It yields sizes in bytes. */
export async function inTurns<Result>(
  clock: Clock,
  work: Generator<number, Result>,
): Promise<Result> {
  const pace = hostPace(clock);
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
    if (pace.isDue(step.value)) await pace.next();
  }
}

/** Joins the texts of each turn of the event loop into one chunk, since each chunk costs a write. */
export async function* pacedChunks(
  clock: Clock,
  texts: Iterable<string>,
): AsyncGenerator<Uint8Array> {
  const pace = hostPace(clock);
  let joined = '';
  for (const text of texts) {
    joined += text;
    if (!pace.isDue(text.length)) continue;
    yield Buffer.from(joined);
    joined = '';
    await pace.next();
  }
  if (joined !== '') yield Buffer.from(joined);
}
