import { digestOf } from './digest.js';

// A program that gets a snapshot of a form that it does not know often raises no error. It looks for
// its own fields, finds none, and goes on with an empty state. These rules recognise that.

/** The outermost level of a snapshot. */
export interface Form {
  readonly kind: 'a Map' | 'a Set' | 'an array' | 'an object' | 'a single value';
  /** The hash of each field of an object. */
  readonly fields: ReadonlyMap<string, number>;
}

/** A sign that a program has not understood a snapshot. */
export interface Misreading {
  readonly reason: string;
  /** The program has ignored more than half of the snapshot's values. */
  readonly losesMost: boolean;
}

type Fields = Readonly<Record<string, unknown>>;

export function formOf(snapshot: unknown): Form {
  const fields = Object.entries(fieldsOf(snapshot));
  return {
    kind: kindOf(snapshot),
    fields: new Map(fields.map(([name, value]) => [name, digestOf(value)])),
  };
}

/**
 * A program that only adds fields, only drops some, or converts them has understood the snapshot.
 *
 * @param own - the form of the program's empty state.
 * @param given - the argument of `restore`.
 * @param restored - the result of `snapshot` after that.
 */
export function misreadingOf(own: Form, given: unknown, restored: unknown): Misreading | undefined {
  const kind = kindOf(given);
  if (kind !== own.kind) {
    if (own.kind === 'a single value' || kind === 'a single value') return undefined;
    const reason = `the snapshot is ${kind}, and this program's is ${own.kind}`;
    if (kindOf(restored) === kind) return { reason, losesMost: false };
    // The fields around an empty state, such as a version, are no data.
    const hasData = Object.values(kind === 'an object' ? fieldsOf(given) : [given]).some(
      (value) => typeof value === 'object' && valueCount(value) > 0,
    );
    return hasData && valueCount(restored) === 0 ? { reason, losesMost: true } : undefined;
  }
  const [givenFields, restoredFields] = [fieldsOf(given), fieldsOf(restored)];
  const missing = [...own.fields.keys()].filter((name) => givenFields[name] === undefined);
  if (missing.length === 0) return undefined;
  const unknown = Object.keys(givenFields).filter(
    (name) => !own.fields.has(name) && valueCount(givenFields[name]) > 0,
  );
  const isEmpty = (name: string): boolean =>
    valueCount(restoredFields[name]) === 0 ||
    digestOf(restoredFields[name]) === own.fields.get(name);
  if (unknown.length === 0 || !missing.every(isEmpty)) return undefined;
  const lost = unknown.filter((name) => restoredFields[name] === undefined);
  const givenCount = valueCount(given);
  // A field that has moved into another one is still there.
  const lostCount = Math.min(
    valueCount(lost.map((name) => givenFields[name])),
    givenCount - valueCount(restored) + valueCount(missing.map((name) => restoredFields[name])),
  );
  if (lost.length > 0 && lostCount <= 0) return undefined;
  return {
    reason: `the snapshot lacks this program's field "${missing[0]}", and has others in its place`,
    losesMost: 2 * lostCount > givenCount,
  };
}

/** Whether a field holds a collection with data. A counter beside a lost collection does not count. */
export function holdsCollection(own: Form, state: unknown): boolean {
  return Object.entries(fieldsOf(state)).some(
    ([name, value]) =>
      kindOf(value) !== 'a single value' &&
      valueCount(value) > 0 &&
      digestOf(value) !== own.fields.get(name),
  );
}

/** The number of values that an empty state would not hold. The keys of a Map count, too. */
export function valueCount(value: unknown): number {
  const data = dataOf(value);
  if (typeof data !== 'object' || data === null) return data ? 1 : 0;
  if (ArrayBuffer.isView(data)) return Math.min(data.byteLength, 1);
  let count = 0;
  const items = Symbol.iterator in data ? (data as Iterable<unknown>) : Object.values(data);
  for (const item of items) count += valueCount(item);
  return count;
}

function kindOf(value: unknown): Form['kind'] {
  const data = dataOf(value);
  if (Array.isArray(data)) return 'an array';
  const tag = Object.prototype.toString.call(data);
  if (tag === '[object Map]') return 'a Map';
  if (tag === '[object Set]') return 'a Set';
  return tag === '[object Object]' ? 'an object' : 'a single value';
}

function fieldsOf(value: unknown): Fields {
  return kindOf(value) === 'an object' ? (dataOf(value) as Fields) : {};
}

function dataOf(value: unknown): unknown {
  const toJson = (value as { toJSON?: unknown } | null | undefined)?.toJSON;
  return typeof toJson === 'function' && !ArrayBuffer.isView(value)
    ? toJson.call(value, '')
    : value;
}
