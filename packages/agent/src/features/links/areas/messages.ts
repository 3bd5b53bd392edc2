import type { Codec } from '../../../store/codec.js';
import {
  count,
  flag,
  listCodec,
  maybeDecimal,
  messageCodec,
  text,
  texts,
} from '../../../store/message.js';

/** Addresses of servers to join into an area. */
export interface AreaJoinRequest {
  readonly areaId: string;
  readonly addresses: readonly string[];
}

/** Codec of {@link AreaJoinRequest}. */
export const areaJoinRequestCodec: Codec<AreaJoinRequest> = messageCodec({
  areaId: text(1),
  addresses: texts(2),
});

/** The result for one address. */
export interface AreaJoinResult {
  readonly address: string;
  readonly isJoined: boolean;
  /** Empty if the join succeeded. */
  readonly error: string;
}

/** Codec of {@link AreaJoinResult}s. */
export const areaJoinResultsCodec: Codec<readonly AreaJoinResult[]> = listCodec(
  messageCodec({ address: text(1), isJoined: flag(2), error: text(3) }),
);

/** Asks for the members of one area. */
export interface AreaMembersRequest {
  readonly areaId: string;
}

/** Codec of {@link AreaMembersRequest}. */
export const areaMembersRequestCodec: Codec<AreaMembersRequest> = messageCodec({ areaId: text(1) });

/** A server in an area, as the answering server sees it. */
export interface AreaMember {
  readonly id: string;
  readonly name: string;
  readonly address: string;
  readonly port: number;
  readonly datacenter: string;
  readonly build: string;
  readonly protocol: number;
  /** alive, leaving, left or failed. */
  readonly status: string;
  /** The round trip from the answering server; undefined where it is unknown. */
  readonly rttSeconds: number | undefined;
}

/** Codec of {@link AreaMember}s. */
export const areaMembersCodec: Codec<readonly AreaMember[]> = listCodec(
  messageCodec({
    id: text(1),
    name: text(2),
    address: text(3),
    port: count(4),
    datacenter: text(5),
    build: text(6),
    protocol: count(7),
    status: text(8),
    rttSeconds: maybeDecimal(9),
  }),
);
