import { HclSyntaxError, type HclToken, numberOf } from './hcl-lexer.js';

/** The result of an HCL text. Every block, and every object outside a list, is a list of objects. */
export type HclValue = string | number | boolean | readonly HclValue[] | HclObject;

/** Keys and values of a block. */
export interface HclObject {
  readonly [key: string]: HclValue;
}

type FieldType = 'list' | 'string' | 'boolean' | 'integer' | 'float';

/** The value of a key. `type` is the type of the key's first value. */
interface Field {
  readonly type: FieldType;
  readonly value: HclValue;
}

const INTEGER = /^[+-]?(?:0[xX][0-9a-fA-F]+|0[0-7]*|[1-9]\d*)$/;
const BOOLEANS: ReadonlyMap<string, boolean> = new Map([
  ['1', true],
  ['true', true],
  ['0', false],
  ['false', false],
]);

/**
 * The keys of one block. A key may be given again: lists are joined, and any other value replaces the
 * former one and is converted to its type.
 *
 * Source: the results of HashiCorp's HCL 1 decoder for a file that is read without a type.
 */
export class HclFields {
  readonly #fields = new Map<string, Field>();
  readonly #singleKeys = new Set<string>();
  readonly #onRepeated: ((key: string) => void) | undefined;

  constructor(onRepeated?: (key: string) => void) {
    this.#onRepeated = onRepeated;
  }

  /** @param first - the token that the value begins with. @throws HclSyntaxError if the types do not match. */
  assign(key: string, value: HclValue, first: HclToken): void {
    const former = this.#fields.get(key);
    const type = former?.type ?? typeOf(first);
    const read = former === undefined ? value : again(former, value, first);
    if (read === undefined) {
      const what = `${key} is ${type === 'integer' ? 'an' : 'a'} ${type} at first, and then ${first.text}`;
      throw new HclSyntaxError(what, first.offset);
    }
    this.#fields.set(key, { type, value: read });
    if (type === 'list' || this.#onRepeated === undefined) return;
    if (this.#singleKeys.has(key.toLowerCase())) this.#onRepeated(key);
    this.#singleKeys.add(key.toLowerCase());
  }

  /** Returns an object with own properties only, so that even a key `__proto__` is an ordinary one. */
  toObject(): HclObject {
    return Object.fromEntries([...this.#fields].map(([key, { value }]) => [key, value]));
  }
}

function typeOf({ type, text }: HclToken): FieldType {
  if (type === 'number') return INTEGER.test(text) ? 'integer' : 'float';
  return type === 'string' || type === 'boolean' ? type : 'list';
}

/**
 * The resulting value when a key is assigned again; undefined if the new value's type does not fit
 * the former one.
 */
function again(former: Field, value: HclValue, first: HclToken): HclValue | undefined {
  const type = typeOf(first);
  switch (former.type) {
    case 'list':
      return Array.isArray(former.value) && Array.isArray(value)
        ? [...former.value, ...value]
        : undefined;
    case 'string':
      if (type === 'list') return undefined;
      return type === 'string' ? value : first.text;
    case 'boolean':
      return BOOLEANS.get(first.text.replaceAll('"', '').toLowerCase());
    case 'integer':
      if (type === 'integer') return value;
      return type === 'string' ? readInteger(String(value)) : undefined;
    case 'float':
      if (type !== 'integer') return type === 'float' ? value : undefined;
      // Accept decimal digits only, like HashiCorp's decoder: octal numbers are read as decimal,
      // and hexadecimal ones are refused.
      return /^-?\d+$/.test(first.text) ? Number(first.text) : undefined;
  }
}

function readInteger(text: string): number | undefined {
  const value = INTEGER.test(text) ? numberOf(text) : Number.NaN;
  return Number.isSafeInteger(value) ? value : undefined;
}
