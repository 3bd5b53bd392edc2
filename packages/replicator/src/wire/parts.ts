import {
  checked,
  count,
  type Field,
  flag,
  many,
  mappedCodec,
  mappedField,
  maybe,
  maybeNested,
  messageCodec,
  type NestableCodec,
  optional,
  passingBytes,
  required,
  signed,
  small,
  smalls,
  text,
} from '@konsul/rpc/protobuf/internal';
import { HISTORY_LENGTH_MAX } from '../core/history.js';
import { HOME_SOURCES, type Home } from '../core/home.js';
import type {
  CatchUp,
  Claim,
  FederationRecord,
  Item,
  Position,
  Run,
  RunHistory,
  RunId,
  Version,
} from '../core/index.js';
import { SECRETS_MAX } from '../core/record.js';
import { atMost, checkText, choice, name, names, reject, SEEN_COUNT_MAX } from './limits.js';

const RUN_BYTES = 8;
const BUCKET_COUNT = 65_536;

export const NO_BYTES: Uint8Array = new Uint8Array(0);

export function writeRunId(run: RunId): Uint8Array {
  return Uint8Array.from({ length: run.length / 2 }, (_, at) =>
    Number.parseInt(run.slice(2 * at, 2 * at + 2), 16),
  );
}

export function readRunId(bytes: Uint8Array): RunId {
  if (bytes.length !== 0 && bytes.length !== RUN_BYTES) reject(`a run of ${bytes.length} bytes`);
  let run = '';
  for (const byte of bytes) run += byte.toString(16).padStart(2, '0');
  return run;
}

export function runId(number: number): Field<RunId> {
  return mappedField(passingBytes(number), { toInner: writeRunId, toOuter: readRunId });
}

export const versions: NestableCodec<Version> = messageCodec<Version>({
  run: runId(1),
  index: count(2),
});

export function version(number: number): Field<Version> {
  return required(maybeNested(number, versions), 'a version is missing');
}

export function seen(number: number): Field<readonly Version[]> {
  return atMost(SEEN_COUNT_MAX, many(number, versions));
}

export const claims: NestableCodec<Claim> = messageCodec<Claim>({
  cuts: small(1),
  epoch: small(2),
  primary: name(3),
});

export function claim(number: number): Field<Claim> {
  return required(maybeNested(number, claims), 'a claim is missing');
}

export const runs: NestableCodec<Run> = mappedCodec(
  messageCodec({ run: runId(1), claim: claim(2), start: count(3), end: count(4) }),
  {
    toInner: (run: Run) => ({ claim: run, ...run }),
    toOuter: ({ claim: { cuts, epoch, primary }, run, start, end }) => ({
      cuts,
      epoch,
      primary,
      run,
      start,
      end,
    }),
  },
);

export function history(number: number): Field<RunHistory> {
  // Allow more runs than a primary's history can have: a datacenter that is about to become the
  // primary may have merged several histories.
  return atMost(4 * HISTORY_LENGTH_MAX, many(number, runs));
}

export const homes: NestableCodec<Home> = messageCodec<Home>({
  datacenter: name(1),
  source: choice(2, HOME_SOURCES, 'an unknown source of the home'),
  cuts: small(3),
  epoch: small(4),
  defaultPolicy: mappedField(maybe(text(5)), {
    toInner: (policy: Home['defaultPolicy']) => policy,
    toOuter: (policy) => (policy === 'allow' || policy === 'deny' ? policy : undefined),
  }),
  revision: small(6),
});

export const records: NestableCodec<FederationRecord> = mappedCodec(
  messageCodec({
    id: name(1),
    claim: claim(2),
    members: names(3),
    gone: names(4),
    secrets: names(5, SECRETS_MAX),
    generation: small(6),
    groupId: text(7),
    home: maybeNested(8, homes),
  }),
  {
    toInner(record: FederationRecord) {
      const { id, members, gone, secrets, group, home } = record;
      const { generation = 0, id: groupId = '' } = group ?? {};
      return { id, claim: record, members, gone, secrets, generation, groupId, home };
    },
    toOuter: ({ id, claim, members, gone, secrets, generation, groupId, home }) => ({
      ...claim,
      id,
      secrets,
      members,
      gone,
      ...(generation === 0 ? {} : { group: { generation, id: checkText(groupId) } }),
      ...(home === undefined ? {} : { home }),
    }),
  },
);

export function record(number: number): Field<FederationRecord> {
  return required(maybeNested(number, records), 'a record is missing');
}

/** An item as it is sent. */
export interface ItemEntry {
  readonly kind: number;
  readonly key: string;
  readonly value: Uint8Array;
  readonly index: number;
  readonly isDeleted: boolean;
  /** The place of the run in the accompanying history, from 1. If 0, `run` has the run. */
  readonly place: number;
  readonly run: Uint8Array;
}

export const itemEntries: NestableCodec<ItemEntry> = messageCodec<ItemEntry>({
  kind: signed(1),
  key: text(2),
  value: passingBytes(3),
  index: count(4),
  isDeleted: flag(5),
  place: small(6),
  run: passingBytes(7),
});

/**
 * Encodes items. Each refers to its run by a position in the accompanying history (`line`), which
 * takes one byte instead of ten.
 */
export function writeItems(items: readonly Item[], line: RunHistory): ItemEntry[] {
  const places = new Map(line.map(({ run }, place) => [run, place + 1]));
  return items.map(({ key, kind, value, version }) => {
    const place = places.get(version.run) ?? 0;
    const run = place === 0 ? writeRunId(version.run) : NO_BYTES;
    const isDeleted = value === undefined;
    return { kind, key, value: value ?? NO_BYTES, index: version.index, isDeleted, place, run };
  });
}

export function readItems(entries: readonly ItemEntry[], line: RunHistory): Item[] {
  return entries.map((entry) => {
    const { key, kind, index, place } = entry;
    const run = place === 0 ? readRunId(entry.run) : line[place - 1]?.run;
    if (run === undefined) return reject(`an entry of run ${place} in a line of ${line.length}`);
    // Copy the value. Otherwise it would keep the whole message in memory.
    const value = entry.isDeleted ? undefined : new Uint8Array(entry.value);
    return { key, kind, version: { run, index }, value };
  });
}

/** Returns the numbers of buckets, which must be unique and in order. */
export function checkBuckets(buckets: readonly number[]): readonly number[] {
  let last = -1;
  for (const bucket of buckets) {
    if (bucket <= last || bucket >= BUCKET_COUNT) reject(`bucket ${bucket} behind bucket ${last}`);
    last = bucket;
  }
  return buckets;
}

const positions = messageCodec<Position>({
  run: runId(1),
  index: count(2),
  key: optional(text(3)),
});

export const catchUps: NestableCodec<CatchUp> = messageCodec<CatchUp>({
  position: required(maybeNested(1, positions), 'a version is missing'),
  by: runId(2),
  top: version(3),
  todo: checked(smalls(4), checkBuckets),
  after: optional(text(5)),
});
