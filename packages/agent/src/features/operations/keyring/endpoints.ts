import { demandAll } from '../../../kit/access-rules.js';
import type { AclDemand } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import type { Codec } from '../../../store/codec.js';
import { count, flag, listCodec, many, messageCodec, text, texts } from '../../../store/message.js';

/** An operation on the keys of a pool. */
export type KeyringOperation = 'list' | 'install' | 'use' | 'remove';

/** The request to list or change the gossip keys of a datacenter's pools, or of the WAN pool. */
export interface KeyringRequest {
  readonly operation: string;
  /** The key in base64; empty for `list`. */
  readonly key: string;
  /**
   * Use the WAN pool of this datacenter's servers instead of its LAN pools. Datacenters that are
   * linked by areas alone each have a WAN pool of their own.
   */
  readonly isWan: boolean;
  /** How many other members also forward each answer, in case the direct one is lost. */
  readonly relayFactor: number;
  /** Use or remove the key even if that cuts members off. */
  readonly isForced: boolean;
}

/** Codec of {@link KeyringRequest}. */
export const keyringRequestCodec: Codec<KeyringRequest> = messageCodec({
  operation: text(1),
  key: text(2),
  isWan: flag(3),
  relayFactor: count(4),
  isForced: flag(5),
});

/** How many members of a pool have a gossip key, and how many encrypt with it. */
export interface KeyCount {
  /** The key in base64. */
  readonly key: string;
  readonly memberCount: number;
  readonly primaryCount: number;
}

/** An error or warning from one member. */
export interface KeyringMessage {
  readonly member: string;
  readonly text: string;
}

/** The result of an operation in one gossip pool. */
export interface KeyringResult {
  readonly isWan: boolean;
  readonly datacenter: string;
  /** The name of the LAN segment; empty if the pool is not a segment. */
  readonly segment: string;
  /** The datacenters that have members in the WAN pool. */
  readonly datacenters: readonly string[];
  readonly memberCount: number;
  readonly keys: readonly KeyCount[];
  readonly messages: readonly KeyringMessage[];
  /** Empty if every member succeeded. */
  readonly error: string;
  /** The members that gossip lists as failed, which no operation reaches. */
  readonly failedServers: readonly string[];
  readonly failedClients: readonly string[];
}

/** Codec of {@link KeyringResult}s. */
export const keyringResultsCodec: Codec<readonly KeyringResult[]> = listCodec(
  messageCodec<KeyringResult>({
    isWan: flag(1),
    datacenter: text(2),
    segment: text(3),
    memberCount: count(4),
    keys: many(
      5,
      messageCodec<KeyCount>({ key: text(1), memberCount: count(2), primaryCount: count(3) }),
    ),
    messages: many(6, messageCodec<KeyringMessage>({ member: text(1), text: text(2) })),
    error: text(7),
    datacenters: texts(8),
    failedServers: texts(9),
    failedClients: texts(10),
  }),
);

const keyringRead: AclDemand = { resource: 'keyring', name: '', access: 'read' };
const keyringWrite: AclDemand = { resource: 'keyring', name: '', access: 'write' };

/**
 * Lists or changes the gossip keys of every member in a datacenter's pools. The answer also names
 * members that failed.
 */
export const keyringOperate: ServerEndpoint<KeyringRequest, readonly KeyringResult[]> = {
  name: 'Keyring.Operate',
  kind: 'server',
  rule: demandAll(({ operation }) => [operation === 'list' ? keyringRead : keyringWrite]),
  request: keyringRequestCodec,
  response: keyringResultsCodec,
  isLeaderOnly: false,
  // A retry is harmless: an operation changes nothing if the keys are already in the requested
  // state.
  isRepeatable: true,
};
