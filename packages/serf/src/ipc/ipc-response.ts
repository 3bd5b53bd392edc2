import type { AddressBytes, VersionRange } from '@konsul/swim/core';
import type { Coordinate } from '../core/coordinate.js';
import type { MemberEventType } from '../core/event.js';
import type { SerfMember } from '../core/member.js';
import type { Tags } from '../core/messages.js';
import type { IpcCommand } from './ipc-request.js';

/** A member, as clients get it. */
export interface IpcMember {
  readonly name: string;
  /** 4 or 16 bytes. */
  readonly addressBytes: AddressBytes;
  readonly port: number;
  readonly tags: Tags;
  readonly status: string;
  readonly gossipVersions: VersionRange;
  readonly serfVersions: VersionRange;
}

/** The combined answers of all members to a keyring request. */
export interface IpcKeyResult {
  /** Messages of members, by member name. */
  readonly messages: ReadonlyMap<string, string>;
  /** Number of members that have each key (base64); undefined unless keys were listed. */
  readonly keys?: ReadonlyMap<string, number>;
  readonly nodeCount: number;
  readonly errorCount: number;
  readonly responseCount: number;
}

/** Groups of named texts. */
export type IpcStats = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The body of an answer. */
export type IpcBody =
  | { readonly type: 'none' }
  | { readonly type: 'joined'; readonly count: number }
  | { readonly type: 'members'; readonly members: readonly IpcMember[] }
  | { readonly type: 'keys'; readonly result: IpcKeyResult }
  | { readonly type: 'stats'; readonly groups: IpcStats }
  | { readonly type: 'coordinate'; readonly coordinate: Coordinate | undefined };

/** A record of an open stream, monitor or query. Its header has the sequence number of the request. */
export type IpcRecord =
  | {
      readonly type: 'member-event';
      readonly event: MemberEventType;
      readonly members: readonly IpcMember[];
    }
  | {
      readonly type: 'user-event';
      readonly time: number;
      readonly name: string;
      readonly payload: Uint8Array;
      readonly canCoalesce: boolean;
    }
  | {
      readonly type: 'query-event';
      /**
       * The id that the client passes to `respond`. It is valid on this connection until the
       * query's deadline.
       */
      readonly id: number;
      readonly time: number;
      readonly name: string;
      readonly payload: Uint8Array;
    }
  | { readonly type: 'log'; readonly line: string }
  | { readonly type: 'ack'; readonly from: string }
  | { readonly type: 'response'; readonly from: string; readonly payload: Uint8Array }
  | { readonly type: 'done' };

/** The header of every response and record. */
export interface IpcResponseHeader {
  readonly seq: number;
  /** Empty for success. */
  readonly error: string;
}

/** Converts a member for clients. */
export function ipcMember(member: SerfMember): IpcMember {
  const { name, addressBytes, endpoint, tags, status, gossipVersions, serfVersions } = member;
  return { name, addressBytes, port: endpoint.port, tags, status, gossipVersions, serfVersions };
}

const NO_BODY: IpcBody = { type: 'none' };
const NO_KEYS: IpcBody = {
  type: 'keys',
  result: { messages: new Map(), nodeCount: 0, errorCount: 0, responseCount: 0 },
};
const EMPTY_BODIES: ReadonlyMap<IpcCommand, IpcBody> = new Map<IpcCommand, IpcBody>([
  ['join', { type: 'joined', count: 0 }],
  ['members', { type: 'members', members: [] }],
  ['members-filtered', { type: 'members', members: [] }],
  ['install-key', NO_KEYS],
  ['use-key', NO_KEYS],
  ['remove-key', NO_KEYS],
  ['list-keys', NO_KEYS],
  ['stats', { type: 'stats', groups: {} }],
  ['get-coordinate', { type: 'coordinate', coordinate: undefined }],
]);

/**
 * An empty body for the command, to send after an error header: clients expect a body even then.
 */
export function emptyBody(command: IpcCommand): IpcBody {
  return EMPTY_BODIES.get(command) ?? NO_BODY;
}
