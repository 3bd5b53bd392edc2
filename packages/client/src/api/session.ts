import type { CreatedId, Duration, RaftIndexes, ReadQuery } from './shared.js';

/** The effect of a session's end on the keys that it has locked. */
export type SessionBehavior = 'release' | 'delete';

/** A check of a service on the session's node. */
export interface SessionServiceCheck {
  /** The id of the check, not of the service. */
  readonly ID: string;
  readonly Namespace?: string;
}

/** A session, which can hold locks. It ends with its node, its TTL, or a critical check. */
export interface SessionEntry extends RaftIndexes {
  readonly ID: string;
  readonly Name: string;
  /** The time within which it must be renewed, as its creator wrote it. Empty for no renewal. */
  readonly TTL: Duration;
  readonly Node: string;
  /** The nanoseconds for which its keys cannot be locked again after its end. */
  readonly LockDelay: number;
  readonly Behavior: SessionBehavior;
  /** The ids of the node's checks that it depends on. */
  readonly NodeChecks: readonly string[] | null;
  readonly ServiceChecks: readonly SessionServiceCheck[] | null;
  /** The older form of `NodeChecks`. */
  readonly Checks?: readonly string[];
}

/** The body that creates a session. */
export interface SessionRequest {
  readonly Name?: string;
  /** The time within which it must be renewed. Default: no renewal. */
  readonly TTL?: Duration;
  /** Default: the node of the agent. */
  readonly Node?: string;
  /** The time for which its keys cannot be locked again after its end. Default: `15s`. */
  readonly LockDelay?: Duration;
  /** Default: `release`. */
  readonly Behavior?: SessionBehavior;
  /** The ids of the node's checks that it depends on. Default: `serfHealth`. */
  readonly NodeChecks?: readonly string[];
  readonly ServiceChecks?: readonly SessionServiceCheck[];
  /** The older form of `NodeChecks`. */
  readonly Checks?: readonly string[];
}

/** The routes of sessions. */
export interface SessionRoutes {
  /** Without a local agent, a session that has a TTL and names no node or check depends on its TTL alone. */
  'PUT /v1/session/create': { body?: SessionRequest; response: CreatedId };
  'PUT /v1/session/destroy/*id': { response: boolean };
  /** Answers 404 if the session has ended. */
  'PUT /v1/session/renew/*id': { response: readonly SessionEntry[] };
  /** Answers an empty list if there is no such session. */
  'GET /v1/session/info/*id': { query: ReadQuery; response: readonly SessionEntry[] };
  'GET /v1/session/node/*name': { query: ReadQuery; response: readonly SessionEntry[] };
  'GET /v1/session/list': { query: ReadQuery; response: readonly SessionEntry[] };
}
