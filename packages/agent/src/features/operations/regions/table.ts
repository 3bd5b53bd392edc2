import { tableKey } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import { many, messageCodec, text, texts } from '../../../store/message.js';
import { type State, tablesIndex, treeOf } from '../../../store/state.js';
import { defineTable, type Table } from '../../../store/table.js';
import type { WatchSet } from '../../../store/watch-set.js';
import { REGION_KIND } from '../../mesh/config-entries/region-entry.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';
import { isInside, loosens, type Region, regionOf } from './region.js';

/** The log format of pinned regions. A server that reads it also enforces regions. */
export const REGION_FORMAT = 4;

/**
 * A datacenter's own copy of a region. The config entry is global data, which a primary outside of
 * the region can change; this copy is loosened only by a call from inside.
 */
export interface Pin {
  readonly name: string;
  /** All are enforced. There are several if the entry was loosened from outside. */
  readonly versions: readonly Region[];
}

/** Codec of a {@link Region}. */
export const regionCodec: Codec<Region> = messageCodec({
  name: text(1),
  datacenters: texts(2),
  keyPrefixes: texts(3),
  services: texts(4),
});

/** The pinned regions, by name. */
export const pinTable: Table<Pin> = defineTable({
  name: 'pinnedRegions',
  number: 81,
  record: messageCodec<Pin>({ name: text(1), versions: many(2, regionCodec) }),
  key: ({ name }) => tableKey(name),
  keys: {},
});

/** The pinned versions of a region. */
export function pinnedVersions(state: State, name: string): readonly Region[] {
  return treeOf(state, pinTable).get(tableKey(name))?.versions ?? [];
}

/** A region as its config entry describes it. */
export function declaredRegion(state: State, name: string): Region | undefined {
  const entry = treeOf(state, configTable).get(entryKey(REGION_KIND, name));
  return entry && regionOf(entry);
}

/** The regions whose config entries name a datacenter. */
export function declaredRegions(state: State, datacenter: string): readonly Region[] {
  const entries = treeOf(state, configTable).entries(entryKey(REGION_KIND));
  return Array.from(entries, ({ value }) => regionOf(value)).filter((region) =>
    isInside(region, datacenter),
  );
}

/** The versions of all pinned regions. */
export function pinnedRegions(state: State): readonly Region[] {
  return Array.from(treeOf(state, pinTable).entries()).flatMap(({ value }) => value.versions);
}

/** The regions that a datacenter enforces. An entry counts before its leader has pinned it. */
export function enforcedRegions(state: State, datacenter: string): readonly Region[] {
  return strictest([...pinnedRegions(state), ...declaredRegions(state, datacenter)]);
}

/** Watches the enforced regions. @returns the index of the last change of the pins. */
export function watchRegions(state: State, watch: WatchSet): number {
  watch.addPrefix(pinTable.name, '');
  watch.addPrefix(configTable.name, entryKey(REGION_KIND));
  return tablesIndex(state, pinTable);
}

/** Drops the versions that another version of the same region includes. */
export function strictest(versions: readonly Region[]): readonly Region[] {
  const includes = (one: Region, other: Region): boolean =>
    one.name === other.name && !loosens(one, other);
  let kept: readonly Region[] = [];
  for (const version of versions) {
    if (kept.some((one) => includes(one, version))) continue;
    kept = [...kept.filter((one) => !includes(version, one)), version];
  }
  return kept;
}
