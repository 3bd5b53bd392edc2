import type { Version } from '@konsul/replicator/core';
import type { ByteString } from '../../store/byte-string.js';
import type { Indexed } from '../../store/indexed.js';

/** One global item that a rollout creates, changes or deletes. */
export interface RolloutChange {
  /** The key of the item in the federation's data. */
  readonly key: ByteString;
  /** The name that people know the item by. */
  readonly name: string;
  /** The item's name before the change, if it was another one; otherwise empty. */
  readonly formerName: string;
  readonly isDeletion: boolean;
  readonly value: Uint8Array;
  /**
   * The version that the change replaces; undefined: the item did not exist. The change has no
   * effect over any other version.
   */
  readonly base: Version | undefined;
  /** The value of that version, which `abort` writes back after the last wave. */
  readonly before: Uint8Array;
}

/** A datacenter that a wave reaches, but that the primary does not wait for. */
export interface Unwatched {
  readonly datacenter: string;
  readonly reason: string;
}

/** A group of datacenters that get a rollout at the same time. */
export interface Wave {
  /** Names of datacenters, in which `*` stands for any text. */
  readonly patterns: readonly string[];
  /** When the wave opened, in milliseconds since 1970; 0: it has not. */
  readonly openedAtMs: number;
  /** The datacenters that must stay healthy before the next wave opens. Set when the wave opens. */
  readonly watched: readonly string[];
  readonly unwatched: readonly Unwatched[];
}

/**
 * - `open`: waves open one after the other.
 * - `paused`: open waves stay open and watched, but no further one opens.
 * - `done`: the values were written for all datacenters.
 * - `halted`: a datacenter or the primary took the rollout back.
 * - `aborted`: an operator took it back before it was done.
 * - `reverted`: an operator took it back after it was done.
 */
export type RolloutState = 'open' | 'paused' | 'done' | 'halted' | 'aborted' | 'reverted';

/** All values of {@link RolloutState}. */
export const ROLLOUT_STATES: readonly RolloutState[] = [
  'open',
  'paused',
  'done',
  'halted',
  'aborted',
  'reverted',
];

/** A rollout as all datacenters know it. */
export interface RolloutRecord {
  readonly id: string;
  readonly description: string;
  readonly changes: readonly RolloutChange[];
  /** The last wave matches every datacenter. */
  readonly waves: readonly Wave[];
  readonly openWaveCount: number;
  /** How long the watched datacenters must be healthy before the next wave opens. */
  readonly holdMs: number;
  readonly state: RolloutState;
  /** Why the rollout was taken back; empty: it was not. */
  readonly reason: string;
  /** The rollout prefix that turned a plain write into this rollout; empty: none did. */
  readonly prefix: ByteString;
  /** The accessor id of the token that started the rollout; empty: unknown. */
  readonly startedBy: string;
  /** Milliseconds since 1970. This also tells apart two rollouts that got the same id. */
  readonly startedAtMs: number;
  /** Milliseconds since 1970; 0: the rollout has not ended. */
  readonly endedAtMs: number;
}

/** A rollout in this datacenter's table. */
export interface Rollout extends RolloutRecord, Indexed {}

/** The waves of a rollout and the time between them. */
export interface Schedule {
  /** For each wave, the names of its datacenters, in which `*` stands for any text. */
  readonly waves: readonly (readonly string[])[];
  readonly holdMs: number;
}

/** A setting that turns all plain writes of keys below a prefix into rollouts. */
export interface PrefixSetting extends Schedule {
  readonly prefix: ByteString;
}

/** A rollout prefix in this datacenter's table. */
export interface RolloutPrefix extends PrefixSetting, Indexed {}

/** The health of a datacenter in the log entry in which a wave reached it. */
export interface Baseline {
  /** Table keys of the checks that were critical. */
  readonly criticalChecks: readonly ByteString[];
  /** Names of the services that had a healthy instance. */
  readonly healthyServices: readonly string[];
}

/** The state of a rollout in a datacenter that one of its waves has reached. */
export interface Standing extends Baseline {
  readonly id: string;
  /** The `startedAtMs` of the rollout. */
  readonly startedAtMs: number;
  /** The index of this datacenter's log at which the wave arrived. */
  readonly atIndex: number;
  /** Why this datacenter took the rollout back; empty: it shows the new values. */
  readonly reason: string;
}

/** Whether a rollout has not ended: it is open or paused. */
export function isActive({ state }: Pick<RolloutRecord, 'state'>): boolean {
  return state === 'open' || state === 'paused';
}

/** Identifies a rollout, even if an earlier one had the same id. */
export type RolloutName = Pick<RolloutRecord, 'id' | 'startedAtMs'>;

/** Whether two records, standings or reports are about the same rollout. */
export function isSameRollout(one: RolloutName, other: RolloutName): boolean {
  return one.id === other.id && one.startedAtMs === other.startedAtMs;
}

const NO_BYTES = new Uint8Array(0);

/** A rollout without its old and new values. No real value is empty: even a key has its flags. */
export function withoutValues<Record extends RolloutRecord>(rollout: Record): Record {
  const changes = rollout.changes.map((one) => ({ ...one, value: NO_BYTES, before: NO_BYTES }));
  return { ...rollout, changes };
}
