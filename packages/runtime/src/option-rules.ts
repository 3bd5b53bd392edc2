import {
  describeKind,
  describeValue,
  isOtherThing,
  nestedOptions,
  type OptionRule,
  type OptionRules,
} from './check-options.js';
import type { Clock } from './clock.js';
import type { Endpoint, Rng } from './core/index.js';
import type { Disk } from './disk.js';
import type { Logger } from './logger.js';
import type { Metrics } from './metrics.js';
import type { DatagramTransport, Network, StreamTransport } from './transport.js';

/** Makes a rule from a test and the text that follows `must be` in the error. */
export function rule(wanted: string, isFit: (value: unknown) => boolean): OptionRule {
  return (value, key) =>
    isFit(value) ? undefined : `${key} must be ${wanted}; it is ${describeValue(value)}`;
}

/** Accepts every value, for options that are checked elsewhere or need no check. */
export const anything: OptionRule = () => undefined;

/** A text that is not empty. */
export const text: OptionRule = rule(
  'a non-empty string',
  (value) => typeof value === 'string' && value !== '',
);

export const flag: OptionRule = rule('true or false', (value) => typeof value === 'boolean');

export const bytes: OptionRule = rule('a Uint8Array', isBytes);

export const callback: OptionRule = rule('a function', (value) => typeof value === 'function');

/** An object whose content is checked elsewhere. */
export const group: OptionRule = (value, key) =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? undefined
    : `${key} must be an object; it is ${describeKind(value)}`;

/**
 * An object with any keys. Refuses arrays, and also maps and other class instances without fields
 * of their own, because they would look empty.
 */
export const dictionary: OptionRule = rule(
  'an object',
  (value) => typeof value === 'object' && value !== null && !isOtherThing(value),
);

/** A rule for an object whose nested options have these names; see `keys` of {@link OptionRule}. */
export function groupOf(keys: readonly string[]): OptionRule {
  return Object.assign((value: unknown, key: string) => group(value, key), { keys });
}

/** A whole number from `min` to `max`, both included. */
export function integer(min: number, max: number): OptionRule {
  return rule(
    `an integer of ${min} to ${max}`,
    (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  );
}

/** A finite number from `min` to `max`, both included. */
export function number(min: number, max: number): OptionRule {
  return rule(
    `a number of ${min} to ${max}`,
    (value) => Number.isFinite(value) && Number(value) >= min && Number(value) <= max,
  );
}

export function oneOf(...words: readonly string[]): OptionRule {
  return rule(
    `one of ${words.join(', ')}`,
    (value) => typeof value === 'string' && words.includes(value),
  );
}

/** A rule for a list of strings. Its error message names the item that is not a string. */
export const texts: OptionRule = (value, key) => {
  const wanted = `${key} must be a list of strings`;
  if (!Array.isArray(value)) return `${wanted}; it is ${describeValue(value)}`;
  const index = value.findIndex((item) => typeof item !== 'string');
  return index < 0 ? undefined : `${wanted}; ${key}[${index}] is ${describeValue(value[index])}`;
};

/** An object with these methods; it may be an instance of a class. */
export function methods<Shape>(...names: readonly (keyof Shape & string)[]): OptionRule {
  const list = names.join(', ');
  return (value, key) => {
    const isObject = typeof value === 'object' && value !== null;
    if (!isObject) {
      return `${key} must be an object with the methods ${list}; it is ${describeKind(value)}`;
    }
    const missing = names.find((name) => typeof Reflect.get(value, name) !== 'function');
    if (missing === undefined) return undefined;
    return `${key} must have the methods ${list}; ${missing} is missing`;
  };
}

const ENDPOINT_RULES: OptionRules<Endpoint> = {
  required: { host: text, port: integer(0, 65_535) },
  optional: { name: text },
};

/** A host and a port; port 0 is allowed. */
export const endpoint: OptionRule = nestedOptions(ENDPOINT_RULES);

// Rules for the interfaces that a package gets from its host.
export const clock: OptionRule = methods<Clock>('nowMs', 'wallMs', 'schedule', 'defer');
export const rng: OptionRule = methods<Rng>('uint32');
export const network: OptionRule = methods<Network>('datagram', 'stream');
export const logger: OptionRule = methods<Logger>('debug', 'info', 'warn', 'error');
export const metrics: OptionRule = methods<Metrics>('increment', 'gauge', 'sample');
export const disk: OptionRule = methods<Disk>(
  'open',
  'readFile',
  'list',
  'makeDirectory',
  'rename',
  'remove',
  'syncDirectory',
  'lock',
);
export const datagrams: OptionRule = methods<DatagramTransport>('listen', 'send', 'close');
export const streams: OptionRule = methods<StreamTransport>('listen', 'connect', 'close');

/**
 * Whether a value is a Uint8Array, even one from another JavaScript realm: some test runners run
 * programs in a realm of their own.
 */
function isBytes(value: unknown): boolean {
  if (value instanceof Uint8Array) return true;
  return (
    ArrayBuffer.isView(value) && Object.prototype.toString.call(value) === '[object Uint8Array]'
  );
}
