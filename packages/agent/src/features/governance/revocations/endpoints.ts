import { demandAll } from '../../../kit/access-rules.js';
import { textsCodec } from '../../../kit/plain-codecs.js';
import type { ServerEndpoint } from '../../../request/endpoint.js';
import { type RevocationCall, revocationCallCodec } from './messages.js';

/**
 * Makes the primary apply the revocations among the writes that only the calling datacenter holds.
 * Answers with the keys of the items that it has changed.
 */
export const federationRevoke: ServerEndpoint<RevocationCall, readonly string[]> = {
  name: 'Federation.Revoke',
  kind: 'server',
  // No token is needed, since the caller's tokens may be unknown here. The seals prove membership,
  // and the primary itself decides what to write, which never grants a right.
  rule: demandAll(() => []),
  request: revocationCallCodec,
  response: textsCodec,
  isLeaderOnly: true,
  isRepeatable: true,
};
