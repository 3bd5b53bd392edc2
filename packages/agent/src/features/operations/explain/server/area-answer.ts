import type { PeerIdentity } from '@konsul/rpc';
import type { LinkFailure } from '../findings.js';

/** The server that has answered at an address, or the reason why none has. */
export type AddressAnswer = Pick<PeerIdentity, 'nodeName' | 'datacenter'> | LinkFailure;

/**
 * Revises the failed join of an area by what answers at its address. The error alone fits several
 * causes: a server of any other datacenter lacks the area, and any other program fails a handshake.
 */
export function withAnswer(failure: LinkFailure, peer: string, answer: AddressAnswer): LinkFailure {
  if ('cause' in answer) {
    return failure.isUnanswered && answer.isUnanswered
      ? { cause: 'handshake-unanswered', detail: failure.detail }
      : failure;
  }
  const seen = `the server ${answer.nodeName} answers there, and names its datacenter "${answer.datacenter}"`;
  return answer.datacenter === peer
    ? { ...failure, detail: `${failure.detail}; ${seen}` }
    : { cause: 'peer-differs', detail: `${seen}; the area names "${peer}"` };
}
