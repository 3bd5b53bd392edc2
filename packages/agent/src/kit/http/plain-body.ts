import {
  eachField,
  type JsonName,
  type PlainField,
  type PlainPart,
  type PlainTable,
  type PlainValues,
} from '../../config/plain-fields.js';
import { durationMs, flag, type JsonReader, list, mapOf, text, whole } from './json-decode.js';

const readers: Readonly<Record<PlainField['type'], JsonReader<unknown>>> = {
  text,
  flag,
  count: whole,
  duration: durationMs,
  texts: list(text),
  textMap: mapOf(text),
};

type PlainReaders<Table extends PlainTable> = {
  readonly [Name in keyof Table as JsonName<Table, Name>]: JsonReader<PlainValues[Table[Name][0]]>;
};

/** Makes readers for the plain fields of an object; see {@link PlainField}. */
export function plainReaders<Table extends PlainTable>(table: Table): PlainReaders<Table> {
  return eachField(table, ({ json, type }) => [json, readers[type]]) as PlainReaders<Table>;
}

/** Extracts the plain fields from a request body that was read with {@link plainReaders}. */
export function plainOf<Table extends PlainTable>(table: Table, body: object): PlainPart<Table> {
  const values = body as Readonly<Record<string, unknown>>;
  return eachField(table, ({ name, json }) => [name, values[json]]) as PlainPart<Table>;
}
