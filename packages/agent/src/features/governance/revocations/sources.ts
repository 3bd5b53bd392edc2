import { type Item, isSameVersion, type Version } from '@konsul/replicator/core/internal';
import type { ByteString } from '../../../store/byte-string.js';
import { isMalformed } from '../../../store/codec.js';
import { writtenFormatIn } from '../../../store/log-format.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import {
  GlobalItems,
  stateReader,
  type TableReader,
  transactionReader,
} from '../../global/federation/global-items.js';
import type { AppliedChange } from '../../global/federation/hooks.js';
import { isForeignSource } from '../../mesh/config-entries/foreign-source.js';
import {
  type EntryDefinition,
  entryDefinitionCodec,
  entryKey,
  type JsonObject,
} from '../../mesh/config-entries/table.js';
import { INTENTIONS_KIND } from '../../mesh/intentions/model.js';
import { SOURCE_VERSIONS_FORMAT, sourceVersionTable } from './table.js';

/** The key prefix of the entries that hold intentions. */
export const INTENTIONS_PREFIX: ByteString = entryKey(INTENTIONS_KIND);

/** Decodes a config entry. Returns undefined for a deletion or for bytes that are no entry. */
export function entryIn(value: Uint8Array | undefined): EntryDefinition | undefined {
  const entry = value && entryDefinitionCodec.decode(value);
  return entry === undefined || isMalformed(entry) ? undefined : entry;
}

/** The elements of an entry's list `Sources`, as they are stored. */
export function listedSources(entry: EntryDefinition | undefined): readonly unknown[] {
  const sources = entry?.content['Sources'];
  return Array.isArray(sources) ? sources : [];
}

/** The sources of an intentions entry by name, without those that match no caller. */
export function sourcesOf(entry: EntryDefinition | undefined): ReadonlyMap<string, JsonObject> {
  const sources = new Map<string, JsonObject>();
  for (const source of listedSources(entry) as readonly (JsonObject | null)[]) {
    const name = source?.['Name'];
    if (source && typeof name === 'string' && !isForeignSource(source)) sources.set(name, source);
  }
  return sources;
}

/** The recorded versions of the sources of an entry, by name. Empty if none were recorded. */
export function sourceVersionsOf(
  reader: TableReader,
  { key, version }: Pick<Item, 'key' | 'version'>,
): ReadonlyMap<string, Version> {
  const row = reader.get(sourceVersionTable, key);
  const sources = row !== undefined && isSameVersion(row.version, version) ? row.sources : [];
  return new Map(sources.map(({ name, run, index }) => [name, { run, index }]));
}

/** Records which sources the log entry has changed in the intentions entries that it wrote. */
export function noteSourceVersions(
  transaction: StateTransaction,
  { keys, kinds }: AppliedChange,
): void {
  if (writtenFormatIn(transaction) < SOURCE_VERSIONS_FORMAT) return;
  const before = stateReader(transaction.base);
  const rows = transaction.table(sourceVersionTable);
  for (const key of keys.filter((one) => one.startsWith(INTENTIONS_PREFIX))) {
    const item = new GlobalItems(kinds, transactionReader(transaction)).get(key);
    if (item?.value === undefined) {
      rows.delete(key);
      continue;
    }
    const old = new GlobalItems(kinds, before).get(key);
    const oldSources = sourcesOf(entryIn(old?.value));
    const oldVersions = old && sourceVersionsOf(before, old);
    const sources = Array.from(sourcesOf(entryIn(item.value)), ([name, source]) => {
      const isUnchanged = old !== undefined && isSame(source, oldSources.get(name));
      return { name, ...(isUnchanged ? (oldVersions?.get(name) ?? old.version) : item.version) };
    });
    rows.put({ key, version: item.version, sources });
  }
}
