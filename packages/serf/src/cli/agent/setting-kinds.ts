import { SerfError } from '../../errors.js';
import { readDurationMs } from '../read-duration.js';
import { type EventScript, parseEventScript } from './event-script.js';

const HOUR_MS = 3_600_000;

/** Reads the value of one setting, from flags and from files. */
export interface SettingKind<Value> {
  readonly flagKind: 'boolean' | 'value' | 'list';
  /** Parses the texts of a flag: one for each time that it was given, so at least one. */
  readonly fromTexts: (texts: readonly string[], where: string) => Value;
  /** Checks a value from a file. */
  readonly fromJson: (value: unknown, where: string) => Value;
}

export const textKind: SettingKind<string> = {
  flagKind: 'value',
  fromTexts: (texts) => texts.at(-1) ?? '',
  fromJson: (value, where) => (typeof value === 'string' ? value : fail(where, 'a string', value)),
};

/** A text that no message may show. */
export const secretKind: SettingKind<string> = {
  ...textKind,
  fromJson: (value, where) => {
    if (typeof value === 'string') return value;
    throw new SerfError('INVALID_CONFIG', `${where} must be a string`);
  },
};

export const flagKind: SettingKind<boolean> = {
  flagKind: 'boolean',
  fromTexts: (texts) => texts.at(-1) === 'true',
  fromJson: (value, where) =>
    typeof value === 'boolean' ? value : fail(where, 'true or false', value),
};

/**
 * A boolean setting with an inverted flag: giving the flag turns the setting off. In a
 * configuration file the value is not inverted.
 */
export const invertedFlagKind: SettingKind<boolean> = {
  ...flagKind,
  fromTexts: (texts) => texts.at(-1) !== 'true',
};

/** A duration of at most `hoursMax` hours. */
export function durationKind(hoursMax: number): SettingKind<number> {
  const read = (value: unknown, where: string): number => {
    const durationMs = typeof value === 'string' ? readDurationMs(value) : undefined;
    const isFit = durationMs !== undefined && durationMs <= hoursMax * HOUR_MS;
    return isFit ? durationMs : fail(where, `a duration such as 30s, up to ${hoursMax}h`, value);
  };
  return {
    flagKind: 'value',
    fromTexts: (texts, where) => read(texts.at(-1), where),
    fromJson: read,
  };
}

export const listKind: SettingKind<readonly string[]> = {
  flagKind: 'list',
  fromTexts: (texts) => texts,
  fromJson: (value, where) =>
    Array.isArray(value) && value.every((item): item is string => typeof item === 'string')
      ? value
      : fail(where, 'a list of strings', value),
};

export const scriptsKind: SettingKind<readonly EventScript[]> = {
  flagKind: 'list',
  fromTexts: scripts,
  fromJson: (value, where) => scripts(listKind.fromJson(value, where), where),
};

export const pairsKind: SettingKind<Readonly<Record<string, string>>> = {
  flagKind: 'list',
  fromTexts: (texts, where) =>
    Object.fromEntries(
      texts.map((text) => {
        const split = text.indexOf('=');
        if (split < 1) fail(where, 'key=value', text);
        return [text.slice(0, split), text.slice(split + 1)];
      }),
    ),
  fromJson: (value, where) => pairs(value) ?? fail(where, 'an object of strings', value),
};

/** An integer from `min` to `max`. */
export function countKind(min: number, max: number): SettingKind<number> {
  const wanted = `a whole number of ${min} to ${max}`;
  const check = (value: unknown, where: string): number => {
    const isFit = typeof value === 'number' && Number.isInteger(value);
    return isFit && value >= min && value <= max ? value : fail(where, wanted, value);
  };
  return {
    flagKind: 'value',
    fromTexts: (texts, where) => {
      const text = texts.at(-1) ?? '';
      return /^-?\d+$/.test(text) ? check(Number(text), where) : fail(where, wanted, text);
    },
    fromJson: check,
  };
}

/** One of these words, in upper or lower case. */
export function choiceKind<Word extends string>(words: readonly Word[]): SettingKind<Word> {
  const read = (value: unknown, where: string): Word => {
    const found = words.find((word) => word.toLowerCase() === String(value).toLowerCase());
    return found ?? fail(where, `one of ${words.join(', ')}`, value);
  };
  return {
    flagKind: 'value',
    fromTexts: (texts, where) => read(texts.at(-1), where),
    fromJson: read,
  };
}

/** @throws SerfError INVALID_CONFIG with the setting, what it must be, and its value. */
function fail(where: string, wanted: string, value: unknown): never {
  const shown = JSON.stringify(value) ?? String(value);
  throw new SerfError('INVALID_CONFIG', `${where} must be ${wanted}; it is ${shown}`);
}

function scripts(texts: readonly string[], where: string): readonly EventScript[] {
  return texts.flatMap((text) => parseEventScript(text, where));
}

function pairs(value: unknown): Readonly<Record<string, string>> | undefined {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return undefined;
  const entries = Object.entries(value);
  const isFit = entries.every((entry): entry is [string, string] => typeof entry[1] === 'string');
  return isFit ? Object.fromEntries(entries) : undefined;
}
