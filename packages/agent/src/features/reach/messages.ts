import type { WayFailure, WayFailureType } from '../../request/way-failure.js';
import type { Codec } from '../../store/codec.js';
import {
  count,
  decimal,
  listCodec,
  many,
  mappedCodec,
  maybeDecimal,
  messageCodec,
  text,
  texts,
} from '../../store/message.js';

/** A datacenter and the route to it, as a server of another datacenter sees them. */
export interface ReachedDatacenter {
  readonly datacenter: string;
  /** The datacenters that calls go through, with the reached one last. Empty: it is not reached now. */
  readonly route: readonly string[];
  /** Estimated round trip in milliseconds; 0 if the datacenter is not reached. */
  readonly rttMs: number;
  /** The time since the first datacenter of the route last answered; without a route, this one. */
  readonly silenceMs?: number | undefined;
  /** Why servers of the datacenter cannot be called directly. */
  readonly failures: readonly WayFailure[];
}

interface WrittenFailure {
  readonly type: string;
  readonly datacenter: string;
  readonly server: string;
  readonly sinceMs: number;
  readonly reason: string;
}

const failureCodec: Codec<WayFailure> = mappedCodec<WayFailure, WrittenFailure>(
  messageCodec({
    type: text(1),
    datacenter: text(2),
    server: text(3),
    sinceMs: count(4),
    reason: text(5),
  }),
  {
    toInner: ({ server = '', sinceMs = 0, ...failure }) => ({ ...failure, server, sinceMs }),
    toOuter: ({ type, server, sinceMs, ...failure }) => ({
      ...failure,
      // A later release may send further types.
      type: type as WayFailureType,
      ...(server === '' ? {} : { server }),
      ...(sinceMs === 0 ? {} : { sinceMs }),
    }),
  },
);

/** Codec of {@link ReachedDatacenter}s. */
export const reachedDatacentersCodec: Codec<readonly ReachedDatacenter[]> = listCodec(
  messageCodec<ReachedDatacenter>({
    datacenter: text(1),
    route: texts(2),
    rttMs: decimal(3),
    failures: many(4, failureCodec),
    silenceMs: maybeDecimal(15),
  }),
);
