import {
  type ByteString,
  byteStringOf,
  bytesOf,
  fromByteString,
  tableKey,
  toByteString,
} from '../../../store/byte-string.js';
import { type Codec, codecOf } from '../../../store/codec.js';
import type { Indexed } from '../../../store/indexed.js';
import { count, type Fields, messageCodec, nested, text } from '../../../store/message.js';
import { defineTable, type Table } from '../../../store/table.js';
import { intentionIdsOf, intentionSourcesOf, subsetOwnersOf } from './entry-references.js';

/** A JSON object. */
export type JsonObject = Readonly<Record<string, unknown>>;

/** The kind, name and content of a config entry. */
export interface EntryDefinition {
  readonly kind: string;
  readonly name: string;
  /** All fields besides kind and name, with Consul's field names. */
  readonly content: JsonObject;
}

/** A config entry in the state. */
export interface ConfigEntry extends EntryDefinition, Indexed {}

/** Codec of a {@link JsonObject}. Zero bytes stand for an empty object. */
export const jsonObjectCodec: Codec<JsonObject> = codecOf({
  encode: (value) => bytesOf(toByteString(JSON.stringify(value))),
  decode(bytes) {
    const value: unknown =
      bytes.length === 0 ? {} : JSON.parse(fromByteString(byteStringOf(bytes)));
    if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
      return value as JsonObject;
    }
    throw new RangeError('not an object of JSON');
  },
});

const fields: Fields<EntryDefinition> = {
  kind: text(1),
  name: text(2),
  content: nested(3, jsonObjectCodec),
};

/** Codec of an {@link EntryDefinition}. */
export const entryDefinitionCodec: Codec<EntryDefinition> = messageCodec(fields);

/** The key prefix of all config entries. No other global data uses it. */
export const ENTRY_PREFIX: ByteString = 'config-entry/';

/** The key of an entry; without a name, the common prefix of all entries of a kind. */
export function entryKey(kind: string, ...name: readonly [string?]): ByteString {
  return `${ENTRY_PREFIX}${tableKey(kind, ...name.map((one) => one ?? ''))}`;
}

type FurtherKey = 'intentionId' | 'intentionSource' | 'subsetOwner';

/**
 * Entries by kind and name, by the ids and the sources of their intentions, and by the services whose
 * subsets they use.
 */
export const configTable: Table<ConfigEntry, FurtherKey> = defineTable({
  name: 'configEntries',
  number: 53,
  record: messageCodec<ConfigEntry>({
    ...fields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ kind, name }) => entryKey(kind, name),
  keys: {
    intentionId: (entry) => intentionIdsOf(entry).map((id) => tableKey(id, entry.name)),
    intentionSource: (entry) => intentionSourcesOf(entry).map((name) => tableKey(name, entry.name)),
    subsetOwner: (entry) =>
      subsetOwnersOf(entry).map((owner) => tableKey(owner, entry.kind, entry.name)),
  },
});
