import type { AddressBytes, VersionRange } from '@konsul/swim/core';

/**
 * The messages of Serf members, as plain values. `push-pull` travels in SWIM's exchange of full
 * state; the others are payloads of SWIM user messages.
 */
export type SerfMessage =
  | LeaveMessage
  | JoinMessage
  | SerfPushPullMessage
  | UserEventMessage
  | QueryMessage
  | QueryResponseMessage
  | RelayMessage;

/** A member announces that it leaves, or an operator declares a member gone. */
export interface LeaveMessage {
  readonly type: 'leave';
  readonly time: number; // LTime
  readonly node: string;
  /** Whether to forget the member at once. */
  readonly isPrune: boolean;
}

export interface JoinMessage {
  readonly type: 'join';
  readonly time: number; // LTime
  readonly node: string;
}

/** Serf's part of an exchange of full state. */
export interface SerfPushPullMessage {
  readonly type: 'push-pull';
  readonly time: number; // LTime
  /** The time of the latest intent about each member. */
  readonly statusTimes: ReadonlyMap<string, number>; // StatusLTimes
  readonly leftMembers: readonly string[];
  readonly eventTime: number; // EventLTime
  /** The sender's recent events; undefined for unused slots. */
  readonly events: readonly (EventSlot | undefined)[];
  readonly queryTime: number; // QueryLTime
}

/** The events with the same Lamport time. */
export interface EventSlot {
  readonly time: number; // LTime
  readonly events: readonly StoredEvent[];
}

export interface StoredEvent {
  readonly name: string;
  readonly payload: Uint8Array;
}

export interface UserEventMessage {
  readonly type: 'user-event';
  readonly time: number; // LTime
  readonly name: string;
  readonly payload: Uint8Array;
  /** Whether receivers may deliver only the latest event with this name. */
  readonly canCoalesce: boolean; // CC
}

export interface QueryMessage {
  readonly type: 'query';
  readonly time: number; // LTime
  readonly id: number;
  readonly address: AddressBytes;
  readonly port: number;
  readonly sourceNode: string;
  readonly filters: readonly QueryFilter[];
  readonly wantsAck: boolean; // Flags bit 0
  /** Whether receivers must not gossip the query further. */
  readonly isNoBroadcast: boolean; // Flags bit 1
  readonly relayFactor: number;
  readonly timeoutMs: number;
  readonly name: string;
  readonly payload: Uint8Array;
}

/**
 * Selects the members that should answer a query. All filters must match; an
 * unreadable one matches no member.
 */
export type QueryFilter =
  | { readonly type: 'nodes'; readonly names: readonly string[] }
  | { readonly type: 'tag'; readonly tag: string; readonly expression: string }
  | { readonly type: 'unreadable' };

export interface QueryResponseMessage {
  readonly type: 'query-response';
  readonly time: number; // LTime
  readonly id: number;
  readonly from: string;
  readonly isAck: boolean; // Flags bit 0
  readonly payload: Uint8Array;
}

/** A message for another member, to be forwarded unchanged. */
export interface RelayMessage {
  readonly type: 'relay';
  readonly address: AddressBytes;
  readonly port: number;
  readonly node: string;
  readonly message: Uint8Array;
}

/** Labels of a member, which memberlist carries as its meta. */
export type Tags = Readonly<Record<string, string>>;

/** A member's reply to a name conflict: its record of the member that has the name. */
export interface ConflictAnswer {
  readonly name: string;
  readonly address: AddressBytes;
  readonly port: number;
  readonly tags: Tags;
  /** The status as a number on the wire: 0 none, 1 alive, 2 leaving, 3 left, 4 failed. */
  readonly status: number;
  readonly gossipVersions: VersionRange;
  readonly serfVersions: VersionRange;
}

/** The answer of one member to a keyring request. */
export interface KeyResponse {
  readonly isDone: boolean; // Result
  readonly message: string;
  /** The keys in base64; only for a list request. */
  readonly keys: readonly string[];
  /** The primary key in base64; empty from releases that do not send it. */
  readonly primaryKey: string;
}
