import type { LeaderDelay } from '@konsul/federation-router/core';
import type { Codec } from '../../../store/codec.js';
import {
  count,
  decimal,
  flag,
  many,
  maybe,
  messageCodec,
  nested,
  text,
} from '../../../store/message.js';

/** The answer of a server to a ping. */
export interface PingAnswer {
  /** Milliseconds since 1970 on the server's clock. */
  readonly wallMs: number;
  /** The server's `ServingState`. */
  readonly serving: string;
  /** The members of all segments; 0 without segments. */
  readonly memberCount: number;
  /** Absent until the server has had a leader. */
  readonly leaderDelay?: LeaderDelay | undefined;
}

const leaderDelayCodec: Codec<LeaderDelay> = messageCodec<LeaderDelay>({
  minMs: decimal(1),
  medianMs: decimal(2),
  recentFarMs: decimal(3),
});

/** Codec of {@link PingAnswer}. */
export const pingAnswerCodec: Codec<PingAnswer> = messageCodec<PingAnswer>({
  wallMs: count(1),
  serving: text(2),
  memberCount: count(3),
  leaderDelay: maybe(nested(4, leaderDelayCodec)),
});

/** A member of the Raft group. */
export interface RaftServer {
  readonly id: string;
  /** The server's name in the LAN pool; `(unknown)` if gossip does not know it. */
  readonly node: string;
  readonly address: string;
  readonly isLeader: boolean;
  readonly isVoter: boolean;
  /** Last index of the server's log; 0 if the answering server does not know it. */
  readonly lastIndex: number;
}

/** The Raft group, and the log index of its last change. */
export interface RaftServers {
  readonly servers: readonly RaftServer[];
  readonly index: number;
}

/** Codec of {@link RaftServers}. */
export const raftServersCodec: Codec<RaftServers> = messageCodec<RaftServers>({
  servers: many(
    1,
    messageCodec<RaftServer>({
      id: text(1),
      node: text(2),
      address: text(3),
      isLeader: flag(4),
      isVoter: flag(5),
      lastIndex: count(6),
    }),
  ),
  index: count(2),
});

/** A server of another datacenter, and the address of its server port. */
export interface FarServer {
  readonly datacenter: string;
  readonly name: string;
  readonly host: string;
  readonly port: number;
  /** Whether the server demands TLS, whatever the configuration of the caller says. */
  readonly isTlsWanted: boolean;
}

/** Codec of {@link FarServer}. */
export const farServerCodec: Codec<FarServer> = messageCodec<FarServer>({
  datacenter: text(1),
  name: text(2),
  host: text(3),
  port: count(4),
  isTlsWanted: flag(5),
});

/** Names a member of the Raft group by its id or by its address; the other field is empty. */
export interface RaftPeerRequest {
  readonly id: string;
  readonly address: string;
}

/** Codec of {@link RaftPeerRequest}. */
export const raftPeerRequestCodec: Codec<RaftPeerRequest> = messageCodec<RaftPeerRequest>({
  id: text(1),
  address: text(2),
});
