import { itemKinds } from '@konsul/replicator/core/internal';
import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { recordKind } from '../../global/federation/record-kind.js';
import { type OwnWrite, ownWrite } from '../../global/federation/requests/own-write.js';
import type { GlobalKind } from '../../global-kind.js';
import { type EntryChange, setEntry } from './commands.js';
import { destinationDemands } from './destination-demands.js';
import { kindNamed } from './kinds.js';
import {
  type ConfigEntry,
  configTable,
  ENTRY_PREFIX,
  entryDefinitionCodec,
  entryKey,
} from './table.js';

/** Config entries, which include intentions. They are the same in every datacenter of a federation. */
export const globalEntries: GlobalKind<ConfigEntry> = recordKind({
  number: itemKinds.intention,
  place: 6,
  format: 2,
  prefix: ENTRY_PREFIX,
  table: configTable,
  content: entryDefinitionCodec,
  demands: ({ kind, name }) => kindNamed(kind)?.write(name),
  referenceDemands: destinationDemands,
  view: ({ kind, name, content }) => ({ Kind: kind, Name: name, ...content }),
});

/** Creates an entry of `config_entries.bootstrap`; answers false if it exists. */
export const firstEntryWrite: OwnWrite<EntryChange, boolean> = ownWrite(setEntry, outcomeCodec, {
  subjects: ({ entry }) => [{ type: 'change', key: entryKey(entry.kind, entry.name) }],
  isMet: (isMet) => isMet,
});
