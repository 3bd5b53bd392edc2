import type { Uint64 } from '@konsul/client/api';
import { formatGoDuration } from '@konsul/runtime/core/internal';
import {
  eachField,
  fieldsOf,
  isEmptyValue,
  type JsonName,
  type PlainField,
  type PlainPart,
  type PlainTable,
} from '../config/plain-fields.js';

/** The JSON of each kind of plain field. */
interface ShownValues {
  readonly text: string;
  readonly flag: boolean;
  readonly count: number;
  readonly duration: string;
  readonly texts: readonly string[] | null;
  readonly textMap: Readonly<Record<string, string>> | null;
}

type AllShown<Table extends PlainTable, Prefix extends string = ''> = {
  readonly [Name in keyof Table as `${Prefix}${JsonName<Table, Name>}`]: ShownValues[Table[Name][0]];
};

type LeftOutEmpty<Table extends PlainTable> = {
  [Name in keyof Table]: Table[Name][2] extends { readonly isLeftOutEmpty: true } ? Name : never;
}[keyof Table];

/** The result of {@link filledView}. */
export type FilledView<Table extends PlainTable> = {
  readonly [Name in keyof AllShown<Table>]?: NonNullable<AllShown<Table>[Name]>;
};

/** The result of {@link plainView}. */
export type PlainView<Table extends PlainTable, Prefix extends string = ''> = Prefix extends ''
  ? AllShown<Omit<Table, LeftOutEmpty<Table>>> & FilledView<Pick<Table, LeftOutEmpty<Table>>>
  : AllShown<Table, Prefix>;

/**
 * For `satisfies` on a plain view that is spread into the API's type `Whole`. The compiler accepts
 * unknown fields in a spread, and would miss an optional one that was renamed in `Whole`.
 */
export type PlainIn<Whole, Table extends PlainTable, Prefix extends string = ''> = {
  readonly [Name in keyof AllShown<Table, Prefix>]?: Name extends keyof Whole ? Whole[Name] : never;
};

/**
 * Converts plain fields to JSON. Empty lists and maps become null, as in Consul's answers.
 *
 * @param prefix is put before each field name, for a view that merges several objects into one.
 * With a prefix, all fields are included, even those that are normally omitted when empty.
 */
export function plainView<Table extends PlainTable, Prefix extends string = ''>(
  table: Table,
  object: PlainPart<Table>,
  prefix: Prefix = '' as Prefix,
): PlainView<Table, Prefix> {
  const values = object as Readonly<Record<string, unknown>>;
  const view: Record<string, unknown> = {};
  for (const { name, type, isLeftOutEmpty, shownName } of shownFields(table, prefix)) {
    const value = values[name];
    if (isLeftOutEmpty && prefix === '' && isEmptyValue(value)) continue;
    view[shownName] = shown(type, value);
  }
  // Freeze the view, because V8 spreads a frozen object into a literal much faster.
  return Object.freeze(view) as PlainView<Table, Prefix>;
}

interface ShownField extends PlainField {
  readonly shownName: string;
}

const shownByPrefix = new Map<string, WeakMap<PlainTable, readonly ShownField[]>>();

/**
 * The fields of a table with their prefixed names in a view. The result is cached, because
 * concatenating the names for every view is slow.
 */
function shownFields(table: PlainTable, prefix: string): readonly ShownField[] {
  const known = shownByPrefix.get(prefix)?.get(table);
  if (known !== undefined) return known;
  const byTable = shownByPrefix.get(prefix) ?? new WeakMap<PlainTable, readonly ShownField[]>();
  shownByPrefix.set(prefix, byTable);
  const fields = fieldsOf(table).map((field) => ({
    ...field,
    shownName: `${prefix}${field.json}`,
  }));
  byTable.set(table, fields);
  return fields;
}

const EMPTY_VIEW = Object.freeze({});

/** Converts the plain fields that are not empty to JSON. */
export function filledView<Table extends PlainTable>(
  table: Table,
  object: PlainPart<Table>,
): FilledView<Table> {
  const values = object as Readonly<Record<string, unknown>>;
  let view: Record<string, unknown> | undefined;
  for (const { name, json, type } of fieldsOf(table)) {
    if (isEmptyValue(values[name])) continue;
    view ??= {};
    view[json] = shown(type, values[name]);
  }
  // Freeze the view, because V8 spreads a frozen object into a literal much faster.
  return (view === undefined ? EMPTY_VIEW : Object.freeze(view)) as FilledView<Table>;
}

/**
 * The plain fields of an object that is stored as JSON. A field with a value of another type counts
 * as missing.
 */
export function storedPart<Table extends PlainTable>(
  table: Table,
  json: Readonly<Record<string, unknown>>,
): PlainPart<Table> {
  return eachField(table, ({ name, json: field, empty }) => {
    const value = json[field];
    const isOfType =
      typeof value === typeof empty &&
      value !== null &&
      Array.isArray(value) === Array.isArray(empty);
    return [name, isOfType ? value : empty];
  }) as PlainPart<Table>;
}

function shown(type: PlainField['type'], value: unknown): unknown {
  if (type === 'duration') return formatGoDuration((value as number) * 1e6);
  return typeof value === 'object' && isEmptyValue(value) ? null : value;
}

/** Writes flags as JSON. Flags above 2^53 keep all their digits. */
export function flagsView(flags: bigint): Uint64 {
  return flags <= BigInt(Number.MAX_SAFE_INTEGER) ? Number(flags) : flags;
}
