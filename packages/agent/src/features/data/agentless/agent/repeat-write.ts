import { type CancelSignal, type Clock, sleep } from '@konsul/runtime/internal';
import { hasReason } from '../../../../request/request-error.js';

/**
 * No repetition begins later than this after the first attempt. By then the caller may have given up and
 * started again, and a late deregistration would remove its successor.
 */
const REPEAT_MS = 7000;
const PAUSE_MS = 100;

/**
 * Repeats a write that an election has failed, since many clients register only once. The write must
 * have no further effect when it is applied twice.
 *
 * @param signal - aborts when the caller hangs up, after which no repetition begins.
 * @throws the last error; but UNKNOWN_OUTCOME if any attempt may have been applied.
 */
export async function repeatAcrossElection<Result>(
  write: () => Promise<Result>,
  clock: Clock,
  signal: CancelSignal,
): Promise<Result> {
  const untilMs = clock.nowMs() + REPEAT_MS;
  let unknownOutcome: unknown;
  for (;;) {
    try {
      return await write();
    } catch (error) {
      if (hasReason(error, 'UNKNOWN_OUTCOME')) unknownOutcome = error;
      const isElection = hasReason(error, 'UNKNOWN_OUTCOME', 'NO_LEADER');
      if (isElection) await sleep(clock, PAUSE_MS, signal);
      if (!isElection || signal.aborted || clock.nowMs() >= untilMs) throw unknownOutcome ?? error;
    }
  }
}
