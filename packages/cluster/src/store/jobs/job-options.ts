import { types } from 'node:util';
import { nestedOptions, type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { refuseOption } from '../../errors.js';
import { WAIT_RULES } from '../../options.js';
import type { StoreKey } from '../api/key-types.js';
import { checkedKey, DURATION_MS_MAX, PAGE_LENGTH_MAX } from '../api/limits.js';
import type {
  AddOptions,
  JobClearOptions,
  JobListOptions,
  JobOptions,
  JobState,
  Retention,
  RunOptions,
  WorkOptions,
} from '../api/queue.js';
import { LINES_OF, PRIORITY_MIN } from '../core/jobs/lines.js';
import type { AddDetails, Keep, OwnOptions } from '../core/jobs/operations.js';

export const JOB_STATES = Object.keys(LINES_OF) as readonly JobState[];

/** In 1973. A lower number is a duration, or counts seconds. */
const DATE_MS_MIN = 1e11;
/** In the year 9999. */
const DATE_MS_MAX = 2.534e14;
/** Without a zone, each process would read the text by its own. */
const WITH_ZONE = /^\s*\d{4}-\d\d-\d\d[T ]\d\d:\d\d(:\d\d(\.\d+)?)?(Z|[+-]\d\d:?\d\d)\s*$/i;

const WAIT = WAIT_RULES.optional;
const retention: OptionRule = nestedOptions<Retention>({
  required: {},
  optional: { count: option.integer(0, 1_000_000_000), ms: option.number(0, DURATION_MS_MAX) },
});
const RUN = {
  attempts: option.integer(1, 1_000_000),
  backoffMs: option.number(0, DURATION_MS_MAX),
  runMs: option.number(1, 2 ** 31 - 1),
  keepDone: retention,
  keepFailed: retention,
};

export const JOB_RULES: OptionRules<JobOptions> = {
  required: {},
  optional: {
    id: option.anything,
    ifExists: option.oneOf('skip', 'replace', 'throw'),
    priority: option.integer(PRIORITY_MIN, -PRIORITY_MIN - 1),
    // A delay is often a date less the present time, which may have passed.
    delayMs: option.rule(
      'a number of milliseconds, below a hundred years',
      (value) => typeof value === 'number' && value <= DURATION_MS_MAX,
    ),
    at: option.rule(
      'a Date, milliseconds since 1970, or a string with a time zone such as 2030-01-31T08:00:00Z',
      (value) => dateMsOf(value) <= DATE_MS_MAX,
    ),
    ...RUN,
  },
};
export const ADD_RULES: OptionRules<AddOptions> = {
  required: {},
  optional: { ...JOB_RULES.optional, ...WAIT },
};
export const WORK_RULES: OptionRules<WorkOptions> = {
  required: {},
  optional: {
    concurrency: option.integer(1, 10_000),
    totalConcurrency: option.integer(1, 1_000_000),
    keepSmallResults: option.flag,
    ...RUN,
  },
};
export const JOB_LIST_RULES: OptionRules<JobListOptions> = {
  required: {},
  optional: {
    state: option.oneOf(...JOB_STATES),
    after: option.rule('the cursor of a job', (value) => typeof value === 'string'),
    limit: option.integer(1, PAGE_LENGTH_MAX),
    ...WAIT,
  },
};
export const JOB_CLEAR_RULES: OptionRules<JobClearOptions> = {
  required: { state: option.oneOf(...JOB_STATES.filter((state) => state !== 'running')) },
  optional: WAIT,
};

export function checkedJobId(id: StoreKey): string {
  return checkedKey(id, 'id of the job');
}

/** Undefined for the options that version 1 has, too. */
export function addDetailsOf(given: JobOptions): AddDetails | undefined {
  const { at, delayMs, ifExists } = given;
  if (at !== undefined && delayMs !== undefined) refuseOption('at and delayMs exclude each other');
  return unlessEmpty({
    ifExists: ifExists === 'skip' ? undefined : ifExists,
    priority: given.priority || undefined,
    atMs: at === undefined ? undefined : Math.ceil(dateMsOf(at)),
    options: ownOptionsOf(given),
  });
}

export function ownOptionsOf(given: RunOptions): OwnOptions | undefined {
  const { attempts, backoffMs, runMs } = given;
  const [keepDone, keepFailed] = [keepOf(given.keepDone), keepOf(given.keepFailed)];
  return unlessEmpty({ attempts, backoffMs, runMs, keepDone, keepFailed });
}

export function unlessEmpty<Fields extends object>(fields: Fields): Fields | undefined {
  return Object.values(fields).some((value) => value !== undefined) ? fields : undefined;
}

function keepOf(given: Retention | undefined): Keep | undefined {
  return given && { count: given.count, ms: given.ms && Math.ceil(given.ms) };
}

/** NaN for a value that is no date. */
function dateMsOf(value: unknown): number {
  if (typeof value === 'number') return value >= DATE_MS_MIN ? value : Number.NaN;
  if (typeof value === 'string' && WITH_ZONE.test(value)) return Date.parse(value.trim());
  return types.isDate(value) ? value.getTime() : Number.NaN;
}
