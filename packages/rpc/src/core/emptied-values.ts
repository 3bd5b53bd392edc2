// JSON writes a Map, a Set and a promise as `{}`. A sender refuses a request with one. An answer may hold one
// that nobody reads, such as the result of `cache.set`, so it is marked, and throws when the caller uses it.
//
// A mark is `{}` with white space inside, so a receiver that knows no marks reads an empty object. While JSON
// is written or parsed, a string with an escaped slash stands for it. No value can imitate either form, since
// JSON.stringify escapes every tab and no slash.

export type EmptiedKind = 'Map' | 'Set' | 'Promise';

interface Forms {
  readonly kind: EmptiedKind;
  readonly mark: string;
  readonly standIn: string;
}

/** These parts of ECMAScript 2026 are newer than the library that the project compiles against. */
interface JsonWithSource {
  rawJSON(text: string): object;
  parse(
    text: string,
    reviver: (key: string, item: unknown, context: { source?: string }) => unknown,
  ): unknown;
}

const FORMS: readonly Forms[] = [
  { kind: 'Map', mark: '{\t\t }', standIn: '"\\/Map"' },
  { kind: 'Set', mark: '{\t \t}', standIn: '"\\/Set"' },
  { kind: 'Promise', mark: '{\t  }', standIn: '"\\/Promise"' },
];
const MARK_START = '{\t';
const json = JSON as unknown as JsonWithSource;

/** Also fits the values of another realm, and the placeholders of `parseMarked`. */
function formsOf(value: unknown): Forms | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  const tag: unknown = Reflect.get(value, Symbol.toStringTag);
  return tag === undefined ? undefined : FORMS.find(({ kind }) => kind === tag);
}

export function isEmptied(value: unknown): boolean {
  return formsOf(value) !== undefined;
}

/** @param text - the JSON of `value`, which spares most values a second pass. */
export function findEmptied(value: unknown, text: string): EmptiedKind | undefined {
  let found: EmptiedKind | undefined;
  if (text.includes('{}'))
    JSON.stringify(value, (_, item: unknown) => {
      found ??= formsOf(item)?.kind;
      return item;
    });
  return found;
}

/** As `JSON.stringify`, with a mark for each emptied part. Undefined gives the empty string. */
export function stringifyMarked(value: unknown): string {
  try {
    const text = JSON.stringify(value) ?? '';
    if (!text.includes('{}')) return text;
  } catch {
    // A handler may pass on an answer with a placeholder. Any other error comes again below.
  }
  const text = JSON.stringify(value, (_, item: unknown) => {
    const forms = formsOf(item);
    return forms === undefined ? item : json.rawJSON(forms.standIn);
  });
  return FORMS.reduce((rest, { mark, standIn }) => rest.replaceAll(standIn, mark), text);
}

/** As `JSON.parse`. Each mark becomes a placeholder, whose use throws the result of `errorOf`. */
export function parseMarked(text: string, errorOf: (kind: EmptiedKind) => Error): unknown {
  if (!text.includes(MARK_START)) return JSON.parse(text);
  const whole = FORMS.reduce((rest, { mark, standIn }) => rest.replaceAll(mark, standIn), text);
  return json.parse(whole, (_, item, { source }) => {
    const forms = FORMS.find(({ standIn }) => standIn === source);
    return forms === undefined ? item : placeholder(forms.kind, errorOf);
  });
}

function placeholder(kind: EmptiedKind, errorOf: (kind: EmptiedKind) => Error): object {
  const fail = (): never => {
    throw errorOf(kind);
  };
  const get = (_: object, key: PropertyKey): unknown => {
    if (key === Symbol.toStringTag) return kind;
    // `await` and `JSON.stringify` look for these methods on every value.
    return key === 'then' || key === 'toJSON' ? undefined : fail();
  };
  return new Proxy({}, { get, has: fail, ownKeys: fail, getOwnPropertyDescriptor: fail });
}
