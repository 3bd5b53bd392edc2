import type { RouterServer } from '@konsul/federation-router';
import { createConnectionPool, isRpcError } from '@konsul/rpc';
import { type Endpoint, formatEndpoint } from '@konsul/runtime/internal';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { agentTokenOf } from '../../../../config/own-tokens.js';
import { loadTrust } from '../../../../config/tls-material.js';
import type { ServerEndpoint } from '../../../../request/endpoint.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { REQUEST_METHOD } from '../../../../request/peer-calls.js';
import { type Codec, isMalformed } from '../../../../store/codec.js';
import { autoEncryptSign } from '../endpoints.js';
import type { SignedClientCertificate } from '../messages.js';
import { CERTIFICATE_PROTOCOL } from './certificate-handler.js';

const TIMEOUT_MS = 15_000;
/**
 * Advice for the operator. It points to the configuration file, not to a command, because most
 * commands would fail: until a server can validate tokens, the agent accepts only its recovery
 * token.
 */
const REMEDY =
  'This agent asks with acl.tokens.agent, or else acl.tokens.default: set it in its configuration file, ' +
  'then send it SIGHUP or restart it.';

/**
 * Asks the servers, one after the other, for the certificate of this client. If all fail, rejects
 * with the error of the last one.
 */
export function fetchCertificate(
  context: AgentContext,
  { requestPem, signal }: { readonly requestPem: string; readonly signal: AbortSignal },
  servers: readonly RouterServer[],
): Promise<SignedClientCertificate> {
  const { datacenter, nodeName: name } = context.config;
  const token = agentTokenOf(context.config);
  const options = { protocol: CERTIFICATE_PROTOCOL, token, servers, signal, causeOf };
  return callUnauthenticated(context, autoEncryptSign, { requestPem, name, datacenter }, options);
}

/** The way of a request that is sent without a certificate. */
export interface UnauthenticatedCallOptions {
  readonly protocol: string;
  readonly token: string;
  readonly servers: readonly RouterServer[];
  readonly signal: AbortSignal;
  readonly causeOf: (error: unknown, server: Endpoint) => string;
}

/** Asks the servers one after the other. If all fail, rejects with the cause of the last one. */
export async function callUnauthenticated<Request, Response>(
  { config, clock, rng, logger, metrics, nodeId }: AgentContext,
  asked: ServerEndpoint<Request, Response>,
  request: Request,
  options: UnauthenticatedCallOptions,
): Promise<Response> {
  const { datacenter, nodeName } = config;
  const { protocol, token, servers, signal } = options;
  const connections = createConnectionPool({
    identity: { datacenter, nodeName, nodeId },
    localHost: config.bindAddress,
    // Send no client certificate: ours may have expired or come from another authority.
    tls: loadTrust(config),
    callProtocol: protocol,
    areDialFaultsLogged: false,
    clock,
    rng,
    logger,
    metrics,
  });
  const envelope = requestEnvelopeCodec.encode({
    endpoint: asked.name,
    datacenter: '',
    token,
    consistency: 'default',
    minIndex: 0,
    waitMs: 0,
    maxStaleMs: 0,
    body: asked.request.encode(request),
  });
  let failure = new Error('there is no server to ask');
  try {
    for (const { endpoint } of servers) {
      const peer = { host: endpoint.host, port: endpoint.port, datacenter };
      try {
        const options = { timeoutMs: TIMEOUT_MS, signal };
        const bytes = await connections.call(peer, REQUEST_METHOD, envelope, options);
        return responseOf(bytes, asked.response);
      } catch (error) {
        failure = new Error(options.causeOf(error, endpoint), { cause: error });
      }
    }
    throw failure;
  } finally {
    await connections.close();
  }
}

function responseOf<Response>(bytes: Uint8Array, codec: Codec<Response>): Response {
  const answer = answerEnvelopeCodec.decode(bytes);
  const response = isMalformed(answer) ? answer : codec.decode(answer.body);
  if (isMalformed(response)) throw new Error(`malformed answer: ${response.reason}`);
  return response;
}

/** Converts an error into a text that tells the operator what to do. */
export function causeOf(error: unknown, server: Endpoint): string {
  if (!isRpcError(error)) return error instanceof Error ? error.message : String(error);
  if (error.remote?.code === 'DENIED') {
    return `${error.remote.message.replace(/\.$/, '')}. ${REMEDY}`;
  }
  if (error.remote !== undefined) return error.remote.message;
  const isClosed =
    error.refusalCode === 'UNKNOWN_PROTOCOL' ||
    /certificate required|handshake failure|closed by peer during hello/.test(error.detail);
  return isClosed
    ? `${formatEndpoint(server)} gives none, which it would with auto_encrypt { allow_tls = true }`
    : error.detail;
}
