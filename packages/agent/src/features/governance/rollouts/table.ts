import type { Version } from '@konsul/replicator/core';
import { textsCodec } from '../../../kit/plain-codecs.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  type Field,
  type Fields,
  flag,
  many,
  maybeNested,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';
import { defineTable, type Table } from '../../../store/table.js';
import type {
  LocalStatus,
  PrefixSetting,
  Rollout,
  RolloutChange,
  RolloutPrefix,
  RolloutRecord,
  RolloutState,
  Schedule,
  Unwatched,
  Wave,
} from './model.js';

/** The log format that introduced rollouts. */
export const ROLLOUT_FORMAT = 3;

/**
 * The key prefix of rollout records in the federation's data. It sorts after all keys that a
 * rollout can change. A secondary therefore receives a rollout's final values before the record
 * that marks the rollout as done.
 */
export const ROLLOUT_KEYS: ByteString = 'rollout/';

/**
 * The key prefix under which the federation's data stores the {@link PrefixSetting} of each rollout
 * prefix.
 */
export const PREFIX_KEYS: ByteString = 'rollout-prefix/';

/** The key of a rollout. */
export function rolloutKey(id: string): ByteString {
  return ROLLOUT_KEYS + id;
}

const changeCodec = messageCodec<RolloutChange>({
  key: text(1),
  name: text(2),
  isDeletion: flag(3),
  value: nested(4, ownBytesCodec),
  base: maybeNested(5, messageCodec<Version>({ run: text(1), index: count(2) })),
  before: nested(6, ownBytesCodec),
  formerName: text(7),
});

const waveCodec = messageCodec<Wave>({
  patterns: texts(1),
  openedAtMs: count(2),
  watched: texts(3),
  unwatched: many(4, messageCodec<Unwatched>({ datacenter: text(1), reason: text(2) })),
});

const recordFields: Fields<RolloutRecord> = {
  id: text(1),
  description: text(2),
  changes: many(3, changeCodec),
  waves: many(4, waveCodec),
  openWaveCount: count(5),
  holdMs: count(6),
  state: text(7) as Field<RolloutState>,
  reason: text(8),
  prefix: text(9),
  startedBy: text(10),
  startedAtMs: count(11),
  endedAtMs: count(12),
};

/** Codec of a rollout as datacenters exchange it. */
export const rolloutRecordCodec: Codec<RolloutRecord> = messageCodec(recordFields);

/** Rollouts by id, the same in every datacenter. */
export const rolloutTable: Table<Rollout> = defineTable({
  name: 'rollouts',
  number: 60,
  record: messageCodec<Rollout>({
    ...recordFields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ id }) => rolloutKey(id),
  keys: {},
});

/** This datacenter's local status records for rollouts, by rollout id. */
export const localStatusTable: Table<LocalStatus> = defineTable({
  name: 'rolloutStandings',
  number: 62,
  isIndexed: false,
  indexFields: ['atIndex'],
  record: messageCodec<LocalStatus>({
    id: text(1),
    startedAtMs: count(2),
    atIndex: count(3),
    criticalChecks: texts(4),
    healthyServices: texts(5),
    reason: text(6),
  }),
  key: ({ id }) => id,
  keys: {},
});

/** The fields of a {@link Schedule} in messages. */
export const scheduleFields: Fields<Schedule> = { waves: many(1, textsCodec), holdMs: count(2) };

const settingFields: Fields<PrefixSetting> = { ...scheduleFields, prefix: text(3) };

/** Codec of a rollout prefix as datacenters exchange it. */
export const prefixSettingCodec: Codec<PrefixSetting> = messageCodec(settingFields);

/** Rollout prefixes, the same in every datacenter. */
export const prefixTable: Table<RolloutPrefix> = defineTable({
  name: 'rolloutPrefixes',
  number: 63,
  record: messageCodec<RolloutPrefix>({
    ...settingFields,
    createIndex: count(14),
    modifyIndex: count(15),
  }),
  key: ({ prefix }) => PREFIX_KEYS + prefix,
  keys: {},
});
