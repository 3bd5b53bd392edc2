import { suggestion } from '@konsul/runtime/internal';
import { z } from 'zod';
import { type Key, KeyList, type KeyNotes } from './key-list.js';
import { mergeBlocks, type ValueKind } from './values.js';

/**
 * The settings from one source: a deep partial of the settings, in which any section may be
 * incomplete.
 */
export type Fragment<T> = {
  readonly [K in keyof T]?: FragmentValue<Exclude<T[K], undefined>>;
};

// One value in a {@link Fragment}. Lists and maps with arbitrary keys must be complete; only
// sections may be partial.
type FragmentValue<V> = V extends readonly unknown[] | string | number | boolean
  ? V
  : string extends keyof V
    ? V
    : Fragment<V>;

/** A key that sets a setting. Older spellings may set one at a path such as `tls.defaults.caFile`. */
type TakenKey<T> =
  | {
      readonly [K in keyof T & string]: readonly [
        to: K,
        kind: ValueKind<FragmentValue<Exclude<T[K], undefined>>>,
        meaning: string,
        notes?: KeyNotes,
      ];
    }[keyof T & string]
  | readonly [
      to: `${keyof T & string}.${string}`,
      kind: ValueKind<unknown>,
      meaning: string,
      notes?: KeyNotes,
    ];

/**
 * A key of Consul that has no corresponding setting in Konsul. It has no effect, is refused, or is
 * a block of such keys.
 */
export type ForeignKey = KeyNotes & {
  readonly meaning: string;
  readonly kind?: ValueKind<unknown>;
};

/** Keys in the spelling of files, with their meaning. */
export type KeyTable<T> = Readonly<Record<string, TakenKey<T> | ForeignKey>>;

/** Declares keys that have no effect, all for the same reason. Each key has its own description. */
export function idle(
  reason: string,
  meanings: Readonly<Record<string, string>>,
): Readonly<Record<string, ForeignKey>> {
  return Object.fromEntries(
    Object.entries(meanings).map(([name, meaning]) => [name, { meaning, idle: reason }]),
  );
}

/** Like {@link idle}, for keys whose loss changes no result. */
export function harmless(
  reason: string,
  meanings: Readonly<Record<string, string>>,
): Readonly<Record<string, ForeignKey>> {
  return Object.fromEntries(
    Object.entries(idle(reason, meanings)).map(([name, key]) => [
      name,
      { ...key, isHarmless: true },
    ]),
  );
}

function keyOf<T>(name: string, rule: TakenKey<T> | ForeignKey): Key {
  if ('meaning' in rule) return { name, ...rule };
  const [to, kind, meaning, notes] = rule;
  return { name, to, kind, meaning, ...notes };
}

/** A block with exactly these keys, all optional. Its result is a fragment of the settings. */
export function section<T>(table: KeyTable<T>): ValueKind<Fragment<T>> {
  const keys = Object.entries(table).map(([name, rule]) => keyOf(name, rule));
  const taken = keys.flatMap(({ name, to, kind, turnsOn }) =>
    to === undefined || kind === undefined ? [] : [{ name, to, schema: kind.schema, turnsOn }],
  );
  const shape = Object.fromEntries(taken.map(({ name, schema }) => [name, schema.optional()]));
  const names = keys.map(({ name }) => name);
  const error = (issue: z.core.$ZodRawIssue): string | undefined =>
    issue.code === 'unrecognized_keys' ? unknownKeys(issue.keys, names) : undefined;
  const schema = z.preprocess(
    mergeBlocks,
    z.strictObject(shape, { error }).transform((block) => {
      const fragment: Record<string, unknown> = {};
      for (const { name, to } of taken) {
        const entry = block[name];
        if (entry !== undefined) place(fragment, to.split('.'), entry);
      }
      for (const { name, turnsOn } of taken) {
        if (turnsOn === undefined || block[name] === undefined) continue;
        place(fragment, turnsOn.split('.'), true);
      }
      return fragment as Fragment<T>;
    }),
  );
  return { schema, expected: 'a block', keys: new KeyList(keys), form: 'block' };
}

function quoted(key: string): string {
  return JSON.stringify(key);
}

function unknownKeys(unknown: readonly string[], known: readonly string[]): string {
  return unknown
    .map((key) => `unknown key ${quoted(key)}${suggestion(key, known, quoted)}`)
    .join('\n');
}

/** Puts a value at a path. If there is a value already, lists are joined and sections merged. */
function place(target: Record<string, unknown>, path: readonly string[], entry: unknown): void {
  const [head = '', ...rest] = path;
  if (rest.length > 0) {
    const inner = (target[head] ?? {}) as Record<string, unknown>;
    target[head] = { ...inner };
    place(target[head] as Record<string, unknown>, rest, entry);
    return;
  }
  target[head] = head in target ? mergeValues(target[head], entry) : entry;
}

/**
 * Merges a later value into an earlier one: lists are joined, objects merged, and all other values
 * replaced.
 */
export function mergeValues(earlier: unknown, later: unknown): unknown {
  if (later === undefined) return earlier;
  if (Array.isArray(earlier) && Array.isArray(later)) return [...earlier, ...later];
  if (!isObject(earlier) || !isObject(later)) return later;
  const merged: Record<string, unknown> = { ...earlier };
  for (const [key, entry] of Object.entries(later)) merged[key] = mergeValues(merged[key], entry);
  return merged;
}

function isObject(input: unknown): input is Record<string, unknown> {
  return typeof input === 'object' && input !== null && !Array.isArray(input);
}
