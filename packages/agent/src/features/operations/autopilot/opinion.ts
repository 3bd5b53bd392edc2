import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import { openRule } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { many, maybeDecimal, messageCodec, text } from '../../../store/message.js';

/** The timeout for {@link statusOpinion}. It is longer than that of the pings behind the answer. */
export const OPINION_TIMEOUT_MS = 2000;

/** A server of the same datacenter, as another server sees it. */
export interface SeenServer {
  readonly name: string;
  /** Its status in the observer's gossip pool. */
  readonly gossip: string;
  /** The time that a call to its server port took; undefined: the call failed. */
  readonly callMs: number | undefined;
  /** The address of its server port and the reason, if the call failed; otherwise empty. */
  readonly failure: string;
}

/** One server's view of the others. Servers disagree if only some links between them are cut. */
export interface Opinion {
  readonly observer: string;
  /** Why the observer could not be asked; empty: it answered. */
  readonly error: string;
  /**
   * The name of the server that the observer believes to be the leader. Empty if it knows of no
   * leader.
   */
  readonly leader: string;
  readonly others: readonly SeenServer[];
}

const opinionCodec = messageCodec<Opinion>({
  observer: text(1),
  error: text(2),
  leader: text(3),
  others: many(
    4,
    messageCodec<SeenServer>({
      name: text(1),
      gossip: text(2),
      callMs: maybeDecimal(3),
      failure: text(4),
    }),
  ),
});

/**
 * Returns the answering server's view of the other servers. It needs no token, because no HTTP
 * route exposes it, and every member learns the same names from gossip anyway.
 */
export const statusOpinion: ServerEndpoint<NoRequest, Opinion> = {
  name: 'Status.Opinion',
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: opinionCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};
