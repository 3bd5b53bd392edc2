import { types } from 'node:util';

/** A value that JSON lacks is written as an object with one key, the mark. */
type Marked = readonly [kind: string, content: never];

const REVIVERS: Readonly<Record<string, (content: never) => unknown>> = {
  Map: (entries: [unknown, unknown][]) => new Map(entries),
  Set: (items: unknown[]) => new Set(items),
  Date: (timeMs: number) => new Date(timeMs),
  BigInt: (digits: string) => BigInt(digits),
  Number: (text: string) => Number(text),
  Buffer: (base64: string) => Buffer.from(base64, 'base64'),
  Uint8Array: (base64: string) => new Uint8Array(Buffer.from(base64, 'base64')),
};

/** A state as JSON. */
export interface EncodedState {
  readonly text: string;
  /** Undefined if the state is plain JSON, which is faster to read. */
  readonly mark: string | undefined;
}

/**
 * Encodes a state with the values that plain JSON would lose without a word, such as a Map.
 *
 * @param mark - a random text, so that no key of the state equals it.
 */
export function encodeState(state: unknown, mark: string): EncodedState {
  let isMarked = false;
  const text = JSON.stringify([state], function (this: Record<string, unknown>, key, value) {
    // `value` has been through `toJSON`, which a Date and a Buffer have.
    const marked = markedOf(this[key]);
    if (marked === undefined) return value;
    isMarked = true;
    return { [mark]: marked };
  });
  return { text, mark: isMarked ? mark : undefined };
}

export function decodeState({ text, mark }: EncodedState): unknown {
  if (mark === undefined) return (JSON.parse(text) as unknown[])[0];
  const revive = (_: string, value: unknown): unknown => {
    if (typeof value !== 'object' || value === null || !Object.hasOwn(value, mark)) return value;
    const [kind, content] = Reflect.get(value, mark) as Marked;
    return REVIVERS[kind]?.(content);
  };
  return (JSON.parse(text, revive) as unknown[])[0];
}

function markedOf(value: unknown): readonly [string, unknown] | undefined {
  if (typeof value === 'bigint') return ['BigInt', String(value)];
  if (typeof value === 'number')
    return Number.isFinite(value) ? undefined : ['Number', String(value)];
  if (typeof value !== 'object' || value === null) return undefined;
  if (types.isMap(value)) return ['Map', [...value]];
  if (types.isSet(value)) return ['Set', [...value]];
  if (types.isDate(value)) return ['Date', value.getTime()];
  if (!types.isUint8Array(value)) return undefined;
  return [Buffer.isBuffer(value) ? 'Buffer' : 'Uint8Array', Buffer.from(value).toString('base64')];
}
