import { isDeepStrictEqual } from 'node:util';
import { kindOf } from '../../wire/typed-json.js';

const DAY_MS = 86_400_000;
/** Most defaults that are computed from the present time, such as an expiry, lie in this range around it. */
const PAST_MS = 2 * 366 * DAY_MS;
const FUTURE_MS = 30 * 366 * DAY_MS;
/** Seconds, milliseconds, microseconds and nanoseconds. */
const UNITS_MS = [1e3, 1, 1e-3, 1e-6];
/** The sizes of a time in these units. Smaller numbers are mostly durations or limits. */
const TIME_MIN = 1e9;
const TIME_MAX = 1e20;
const MIB = 1024 * 1024;
const TIB = MIB * MIB;
/** Below this, which is three years in milliseconds, multiples of a round step are durations or amounts. */
const AMOUNT_MAX = 1e11;
const AMOUNT_STEP = 100_000;
const DATE_TEXT = /^\d{4}-\d\d-\d\d/;
/** Days that stand for "always" or "never": the ends of the calendar, the epoch, and the turn of a century. */
const PLACEHOLDER_DAY = /^([+-]|000|9999|1970-01-01|\d\d00-01-01|\d\d99-12-31)/;

type Fields = Readonly<Record<string, unknown>>;

/**
 * A value with those defaults of its schema that would differ at each read, such as a random id or the
 * present time. Constant defaults stay out, so a later program may change them.
 *
 * @param output - the schema's output for the value.
 * @param validate - runs the schema again.
 * @returns the value itself if it needs no default.
 */
export function withVaryingDefaults(
  value: unknown,
  output: unknown,
  validate: (value: unknown) => unknown,
  nowMs: number,
): unknown {
  if (filled(value, output, undefined, nowMs) === value) return value;
  const result = filled(value, output, validate(value), nowMs);
  if (result === value) return value;
  try {
    // The added fields may be the work of a transform, and no part of the schema's input.
    return isDeepStrictEqual(validate(result), output) ? result : value;
  } catch {
    return value;
  }
}

/** Copies only the objects and lists on the way to an added field. */
function filled(input: unknown, output: unknown, again: unknown, nowMs: number): unknown {
  if (input === undefined)
    return isTime(output, nowMs) || !isDeepStrictEqual(output, again) ? output : input;
  const kind = kindOf(input);
  if ((kind !== 'Object' && kind !== 'Array') || kindOf(output) !== kind) return input;
  let copy: object | undefined;
  for (const [name, part] of Object.entries(output as Fields)) {
    const given = Object.hasOwn(input as Fields, name) ? (input as Fields)[name] : undefined;
    const next = filled(given, part, (again as Fields | undefined)?.[name], nowMs);
    if (Object.is(next, given) || name === '__proto__') continue;
    copy ??= Array.isArray(input) ? [...input] : { ...(input as Fields) };
    Reflect.set(copy, name, next);
  }
  return copy ?? input;
}

/**
 * Two runs of a schema mostly see the same millisecond, so a value counts as varying if it may be a time.
 * Storing a constant does less harm than a default that moves at each read.
 */
function isTime(value: unknown, nowMs: number): boolean {
  if (typeof value === 'number') return isTimeNumber(value, nowMs);
  if (typeof value === 'string')
    return DATE_TEXT.test(value) && isTimeDate(new Date(value.slice(0, 10)), nowMs);
  const kind = kindOf(value);
  if (kind === 'Object' || kind === 'Array')
    return Object.values(value as Fields).some((part) => isTime(part, nowMs));
  return kind === 'Date' && isTimeDate(value as Date, nowMs);
}

function isTimeDate(date: Date, nowMs: number): boolean {
  if (Number.isNaN(Number(date))) return false;
  return isNear(Number(date), nowMs) || !PLACEHOLDER_DAY.test(date.toISOString());
}

function isTimeNumber(value: number, nowMs: number): boolean {
  const timesMs = UNITS_MS.map((unitMs) => value * unitMs);
  if (timesMs.some((timeMs) => Math.abs(timeMs - nowMs) < DAY_MS)) return true;
  const size = Math.abs(value);
  if (isRound(size)) return false;
  if (timesMs.some((timeMs) => isNear(timeMs, nowMs))) return true;
  const isByteCount = size < TIB && size % MIB === 0;
  const isAmount = size < AMOUNT_MAX && size % AMOUNT_STEP === 0;
  return size >= TIME_MIN && size < TIME_MAX && !isByteCount && !isAmount;
}

function isNear(timeMs: number, nowMs: number): boolean {
  return timeMs > nowMs - PAST_MS && timeMs < nowMs + FUTURE_MS;
}

/** A limit such as 2e9 or 2 ** 31 - 1. */
function isRound(value: number): boolean {
  const power = 2 ** Math.round(Math.log2(value));
  return [Number(value.toPrecision(2)), power, power - 1].includes(value);
}
