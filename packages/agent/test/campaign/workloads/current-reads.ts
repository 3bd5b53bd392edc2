import { type Call, isDurable, isRead } from '../call.js';
import type { Timeline } from '../timeline.js';
import type { Violation, Workload } from '../workload.js';

/** Elections resume within this time once three datacenters can vote again. */
export const RESUMING_MS = 15_000;

/** After each durable write of a new key, every datacenter is asked for it with `?consistent`. */
export const currentReads: Workload = {
  name: 'current-reads',
  async run(context) {
    const writeAndRead = async (path: string): Promise<Violation[]> => {
      const write = await context.client('announcer').put(`${path}?durable`, 'x');
      if (!isDurable(write)) return [];
      const reads = await Promise.all(
        context.datacenters.map((name) => context.client('reader', name).get(`${path}?consistent`)),
      );
      for (const read of reads) context.count(isRead(read) ? 'reads answered' : 'reads failed');
      return reads.filter(({ status }) => status === 404).map((read) => missed(write, read));
    };
    const rounds: Promise<Violation[]>[] = [];
    // Rounds overlap on a slow link, so that a read arrives while an earlier one is confirmed.
    for (; !context.isOver(); await context.sleep(100, 700))
      rounds.push(writeAndRead(`/v1/kv/global/current/${rounds.length}.`));
    const misses = (await Promise.all(rounds)).flat();
    return () => misses.filter(({ calls }) => !isExcused(calls, context.timeline));
  },
};

function missed(write: Call, read: Call): Violation {
  const promise = 'a consistent read of a global key is current, or fails';
  return { promise, detail: `${read.datacenter} lacks a durable write`, calls: [write, read] };
}

/** Without elections, a primary that has been replaced may still answer reads. */
function isExcused([write, read]: readonly Call[], timeline: Timeline): boolean {
  if (write === undefined || read === undefined) return false;
  const sinceMs = read.calledAtMs - RESUMING_MS;
  const mayBeOff = timeline.of(['disable', 'remove', 'promote'], sinceMs, read.returnedAtMs);
  return mayBeOff.length > 0 || timeline.mayBeUndone(write);
}
