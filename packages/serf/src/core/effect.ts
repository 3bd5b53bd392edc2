import type { Endpoint } from '@konsul/runtime/core';
import type {
  CommandId,
  JoinFailure,
  SwimEffect,
  SwimFailureReason,
  SwimMeasurement,
} from '@konsul/swim/core';
import type { SerfRejectReason } from './codec.js';
import type { SerfEvent } from './event.js';
import type { QueryId } from './input.js';

/** The reason why a command failed. */
export type SerfFailureReason =
  | SwimFailureReason
  /** The query has been answered already, or its deadline has passed. */
  | 'query-closed'
  | 'too-many-queries'
  | 'too-many-events'
  /** The protocol version in use does not support the command. */
  | 'unsupported'
  /** Names that begin with `_serf_` belong to the protocol. */
  | 'reserved-name';

/** The combined answers of all members to a keyring request. */
export interface KeyTally {
  /** Number of members that were asked. */
  readonly memberCount: number;
  readonly responseCount: number;
  readonly errorCount: number;
  /** Messages of members, by member name. */
  readonly messages: ReadonlyMap<string, string>;
  /** Number of members that have each key (base64). */
  readonly keys: ReadonlyMap<string, number>;
  /** Number of members that encrypt with each key (base64). */
  readonly primaryKeys: ReadonlyMap<string, number>;
  /** The keys (base64) of each member that has listed them, by member name. */
  readonly keyrings: ReadonlyMap<
    string,
    { readonly keys: readonly string[]; readonly primaryKey: string }
  >;
  /** The names of the members that were asked and did not answer. */
  readonly silentMembers: ReadonlySet<string>;
}

/** The outcome of a command. */
export type SerfOutcome =
  | { readonly type: 'done' }
  | {
      readonly type: 'joined';
      readonly contactedCount: number;
      readonly failures: readonly JoinFailure[];
      /**
       * The address of another member with our name, as peers report it. The peers accept us only
       * once they consider that member dead.
       */
      readonly nameHeldBy?: Endpoint;
      /**
       * The number of the peers' live members that did not fit into our member table; see
       * `swim.memberCountMax`. Undefined for none.
       */
      readonly turnedAwayCount?: number;
    }
  | { readonly type: 'pong'; readonly isOwn: boolean }
  | { readonly type: 'join-failed'; readonly failures: readonly JoinFailure[] }
  | { readonly type: 'query-started'; readonly queryId: QueryId; readonly deadlineMs: number }
  | { readonly type: 'keys'; readonly tally: KeyTally }
  | { readonly type: 'failed'; readonly reason: SerfFailureReason; readonly detail: string };

/** One reply to a query. */
export type QueryReply =
  | { readonly type: 'ack'; readonly from: string }
  | { readonly type: 'response'; readonly from: string; readonly payload: Uint8Array };

/** Effects of SWIM that are passed on unchanged. */
export type SwimPassedEffect = Exclude<SwimEffect, { readonly type: 'notify' | 'complete' }>;

/** The importance of a log message. */
export type SerfLogLevel = 'info' | 'warn' | 'error';

/** Everything that a `SerfCore` can ask its driver to do. */
export type SerfEffect =
  | SwimPassedEffect
  | { readonly type: 'notify'; readonly event: SerfEvent }
  | { readonly type: 'complete'; readonly commandId: CommandId; readonly outcome: SerfOutcome }
  | { readonly type: 'query-reply'; readonly queryId: QueryId; readonly reply: QueryReply }
  | { readonly type: 'query-ended'; readonly queryId: QueryId }
  /** A keyring query has changed our keyring: save it, and answer with one `keyring-saved` input. */
  | { readonly type: 'keyring-changed'; readonly changeId: number }
  /** Append these lines to the snapshot. */
  | { readonly type: 'append-snapshot'; readonly text: string }
  /** Replace the snapshot with this text. */
  | { readonly type: 'replace-snapshot'; readonly text: string }
  /** Make the snapshot durable. */
  | { readonly type: 'sync-snapshot' }
  /** A Serf message of a peer was rejected. */
  | {
      readonly type: 'serf-reject';
      readonly reason: SerfRejectReason;
      /**
       * The sender's address; undefined when the code that rejected the message does not know it.
       */
      readonly peer?: Endpoint;
    }
  /** A measurement of Serf. */
  | { readonly type: 'serf-measure'; readonly measurement: SwimMeasurement }
  /** A message for the operator's log. */
  | {
      readonly type: 'log';
      readonly level: SerfLogLevel;
      readonly message: string;
      readonly fields: Readonly<Record<string, unknown>>;
    };
