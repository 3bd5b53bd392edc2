import { refuseOption } from '../../errors.js';
import { checked, WAIT_RULES } from '../../options.js';
import type { StoreAccess } from '../access/store-access.js';
import { LIST_RULES } from '../api/limits.js';
import { limitOf, pageOf, uncut } from '../api/pages.js';
import type { JobInfo, JobListOptions, QueueCalls } from '../api/queue.js';
import { storedValue } from '../api/values.js';
import { LINES, type Line, type Place } from '../core/jobs/lines.js';
import type { FoundJob } from '../core/jobs/queries.js';
import { decodeRecord, stateOf } from '../core/jobs/records.js';
import type { OldRecord } from '../core/jobs/version-1.js';
import { TABLES } from '../core/keys.js';
import { checkedJobId, JOB_LIST_RULES, JOB_STATES } from './job-options.js';

const COUNTED = [TABLES.jobs, TABLES.waiting, TABLES.pending, TABLES.failed, TABLES.done];
const CURSOR = /^([a-z]+)\.(\d{16}[\da-z]{0,64})$/;

/** The calls that read a queue. `failed` and `counts` work in both versions of the store. */
export function jobReads(
  access: StoreAccess,
  queue: string,
): Pick<QueueCalls, 'get' | 'list' | 'status' | 'failed' | 'counts'> {
  return {
    async get(id, options) {
      const deadline = access.deadline(checked(options, WAIT_RULES));
      const found = await access.queryJobs({ type: 'get', queue, id: checkedJobId(id) }, deadline);
      return found === null ? undefined : infoOf(found);
    },
    list: async (options) => listJobs(access, queue, checked(options, JOB_LIST_RULES)),
    status: async (options) =>
      access.queryJobs({ type: 'status', queue }, access.deadline(checked(options, WAIT_RULES))),
    async failed(options) {
      const given = checked(options, LIST_RULES);
      const space = TABLES.failed + queue;
      const jobs = await access.readPage(pageOf(space, given), given, {
        relatedKey: ({ key }) => TABLES.jobs + queue + key.slice(space.length),
        convert({ key, value }, job) {
          const id = key.slice(space.length);
          const { startCount: attempt, error = '' } = value.startsWith('{')
            ? (JSON.parse(value) as OldRecord)
            : decodeRecord(queue, id, value);
          return { id, data: storedValue(job?.value), attempt, error };
        },
      });
      return uncut(jobs, given);
    },
    async counts(options) {
      const prefixes = COUNTED.map((table) => table + queue);
      const counts = await access.count(prefixes, checked(options, WAIT_RULES));
      const [all = 0, old = 0, pending = 0, failed = 0, done = 0] = counts;
      const waiting = old + pending;
      return { waiting, running: all - waiting - failed - done, failed };
    },
  };
}

async function listJobs(
  access: StoreAccess,
  queue: string,
  options: JobListOptions,
): Promise<JobInfo[]> {
  const { state } = options;
  const limit = limitOf(options);
  const deadline = access.deadline(options);
  const all = state === undefined ? JOB_STATES : [state];
  const infos: JobInfo[] = [];
  for (let cursor = options.after; ; cursor = infos.at(-1)?.cursor) {
    const after = cursor ? placeOf(cursor) : undefined;
    const first = after === undefined ? 0 : all.indexOf(stateOf(after));
    if (first < 0) refuseOption(`after is the cursor of a job that was not ${state}`);
    const page = { states: all.slice(first), after, limit: limit - infos.length };
    const { jobs, isCut } = await access.queryJobs({ type: 'list', queue, ...page }, deadline);
    infos.push(...jobs.map(infoOf));
    if (!isCut) return uncut(infos, options);
  }
}

function placeOf(cursor: string): Place {
  const [, line = '', order = ''] = CURSOR.exec(cursor) ?? [];
  if (Object.hasOwn(LINES, line)) return { line: line as Line, order };
  return refuseOption('after must be the cursor of a job from list, not its id');
}

function infoOf({ record, data, result, dueAtMs }: FoundJob): JobInfo {
  const dateOf = (timeMs: number | undefined): Date | undefined =>
    timeMs === undefined ? undefined : new Date(timeMs);
  return {
    id: record.id,
    state: stateOf(record),
    data: storedValue(data),
    priority: record.priority,
    attempt: record.startCount,
    options: record.options ?? {},
    addedAt: new Date(record.addedAtMs),
    dueAt: dateOf(dueAtMs),
    startedAt: dateOf(record.startedAtMs),
    endedAt: dateOf(record.endedAtMs),
    progress: storedValue(record.progress),
    result: storedValue(result),
    error: record.error,
    stack: record.stack,
    cursor: `${record.line}.${record.order}`,
  };
}
