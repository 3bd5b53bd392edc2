import { HOME_SOURCES, type Home } from '../core/home.js';
import {
  type CatchUp,
  type Claim,
  type FederationRecord,
  HISTORY_LENGTH_MAX,
  type Item,
  type Position,
  type Run,
  type RunHistory,
  type RunId,
  SECRETS_MAX,
  type Version,
} from '../core/index.js';
import type { konsul } from './gen/replication.js';
import {
  DATACENTER_COUNT_MAX,
  MESSAGE_BYTES_MAX,
  readList,
  readText,
  SEEN_COUNT_MAX,
} from './limits.js';
import { reject } from './malformed.js';

type Wire = typeof konsul.federation;
type Raw<Name extends keyof Wire> = Parameters<
  Wire[Name] extends { encode: (...values: never) => unknown } ? Wire[Name]['encode'] : never
>[0];
/** A part of a message while it is decoded. It may be missing. */
type Part<Name extends keyof Wire> = Raw<Name> | null | undefined;

const RUN_BYTES = 8;
const BUCKET_COUNT = 65_536;

export function writeRunId(run: RunId): Uint8Array {
  return Uint8Array.from({ length: run.length / 2 }, (_, at) =>
    Number.parseInt(run.slice(2 * at, 2 * at + 2), 16),
  );
}

export function readRunId(bytes: Uint8Array | null | undefined): RunId {
  const read = bytes ?? new Uint8Array();
  if (read.length !== 0 && read.length !== RUN_BYTES) reject(`a run of ${read.length} bytes`);
  let run = '';
  for (const byte of read) run += byte.toString(16).padStart(2, '0');
  return run;
}

export function writeVersion({ run, index }: Version): Raw<'Version'> {
  return { run: writeRunId(run), index };
}

export function readVersion(raw: Part<'Version'>): Version {
  if (raw == null) return reject('a version is missing');
  return { run: readRunId(raw.run), index: raw.index ?? 0 };
}

export function readOptionalVersion(raw: Part<'Version'>): Version | undefined {
  return raw == null ? undefined : readVersion(raw);
}

export function readSeen(raw: readonly Raw<'Version'>[] | null | undefined): Version[] {
  return readList(raw, SEEN_COUNT_MAX, readVersion);
}

function writePosition({ run, index, key }: Position): Raw<'Position'> {
  return { run: writeRunId(run), index, key: key ?? null };
}

function readPosition(raw: Part<'Position'>): Position {
  return { ...readVersion(raw), key: readOptionalKey(raw?.key) };
}

export function readKey(key: string | null | undefined): string {
  return readText(key, MESSAGE_BYTES_MAX);
}

export function readOptionalKey(key: string | null | undefined): string | undefined {
  return key == null ? undefined : readKey(key);
}

export function readClaim(raw: Part<'Claim'>): Claim {
  if (raw == null) return reject('a claim is missing');
  return { cuts: raw.cuts ?? 0, epoch: raw.epoch ?? 0, primary: readName(raw.primary) };
}

/** Reads the name of a datacenter, which must not be empty. */
export function readName(name: string | null | undefined): string {
  return readText(name) || reject('a name is missing');
}

export function readNames(names: readonly string[] | null | undefined): string[] {
  return readList(names, DATACENTER_COUNT_MAX, readName);
}

export function writeRun({ run, start, end, cuts, epoch, primary }: Run): Raw<'Run'> {
  return { run: writeRunId(run), claim: { cuts, epoch, primary }, start, end };
}

export function readRun(raw: Part<'Run'>): Run {
  if (raw == null) return reject('a run is missing');
  const { start, end } = raw;
  return { ...readClaim(raw.claim), run: readRunId(raw.run), start: start ?? 0, end: end ?? 0 };
}

export function readHistory(raw: readonly Raw<'Run'>[] | null | undefined): Run[] {
  // Allow more runs than a primary's history can have: a datacenter that is about to become the
  // primary may have merged several histories.
  return readList(raw, 4 * HISTORY_LENGTH_MAX, readRun);
}

export function writeRecord(record: FederationRecord): Raw<'FederationRecord'> {
  const { id, secrets, members, gone, cuts, epoch, primary, group, home } = record;
  return {
    id,
    secrets: [...secrets],
    members: [...members],
    gone: [...gone],
    claim: { cuts, epoch, primary },
    groupGeneration: group?.generation ?? null,
    groupId: group?.id || null,
    home: writeHome(home),
  };
}

export function writeHome(home: Home | undefined): Raw<'Home'> | null {
  if (home === undefined) return null;
  const { source, defaultPolicy = null } = home;
  return { ...home, source: HOME_SOURCES.indexOf(source), defaultPolicy };
}

/** Reads the field `home` of a record or command, for a spread. */
export function readHome(raw: Part<'Home'>): { readonly home?: Home } {
  if (raw == null) return {};
  const { defaultPolicy } = raw;
  const home: Home = {
    datacenter: readName(raw.datacenter),
    source: HOME_SOURCES[raw.source ?? 0] ?? reject('an unknown source of the home'),
    cuts: raw.cuts ?? 0,
    epoch: raw.epoch ?? 0,
    revision: raw.revision ?? 0,
    ...(defaultPolicy === 'allow' || defaultPolicy === 'deny' ? { defaultPolicy } : {}),
  };
  return { home };
}

export function readRecord(raw: Part<'FederationRecord'>): FederationRecord {
  if (raw == null) return reject('a record is missing');
  const { members, gone, groupGeneration: generation } = raw;
  return {
    ...readClaim(raw.claim),
    id: readName(raw.id),
    secrets: readList(raw.secrets, SECRETS_MAX, readName),
    members: readNames(members),
    gone: readNames(gone),
    ...(generation ? { group: { generation, id: readText(raw.groupId) } } : {}),
    ...readHome(raw.home),
  };
}

/**
 * Encodes items. Each refers to its run by a position in the accompanying history (`line`), which
 * takes one byte instead of ten.
 */
export function writeItems(items: readonly Item[], history: RunHistory): Raw<'ReplicatedEntry'>[] {
  const places = new Map(history.map(({ run }, place) => [run, place + 1]));
  return items.map(({ key, kind, value, version }) => {
    const place = places.get(version.run);
    return {
      type: kind,
      key,
      value: value ?? null,
      deleted: value === undefined,
      modifyIndex: version.index,
      runPlace: place ?? 0,
      run: place === undefined ? writeRunId(version.run) : null,
    };
  });
}

export function readItems(
  raw: readonly Raw<'ReplicatedEntry'>[] | null | undefined,
  history: RunHistory,
): Item[] {
  return readList(raw, Number.POSITIVE_INFINITY, (entry) => {
    const place = entry.runPlace ?? 0;
    const run = place === 0 ? readRunId(entry.run) : history[place - 1]?.run;
    if (run === undefined) return reject(`an entry of run ${place} in a line of ${history.length}`);
    return {
      key: readKey(entry.key),
      kind: entry.type ?? 0,
      version: { run, index: entry.modifyIndex ?? 0 },
      // Copy the value. Otherwise it would keep the whole message in memory.
      value: entry.deleted === true ? undefined : new Uint8Array(entry.value ?? []),
    };
  });
}

/** Reads the numbers of buckets, which must be unique and in order. */
export function readBuckets(raw: readonly number[] | null | undefined): number[] {
  let last = -1;
  return readList(raw, BUCKET_COUNT, (bucket) => {
    if (bucket <= last || bucket >= BUCKET_COUNT) reject(`bucket ${bucket} behind bucket ${last}`);
    last = bucket;
    return bucket;
  });
}

export function writeCatchUp({ position, by, top, todo, after }: CatchUp): Raw<'CatchUp'> {
  return {
    position: writePosition(position),
    by: writeRunId(by),
    top: writeVersion(top),
    todo: [...todo],
    after: after ?? null,
  };
}

export function readCatchUp(raw: Part<'CatchUp'>): CatchUp | undefined {
  if (raw == null) return undefined;
  return {
    position: readPosition(raw.position),
    by: readRunId(raw.by),
    top: readVersion(raw.top),
    todo: readBuckets(raw.todo),
    after: readOptionalKey(raw.after),
  };
}

export type { Part, Raw };
