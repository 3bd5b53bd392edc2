import { type Call, isDone, isRead, pairsOf } from '../call.js';
import type { Violation, Workload } from '../workload.js';

/** A replaced leader answers for this long after its last quorum: the configured timeout. */
const UNAWARE_MS = 500;
/** With the configured timeouts, a leader that resumes may answer requests before it steps down. */
const RESUME_MS = 50;

/**
 * New keys are written all the time, and every server is asked for them with default reads.
 *
 * @param resumes - the ends of the pauses of servers whose timeouts had not backed off.
 */
export const defaultReads = (resumes: readonly number[]): Workload => ({
  name: 'default-reads',
  async run(context) {
    const names = context.federation.namesIn(...context.datacenters);
    const writes: Call[] = [];
    const reads: Call[] = [];
    const calls: Promise<unknown>[] = [];
    for (let count = 0; !context.isOver(); count += 1, await context.sleep(200, 400)) {
      const write = context.client('writer').put(`/v1/kv/new/${count}`, 'x');
      calls.push(write.then((call) => isDone(call) && writes.push(call)));
      const due = writes
        .filter(({ returnedAtMs }) => returnedAtMs + UNAWARE_MS < context.nowMs())
        .at(-1);
      for (const name of due === undefined ? [] : names) {
        const read = context.client('reader', name).get((due as Call).path);
        calls.push(read.then((call) => isRead(call) && reads.push(call)));
      }
    }
    await Promise.all(calls);
    context.count('default reads', reads.length);
    const isAtResume = ({ calledAtMs, returnedAtMs }: Call): boolean =>
      resumes.some((atMs) => calledAtMs <= atMs + RESUME_MS && atMs <= returnedAtMs);
    const missed = (read: Call): Violation => ({
      promise: 'a replaced leader answers default reads only for the configured timeout',
      detail: `${read.agent} lacks an acknowledged write`,
      calls: [...writes.filter(({ path }) => path === read.path), read],
    });
    return () =>
      reads.filter((read) => pairsOf(read).length === 0 && !isAtResume(read)).map(missed);
  },
});
