import { type OptionRule, type OptionRules, option } from '@konsul/runtime/internal';
import { ClusterError, refuseOption } from '../../errors.js';
import { checkArgument, checked, schemaRule, shortText, WAIT_RULES } from '../../options.js';
import type { Schema } from '../../schema.js';
import type { WaitOptions } from '../../wait-options.js';
import { kindOf } from '../../wire/typed-json.js';
import { spaceOf } from '../core/keys.js';
import type {
  ExpiryOptions,
  IncrementOptions,
  ListOptions,
  LockOptions,
  MapOptions,
  MapWatchOptions,
  ReadOptions,
  ScheduleOptions,
  SetOptions,
  StoreCalls,
} from './store.js';

export const DEFAULT_BYTES_MAX: number = 256 * 1024 * 1024;
export const DEFAULT_JOB_COUNT_MAX = 100_000;
export const DEFAULT_CLIENT_COUNT_MAX = 4_096;
export const DEFAULT_DRAIN_MS = 5_000;
export const DEFAULT_STALL_MS = 300_000;
export const DEFAULT_PAGE_LENGTH = 1_000;
export const PAGE_LENGTH_MAX = 100_000;
/** The largest operation, in bytes of JSON. Any one value fits, although its text is escaped again. */
export const OPERATION_BYTES_MAX: number = 4 * 1024 * 1024;
export const TRANSACTION_KEY_COUNT_MAX = 1_000;
const KEY_LENGTH_MAX = 4_096;
/** A hundred years, so that every time of the store is a safe integer. A longer life has no end. */
export const DURATION_MS_MAX: number = 100 * 366 * 86_400_000;

const NAME_RULE = shortText(128);
const WAIT = WAIT_RULES.optional;
const anyText = option.rule('a string', (value) => typeof value === 'string');
const ttlMs: OptionRule = option.rule(
  'a number of milliseconds above 0',
  (value) => typeof value === 'number' && value > 0,
);
export const BYTES_MAX_RULE: OptionRule = option.integer(1024, 2 ** 40);
const LIST = { prefix: anyText, after: option.anything, limit: option.integer(1, PAGE_LENGTH_MAX) };

const MAP_RULES: OptionRules<MapOptions<Schema>> = {
  required: {},
  optional: { schema: schemaRule, bytesMax: BYTES_MAX_RULE },
};
export const READ_RULES: OptionRules<ReadOptions> = {
  required: {},
  optional: { maxAgeMs: option.number(0, DURATION_MS_MAX), ...WAIT },
};
export const EXPIRY_RULES: OptionRules<ExpiryOptions> = { required: {}, optional: { ttlMs } };
export const UPDATE_RULES: OptionRules<ExpiryOptions & WaitOptions> = {
  required: {},
  optional: { ttlMs, ...WAIT },
};
export const SET_RULES: OptionRules<SetOptions> = {
  required: {},
  optional: { ttlMs, ifAbsent: option.flag, ifPresent: option.flag, ...WAIT },
};
export const INCREMENT_RULES: OptionRules<IncrementOptions> = {
  required: {},
  optional: { ttlMs, by: option.number(Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER), ...WAIT },
};
export const PAGE_RULES: OptionRules<ListOptions> = { required: {}, optional: LIST };
export const LIST_RULES: OptionRules<ListOptions & WaitOptions> = {
  required: {},
  optional: { ...LIST, ...WAIT },
};
export const CLEAR_RULES: OptionRules<Pick<ListOptions, 'prefix'> & WaitOptions> = {
  required: {},
  optional: { prefix: anyText, ...WAIT },
};
export const WATCH_RULES: OptionRules<MapWatchOptions> = {
  required: {},
  optional: { prefix: anyText, onGap: option.callback },
};
export const LOCK_RULES: OptionRules<LockOptions> = {
  required: {},
  optional: { ifFree: option.flag, fencesWrites: option.flag, ...WAIT },
};
export const SCHEDULE_RULES: OptionRules<ScheduleOptions> = {
  required: {},
  optional: { timeZone: option.text },
};

/** The start of the keys of a map, a queue or a schedule. */
export function checkedSpace(name: string): string {
  checkArgument('name', name, NAME_RULE);
  return spaceOf(name);
}

/** The second argument of `map`, which is a schema or options. */
export function checkedMapOptions(given: unknown): {
  readonly schema: Schema;
  readonly bytesMax: number | undefined;
} {
  const isOptions = kindOf(given) === 'Object' && !('~standard' in (given as object));
  if (!isOptions && given !== undefined) checkArgument('schema', given, schemaRule);
  const options = checked((isOptions ? given : { schema: given }) as MapOptions<Schema>, MAP_RULES);
  const { schema, bytesMax } = options;
  return { schema, bytesMax: bytesMax === undefined ? undefined : Number(bytesMax) };
}

/**
 * A key as text. No message shows it, since it may be the id of a session.
 *
 * @throws ClusterError INVALID_CONFIG, TOO_LARGE
 */
export function checkedKey(
  key: unknown,
  subject = 'key',
  lengthMax: number = KEY_LENGTH_MAX,
): string {
  if (typeof key === 'number' && Number.isFinite(key)) return String(key);
  if (typeof key !== 'string') {
    const kind = key === null || typeof key === 'number' ? key : `of type ${typeof key}`;
    return refuseOption(`the ${subject} must be a string or a finite number; it is ${kind}`);
  }
  if (key.length <= lengthMax) return key;
  const limit = `the limit is ${lengthMax}. Use a hash of it`;
  throw new ClusterError('TOO_LARGE', `the ${subject} has ${key.length} characters; ${limit}`);
}

/** @throws ClusterError INVALID_CONFIG, TOO_LARGE */
export function checkedKeys(keys: unknown): string[] {
  const isList = typeof keys === 'object' && keys !== null && Symbol.iterator in keys;
  if (!isList) return refuseOption('load takes a list of keys');
  return Array.from(keys as Iterable<unknown>, (key) => checkedKey(key));
}

/** Checks the first argument of an adapter. */
export function checkStore(store: unknown): void {
  if (store instanceof Promise) refuseOption('store is a promise; await cluster.openStore');
  checkArgument('store', store, option.methods<StoreCalls>('map', 'transaction'));
}
