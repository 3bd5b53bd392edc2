import { anything, decodeError, type JsonReader } from '../../../kit/http/json-decode.js';
import { readEntry } from './read-entry.js';
import type { EntryDefinition, JsonObject } from './table.js';

/** Reads an entry whose fields have Consul's names or the lowercase names of configuration files. */
export const entryBody: JsonReader<EntryDefinition> = {
  zero: { kind: '', name: '', content: {} },
  read(value, field) {
    const given = anything.read(value, field);
    if (typeof given !== 'object' || given === null || Array.isArray(given)) {
      throw decodeError('a config entry must be an object');
    }
    const entry = readEntry(given as JsonObject);
    if (entry !== undefined) return entry;
    throw decodeError('payload does not contain a Kind/kind key at the top level');
  },
};
