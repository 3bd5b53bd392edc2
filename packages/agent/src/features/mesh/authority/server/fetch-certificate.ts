import type { RouterServer } from '@konsul/federation-router';
import { createConnectionPool, isRpcError } from '@konsul/rpc';
import { type Endpoint, formatEndpoint } from '@konsul/runtime';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import { agentTokenOf } from '../../../../config/own-tokens.js';
import { loadTrust } from '../../../../config/tls-material.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { REQUEST_METHOD } from '../../../../request/forwarder.js';
import { isMalformed } from '../../../../store/codec.js';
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
export async function fetchCertificate(
  { config, clock, rng, logger, metrics, nodeId }: AgentContext,
  { requestPem, signal }: { readonly requestPem: string; readonly signal: AbortSignal },
  servers: readonly RouterServer[],
): Promise<SignedClientCertificate> {
  const { datacenter, nodeName } = config;
  const connections = createConnectionPool({
    identity: { datacenter, nodeName, nodeId },
    localHost: config.bindAddress,
    // Send no client certificate: ours may have expired or come from another authority.
    tls: loadTrust(config),
    callProtocol: CERTIFICATE_PROTOCOL,
    areDialFaultsLogged: false,
    clock,
    rng,
    logger,
    metrics,
  });
  const envelope = requestEnvelopeCodec.encode({
    endpoint: autoEncryptSign.name,
    datacenter: '',
    token: agentTokenOf(config),
    consistency: 'default',
    minIndex: 0,
    waitMs: 0,
    maxStaleMs: 0,
    body: autoEncryptSign.request.encode({ requestPem, name: nodeName, datacenter }),
  });
  let failure = new Error('there is no server to ask');
  try {
    for (const { endpoint } of servers) {
      const peer = { host: endpoint.host, port: endpoint.port, datacenter };
      try {
        const options = { deadlineMs: TIMEOUT_MS, signal };
        return certificateOf(await connections.call(peer, REQUEST_METHOD, envelope, options));
      } catch (error) {
        failure = new Error(causeOf(error, endpoint), { cause: error });
      }
    }
    throw failure;
  } finally {
    await connections.close();
  }
}

function certificateOf(bytes: Uint8Array): SignedClientCertificate {
  const answer = answerEnvelopeCodec.decode(bytes);
  const certificate = isMalformed(answer) ? answer : autoEncryptSign.response.decode(answer.body);
  if (isMalformed(certificate)) throw new Error(`malformed answer: ${certificate.reason}`);
  return certificate;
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
