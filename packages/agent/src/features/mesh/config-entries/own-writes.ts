import { outcomeCodec } from '../../../kit/plain-codecs.js';
import { type OwnWrite, ownWrite } from '../../global/federation/requests/own-write.js';
import { type EntryChange, setEntry } from './commands.js';
import { entryKey } from './table.js';

/** Creates an entry of `config_entries.bootstrap`; answers false if it exists. */
export const firstEntryWrite: OwnWrite<EntryChange, boolean> = ownWrite(setEntry, outcomeCodec, {
  subjects: ({ entry }) => [{ type: 'change', key: entryKey(entry.kind, entry.name) }],
  isMet: (isMet) => isMet,
});
