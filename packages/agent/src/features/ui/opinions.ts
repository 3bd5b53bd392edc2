import { type NoRequest, noRequestCodec } from '../../kit/plain-codecs.js';
import { demandAll, openRule } from '../../request/access-rule.js';
import type { ServerEndpoint } from '../../request/endpoint.js';
import { listCodec, many, maybeDecimal, messageCodec, text } from '../../store/message.js';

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
  /** The name of the server that it takes for the leader; empty: it knows none. */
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
 * The opinion of the answering server. Servers ask each other without a token; no HTTP route leads
 * here, and gossip tells every member the same names.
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

/** The opinions of all servers, which the answering one collects. It needs no leader. */
export const uiOpinions: ServerEndpoint<NoRequest, readonly Opinion[]> = {
  name: 'Ui.Opinions',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: listCodec(opinionCodec),
  isLeaderOnly: false,
  isRepeatable: true,
};
