import type { Version } from '@konsul/replicator/core';
import type { ByteString } from '../../../store/byte-string.js';
import type { Indexed } from '../../../store/indexed.js';

/** One global item that a rollout creates, changes or deletes. */
export interface RolloutChange {
  /** The key of the item in the federation's data. */
  readonly key: ByteString;
  /** The item's name as it is shown to users. */
  readonly name: string;
  /** The item's previous name if the change renames it; otherwise empty. */
  readonly formerName: string;
  readonly isDeletion: boolean;
  readonly value: Uint8Array;
  /**
   * The version of the item that the change replaces, or undefined if the item did not exist. The
   * change is not applied if the item has any other version.
   */
  readonly base: Version | undefined;
  /** The item's value in the `base` version. Aborting a finished rollout writes this value back. */
  readonly before: Uint8Array;
}

/**
 * A datacenter that gets the new values with its wave, but whose health report the primary does not
 * wait for.
 */
export interface Unwatched {
  readonly datacenter: string;
  readonly reason: string;
}

/** A group of datacenters that get a rollout at the same time. */
export interface Wave {
  /** Names of datacenters, in which `*` stands for any text. */
  readonly patterns: readonly string[];
  /** When the wave opened, in milliseconds since 1970; 0 if it has not opened yet. */
  readonly openedAtMs: number;
  /** The datacenters that must stay healthy before the next wave opens. Set when the wave opens. */
  readonly watched: readonly string[];
  readonly unwatched: readonly Unwatched[];
}

/**
 * The state of a rollout:
 *
 * - `open`: waves open one after the other.
 * - `paused`: open waves stay open and monitored, but no further one opens.
 * - `done`: the values were written for all datacenters.
 * - `halted`: a datacenter or the primary reverted the rollout automatically.
 * - `aborted`: an operator reverted it before it was done.
 * - `reverted`: an operator reverted it after it was done.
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
  /** The waves in the order in which they open. The last one matches every datacenter. */
  readonly waves: readonly Wave[];
  /**
   * Invariant: at most `waves.length`. Waves open in order and one at a time, so exactly the first
   * `openWaveCount` of them have their `openedAtMs`.
   */
  readonly openWaveCount: number;
  /** How long the watched datacenters must be healthy before the next wave opens. */
  readonly holdMs: number;
  readonly state: RolloutState;
  /** The reason why the rollout was reverted. Empty if it was not reverted. */
  readonly reason: string;
  /**
   * The rollout prefix that turned a plain write into this rollout. Empty if the rollout was
   * started explicitly.
   */
  readonly prefix: ByteString;
  /** The accessor id of the token that started the rollout; empty: unknown. */
  readonly startedBy: string;
  /**
   * When the rollout started, in milliseconds since 1970. This also distinguishes two rollouts that
   * have the same id.
   */
  readonly startedAtMs: number;
  /**
   * When the rollout ended, in milliseconds since 1970. Invariant: 0 exactly while `state` is
   * `open` or `paused`.
   */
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

/**
 * A datacenter's health at the moment when a rollout's wave reached it. Later health is compared
 * with this.
 */
export interface Baseline {
  /** Table keys of the checks that were critical. */
  readonly criticalChecks: readonly ByteString[];
  /** Names of the services that had a healthy instance. */
  readonly healthyServices: readonly string[];
}

/** A datacenter's local status record for a rollout that has reached it. */
export interface LocalStatus extends Baseline {
  readonly id: string;
  /** The `startedAtMs` of the rollout. */
  readonly startedAtMs: number;
  /** The index of this datacenter's log at which the wave arrived. */
  readonly atIndex: number;
  /**
   * The reason why this datacenter reverted the rollout. Empty while it serves the new values. Once
   * set, it stays while the rollout is active, even if a new primary opens the wave again.
   */
  readonly reason: string;
}

/** Whether a rollout has not ended: it is open or paused. */
export function isActive({ state }: Pick<RolloutRecord, 'state'>): boolean {
  return state === 'open' || state === 'paused';
}

/** Identifies a rollout, even if an earlier one had the same id. */
export type RolloutName = Pick<RolloutRecord, 'id' | 'startedAtMs'>;

/** Whether two objects (rollout records, status records or reports) refer to the same rollout. */
export function isSameRollout(one: RolloutName, other: RolloutName): boolean {
  return one.id === other.id && one.startedAtMs === other.startedAtMs;
}

const NO_BYTES = new Uint8Array(0);

/**
 * Returns a copy of a rollout with empty old and new values. An empty value always means "left
 * out", because real values are never empty: even a KV value includes its flags.
 */
export function withoutValues<Record extends RolloutRecord>(rollout: Record): Record {
  return { ...rollout, changes: rollout.changes.map(changeWithoutValues) };
}

/** Like {@link withoutValues}, for one change. */
export function changeWithoutValues(change: RolloutChange): RolloutChange {
  return { ...change, value: NO_BYTES, before: NO_BYTES };
}
