import type { AclPolicyDefinition, AclRoleDefinition } from './acl.js';
import type { ConfigEntryDefinition } from './config-entries.js';
import type { IntentionDefinition } from './intentions.js';
import type { Base64, Duration, RaftIndexes, ReadQuery, Timestamp, Uint64 } from './shared.js';

/**
 * A rollout is active while it is `open` or `paused`. It ends as `done`, as `halted` (rolled back
 * automatically), as `aborted` (by an operator), or as `reverted` (by an operator, after it was done).
 */
export type RolloutState = 'open' | 'paused' | 'done' | 'halted' | 'aborted' | 'reverted';

/** A group of datacenters that get a rollout at the same time. */
export interface RolloutWave {
  /** Names, in which `*` stands for any string. */
  readonly Datacenters: readonly string[];
  /** Null while the wave has not opened. */
  readonly OpenedAt: Timestamp | null;
  /** The datacenters that must stay healthy before the next wave opens. */
  readonly Watched: readonly string[];
  /** The datacenters that get the values, but whose health nobody waits for. */
  readonly Unwatched: readonly {
    /** The name of a member of the federation. */
    readonly Datacenter: string;
    /** Why its health could not be watched, in words. */
    readonly Reason: string;
  }[];
}

/** The change of one global item. */
export interface RolloutChange {
  /** Missing if the answering release does not know the kind. */
  readonly Kind?: 'key' | 'config-entry' | 'policy' | 'role' | undefined;
  /** The key, or the name of the config entry, policy or role. */
  readonly Name: string;
  /** The effect on the item as it was at the start of the rollout. */
  readonly Action: 'create' | 'change' | 'delete';
  /** Null if the item did not exist. Missing if the values are left out, like `After`. */
  readonly Before?: Base64 | null;
  /** Null for a deletion. */
  readonly After?: Base64 | null;
}

/** Changes of global data that reach the datacenters in waves. Only reads have the indexes. */
export interface Rollout extends Partial<RaftIndexes> {
  /** The name that its starter gave, or a generated one. */
  readonly ID: string;
  /** The description given at the start; may be empty. */
  readonly Description: string;
  /** Whether the rollout is active, or how it has ended. */
  readonly State: RolloutState;
  /** Why the rollout was rolled back; otherwise empty. */
  readonly Reason: string;
  /** How long the watched datacenters must be healthy before the next wave opens. */
  readonly Hold: Duration;
  /** The number of waves that have opened. */
  readonly Wave: number;
  /**
   * In the order in which they open. The last one has `*`, so every datacenter belongs to a wave.
   */
  readonly Waves: readonly RolloutWave[];
  /** A datacenter applies all of them at once. */
  readonly Changes: readonly RolloutChange[];
  /** The rollout prefix that turned a plain write into this rollout; otherwise empty. */
  readonly Prefix: string;
  /** The accessor id of the token; empty if it is unknown. */
  readonly StartedBy: string;
  /** By the clock of the primary's leader. */
  readonly StartedAt: Timestamp | null;
  /** Null while the rollout is active. */
  readonly EndedAt: Timestamp | null;
}

/** The status of one datacenter in a rollout. */
export interface RolloutDatacenter {
  /** The name of a member of the federation. */
  readonly Datacenter: string;
  /** The number of its wave, from 1. */
  readonly Wave: number;
  /** `showing`: it serves the new values. `taken-back`: it has rolled them back. */
  readonly Status: 'waiting' | 'unwatched' | 'showing' | 'taken-back' | 'ended';
  /**
   * Why it is `unwatched` or `taken-back`. For `showing`, a critical check that does not count as
   * damage yet. Otherwise empty.
   */
  readonly Reason: string;
  /** Null unless it is `showing`. */
  readonly HealthyFor: Duration | null;
}

/** A rollout that has just started, or that would start. */
export interface StartedRollout extends Rollout {
  /** The wave and the status of each member, in the order of the waves. */
  readonly Datacenters: readonly RolloutDatacenter[];
}

/** One change in a request. It has one of `Key`, `ConfigEntry`, `Intention`, `Policy` and `Role`. */
export interface RolloutChangeDefinition {
  /** A key below `global/` to write or delete. */
  readonly Key?: string;
  /** The new value of `Key`. Default: empty. */
  readonly Value?: Base64;
  /** A number to store with `Key`. Default 0. */
  readonly Flags?: Uint64;
  /** The `ModifyIndex` that the key must have; 0: it must not exist. */
  readonly Index?: number;
  /** With `Delete`: deletes all keys that begin with `Key`. */
  readonly Recurse?: boolean;
  /** The whole entry to write. `Delete` needs only its `Kind` and `Name`. */
  readonly ConfigEntry?: ConfigEntryDefinition;
  /** It needs `SourceName` and `DestinationName`. */
  readonly Intention?: IntentionDefinition;
  /** Without an `ID` it is found by its name, and created if there is none. */
  readonly Policy?: AclPolicyDefinition;
  /** Without an `ID` it is found by its name, and created if there is none. */
  readonly Role?: AclRoleDefinition;
  /** Deletes the item instead of writing it. Default false. */
  readonly Delete?: boolean;
}

/** The waves of a rollout, and the time between them. */
export interface RolloutSchedule {
  /** For each wave, names of datacenters as a list, or as one string with commas. */
  readonly Waves?: readonly (string | readonly string[])[];
  /**
   * How long the watched datacenters must be healthy before the next wave opens; at most 168 h.
   * Default: that of the rollout prefix over all changes, or else one minute.
   */
  readonly Hold?: Duration;
}

/** The request that starts a rollout. */
export interface RolloutDefinition extends RolloutSchedule {
  /**
   * Up to 64 letters, digits, dots, dashes and underscores, with a letter or digit first. No kept
   * rollout may have it. Default: a generated one.
   */
  readonly ID?: string;
  /** A description for other operators, of up to 512 characters. */
  readonly Description?: string;
  /** Up to 256, with up to 4 MiB of old and new values. */
  readonly Changes: readonly RolloutChangeDefinition[];
}

/** A prefix below which plain writes of keys become rollouts. */
export interface RolloutPrefix extends RaftIndexes {
  /** A literal prefix, without `*`. If several match a key, the longest applies. */
  readonly Prefix: string;
  /**
   * For each wave, names of datacenters, in which `*` stands for any string. A rollout adds a last
   * wave for all others.
   */
  readonly Waves: readonly (readonly string[])[];
  /** How long the watched datacenters must be healthy before the next wave opens. */
  readonly Hold: Duration;
}

/** The routes of rollouts. */
export interface RolloutRoutes {
  'GET /v1/rollouts': { query: ReadQuery; response: readonly Rollout[] };
  'PUT /v1/rollout': {
    query: { readonly 'dry-run'?: boolean };
    body: RolloutDefinition;
    response: StartedRollout;
  };
  /** Answers 404 if there is no such rollout. */
  'GET /v1/rollout/:id': { query: ReadQuery; response: Rollout };
  'GET /v1/rollout/:id/datacenters': { response: readonly RolloutDatacenter[] };
  'PUT /v1/rollout/:id/pause': { response: Rollout };
  'PUT /v1/rollout/:id/continue': { response: Rollout };
  'PUT /v1/rollout/:id/abort': { response: Rollout };
  'GET /v1/rollout-prefixes': { query: ReadQuery; response: readonly RolloutPrefix[] };
  'PUT /v1/rollout-prefix/*prefix': { body: RolloutSchedule; response: boolean };
  /** Answers 404 if there is no such prefix. */
  'DELETE /v1/rollout-prefix/*prefix': { response: boolean };
}
