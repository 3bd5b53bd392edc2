import { ClusterError } from '../errors.js';
import { Attempt } from './attempt.js';
import type { WriteRoom } from './bounds/open-writes.js';
import { type Reads, reservationsOf } from './core/map-operations.js';
import type { Deadline } from './deadline.js';
import { warnOfSkip } from './jobs/queue-space.js';
import { TRANSACTION_KEY_COUNT_MAX } from './limits.js';
import type { StoreAccess } from './store-access.js';

/** A loser reserves its keys for a few times its own duration, so a process that dies delays others briefly. */
const RESERVE_MS_MIN = 250;
const RESERVE_MS_MAX = 5_000;
/** No reservation helps against keys that expire, so a transaction that keeps losing stops blocking others. */
const FUTILE_COUNT_MAX = 20;
/** After this many runs that lacked a key, a client's transaction is told about `tx.load`. */
const FETCH_COUNT_USUAL = 20;
const NOT_DONE = 'the transaction is not done';
const USE_LOAD = 'its function reads one new key in each run; fetch them all at once with tx.load';

/**
 * Runs `work` on a version of the store until the log confirms what it has read. An error or a result
 * without writes may rest on stale data, too, and is confirmed by a read.
 *
 * @param knownKeys - `work` will read these.
 */
export async function runTransaction<Result>(
  access: StoreAccess,
  work: (attempt: Attempt) => Result,
  deadline: Deadline,
  knownKeys: readonly string[] = [],
): Promise<Awaited<Result>> {
  const room = access.openWrites.room();
  try {
    return await runAttempts(access, room, work, deadline, knownKeys);
  } finally {
    room.release();
  }
}

async function runAttempts<Result>(
  access: StoreAccess,
  room: WriteRoom,
  work: (attempt: Attempt) => Result,
  deadline: Deadline,
  knownKeys: readonly string[],
): Promise<Awaited<Result>> {
  const { sender, host } = access;
  const view = access.view(deadline, knownKeys);
  let ticket = 0;
  let reserved: readonly string[] = [];
  let hasLost = false;
  let waitedMs = 0;
  let futileCount = 0;
  let fetchCount = 0;
  const checkFetches = (): void => {
    if (fetchCount >= FETCH_COUNT_USUAL) deadline.check(NOT_DONE, access.problem() ?? USE_LOAD);
  };
  for (let startMs = host.clock.nowMs(); ; ) {
    room.release();
    const beginning = view.begin(hasLost);
    if (beginning !== undefined) await beginning.finally(checkFetches);
    hasLost = false;
    const attempt = new Attempt(view, room, reserved.length > 0);
    const result = (async () => work(attempt))() as Promise<Awaited<Result>>;
    await deadline.awaitEnd(result.catch(() => attempt.dropWrites()));
    attempt.isOpen = false;
    if (attempt.refusal !== undefined) throw attempt.refusal;
    checkFetches();
    deadline.check(NOT_DONE, access.problem() ?? 'its function has taken the time');
    fetchCount = view.isIncomplete ? fetchCount + 1 : 0;
    if (fetchCount === FETCH_COUNT_USUAL)
      access.log.warn('fetches', `a transaction is slow, since ${USE_LOAD}`, {});
    if (view.isIncomplete) continue;
    const { reads, jobs } = attempt;
    if (attempt.writeCount === 0 && ticket === 0) {
      if (await view.confirm(reads)) return result;
      startMs = host.clock.nowMs();
      continue;
    }
    checkCounts(attempt, reads);
    if (jobs !== undefined && !access.hasVersion2) await access.awaitVersion2(deadline);
    const sentMs = host.clock.nowMs();
    const wanted = new Set(reserved.length === 0 ? [] : reservationsOf(reads));
    const commit = {
      writes: [...attempt.writes.values()],
      dropped: reserved.filter((one) => !wanted.has(one)),
      reserveMs: futileCount < FUTILE_COUNT_MAX ? reserveMsOf(sentMs - startMs + waitedMs) : 0,
      jobs,
      ...reads,
    };
    const sending = sender.send({ type: 'commit', ticket, commit }, deadline.rest);
    const { outcome, revision } = await sending;
    if (outcome.refusal !== 'conflict') {
      if (!access.accepted(outcome).isDone) warnOfSkip(access, jobs?.adds ?? []);
      return result;
    }
    waitedMs = host.clock.nowMs() - sentMs;
    futileCount = ticket > 0 && outcome.rival === undefined ? futileCount + 1 : 0;
    ticket = outcome.ticket;
    reserved = reservationsOf(reads);
    hasLost = true;
    await access.giveWay(outcome, revision, deadline);
    startMs = host.clock.nowMs();
  }
}

function reserveMsOf(attemptMs: number): number {
  return Math.ceil(Math.min(RESERVE_MS_MAX, RESERVE_MS_MIN + 2 * attemptMs));
}

function checkCounts({ writeCount }: Attempt, { keys, ranges }: Reads): void {
  const readCount = keys.length + ranges.length;
  if (Math.max(readCount, writeCount) <= TRANSACTION_KEY_COUNT_MAX) return;
  const counts = `reads ${readCount} keys or lists, and writes ${writeCount} keys or jobs`;
  const detail = `the transaction ${counts}; the limit is ${TRANSACTION_KEY_COUNT_MAX} of each`;
  throw new ClusterError('TOO_LARGE', detail);
}
