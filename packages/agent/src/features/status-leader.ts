import { type NoRequest, noRequestCodec, textCodec } from '../kit/plain-codecs.js';
import { openRule } from '../request/access-rule.js';
import type { ServerEndpoint } from '../request/endpoint.js';

/** The server address of the leader; empty if none is known. */
export const statusLeader: ServerEndpoint<NoRequest, string> = {
  name: 'Status.Leader',
  isUrgent: true,
  kind: 'server',
  rule: openRule,
  request: noRequestCodec,
  response: textCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};
