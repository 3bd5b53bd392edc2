import { formatTable } from '@konsul/runtime/command-line/internal';
import { escapeControls } from '@konsul/runtime/internal';
import type { JobInfo, JobState, QueueStatus } from '../store/api/queue.js';
import { jsonOf, shortened, valueText } from './value-text.js';

export const STATES: readonly JobState[] = ['running', 'waiting', 'delayed', 'failed', 'done'];

/** A store of version 1 has only the required fields. */
export type ShownJob = Pick<JobInfo, 'id' | 'state' | 'data' | 'attempt' | 'cursor'> &
  Partial<JobInfo>;

export interface ShownQueue extends Partial<QueueStatus> {
  readonly name: string;
}

export function quoted(text: string): string {
  return escapeControls(JSON.stringify(text));
}

export function queueTable(queues: readonly ShownQueue[]): string {
  const rows = queues.map((queue) => [
    queue.name,
    ...STATES.map((state) => String(queue[state] ?? '-')),
    queue.isPaused ? 'yes' : 'no',
  ]);
  const titles = ['Queue', 'Running', 'Waiting', 'Delayed', 'Failed', 'Done', 'Paused'];
  return formatTable([titles, ...rows]);
}

export function jobTable(jobs: readonly ShownJob[]): string {
  const hasErrors = jobs.some(({ error }) => error !== undefined);
  const rows = jobs.map((job) => [
    job.id,
    job.state,
    String(job.priority ?? '-'),
    String(job.attempt),
    timeOf(job),
    ...(hasErrors ? [shortened(job.error ?? '-')] : []),
    shortened(valueText(job.data)),
  ]);
  const titles = ['ID', 'State', 'Priority', 'Attempt', 'Time', ...(hasErrors ? ['Error'] : [])];
  return formatTable([[...titles, 'Data'], ...rows]);
}

function timeOf({ state, dueAt, startedAt, endedAt }: ShownJob): string {
  if (dueAt !== undefined) return `due ${dueAt.toISOString()}`;
  const [event, date] = state === 'running' ? ['started', startedAt] : ['ended', endedAt];
  return date === undefined ? '-' : `${event} ${date.toISOString()}`;
}

export function jobText(job: ShownJob): string {
  const fields = Object.entries({
    ID: job.id,
    State: job.state,
    Priority: job.priority,
    Attempt: job.attempt,
    Options: Object.keys(job.options ?? {}).length > 0 ? job.options : undefined,
    Added: job.addedAt,
    Due: job.dueAt,
    Started: job.startedAt,
    Ended: job.endedAt,
    Data: job.data,
    Progress: job.progress,
    Result: job.result,
    Error: job.error,
  }).flatMap(([title, value]) => (value === undefined ? [] : [[title, valueText(value)]]));
  // Each line stays in the second column, so that it cannot pass for a field.
  const stack = job.stack?.split('\n').map((line, at) => [at === 0 ? 'Stack' : '', line]) ?? [];
  return formatTable([...fields, ...stack]);
}

/** The program's values keep their types, as in `get -json`. The job's own dates become ISO 8601. */
export function jobJson(job: ShownJob): object {
  const [data, progress, result] = [job.data, job.progress, job.result].map((value) =>
    value === undefined ? undefined : jsonOf(value),
  );
  return { ...job, data, progress, result };
}
