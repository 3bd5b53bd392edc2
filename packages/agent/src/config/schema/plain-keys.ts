import { eachField, type PlainField, type PlainTable } from '../plain-fields.js';
import { durationOf, type SettingNotes, type SettingTable } from '../setting-fields.js';
import type { KeyNotes } from './key-list.js';
import { valueRules } from './name-values.js';
import { nearestValue } from './nearest-value.js';
import {
  durationMs,
  evenEmpty,
  exactTexts,
  flag,
  oneOf,
  text,
  textMap,
  texts,
  type ValueKind,
  whole,
} from './values.js';

/**
 * Builds the configuration keys for a table of fields or settings. Each key has its name in our
 * model, the validation of its value, and its description for the reference pages.
 *
 * @param kinds - replaces the validation for all fields of a type.
 */
export function plainKeys(
  table: PlainTable | SettingTable,
  kinds: Partial<Record<PlainField['type'], ValueKind<unknown>>> = {},
): Readonly<
  Record<string, readonly [to: never, kind: ValueKind<never>, meaning: string, notes: KeyNotes]>
> {
  return eachField(table, (field) => {
    const notes: SettingNotes = table[field.name]?.[2] ?? {};
    const kind = kinds[field.type] ?? kindOf(field, notes);
    const checked = notes.keepsEmpty === true ? evenEmpty(kind) : kind;
    const nearest = notes.isLenient && { nearest: nearestValue(field.type === 'duration', notes) };
    return [
      field.key,
      [
        field.name as never,
        checked as ValueKind<never>,
        field.meaning,
        { ...notes, ...nearest },
      ] as const,
    ];
  });
}

function kindOf({ type }: PlainField, notes: SettingNotes): ValueKind<unknown> {
  const { rule, words, min = 0, max } = notes;
  if (rule !== undefined) return valueRules[rule]();
  switch (type) {
    case 'text':
      return words === undefined ? text() : oneOf(...words);
    case 'flag':
      return flag();
    case 'count':
      return whole(Number(min), max);
    case 'duration':
      return durationMs(durationOf(String(min)), max);
    case 'texts':
      return notes.keepsEmpty === true ? exactTexts() : texts();
    case 'textMap':
      return textMap();
  }
}
