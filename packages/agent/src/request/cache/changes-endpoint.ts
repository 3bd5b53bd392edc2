import type { Rng } from '@konsul/runtime';
import {
  count,
  decimals,
  flag,
  many,
  maybe,
  maybeNested,
  messageCodec,
  nested,
  text,
} from '../../store/message.js';
import { openRule } from '../access-rule.js';
import type { ServerEndpoint } from '../endpoint.js';
import type { AnswerEnvelope } from '../envelope.js';
import { answerEnvelopeCodec } from '../envelope-codec.js';
import type { Lease } from './cache-validator.js';

/** The most answers that another datacenter may want in one call. */
export const WANTED_COUNT_MAX = 256;
/** The largest request, with its token, whose answer another datacenter may follow. */
export const FOLLOWED_REQUEST_BYTES_MAX = 2048;

export interface Replacement {
  readonly answerId: number;
  readonly answer: AnswerEnvelope;
}

export interface AnswerLease extends Lease {
  readonly answerId: number;
}

interface AnswerHits {
  readonly answerId: number;
  readonly hitCount: number;
}

/** How far an agent has followed the reports of one session. */
export interface SessionPosition {
  /** The random name under which the agent made its reads. */
  readonly subscriber: string;
  /** The session id that the server returned with the answers to the subscriber's reads. */
  readonly session: string;
  /** How many reports of this session the agent has received. The server may drop these. */
  readonly seenCount: number;
}

/** An agent's request to learn which of its cached answers have changed. */
export interface ChangesRequest extends SessionPosition {
  /** Whether the cached answers come from stale reads. If not, the call is a default read. */
  readonly isStale: boolean;
  /** Ids of answers that the agent has dropped from its cache. */
  readonly forgotten: readonly number[];
  /**
   * Ids of answers that callers are reading. A client agent gets their leases, and a server of
   * another datacenter gets replacements for those that have changed.
   */
  readonly wanted?: readonly number[];
  /** The uses of leased answers since the last call. */
  readonly hits?: readonly AnswerHits[];
  /** The agent's session for stale reads, to be confirmed, too. */
  readonly stalePosition?: SessionPosition | undefined;
}

/** The change reports of a session that the agent has not acknowledged yet. */
export interface Changes {
  /**
   * Whether this server knows the subscriber's session. If not, the agent must drop its cached
   * answers.
   */
  readonly isTracked: boolean;
  /** The total number of reports in the session so far, including those in this reply. */
  readonly reportCount: number;
  /**
   * Ids of the answers that have become `changed`. The next field lists those that have become
   * `outdated`; see `CacheStatus`.
   */
  readonly changed: readonly number[];
  readonly outdated: readonly number[];
  readonly replacements?: readonly Replacement[];
  readonly leases?: readonly AnswerLease[];
  /** True if this server has the session of `stalePosition`, and no report beyond that position. */
  readonly isStaleConfirmed?: boolean;
}

/**
 * Tells an agent which of its cached answers have changed. If the request has an index, it waits
 * for a change like a blocking query. It needs no token, because it reveals only ids that the
 * caller chose, for reads that the caller was allowed to make. A replacement is judged by the token
 * of its read, and needs both random names and the route of that read.
 */
export const answerChanges: ServerEndpoint<ChangesRequest, Changes> = {
  name: 'Internal.AnswerChanges',
  isUrgent: true,
  kind: 'server',
  rule: openRule,
  request: messageCodec<ChangesRequest>({
    subscriber: text(1),
    session: text(2),
    isStale: flag(3),
    seenCount: count(4),
    forgotten: decimals(5),
    wanted: maybe(decimals(6)),
    hits: maybe(many(7, messageCodec<AnswerHits>({ answerId: count(1), hitCount: count(2) }))),
    stalePosition: maybeNested(
      8,
      messageCodec<SessionPosition>({ subscriber: text(1), session: text(2), seenCount: count(4) }),
    ),
  }),
  response: messageCodec<Changes>({
    isTracked: flag(1),
    reportCount: count(2),
    changed: decimals(3),
    outdated: decimals(4),
    replacements: maybe(
      many(
        5,
        messageCodec<Replacement>({ answerId: count(1), answer: nested(2, answerEnvelopeCodec) }),
      ),
    ),
    leases: maybe(
      many(
        6,
        messageCodec<AnswerLease>({
          answerId: count(1),
          leaseMs: count(2),
          lastContactMs: count(3),
          isLeaderKnown: flag(4),
        }),
      ),
    ),
    isStaleConfirmed: maybe(flag(7)),
  }),
  isLeaderOnly: true,
  freshness: ({ isStale }) => ({ consistency: isStale ? 'stale' : 'default', maxStaleMs: 0 }),
  isRepeatable: true,
};

/** A name for a subscriber or a session: 128 random bits as text. */
export function randomName(rng: Rng): string {
  return Array.from({ length: 4 }, () => rng.uint32().toString(36)).join('-');
}
