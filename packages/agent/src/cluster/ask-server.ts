import type { ConnectionPool, Peer } from '@konsul/rpc';
import { labelBody, wantsLabels } from '@konsul/runtime/internal';
import type { ServerEndpoint } from '../request/endpoint.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../request/envelope-codec.js';
import { REQUEST_METHOD } from '../request/peer-calls.js';
import { isMalformed } from '../store/codec.js';

interface Question<Request> {
  readonly request: Request;
  readonly timeoutMs: number;
  readonly token?: string;
}

/**
 * Sends a request to one specific server. The endpoint must be one that any server answers, without
 * a leader. Rejects if no answer arrives or the answer cannot be decoded.
 */
export async function askServer<Request, Response>(
  connections: ConnectionPool,
  peer: Peer,
  endpoint: ServerEndpoint<Request, Response>,
  options: Question<Request>,
): Promise<Response> {
  const { request, timeoutMs, token = '' } = options;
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
  if (wantsLabels()) {
    const isPing = endpoint.name === 'Status.Ping';
    labelBody(question, { text: endpoint.name, kind: isPing ? 'heartbeat' : undefined });
  }
  const bytes = await connections.call(peer, REQUEST_METHOD, question, {
    timeoutMs,
    isUnordered: true,
  });
  const envelope = answerEnvelopeCodec.decode(bytes);
  if (isMalformed(envelope)) throw new RangeError(envelope.reason);
  const answer = endpoint.response.decode(envelope.body);
  if (isMalformed(answer)) throw new RangeError(answer.reason);
  return answer;
}
