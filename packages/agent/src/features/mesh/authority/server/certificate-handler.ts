import {
  type AcceptedConnection,
  createRpcServer,
  type PortListener,
  type RpcHandler,
} from '@konsul/rpc';
import type { AgentContext } from '../../../../cluster/agent-context.js';
import type { AgentConfig } from '../../../../config/agent-config.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { REQUEST_METHOD } from '../../../../request/peer-calls.js';
import { toMethodError } from '../../../../request/remote-failure.js';
import { RequestError } from '../../../../request/request-error.js';
import type { RequestPath } from '../../../../request/request-path.js';
import { isMalformed } from '../../../../store/codec.js';
import { autoEncryptSign } from '../endpoints.js';

/**
 * The name of the protocol by which agents ask for a certificate. The agents may not have one yet.
 */
export const CERTIFICATE_PROTOCOL = 'certificate';

/** A protocol of the server port that needs no certificate, and the one endpoint that it serves. */
export interface UnauthenticatedService {
  readonly protocol: string;
  readonly endpoint: string;
}

export const AUTO_ENCRYPT: UnauthenticatedService = {
  protocol: CERTIFICATE_PROTOCOL,
  endpoint: autoEncryptSign.name,
};

/** The size limit of a request; far more than a certificate request needs. */
const REQUEST_BYTES_MAX = 65_536;
/** The time limit for the client to send its request. The same limit then applies to the answer. */
const TIMEOUT_MS = 10_000;

/**
 * Gives certificates to client agents that have none yet. Any client may connect and ask for a
 * certificate, once on each connection. Every other request is refused.
 */
export function serveUnauthenticated(
  { protocol, endpoint }: UnauthenticatedService,
  listener: PortListener,
  requests: Pick<RequestPath, 'answerEnvelope'>,
  context: Pick<AgentContext, 'config' | 'clock' | 'logger'>,
): void {
  const route = { protocol, strangerObjection: () => undefined, hidesUnprovenDatacenter: false };
  listener.handle(route, (connection) => serveOnce(connection, endpoint, requests, context));
}

function serveOnce(
  connection: AcceptedConnection,
  endpoint: string,
  requests: Pick<RequestPath, 'answerEnvelope'>,
  { config, clock, logger }: Parameters<typeof serveUnauthenticated>[3],
): void {
  const close = (): void => {
    cancel();
    void server.close({ drainTimeoutMs: TIMEOUT_MS });
  };
  const answer: RpcHandler = async (caller, body) => {
    // Close the connection once this call is answered, so that it accepts no second call.
    clock.defer(close);
    const refusal = [config.datacenter, ''].includes(caller.peer.datacenter)
      ? unauthenticatedRefusal(caller.method, body, config, endpoint)
      : 'an agent of another datacenter gets no certificate here; ask a server of its own datacenter';
    if (refusal !== undefined) throw toMethodError(new RequestError('DENIED', refusal));
    try {
      return answerEnvelopeCodec.encode(await requests.answerEnvelope(body, caller));
    } catch (error) {
      throw toMethodError(error);
    }
  };
  // Pass no metrics. They are meant to describe all connections of a server, and this RPC server
  // handles just one.
  const server = createRpcServer({
    methods: new AnyMethod(answer),
    callCountMax: 1,
    requestBytesMax: REQUEST_BYTES_MAX,
    frameBytesMax: REQUEST_BYTES_MAX,
    clock,
    logger,
  });
  const cancel = clock.schedule(clock.nowMs() + TIMEOUT_MS, close);
  server.accept(connection);
}

/**
 * A method table that returns the same handler for every name, so that a request for a wrong method
 * gets an error with a reason before the connection closes.
 */
class AnyMethod extends Map<string, RpcHandler> {
  readonly #handler: RpcHandler;

  constructor(handler: RpcHandler) {
    super();
    this.#handler = handler;
  }

  override get(): RpcHandler {
    return this.#handler;
  }
}

/**
 * Returns the reason to refuse a request from an agent without a certificate, or undefined if the
 * request is allowed. It may name no other datacenter, or the answer would show whether that is a tenant.
 */
export function unauthenticatedRefusal(
  method: string,
  body: Uint8Array,
  { datacenter }: Pick<AgentConfig, 'datacenter'>,
  endpoint: string = autoEncryptSign.name,
): string | undefined {
  const envelope = requestEnvelopeCodec.decode(body);
  const isAsking =
    method === REQUEST_METHOD &&
    !isMalformed(envelope) &&
    envelope.endpoint === endpoint &&
    (envelope.route ?? []).length === 0 &&
    ['', datacenter].includes(envelope.datacenter);
  return isAsking ? undefined : 'a caller without a certificate may only request a certificate';
}
