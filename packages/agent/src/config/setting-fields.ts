import { parseGoDurationMs } from '@konsul/runtime/core/internal';
import { eachField, type PlainValues } from './plain-fields.js';
import type { KeyNotes } from './schema/key-list.js';

/** The names of validation rules for values with a special format. */
export type ValueRuleName =
  | 'datacenterName'
  | 'domainName'
  | 'gossipKey'
  | 'logLevel'
  | 'nodeName'
  | 'port'
  | 'rate'
  | 'secret'
  | 'tlsVersion'
  | 'uuid';

/** Notes on a setting, besides those on its key. */
export interface SettingNotes extends KeyNotes {
  /** The key in configuration files. Set only if it cannot be derived from the setting's name. */
  readonly key?: string;
  /**
   * The setting's default value. A duration is written as a text such as `5s`, and null stands for
   * undefined. Without this note, a text setting defaults to undefined, and any other to its type's
   * empty value.
   */
  readonly default?: unknown;
  /** The lower bound: a number, or a duration as a text. Default 0. */
  readonly min?: number | string;
  /** The upper bound; for a duration, in milliseconds. */
  readonly max?: number;
  /**
   * Set where Consul takes values beyond our bounds. Such a value acts as the nearest bound, and 0
   * as the default, with a warning.
   */
  readonly isLenient?: true;
  /** Set on a lenient number whose negative values Consul reads like 0. */
  readonly readsNegativeAsZero?: true;
  /** The only texts that are allowed. */
  readonly words?: readonly string[];
  readonly rule?: ValueRuleName;
  /**
   * Whether an empty string is a real value. By default it counts as not set, since templates write
   * it for unset variables.
   */
  readonly keepsEmpty?: true;
}

/**
 * A table of settings by name. Each entry has the type, the description for the reference, and
 * notes. The key in files, its bounds, the setting's type and its default are derived from the
 * entry.
 */
export type SettingTable = Readonly<
  Record<string, readonly [type: keyof PlainValues, meaning: string, notes?: SettingNotes]>
>;

/** The settings that a table describes. */
export type SettingsOf<Table> = {
  readonly [Name in keyof Table]: Table[Name] extends readonly [infer Type, string, infer Notes]
    ? ValueOf<Type, Notes> | Unset<Type, Notes>
    : Table[Name] extends readonly [infer Type, string]
      ? ValueOf<Type, object> | Unset<Type, object>
      : never;
};

type ValueOf<Type, Notes> = Notes extends { readonly words: readonly (infer Word)[] }
  ? Word
  : PlainValues[Type & keyof PlainValues];

type Unset<Type, Notes> = Notes extends { readonly default: infer Default }
  ? Default extends null
    ? undefined
    : never
  : Type extends 'text'
    ? undefined
    : never;

/** The defaults of the settings in a table. */
export function defaultsOf<Table extends SettingTable>(table: Table): SettingsOf<Table> {
  return eachField(table, ({ name, type, empty }) => {
    const given = table[name]?.[2]?.default;
    if (given === undefined) return [name, type === 'text' ? undefined : empty];
    if (given === null) return [name, undefined];
    return [name, type === 'duration' ? durationOf(given as string) : given];
  }) as SettingsOf<Table>;
}

/**
 * Converts a duration in a settings table to milliseconds.
 * @throws RangeError if the text is not a duration.
 */
export function durationOf(text: string): number {
  const ms = parseGoDurationMs(text);
  if (ms === undefined) throw new RangeError(`${text} is not a duration`);
  return ms;
}
