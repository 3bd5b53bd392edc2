import { jsonMistakeOffset, placeInText } from '@konsul/runtime/core/internal';
import { decodeText, parseGoDuration } from '@konsul/runtime/internal';
import { HttpError } from './http-error.js';

/** The search for a syntax error parses its text many times, so it covers only the beginning of a body. */
const SEARCHED_LENGTH_MAX = 64 * 1024;

/**
 * Consul reads the first value of a body, so scripts get away with a stray brace after it, and
 * programs in C with a NUL. Any other rest is refused, since it may hold fields that would be lost.
 */
const EMPTY_REST = /^[\s\0\]},;]*$/;

/** Reads one JSON value in the body of a request. */
export interface JsonReader<T> {
  /** The result if the value is missing or null. */
  readonly zero: T;
  /**
   * @param unknown - gets the names of fields that are accepted, but mean nothing to Konsul.
   * @throws HttpError 400
   */
  read(value: unknown, field: string, unknown?: Set<string>): T;
  /** Other names by which clients may send the field. */
  readonly aliases?: readonly string[];
  /** The fields of the object that it reads, or of each object in its list or map. */
  readonly fields?: Fields | undefined;
}

type Fields = Readonly<Record<string, JsonReader<unknown>>>;

/**
 * For `satisfies` on the fields of a {@link record}: every field of the API's type `Body` has a
 * reader, apart from `Aliases`, which another field reads by {@link alias}. Further readers take
 * what other clients send.
 */
export type ReadersOf<Body, Aliases extends keyof Body = never> = Fields & {
  readonly [Name in Exclude<keyof Body, Aliases>]: JsonReader<unknown>;
};

type RecordOf<F extends Fields> = {
  readonly [K in keyof F]: F[K] extends JsonReader<infer T> ? T : never;
};

/**
 * Reads a JSON body.
 *
 * @throws HttpError 400 with an error text of Consul's API.
 */
export function decodeJson<T>(body: Uint8Array, reader: JsonReader<T>, unknown?: Set<string>): T {
  return readField(reader, parse(textOf(body)), 'body', unknown);
}

function textOf(body: Uint8Array): string {
  try {
    return decodeText(body);
  } catch (error) {
    throw decodeError(
      `the body cannot be read: ${error instanceof Error ? error.message : String(error)}`,
    );
  }
}

function parse(body: string): unknown {
  if (body.trim() === '') throw decodeError('EOF');
  try {
    return JSON.parse(body);
  } catch (error) {
    const message = error instanceof Error ? error.message : '';
    const end = Number(/after JSON at position (\d+)/.exec(message)?.[1] ?? 0);
    if (end > 0 && EMPTY_REST.test(body.slice(end))) return JSON.parse(body.slice(0, end));
    throw decodeError(syntaxText(message, body));
  }
}

/**
 * Rewords a JSON syntax error in the style of Go's decoder, as far as the JavaScript engine's
 * message allows.
 */
function syntaxText(message: string, body: string): string {
  if (/end of|Unterminated/.test(message)) return 'unexpected EOF';
  const character = /Unexpected token '?([^,'\n])/u.exec(message)?.[1];
  const text =
    character === undefined
      ? 'invalid JSON'
      : `invalid character '${character}' looking for beginning of value`;
  const given = / at position (\d+)/.exec(message)?.[1];
  if (given !== undefined) return `${text} ${placeInText(body, Number(given))}`;
  const offset = jsonMistakeOffset(body.slice(0, SEARCHED_LENGTH_MAX));
  return offset < SEARCHED_LENGTH_MAX ? `${text} ${placeInText(body, offset)}` : text;
}

/** The refusal of an invalid body. */
export function decodeError(reason: string): HttpError {
  return new HttpError(400, `Request decode failed: ${reason}`);
}

function readField<T>(
  reader: JsonReader<T>,
  value: unknown,
  field: string,
  unknown?: Set<string>,
): T {
  return value === undefined || value === null ? reader.zero : reader.read(value, field, unknown);
}

function mismatch(value: unknown, field: string, type: string): HttpError {
  const kind = Array.isArray(value)
    ? 'array'
    : typeof value === 'boolean'
      ? 'bool'
      : typeof value === 'number'
        ? `number${type === 'string' ? '' : ` ${value}`}`
        : typeof value;
  return decodeError(
    `json: cannot unmarshal ${kind} into Go struct field ${field} of type ${type}`,
  );
}

function primitive<T>(type: string, zero: T, isOne: (value: unknown) => value is T): JsonReader<T> {
  return {
    zero,
    read(value, field) {
      if (!isOne(value)) throw mismatch(value, field, type);
      return value;
    },
  };
}

/** Reads a text. */
export const text: JsonReader<string> = primitive(
  'string',
  '',
  (value): value is string => typeof value === 'string',
);

/** Reads a boolean. */
export const flag: JsonReader<boolean> = primitive(
  'bool',
  false,
  (value): value is boolean => typeof value === 'boolean',
);

/** Reads a whole number. */
export const whole: JsonReader<number> = primitive('int', 0, (value): value is number =>
  Number.isSafeInteger(value),
);

const PORT_MAX = 65_535;

/** Reads a port; 0 stands for none. */
export const port: JsonReader<number> = {
  zero: 0,
  read(value, field) {
    const number = whole.read(value, field);
    if (number >= 0 && number <= PORT_MAX) return number;
    throw new HttpError(400, `Invalid ${field}: must be from 0 to ${PORT_MAX}, got ${number}`);
  },
};

/** Reads any number. */
export const decimal: JsonReader<number> = primitive(
  'float64',
  0,
  (value): value is number => typeof value === 'number',
);

/** Reads a Go duration, or a number of nanoseconds, as milliseconds. */
export const durationMs: JsonReader<number> = {
  zero: 0,
  read(value, field) {
    if (typeof value === 'number') return value / 1e6;
    if (typeof value !== 'string') throw mismatch(value, field, 'time.Duration');
    if (value === '') return 0;
    const nanoseconds = parseGoDuration(value);
    if (nanoseconds === undefined) {
      throw decodeError(`time: invalid duration ${JSON.stringify(value)}`);
    }
    return nanoseconds / 1e6;
  },
};

/** Accepts any value and ignores it. */
export const ignored: JsonReader<undefined> = { zero: undefined, read: () => undefined };

/** Like {@link ignored}, for a field whose sender may expect an effect, and is told that it has none. */
export const unused: JsonReader<undefined> = {
  zero: undefined,
  read(value, field, unknown) {
    if (!isEmpty(value)) unknown?.add(field);
    return undefined;
  },
};

/**
 * Maximum depth of a value for {@link anything}: deeper than any configuration, but not too deep
 * for the stack.
 */
const DEPTH_MAX = 64;

/** Reads any JSON and keeps it as it is. */
export const anything: JsonReader<unknown> = {
  zero: null,
  read(value, field) {
    if (depthOf(value, DEPTH_MAX) > DEPTH_MAX) {
      throw decodeError(`${field} is nested deeper than ${DEPTH_MAX} levels`);
    }
    return value;
  },
};

/** Returns the nesting depth of a value. Stops counting at `levelMax` + 1. */
function depthOf(value: unknown, levelMax: number): number {
  if (typeof value !== 'object' || value === null || levelMax < 0) return 0;
  return Object.values(value).reduce<number>(
    (deepest, inner) => Math.max(deepest, 1 + depthOf(inner, levelMax - 1)),
    1,
  );
}

/**
 * Reads a field of a Consul feature that Konsul lacks. Only an empty value is accepted, so that
 * nobody relies on the feature.
 */
export const unsupported: JsonReader<undefined> = {
  zero: undefined,
  read(value, field) {
    if (!isEmpty(value)) throw decodeError(`${field} is not supported`);
    return undefined;
  },
};

/** Go's clients send an unset structure as an object whose fields are all empty. */
function isEmpty(value: unknown, depth = 0): boolean {
  if (Array.isArray(value)) return value.length === 0;
  if (typeof value !== 'object' || value === null) return !value;
  return depth < DEPTH_MAX && Object.values(value).every((inner) => isEmpty(inner, depth + 1));
}

/** A namespace or partition. Only the default one exists. */
export const onlyDefault: JsonReader<undefined> = {
  zero: undefined,
  read(value, field) {
    if (value !== '' && value !== 'default') {
      throw decodeError(`${field} other than "default" is a Consul Enterprise feature`);
    }
    return undefined;
  },
};

/** Reads a value with another reader, and converts it. */
export function converted<T, U>(reader: JsonReader<T>, convert: (value: T) => U): JsonReader<U> {
  return {
    zero: convert(reader.zero),
    fields: reader.fields,
    read: (value, field, unknown) => convert(reader.read(value, field, unknown)),
  };
}

/** Reads the name of a datacenter. Letter case does not matter. */
export const datacenterName: JsonReader<string> = converted(text, (name) => name.toLowerCase());

/** Returns undefined for a missing value, instead of the reader's empty value. */
export function optional<T>(reader: JsonReader<T>): JsonReader<T | undefined> {
  return {
    zero: undefined,
    fields: reader.fields,
    read: (value, field, unknown) => reader.read(value, field, unknown),
  };
}

/** Reads an object that may be missing. An object whose values are all empty counts as missing. */
export function optionalObject<T>(reader: JsonReader<T>): JsonReader<T | undefined> {
  return {
    zero: undefined,
    fields: reader.fields,
    read(value, field, unknown) {
      const isNone = typeof value === 'object' && saysNothing(value);
      return isNone ? undefined : reader.read(value, field, unknown);
    },
  };
}

function saysNothing(value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return !value;
  return Object.values(value).every(saysNothing);
}

/** Returns a copy of a reader that also accepts its field under other names. */
export function alias<T>(reader: JsonReader<T>, ...aliases: readonly string[]): JsonReader<T> {
  return { zero: reader.zero, read: reader.read, aliases };
}

/** Reads a list. `item` reads each of its values. */
export function list<T>(item: JsonReader<T>): JsonReader<readonly T[]> {
  return {
    zero: [],
    fields: item.fields,
    read(value, field, unknown) {
      if (!Array.isArray(value)) throw mismatch(value, field, 'array');
      return value.map((element) => readField(item, element, field, unknown));
    },
  };
}

/** Reads an object that may have any keys, such as tags. `item` reads each value. */
export function mapOf<T>(item: JsonReader<T>): JsonReader<Readonly<Record<string, T>>> {
  return { ...mapByName(() => item), fields: item.fields };
}

/** Like {@link mapOf}, for values whose reader depends on their key. */
export function mapByName<T>(
  itemOf: (name: string) => JsonReader<T>,
): JsonReader<Readonly<Record<string, T>>> {
  return {
    zero: {},
    read(value, field, unknown) {
      if (typeof value !== 'object' || value === null || Array.isArray(value)) {
        throw mismatch(value, field, 'map');
      }
      const entries = Object.entries(value);
      // Use `fromEntries`, which safely treats a key named `__proto__` like any other.
      return Object.fromEntries(
        entries.map(([name, element]) => [
          name,
          readField(itemOf(name), element, `${field}.${name}`, unknown),
        ]),
      );
    },
  };
}

/** Reduces a field name to a common form, since letter case and underscores do not matter. */
function foldName(name: string): string {
  return name.replaceAll('_', '').toLowerCase();
}

function namesByFolded(fields: Fields): ReadonlyMap<string, string> {
  return new Map(
    Object.entries(fields).flatMap(([name, { aliases = [] }]) =>
      [name, ...aliases].map((known) => [foldName(known), name] as const),
    ),
  );
}

/**
 * Reads an object with known fields, and refuses others. If a field occurs twice, the last one
 * counts.
 */
export function record<const F extends Fields>(fields: F): JsonReader<RecordOf<F>> {
  const nameByFolded = namesByFolded(fields);
  const zeros = Object.entries(fields).map(([name, reader]) => [name, reader.zero] as const);
  const zero = Object.fromEntries(zeros) as RecordOf<F>;
  return {
    zero,
    fields,
    read(value, field, unknown) {
      if (typeof value !== 'object' || value === null || Array.isArray(value)) {
        throw mismatch(value, field, 'object');
      }
      const result: Record<string, unknown> = { ...zero };
      for (const given of Object.keys(value)) {
        const name = Object.hasOwn(fields, given) ? given : nameByFolded.get(foldName(given));
        const reader = name === undefined ? undefined : fields[name];
        if (name === undefined || reader === undefined) {
          throw decodeError(`json: unknown field ${JSON.stringify(given)}`);
        }
        result[name] = readField(reader, Reflect.get(value, given), name, unknown);
      }
      return result as RecordOf<F>;
    },
  };
}

/**
 * Reads an object like {@link record}, but accepts unknown fields. For bodies in which Consul
 * ignores such fields, so that clients send some.
 */
export function openRecord<const F extends Fields>(fields: F): JsonReader<RecordOf<F>> {
  const [closed, names] = [record(fields), namesByFolded(fields)];
  const isKnown = (given: string): boolean => names.has(foldName(given));
  return {
    ...closed,
    read(value, field, unknown) {
      const given = mapOf({ zero: null, read: (inner) => inner }).read(value, field);
      const known = Object.fromEntries(Object.entries(given).filter(([name]) => isKnown(name)));
      for (const name of Object.keys(given)) if (!isKnown(name)) unknown?.add(name);
      return closed.read(known, field, unknown);
    },
  };
}
