import type { WriteOperation } from '@konsul/replicator/core';
import type { Codec } from '../store/codec.js';
import type { CommandFailure } from '../store/command-failure.js';
import type { CommandResult } from '../store/command-result.js';
import type { QueryAnswer, State } from '../store/state.js';
import type { WatchSet } from '../store/watch-set.js';
import type { AccessRule } from './access-rule.js';

/** Why an endpoint refuses a request, or why a command failed. Nothing was changed. */
export type EndpointFailure = CommandFailure;

/**
 * An endpoint that is answered from the replicated state. It can wait for changes, and any server
 * may answer if the caller allows it.
 *
 * If the answer is a list that may be long, `Found` is a `Sifted` list over the state (see
 * `listValues`). Its items are then looked up while the answer is sent, some in each turn of the
 * event loop. The endpoint needs to do nothing else for that, up to the writing of the JSON.
 */
export interface ReadEndpoint<Request, Response, Found = Response> {
  /** Name of the endpoint between agents, for example `KVS.Get`. */
  readonly name: string;
  readonly kind: 'read';
  readonly rule: AccessRule<Request, Response>;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  /**
   * A pure function. Before it returns, it records in `watch` everything that the answer depends
   * on.
   */
  read(state: State, request: Request, watch: WatchSet): QueryAnswer<Found>;
}

/** Facts about the server that commands may depend on. */
export interface ServerFacts {
  /**
   * Whether the server has a certificate, and certificate authorities by which it verifies others.
   */
  readonly hasTls: boolean;
  /** The server refuses connections without TLS. */
  readonly isTlsRequired: boolean;
  /** Smallest TTL of a session that the server's configuration allows. */
  readonly sessionTtlMinMs: number;
  /** The datacenter of the server. */
  readonly datacenter: string;
}

/** The result of a write of global data. */
export interface GlobalOutcome {
  /**
   * The state of this datacenter when the write was decided, and its state once it holds the write.
   */
  readonly before: State;
  readonly after: State;
  /** False: a condition did not hold. */
  readonly isDone: boolean;
}

/** An endpoint whose requests go through the leader's log. */
export interface WriteEndpoint<Request, Response> {
  readonly name: string;
  readonly kind: 'write';
  readonly rule: AccessRule<Request, Response>;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  /** The datacenter that the request is for, if the body of the request names it. */
  datacenter?(request: Request): string;
  /**
   * For global data, the writes to ask of the federation's primary. `conflict`: the condition of
   * the request does not hold. Undefined: this datacenter's own log takes the request.
   */
  global?(
    request: Request,
    state: State,
  ): readonly WriteOperation[] | EndpointFailure | 'conflict' | undefined;
  /**
   * The global keys that a request with locks sets. The primary's own log takes such a request, so the
   * limits on global data are checked by these operations.
   */
  lockedGlobal?(request: Request): readonly WriteOperation[];
  /** The answer to a global write, if it says more than whether the condition held. */
  answerGlobal?(request: Request, outcome: GlobalOutcome): Response | EndpointFailure;
  /**
   * Checks the request and makes the command for the log. The state is the present one, and may
   * differ when the command is applied.
   */
  command(request: Request, facts?: ServerFacts, state?: State): EndpointFailure | Uint8Array;
  /** Translates the result of the command into an answer. */
  answer(result: CommandResult): Response | EndpointFailure;
}

/**
 * An endpoint that a server answers from its own parts: its pools, its Raft group, its statistics.
 * The function that answers is bound to the endpoint where the server is put together.
 */
export interface ServerEndpoint<Request, Response> {
  readonly name: string;
  readonly kind: 'server';
  readonly rule: AccessRule<Request, Response>;
  readonly request: Codec<Request>;
  readonly response: Codec<Response>;
  /** Whether only the leader can answer. */
  readonly isLeaderOnly: boolean;
  /**
   * Lets other servers answer from their own knowledge although the leader would know more.
   * `no-leader`: only while there is no leader. `stale`: for callers that accept a stale answer.
   * `?consistent` excludes both. Absent: never.
   */
  readonly standsIn?: 'no-leader' | 'stale';
  /**
   * For answers that depend on the replicated state: how fresh this state must be. If a server's
   * state is not fresh enough, the leader answers.
   */
  freshness?(request: Request): {
    /**
     * `stale`: any server may answer. If `maxStaleMs` is not 0, the server must have heard the
     * leader within that time.
     */
    readonly consistency: string;
    readonly maxStaleMs: number;
  };
  /**
   * Whether repeating a request has no further effect. Only then is a request repeated after its
   * answer was lost.
   */
  readonly isRepeatable: boolean;
}

/** Any endpoint. */
export type Endpoint =
  | ReadEndpoint<unknown, unknown>
  | WriteEndpoint<unknown, unknown>
  | ServerEndpoint<unknown, unknown>;
