import { types } from 'node:util';

// Typed JSON is JSON in which an object with one key, the mark, stands for a value that JSON lacks:
// {"$": [kind, content]}. Logs and snapshots hold it, so a kind never changes.

/** The mark of values. An object that has this key itself is written as the kind `Object`. */
export const VALUE_MARK = '$';

/** The kind of an object without a prototype. Snapshots and logs hold this name. */
const NO_PROTOTYPE = 'constructor';

type Marked = readonly [kind: string, content: never];

const REVIVERS: ReadonlyMap<string, (content: never) => unknown> = new Map(
  Object.entries({
    Map: (entries: [unknown, unknown][]) => new Map(entries),
    Set: (items: unknown[]) => new Set(items),
    Date: (timeMs: number | string) => new Date(Number(timeMs)),
    BigInt: (digits: string) => BigInt(digits),
    Number: (text: string) => Number(text),
    Buffer: (base64: string) => Buffer.from(base64, 'base64'),
    Uint8Array: (base64: string) => new Uint8Array(Buffer.from(base64, 'base64')),
    Object: (entries: [string, unknown][]) => Object.fromEntries(entries),
    undefined: () => undefined,
    [NO_PROTOTYPE]: (fields: object) => Object.setPrototypeOf(fields, null),
  }),
);

/** The kinds of values; a subclass of a built-in class counts as that class. */
export type Kind =
  | 'json'
  | 'Array'
  | 'Object'
  | 'Map'
  | 'Set'
  | 'Date'
  | 'Buffer'
  | 'Uint8Array'
  | 'BigInt'
  | 'Number'
  | 'undefined'
  | 'other';

/** Also fits the values of another realm, such as Jest's. */
export function kindOf(value: unknown): Kind {
  switch (typeof value) {
    case 'string':
    case 'boolean':
      return 'json';
    case 'number':
      return Number.isFinite(value) ? 'json' : 'Number';
    case 'bigint':
      return 'BigInt';
    case 'undefined':
      return 'undefined';
    case 'object':
      return value === null ? 'json' : kindOfObject(value);
    default:
      return 'other';
  }
}

function kindOfObject(value: object): Kind {
  if (Array.isArray(value)) return hasToJson(value) ? 'other' : 'Array';
  const prototype: unknown = Object.getPrototypeOf(value);
  if (prototype === Object.prototype || !prototype || Object.getPrototypeOf(prototype) === null)
    return hasToJson(value) ? 'other' : 'Object';
  if (types.isDate(value)) return 'Date';
  if (types.isUint8Array(value)) return Buffer.isBuffer(value) ? 'Buffer' : 'Uint8Array';
  if (types.isMap(value)) return 'Map';
  return types.isSet(value) ? 'Set' : 'other';
}

export function hasToJson(value: unknown): value is { toJSON(key: string): unknown } {
  return typeof (value as { toJSON?: unknown }).toJSON === 'function';
}

/** Names a value for a message, without its content. */
export function describeKind(value: unknown): string {
  const kind = kindOf(value);
  if (kind === 'undefined') return 'undefined in a list';
  if (kind === 'Number') return 'a number that is not finite';
  if (kind !== 'other') return `a ${kind}`;
  if (typeof value !== 'object') return `a ${typeof value}`;
  const name: unknown = Object.getPrototypeOf(value)?.constructor?.name;
  return name && name !== 'Object' ? `an instance of ${name}` : 'an object with toJSON';
}

export interface MarkerOptions {
  readonly mark: string;
  /** In levels of the JSON; a Map takes four, and an object without a prototype three. */
  readonly depthMax: number;
  /** Gives a stand-in of another kind for a value of the kind `other`, or throws. */
  readonly convert: (value: unknown, key: string) => unknown;
}

/** Turns one value into data for `JSON.stringify`. The parts without a mark are not copied. */
export class Marker {
  /** False if the value is plain JSON. */
  isMarked = false;
  /** The first part that JSON would change beyond the sign of zero, an empty field, or a prototype. */
  firstDamage: string | undefined;
  readonly #options: MarkerOptions;

  constructor(options: MarkerOptions) {
    this.#options = options;
  }

  /** @throws RangeError for a value that is too deep, and the errors of `convert`. */
  encode(value: unknown, depth = 0, key: string | number = ''): unknown {
    const kind = kindOf(value);
    if (kind === 'json') return Object.is(value, -0) ? this.#marked('Number', '-0') : value;
    const { depthMax, convert } = this.#options;
    if (depth >= depthMax)
      throw new RangeError(`it is nested more than ${depthMax} deep as JSON, or holds itself`);
    if (kind === 'Array') return this.#list(value as unknown[], depth + 1);
    if (kind === 'Object') return this.#object(value as Record<string, unknown>, depth + 1);
    if (kind === 'other') {
      const standIn = convert(value, String(key));
      // JSON leaves it out, so `restore` does not overwrite a function of the state.
      return standIn === undefined ? undefined : this.encode(standIn, depth);
    }
    this.firstDamage ??= describeKind(value);
    return this.#marked(kind, this.#contentOf(kind, value, depth + 2));
  }

  #contentOf(kind: Kind, value: unknown, depth: number): unknown {
    if (kind === 'Map' || kind === 'Set') return this.encode([...(value as Set<unknown>)], depth);
    if (kind === 'BigInt' || kind === 'Number') return String(value);
    if (kind === 'undefined') return 0;
    if (kind === 'Date') return Number.isNaN(Number(value)) ? 'NaN' : Number(value);
    const { buffer, byteOffset, length } = value as Uint8Array;
    return Buffer.from(buffer, byteOffset, length).toString('base64');
  }

  #list(items: readonly unknown[], depth: number): unknown {
    let copy: unknown[] | undefined;
    for (let at = 0; at < items.length; at += 1) {
      const item = items[at];
      const encoded = this.encode(item, depth, at);
      if (encoded === item) continue;
      copy ??= Array.from(items);
      copy[at] = encoded;
    }
    return copy ?? items;
  }

  #object(fields: Record<string, unknown>, depth: number): unknown {
    const hasPrototype = Object.getPrototypeOf(fields) !== null;
    const { mark } = this.#options;
    const hasMark = Object.hasOwn(fields, mark);
    const itemDepth = depth + (hasPrototype ? 0 : 2) + (hasMark ? 3 : 0);
    let result = fields;
    for (const key of Object.keys(fields)) {
      const item = fields[key];
      const encoded =
        item === undefined ? this.#marked('undefined', 0) : this.encode(item, itemDepth, key);
      if (encoded === item) continue;
      // A spread makes `__proto__` an own key, so the assignment changes no prototype.
      if (result === fields) result = { ...fields };
      result[key] = encoded;
    }
    const escaped = hasMark ? { [mark]: ['Object', Object.entries(result)] } : result;
    return hasPrototype ? escaped : this.#marked(NO_PROTOTYPE, escaped);
  }

  #marked(kind: string, content: unknown): unknown {
    this.isMarked = true;
    return { [this.#options.mark]: [kind, content] };
  }
}

/**
 * Replaces the marks in a result of `JSON.parse`, in place. It does not recurse, since a value that a
 * member has written must open on every member, whatever the size of its stack.
 *
 * @throws Error for a kind of a newer release.
 */
export function revive(parsed: unknown, mark: string): unknown {
  const root = [parsed];
  const open: object[] = [root];
  /** Outer values come before those inside them. */
  const places: [parent: Record<string, unknown>, key: string | number][] = [];
  const visit = (parent: Record<string, unknown>, key: string | number): void => {
    const item = parent[key];
    if (typeof item !== 'object' || item === null) return;
    open.push(item);
    if (Object.hasOwn(item, mark)) places.push([parent, key]);
  };
  while (open.length > 0) {
    const parent = open.pop() as Record<string, unknown>;
    if (Array.isArray(parent)) for (let at = 0; at < parent.length; at += 1) visit(parent, at);
    else for (const key of Object.keys(parent)) visit(parent, key);
  }
  for (const [parent, key] of places.reverse()) {
    const [kind, content] = Reflect.get(parent[key] as object, mark) as Marked;
    const reviver = REVIVERS.get(kind);
    if (reviver === undefined)
      throw new Error('a newer release of @konsul/cluster wrote the value');
    parent[key] = reviver(content);
  }
  return root[0];
}
