import { type Call, isDone } from '../call.js';
import { LOSSES, TAKEOVERS, type Timeline } from '../timeline.js';
import type { Violation } from '../workload.js';
import { WINS_OVER_SEEN } from './promises.js';

/** One key, to which nothing else happens than these calls, one after the other. */
export interface Recreation {
  /** Gives the index of the first holder's key. */
  readonly read: Call;
  readonly deletion: Call;
  /** With `?cas=0`, and the same bytes as before. */
  readonly creation: Call;
  /** A write or a deletion with the index of `read`. */
  readonly lateCas: Call;
}

/** Checks that an old index does not fit a key that was deleted and created again. */
export function checkRecreation(recreation: Recreation, timeline: Timeline): readonly Violation[] {
  const { read, deletion, creation, lateCas } = recreation;
  const calls = [read, deletion, creation, lateCas];
  if (!calls.every(isDone)) return [];
  const during = [read.calledAtMs, lateCas.returnedAtMs] as const;
  if (calls.some((call) => timeline.mayStandAlone(call))) return [];
  const isInterrupted = timeline.of([...TAKEOVERS, ...LOSSES], ...during).length > 0;
  if (isInterrupted && timeline.mayBeUndone(creation)) return [];
  return [
    { promise: WINS_OVER_SEEN, detail: 'the index of a deleted key fits its successor', calls },
  ];
}
