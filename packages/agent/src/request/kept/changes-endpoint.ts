import { count, decimals, flag, messageCodec, text } from '../../store/message.js';
import { openRule } from '../access-rule.js';
import type { ServerEndpoint } from '../endpoint.js';

/** An agent's question which of its kept answers have changed. */
export interface ChangesRequest {
  /** The random name under which the agent made its reads. */
  readonly subscriber: string;
  /** The session that the answers to these reads named. */
  readonly session: string;
  /** Whether the answers are those of stale reads. Otherwise only the leader may reply. */
  readonly isStale: boolean;
  /** How many reports of this session the agent has received. The server may drop these. */
  readonly seenCount: number;
  /** Ids of answers that the agent no longer keeps. */
  readonly forgotten: readonly number[];
}

/** The reports of a session that the agent has not confirmed yet. */
export interface Changes {
  /** False: this server does not know the subscriber's session, so the agent must drop its kept answers. */
  readonly isTracked: boolean;
  /** How many reports the session has had, these included. */
  readonly reportCount: number;
  /** Ids of answers by their new standing. */
  readonly changed: readonly number[];
  readonly outdated: readonly number[];
}

/**
 * Tells an agent which of its kept answers have changed. With an index it waits for a change, like
 * a blocking query. It needs no token: it reveals only ids that the caller chose, for reads that the
 * caller was allowed to make.
 */
export const answerChanges: ServerEndpoint<ChangesRequest, Changes> = {
  name: 'Internal.AnswerChanges',
  kind: 'server',
  rule: openRule,
  request: messageCodec<ChangesRequest>({
    subscriber: text(1),
    session: text(2),
    isStale: flag(3),
    seenCount: count(4),
    forgotten: decimals(5),
  }),
  response: messageCodec<Changes>({
    isTracked: flag(1),
    reportCount: count(2),
    changed: decimals(3),
    outdated: decimals(4),
  }),
  isLeaderOnly: true,
  freshness: ({ isStale }) => ({ consistency: isStale ? 'stale' : 'default', maxStaleMs: 0 }),
  isRepeatable: true,
};
