import type { WriteOperation } from '@konsul/replicator/core';
import type { Endpoint as NetworkEndpoint } from '@konsul/runtime';
import type { CommandResult } from '../store/command-result.js';
import type { State } from '../store/state.js';
import type { WaitableWatchSet } from '../store/watch-set.js';
import type { ServerFacts } from './endpoint.js';

/** The result of a write to global data. */
export interface GlobalWriteReceipt {
  /** Whether the write's conditions held. */
  readonly isDone: boolean;
  /** Whether this datacenter holds the write, too; false: it will soon. */
  readonly isHeld: boolean;
  /** The id of the rollout that the write was turned into; absent: it took effect at once. */
  readonly rolloutId?: string;
}

/** The access that the request path has to a server's Raft group and state. */
export interface ServerRole {
  /** Whether this server leads, and has applied everything that earlier leaders committed. */
  readonly isReadyLeader: boolean;
  /**
   * The address where the leader takes calls; undefined if none is known, or if this server leads.
   */
  readonly leaderEndpoint: NetworkEndpoint | undefined;
  /** Whether this server leads or knows the leader. */
  readonly isLeaderKnown: boolean;
  /** Time since the leader was last heard; 0 on the leader, undefined if none was ever heard. */
  readonly lastContactMs: number | undefined;
  readonly state: State;
  /** The log index at which a snapshot last replaced the state; absent: it never happened. */
  readonly restoredIndex?: number;
  /** Facts for commands; absent: none are known. */
  readonly facts?: ServerFacts;
  /**
   * Calls back when the leader changes, or becomes ready.
   * @returns a function that removes the listener.
   */
  onLeaderChanged(listener: () => void): () => void;
  createWatchSet(): WaitableWatchSet;
  /** Puts a command through the log. Rejects with a RequestError. */
  propose(command: Uint8Array): Promise<CommandResult>;
  /** Called with the duration of a write that was carried out here. */
  onWritten?(endpoint: string, durationMs: number): void;
  /**
   * Asks the federation's primary to write global data. The primary judges the caller by the token.
   * Rejects with a RequestError.
   */
  writeGlobally?(operations: readonly WriteOperation[], token: string): Promise<GlobalWriteReceipt>;
  /**
   * Runs `commit` if the limits on global data allow these operations. Rejects with a RequestError
   * otherwise.
   */
  readonly withinBounds?:
    | (<Result>(
        operations: readonly WriteOperation[],
        token: string,
        commit: () => Promise<Result>,
      ) => Promise<Result>)
    | undefined;
  /** Confirms with a quorum that this server still leads. Rejects with a RequestError. */
  verifyLeadership(): Promise<void>;
  /**
   * Answers an endpoint outside the replicated state. `token` is the caller's. `neighbour` is the
   * other datacenter that the request comes from, if any.
   */
  serve(name: string, request: unknown, token: string, neighbour?: string): Promise<unknown>;
}
