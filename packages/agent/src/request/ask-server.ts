import type { ConnectionPool, Peer } from '@konsul/rpc';
import { isMalformed } from '../store/codec.js';
import type { ServerEndpoint } from './endpoint.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from './envelope-codec.js';
import { REQUEST_METHOD } from './forwarder.js';

/**
 * Sends a request to one specific server. The endpoint must be one that any server answers, without
 * a leader. Rejects if no answer arrives or the answer cannot be decoded.
 */
export async function askServer<Request, Response>(
  connections: ConnectionPool,
  peer: Peer,
  endpoint: ServerEndpoint<Request, Response>,
  options: { readonly request: Request; readonly deadlineMs: number; readonly token?: string },
): Promise<Response> {
  const { request, deadlineMs, token = '' } = options;
  const question = requestEnvelopeCodec.encode({
    endpoint: endpoint.name,
    datacenter: '',
    token,
    consistency: 'stale',
    minIndex: 0,
    waitMs: 0,
    maxStaleMs: 0,
    body: endpoint.request.encode(request),
  });
  const bytes = await connections.call(peer, REQUEST_METHOD, question, { deadlineMs });
  const envelope = answerEnvelopeCodec.decode(bytes);
  const answer = isMalformed(envelope) ? envelope : endpoint.response.decode(envelope.body);
  if (isMalformed(answer)) throw new RangeError(answer.reason);
  return answer;
}
