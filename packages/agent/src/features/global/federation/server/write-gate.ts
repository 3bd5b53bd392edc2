import type { WriteOperation } from '@konsul/replicator';

/** A global write on its way to the primary's log. */
export interface PassingWrite {
  readonly operations: readonly WriteOperation[];
  /** The caller's token; empty: the caller has none, or is a server. */
  readonly token: string;
}

/** A write that has arrived at the primary's leader. */
export interface ArrivedWrite extends PassingWrite {
  readonly id: string;
  /** The datacenter whose leader sent the write. */
  readonly datacenter: string;
  /** The accessor id of the caller's token, if that is local to the home and so unknown here. */
  readonly accessorId?: string;
  /** Whether the write is a request whose dry run failed, or did not meet its conditions. */
  readonly isFailing?: boolean;
}

/** The sender of a write, as the primary's leader knows it. */
export type Writer = Pick<ArrivedWrite, 'token' | 'datacenter' | 'accessorId'>;

/**
 * The origin of a write: either a caller with a token, or a rollout, together with the accessor id
 * of the token that started it.
 */
export interface Author {
  readonly datacenter?: string;
  readonly token?: string;
  readonly accessorId?: string;
  readonly rolloutId?: string;
}

/** The operations that the primary writes for a request. */
export interface AdmittedWrite {
  readonly operations: readonly WriteOperation[];
  /** The id of the rollout that the write was turned into, or that it reverts; absent: none. */
  readonly rolloutId?: string;
}

/**
 * A hook by which another feature can refuse or rewrite global writes. A method refuses a write by
 * throwing a RequestError. Gates do not see log entries that the leader has yet to apply, so they
 * can miss a concurrent write. Put a rule that must always hold into `GlobalKind.writeBlocker`
 * instead.
 */
export interface WriteGate {
  /**
   * Whether the gate enforces a limit at the moment. Only then does `beforeAccept` see requests that
   * the primary executes, as the operations of a dry run. It can refuse them, but not rewrite them.
   */
  isLimiting?(): boolean;
  /** Called on the leader of the writer's datacenter, once for each write. */
  beforeSend?(write: PassingWrite): void;
  /** Called on the primary's leader, for each request that it is asked to execute. */
  beforeExecute?(endpointName: string, request: unknown): void;
  /**
   * Called on the primary's leader, also for writes that other datacenters have planned. A
   * repeated write comes again with the same `id`. @returns undefined to leave the write as it is.
   */
  beforeAccept?(write: ArrivedWrite): AdmittedWrite | undefined;
  /**
   * Called just before a write is proposed to the log: after `beforeAccept` of all gates, and also
   * for writes that the primary makes on its own.
   * @returns further operations for the same log entry.
   */
  beforeCommit?(author: Author): readonly WriteOperation[];
  /** Called when a write that reached `beforeAccept` was applied, was refused, or has failed. */
  afterAccept?(write: ArrivedWrite): void;
}
