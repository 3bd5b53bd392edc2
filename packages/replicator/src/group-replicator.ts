import type { MethodHandler, TypedMethod } from '@konsul/rpc';
import type { ReplicatedStore } from './node/replicated-store.js';
import type { PacingReplicator, ReplicatorOptions } from './replicator.js';

/** The Raft group of a datacenter's servers, as `cluster.replicate` of `@konsul/cluster` returns it. */
export interface ReplicatorGroup {
  /** Calls `query` once this server has applied every command that was committed before. */
  read<Result>(query: () => Result, options?: { signal?: AbortSignal }): Promise<Awaited<Result>>;
  /** Runs `task` each time this server becomes the leader, and aborts its signal when that ends. */
  whileLeader(task: (signal: AbortSignal) => unknown): () => void;
  /**
   * Whether this server's data comes from a backup, also after a restart, until `finishRestore` is called.
   * The store's `view` then waits as with the option `isRestored`.
   */
  isRestorePending?(): boolean;
  finishRestore?(): Promise<void>;
}

/** A server that calls other datacenters, as `startFederatedServer` of `@konsul/federation-router` returns it. */
export interface ReplicatorServer {
  /** The keys are the names of the linked datacenters. */
  readonly areas: ReadonlyMap<string, unknown>;
  call<Request, Response>(
    datacenter: string,
    method: TypedMethod<Request, Response>,
    request: Request,
    options?: { readonly signal?: AbortSignal; readonly isUnordered?: boolean },
  ): Promise<Response>;
}

export interface GroupReplicatorOptions
  extends Omit<ReplicatorOptions, 'store' | 'peers' | 'hasFollowed'> {
  /** Its `machine` must be part of the group's state. */
  readonly store: ReplicatedStore;
  readonly group: ReplicatorGroup;
  /**
   * Set it if the group starts from old data and cannot tell, as from a copy of its disks. Such data looks
   * like a complete copy. The store's `view` then waits until a secondary has caught up with the primary, and a primary with every member.
   */
  readonly isRestored?: boolean | undefined;
}

/** Runs a replicator on whichever server leads the group. Every server of the datacenter needs one. */
export interface GroupReplicator extends AsyncDisposable {
  /** Add them to the `methods` of the server. Their names are `replicate` and `versions`. */
  readonly methods: readonly (readonly [string, MethodHandler])[];
  /** Pass it as the server's option `serving`, so that other datacenters call the leader. */
  readonly serving: () => 'serving' | 'not-serving';
  /**
   * Starts the replication, and makes the store's `view` ready once this server has replayed its log.
   *
   * @throws ReplicatorError INVALID_CONFIG at a second call, or after `stop`.
   */
  start(server: ReplicatorServer): void;
  /** The running replicator; undefined unless this server leads. */
  current(): PacingReplicator | undefined;
  /** As `current`, for the handler of a method. Throws an error after which the router tries another server. */
  onLeader(): PacingReplicator;
  stop(): void;
}
