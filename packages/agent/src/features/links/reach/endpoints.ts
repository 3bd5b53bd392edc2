import { demandAll } from '../../../kit/access-rules.js';
import { type NoRequest, noRequestCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { type ReachedDatacenter, reachedDatacentersCodec } from './messages.js';

/** The other datacenters that the answering server knows, and how it reaches them. */
export const reachList: ServerEndpoint<NoRequest, readonly ReachedDatacenter[]> = {
  name: 'Reach.List',
  kind: 'server',
  rule: demandAll(() => [{ resource: 'operator', name: '', access: 'read' }]),
  request: noRequestCodec,
  response: reachedDatacentersCodec,
  isLeaderOnly: false,
  isRepeatable: true,
};
