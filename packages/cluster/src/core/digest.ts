// Members compare these hashes across releases, so they are part of the wire format.

/** One step of a 32-bit hash. For one `value`, different hashes stay different. */
export function mix(hash: number, value: number): number {
  const product = Math.imul(hash ^ value, 0x85ebca6b) + 0x27d4eb2f;
  const folded = Math.imul(product ^ (product >>> 13), 0xc2b2ae35);
  return folded ^ (folded >>> 16);
}

const KINDS = { nothing: 0, text: 1, number: 2, word: 3, list: 4, object: 5, date: 6 } as const;
const FLOAT = new DataView(new ArrayBuffer(8));

/**
 * A hash of a value that is the same before and after a snapshot. So it ignores classes, the order of
 * an object's keys, keys without a value, and the sign of zero.
 *
 * @throws RangeError for a cycle, or a value that is nested some thousand deep.
 */
export function digestOf(value: unknown): number {
  switch (typeof value) {
    case 'string':
      return digestOfText(value);
    case 'number':
      if (Number.isNaN(value)) return KINDS.number;
      FLOAT.setFloat64(0, value + 0);
      return mix(mix(KINDS.number, FLOAT.getInt32(0)), FLOAT.getInt32(4));
    case 'boolean':
    case 'bigint':
      return mix(KINDS.word, digestOfText(String(value)));
    case 'object':
      return value === null ? KINDS.nothing : digestOfObject(value);
    default:
      return KINDS.nothing;
  }
}

function digestOfText(text: string): number {
  let hash = mix(KINDS.text, text.length);
  // Past the end `charCodeAt` gives NaN, which a shift takes as 0.
  for (let at = 0; at < text.length; at += 2)
    hash = mix(hash, text.charCodeAt(at) | (text.charCodeAt(at + 1) << 16));
  return hash;
}

/** @param isConverted - the value is a result of `toJSON`, whose own `toJSON` a snapshot does not call. */
function digestOfObject(value: object, isConverted = false): number {
  // Unlike `instanceof`, the tag also fits objects of another realm, such as Jest's.
  const tag = Array.isArray(value) ? '' : Object.prototype.toString.call(value);
  let hash: number = KINDS.list;
  if (tag === '' || tag === '[object Map]' || tag === '[object Set]') {
    for (const item of value as Iterable<unknown>) hash = mix(hash, digestOf(item));
    return hash;
  }
  if (tag === '[object Uint8Array]') return (value as Uint8Array).reduce(mix, hash);
  if (tag === '[object Date]') return mix(KINDS.date, digestOf(Number(value)));
  const record = value as Record<string, unknown> & { readonly toJSON?: unknown };
  if (typeof record.toJSON === 'function' && !isConverted) {
    const json: unknown = record.toJSON('');
    return typeof json === 'object' && json !== null ? digestOfObject(json, true) : digestOf(json);
  }
  hash = KINDS.object;
  for (const key of Object.keys(record)) {
    const item = record[key];
    if (item === undefined || typeof item === 'function' || typeof item === 'symbol') continue;
    hash = (hash + mix(mix(KINDS.object, digestOfText(key)), digestOf(item))) | 0;
  }
  return hash;
}

/** The number of keys of a command that its schema has dropped. */
export function droppedKeyCount(input: unknown, output: unknown): number {
  if (input === output || !isObject(input) || !isObject(output)) return 0;
  if (isCollection(input) && isCollection(output)) return droppedKeyCount([...input], [...output]);
  let count = 0;
  for (const key of Object.keys(input)) {
    if (Object.hasOwn(output, key)) count += droppedKeyCount(input[key], output[key]);
    else if (input[key] !== undefined) count += 1;
  }
  return count;
}

function isCollection(value: object): value is Set<unknown> {
  return !Array.isArray(value) && Symbol.iterator in value;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !ArrayBuffer.isView(value);
}
