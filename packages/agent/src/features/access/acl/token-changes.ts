// The call by which a secondary that lags learns of changed tokens before its copy has them (ADR 78).
import type { Position, Version } from '@konsul/replicator/core';
import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import { openRule } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { ByteString } from '../../../store/byte-string.js';
import type { Codec } from '../../../store/codec.js';
import {
  byteString,
  bytes,
  count,
  type Fields,
  flag,
  listCodec,
  many,
  maybe,
  maybeNested,
  messageCodec,
  nested,
  text,
  texts,
} from '../../../store/message.js';
import { ownBytesCodec } from '../../../store/own-bytes-codec.js';

/** How far a server has read the primary's changes. Deletions have their own position, and go first. */
export interface ChangeCursors {
  /** The primary's newest version at the last answer. */
  readonly asOf: Version;
  readonly deleted: Position;
  readonly written: Position;
}

/** A global token that the caller has, with a version at which it existed. */
export interface HeldToken extends Version {
  readonly key: ByteString;
}

export interface TokenChangesRequest {
  /** A random text, which binds the answer to this request. */
  readonly nonce: string;
  /** The caller's copy has all writes up to this version. */
  readonly held: Version;
  /** From the last answer; undefined: there was none. */
  readonly cursors: ChangeCursors | undefined;
  /** The fingerprints of the secrets whose tokens the caller needs. */
  readonly wanted: readonly string[];
  /** Tokens that may have been deleted so long ago that no tombstone is left. */
  readonly doubted: readonly HeldToken[];
}

/** The present secret of a token. */
export interface TokenHead {
  readonly key: ByteString;
  /** Empty: the token is deleted. */
  readonly fingerprint: string;
}

/** A token, role or policy as replication carries it. */
export interface AclItem {
  readonly key: ByteString;
  /** Undefined: it is deleted. */
  readonly value: Uint8Array | undefined;
}

/** The numbers of changes that have no effect in a secondary until its copy has them. */
export interface WaitingChanges {
  readonly policies: number;
  readonly roles: number;
  /** Tokens that were edited. New and deleted ones do not wait. */
  readonly tokens: number;
  /** Services whose intentions have changed. */
  readonly intentions: number;
}

/** Everything in an answer is true of the primary's state at `cursors.asOf`. */
export interface TokenChanges {
  readonly cursors: ChangeCursors;
  /** The primary lacks writes that earlier answers came from, so those answers are void. */
  readonly isReset: boolean;
  /** Some deletions have no tombstone any more, so the caller must ask about each of its tokens. */
  readonly hasGap: boolean;
  /** Deletions or wanted tokens were left out to keep the answer small. */
  readonly hasMore: boolean;
  readonly heads: readonly TokenHead[];
  /** The wanted tokens, and those of their roles and policies that the caller's copy lacks. */
  readonly items: readonly AclItem[];
  readonly waiting: WaitingChanges;
}

/** A request or an answer, with the proof that a member of the federation has sent it. */
export interface SealedMessage {
  readonly from: string;
  readonly content: Uint8Array;
  readonly seals: readonly Uint8Array[];
}

/** The changes that wait for one secondary. */
export interface SecondaryChanges extends WaitingChanges {
  readonly datacenter: string;
}

const version: Fields<Version> = { run: text(1), index: count(2) };
export const versionCodec: Codec<Version> = messageCodec<Version>(version);
const positionCodec = messageCodec<Position>({ ...version, key: maybe(byteString(3)) });
const cursorsCodec = messageCodec<ChangeCursors>({
  asOf: nested(1, versionCodec),
  deleted: nested(2, positionCodec),
  written: nested(3, positionCodec),
});
const waiting: Fields<WaitingChanges> = {
  policies: count(1),
  roles: count(2),
  tokens: count(3),
  intentions: count(4),
};
const sealedCodec = messageCodec<SealedMessage>({
  from: text(1),
  content: bytes(2),
  seals: many(3, ownBytesCodec),
});

export const tokenChangesRequestCodec: Codec<TokenChangesRequest> =
  messageCodec<TokenChangesRequest>({
    nonce: text(1),
    held: nested(2, versionCodec),
    cursors: maybeNested(3, cursorsCodec),
    wanted: texts(4),
    doubted: many(5, messageCodec<HeldToken>({ ...version, key: byteString(3) })),
  });

export const tokenChangesCodec: Codec<TokenChanges> = messageCodec<TokenChanges>({
  cursors: nested(1, cursorsCodec),
  isReset: flag(2),
  hasGap: flag(3),
  hasMore: flag(4),
  heads: many(5, messageCodec<TokenHead>({ key: byteString(1), fingerprint: text(2) })),
  items: many(6, messageCodec<AclItem>({ key: byteString(1), value: maybe(bytes(2)) })),
  waiting: nested(7, messageCodec<WaitingChanges>(waiting)),
});

/** Answers a {@link TokenChangesRequest} with {@link TokenChanges}, at the primary. */
export const tokenChanges: ServerEndpoint<SealedMessage, SealedMessage> = {
  name: 'ACL.TokenChanges',
  isUrgent: true,
  kind: 'server',
  // The seals prove membership. A token would not do: it may be the one that was deleted.
  rule: openRule,
  request: sealedCodec,
  response: sealedCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};

/** The changes of permissions that wait for this secondary, or for each secondary of this primary. */
export const waitingChanges: ServerEndpoint<NoRequest, readonly SecondaryChanges[]> = {
  name: 'ACL.WaitingChanges',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(messageCodec<SecondaryChanges>({ ...waiting, datacenter: text(5) })),
  isLeaderOnly: true,
  isRepeatable: true,
};
