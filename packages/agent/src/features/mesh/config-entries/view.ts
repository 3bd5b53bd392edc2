import type * as api from '@konsul/client/api';
import { type FilterField, indexes, text, textMap } from '../../../kit/filter/filter-schema.js';
import { shownContent } from './shown-content.js';
import type { ConfigEntry } from './table.js';

/**
 * The schema of a config entry: the fields that all kinds have, and those that describe connections
 * to a service.
 */
export const configEntrySchema: FilterField = {
  type: 'record',
  fields: {
    Kind: text,
    Name: text,
    Meta: textMap,
    Protocol: text,
    Mode: text,
    MutualTLSMode: text,
    ExternalSNI: text,
    ...indexes,
  },
};

/** An entry in the form that Consul's clients read. */
export function entryView(entry: ConfigEntry): api.ConfigEntry {
  const { kind, name, createIndex, modifyIndex } = entry;
  // The content was checked against the fields of its kind when it was written.
  const definition = {
    Kind: kind,
    Name: name,
    ...shownContent(entry),
  } as api.ConfigEntryDefinition;
  return { ...definition, CreateIndex: createIndex, ModifyIndex: modifyIndex };
}
