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
  /** Names, in which `*` stands for any text. */
  readonly Datacenters: readonly string[];
  readonly OpenedAt: Timestamp | null;
  /** The datacenters that must stay healthy before the next wave opens. */
  readonly Watched: readonly string[];
  /** The datacenters that get the values, but whose health nobody waits for. */
  readonly Unwatched: readonly { readonly Datacenter: string; readonly Reason: string }[];
}

/** The change of one global item. */
export interface RolloutChange {
  /** Missing if the answering release does not know the kind. */
  readonly Kind?: 'key' | 'config-entry' | 'policy' | 'role' | undefined;
  readonly Name: string;
  readonly Action: 'create' | 'change' | 'delete';
  /** Null if the item did not exist. Missing if the answer has no values, like `After`. */
  readonly Before?: Base64 | null;
  /** Null for a deletion. */
  readonly After?: Base64 | null;
}

/** Changes of global data that reach the datacenters in waves. Only reads have the indexes. */
export interface Rollout extends Partial<RaftIndexes> {
  readonly ID: string;
  readonly Description: string;
  readonly State: RolloutState;
  /** Why the rollout was rolled back; otherwise empty. */
  readonly Reason: string;
  /** How long the watched datacenters must be healthy before the next wave opens. */
  readonly Hold: Duration;
  /** The number of waves that have opened. */
  readonly Wave: number;
  readonly Waves: readonly RolloutWave[];
  readonly Changes: readonly RolloutChange[];
  /** The rollout prefix that turned a plain write into this rollout; otherwise empty. */
  readonly Prefix: string;
  /** The accessor id of the token; empty if it is unknown. */
  readonly StartedBy: string;
  readonly StartedAt: Timestamp | null;
  readonly EndedAt: Timestamp | null;
}

/** The status of one datacenter in a rollout. */
export interface RolloutDatacenter {
  readonly Datacenter: string;
  /** The number of its wave, from 1. */
  readonly Wave: number;
  /** `showing`: it serves the new values. `taken-back`: it has rolled them back. */
  readonly Status: 'waiting' | 'unwatched' | 'showing' | 'taken-back' | 'ended';
  readonly Reason: string;
  /** Null unless it is `showing`. */
  readonly HealthyFor: Duration | null;
}

/** A rollout that has just started, or that would start. */
export interface StartedRollout extends Rollout {
  readonly Datacenters: readonly RolloutDatacenter[];
}

/** One change in a request. It has one of `Key`, `ConfigEntry`, `Intention`, `Policy` and `Role`. */
export interface RolloutChangeDefinition {
  readonly Key?: string;
  readonly Value?: Base64;
  readonly Flags?: Uint64;
  /** The `ModifyIndex` that the key must have; 0: it must not exist. */
  readonly Index?: number;
  /** With `Delete`: deletes all keys that begin with `Key`. */
  readonly Recurse?: boolean;
  readonly ConfigEntry?: ConfigEntryDefinition;
  readonly Intention?: IntentionDefinition;
  readonly Policy?: AclPolicyDefinition;
  readonly Role?: AclRoleDefinition;
  readonly Delete?: boolean;
}

/** The waves of a rollout, and the time between them. */
export interface RolloutSchedule {
  /** For each wave, names of datacenters as a list, or as one text with commas. */
  readonly Waves?: readonly (string | readonly string[])[];
  readonly Hold?: Duration;
  /** Accepts datacenters of a release without rollouts, which get the values at the end. */
  readonly AllowOlder?: boolean;
}

/** The request that starts a rollout. */
export interface RolloutDefinition extends RolloutSchedule {
  readonly ID?: string;
  readonly Description?: string;
  readonly Changes: readonly RolloutChangeDefinition[];
}

/** A prefix below which plain writes of keys become rollouts. */
export interface RolloutPrefix extends RaftIndexes {
  readonly Prefix: string;
  readonly Waves: readonly (readonly string[])[];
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
