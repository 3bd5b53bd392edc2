import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import { openRule } from '../../../request/access-rule.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { count, flag, maybeDecimal, messageCodec, text } from '../../../store/message.js';
import type { FederationReport } from './messages.js';

/** How much of the primary datacenter's access control has arrived here. Any caller may read it. */
export interface AclReplication
  extends Pick<
    FederationReport,
    'datacenter' | 'primary' | 'lagSeconds' | 'proofAgeSeconds' | 'lastError'
  > {
  /**
   * This datacenter holds everything that the primary wrote up to this index of the primary's log.
   */
  readonly heldIndex: number;
  /**
   * Whether access control is on in the answering datacenter, so that it can judge callers from
   * other datacenters.
   */
  readonly isGuarded: boolean;
}

/** The header with `heldIndex`. Consul's fields for that index are 0 at the primary. */
export const HELD_INDEX_HEADER = 'X-Konsul-Held-Index';

/** Answers with {@link AclReplication}. */
export const aclReplication: ServerEndpoint<NoRequest, AclReplication> = {
  name: 'ACL.ReplicationStatus',
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: messageCodec<AclReplication>({
    datacenter: text(1),
    primary: text(2),
    lagSeconds: maybeDecimal(3),
    proofAgeSeconds: maybeDecimal(4),
    lastError: text(5),
    heldIndex: count(6),
    isGuarded: flag(7),
  }),
  isLeaderOnly: true,
  isRepeatable: true,
};
