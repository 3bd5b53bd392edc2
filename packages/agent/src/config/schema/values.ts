import { parseGoDurationMs } from '@konsul/runtime/internal';
import { z } from 'zod';
import type { ValueKind } from './key-list.js';
import { isPlainObject } from './plain-object.js';
import { shortDuration } from './short-duration.js';

export type { ValueKind } from './key-list.js';

/** A rule for values and its description. `read` returns undefined for values that are not allowed. */
export interface ValueRule<T> {
  /** Describes the allowed values, for error messages of the form "must be ...". */
  readonly expected: string;
  readonly read: (input: unknown) => T | undefined;
  /**
   * Returns a hint at the likely mistake in a refused value, which is appended to the error
   * message.
   */
  readonly hint?: (input: unknown) => string | undefined;
  /** Keep the value out of error messages. Default false. */
  readonly isSecret?: boolean;
}

/** A single value. The error names the allowed values and the given one. */
export function value<T>(rule: ValueRule<T>): ValueKind<T> {
  const schema = z.unknown().transform((input, context): T => {
    const read = rule.read(input);
    if (read !== undefined) return read;
    const given = rule.isSecret === true ? '' : `, got ${show(input)}`;
    const hint = rule.hint?.(input);
    const message = `must be ${rule.expected}${given}${hint === undefined ? '' : ` (${hint})`}`;
    context.issues.push({ code: 'custom', input, message });
    return z.NEVER;
  });
  return { schema, expected: rule.expected };
}

const SHOWN_LENGTH_MAX = 60;

/** Leaves out the texts of lists and blocks: a misplaced one may hold secrets. */
function show(input: unknown): string {
  if (typeof input === 'object' && input !== null)
    return Array.isArray(input) ? 'a list' : 'a block';
  const text = JSON.stringify(input) ?? String(input);
  return text.length > SHOWN_LENGTH_MAX ? `${text.slice(0, SHOWN_LENGTH_MAX)}...` : text;
}

/** A variant of `kind` that validates an empty string instead of treating it as unset. */
export function evenEmpty<T>(kind: ValueKind<T>): ValueKind<T> {
  return { ...kind, keepsEmpty: true };
}

/** Any text. */
export function text(): ValueKind<string> {
  return value({
    expected: 'a string',
    read: (input) => (typeof input === 'string' ? input : undefined),
  });
}

/** A text that messages never show. */
export function secret(): ValueKind<string> {
  return value({
    expected: 'a string',
    isSecret: true,
    read: (input) => (typeof input === 'string' ? input : undefined),
  });
}

/** A text that matches a pattern, which `expected` describes. */
export function textLike(pattern: RegExp, expected: string): ValueKind<string> {
  return value({
    expected,
    read: (input) => (typeof input === 'string' && pattern.test(input) ? input : undefined),
  });
}

/** Reads `true` or `false`. Quotes around them are accepted, since templates write them so. */
export function flag(): ValueKind<boolean> {
  return value({
    expected: 'true or false',
    read: (input) => {
      if (input === 'true' || input === 'false') return input === 'true';
      return typeof input === 'boolean' ? input : undefined;
    },
  });
}

/**
 * Reads a whole number from `min` to `max`, inclusive. Quotes around it are accepted, since
 * templates write numbers so.
 */
export function whole(min: number, max: number = Number.MAX_SAFE_INTEGER): ValueKind<number> {
  const upper = max === Number.MAX_SAFE_INTEGER ? `${min} or more` : `from ${min} to ${max}`;
  return value({
    expected: Number.isFinite(min) ? `a whole number, ${upper}` : 'a whole number',
    read: (input) => {
      const read = typeof input === 'string' && /^-?\d+$/.test(input) ? Number(input) : input;
      return typeof read === 'number' && Number.isSafeInteger(read) && read >= min && read <= max
        ? read
        : undefined;
    },
  });
}

/** A rate: a number above 0, or -1 for no limit. */
export function rate(): ValueKind<number> {
  return value({
    expected: '-1 (unlimited) or a number above 0',
    read: (input) => (typeof input === 'number' && (input === -1 || input > 0) ? input : undefined),
  });
}

/** A port. -1 disables the listener, 0 lets the system choose. */
export function port(): ValueKind<number> {
  return whole(-1, 65_535);
}

/** One of the given words, in any letter case. */
export function oneOf<Word extends string>(...words: readonly Word[]): ValueKind<Word> {
  return value({
    expected: `one of ${words.join(', ')}`,
    read: (input) =>
      typeof input === 'string'
        ? words.find((word) => word.toLowerCase() === input.toLowerCase())
        : undefined,
  });
}

/** Reads a duration in Go's notation as milliseconds. A number without a unit is refused, except 0. */
export function durationMs(minMs = 0, maxMs: number = Number.POSITIVE_INFINITY): ValueKind<number> {
  const bound = (): string => {
    if (Number.isFinite(maxMs)) return `from ${shortDuration(minMs)} to ${shortDuration(maxMs)}`;
    return minMs === 0 ? '0 or more' : `at least ${shortDuration(minMs)}`;
  };
  return value({
    expected: `a duration such as "10s"${Number.isFinite(minMs) ? `, ${bound()}` : ''}`,
    read: (input) => {
      const read = parseGoDurationMs(input === 0 ? '0' : typeof input === 'string' ? input : '');
      return read !== undefined && read >= minMs && read <= maxMs ? read : undefined;
    },
    hint: (input) =>
      /^\d+(\.\d+)?$/.test(String(input)) && Number(input) !== 0
        ? `missing unit; write "${input}s" for seconds`
        : undefined,
  });
}

function textList(isKept: (text: unknown) => boolean): ValueKind<readonly string[]> {
  const list = (input: unknown): unknown => {
    const texts = typeof input === 'string' ? [input] : input;
    return Array.isArray(texts) ? texts.filter(isKept) : texts;
  };
  return {
    schema: z.preprocess(list, z.array(text().schema)),
    expected: 'a list of strings, or one string',
  };
}

/** A list of texts. Empty ones are left out. A single text counts as a list of one. */
export function texts(): ValueKind<readonly string[]> {
  return textList((text) => text !== '');
}

/** A list of texts that keeps empty ones, for example the arguments of a program. */
export function exactTexts(): ValueKind<readonly string[]> {
  return textList(() => true);
}

/** A map from texts to texts. */
export function textMap(): ValueKind<Readonly<Record<string, string>>> {
  return mapOf(text());
}

/** A map from names, in any letter case, to secrets. Messages show no part of it. */
export function secretMap(): ValueKind<Readonly<Record<string, string>>> {
  return value({
    expected: 'a block of names and strings',
    isSecret: true,
    read(input) {
      const block = mergeBlocks(input);
      if (!isPlainObject(block)) return undefined;
      const entries = Object.entries(block).map(([name, one]) => [name.toLowerCase(), one]);
      return entries.every(([, one]) => typeof one === 'string')
        ? Object.fromEntries(entries)
        : undefined;
    },
  });
}

/** A map from texts to values. */
export function mapOf<T>(entry: ValueKind<T>): ValueKind<Readonly<Record<string, T>>> {
  return {
    schema: z.preprocess(mergeBlocks, z.record(z.string(), entry.schema)),
    expected: 'a block of names and values',
    ...(entry.keys === undefined ? {} : { keys: entry.keys, form: 'map' }),
  };
}

/** A map from texts to any values. Blocks of HCL stay as they are: lists of objects. */
export function exactMap(): ValueKind<Readonly<Record<string, unknown>>> {
  return { schema: z.record(z.string(), z.unknown()), expected: 'a block of names and values' };
}

/** A map from texts to any values. Blocks of HCL, which are lists of one object, become objects. */
export function freeMap(): ValueKind<Readonly<Record<string, unknown>>> {
  return {
    schema: z.preprocess(unwrapped, z.record(z.string(), z.unknown())),
    expected: 'a block of names and values',
  };
}

function unwrapped(input: unknown): unknown {
  if (Array.isArray(input)) {
    return input.length === 1 && isPlainObject(input[0])
      ? unwrapped(input[0])
      : input.map(unwrapped);
  }
  if (!isPlainObject(input)) return input;
  return Object.fromEntries(Object.entries(input).map(([name, inner]) => [name, unwrapped(inner)]));
}

/** A list of blocks. A single block counts as a list of one. */
export function blocks<T>(block: ValueKind<T>): ValueKind<readonly T[]> {
  return {
    schema: z.preprocess(
      (input) => (isPlainObject(input) ? [input] : input),
      z.array(block.schema),
    ),
    expected: 'a block, or a list of blocks',
    ...(block.keys === undefined ? {} : { keys: block.keys, form: 'list' }),
  };
}

/** A kind with a changed schema, which may be stricter or have another result. */
export function refined<T, Refined>(
  kind: ValueKind<T>,
  refine: (schema: z.ZodType<T>) => z.ZodType<Refined>,
): ValueKind<Refined> {
  return { ...kind, schema: refine(kind.schema) };
}

/**
 * HCL parses every block as a list of objects. Where a single block is expected, this merges the
 * list into one object. Later keys win. Keys set to null count as not set.
 */
export function mergeBlocks(input: unknown): unknown {
  const parts = Array.isArray(input) && input.every(isPlainObject) ? input : [input];
  if (!parts.every(isPlainObject)) return input;
  return Object.fromEntries(
    parts.flatMap((part) => Object.entries(part).filter(([, entry]) => entry !== null)),
  );
}
