import { eachField, type PlainTable } from '../../config/plain-fields.js';

/** The type of a field in the JSON of an object. It decides how the field can be compared. */
export type FilterField =
  | { readonly type: 'string' | 'number' | 'boolean' }
  /** A list. A selector that leads through it is true if it is true for any item. */
  | { readonly type: 'list'; readonly item: FilterField }
  | { readonly type: 'map'; readonly value: FilterField }
  | { readonly type: 'record'; readonly fields: FilterFields };

/** The types of an object's fields, by their names in JSON. */
export type FilterFields = Readonly<Record<string, FilterField>>;

export const text: FilterField = { type: 'string' };
export const number: FilterField = { type: 'number' };
export const boolean: FilterField = { type: 'boolean' };
export const texts: FilterField = { type: 'list', item: text };
export const textMap: FilterField = { type: 'map', value: text };

/** The fields that every stored object has. */
export const indexes: FilterFields = { CreateIndex: number, ModifyIndex: number };

/**
 * The filter schema of plain fields. `prefix` is put before each field name, for JSON that merges
 * several objects into one.
 */
export function plainSchema(table: PlainTable, prefix: string = ''): FilterFields {
  const types = { text, flag: boolean, count: number, duration: text, texts, textMap };
  return eachField(table, ({ json, type }) => [`${prefix}${json}`, types[type]]);
}
