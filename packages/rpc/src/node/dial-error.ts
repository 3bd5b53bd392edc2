import {
  dialReason,
  type Endpoint,
  errorCodesOf,
  formatEndpoint,
  isError,
  systemReason,
} from '@konsul/runtime/internal';
import { isRpcError, RpcError, type RpcErrorCode, type RpcErrorOptions } from '../errors.js';
import { type DialFault, withFault } from './dial-fault.js';

/** The step in which a dial failed. */
export type DialPhase = 'connect' | 'tls' | 'hello';

/**
 * Builds the error of a failed dial, worded as in Consul. The message normally has the peer's
 * address. It has the peer's name instead if the peer is reached over a connection that the peer
 * opened, because the address then means nothing to operators.
 */
export function dialError(to: Endpoint, phase: DialPhase, cause: unknown): RpcError {
  if (phase === 'connect')
    return failed(to, 'DIAL_FAILED', { reason: dialReason(to, cause), cause });
  const reason = `${phase}: ${systemReason(cause)}`;
  return failed(to, 'HANDSHAKE_FAILED', { reason, dialPhase: phase, cause });
}

/** Builds the error of a dial whose hello the peer has refused. */
export function helloRefused(to: Endpoint, reason: string, refusalCode: string): RpcError {
  return failed(to, 'HANDSHAKE_FAILED', {
    reason: `hello: ${reason}`,
    dialPhase: 'hello',
    cause: new Error(reason),
    refusalCode,
  });
}

/** The error of a dial that took too long. */
export function dialTimeout(to: Endpoint): RpcError {
  const reason =
    to.name === undefined
      ? `dial tcp ${formatEndpoint(to)}: i/o timeout`
      : 'no answer on the connection that it has opened';
  return failed(to, 'DIAL_TIMEOUT', { reason });
}

/**
 * The TLS alerts that gateways send, and their meanings. A gateway has no certificate, so an alert
 * is its only way to say why it refuses a connection.
 */
const GATEWAY_ALERTS: readonly (readonly [alert: RegExp, code: string, reason: string])[] = [
  [/UNRECOGNIZED_NAME/, 'GATEWAY_UNKNOWN_SERVER', 'the gateway knows no such server'],
  [/ACCESS_DENIED/, 'GATEWAY_NO_SERVERS', 'the gateway knows no server with wan_gateway'],
  [/INTERNAL_ERROR/, 'GATEWAY_SERVER_DOWN', 'the gateway cannot connect to the server'],
];

/**
 * Translates the TLS alert by which a gateway refused a dial into an error. Returns undefined if
 * `cause` is not an alert that gateways send.
 */
export function gatewayRefusal(to: Endpoint, cause: Error): RpcError | undefined {
  const [, refusalCode, reason] =
    GATEWAY_ALERTS.find(([alert]) => 'code' in cause && alert.test(String(cause.code))) ?? [];
  if (refusalCode === undefined) return undefined;
  return failed(to, 'DIAL_FAILED', { reason: `${reason} (${refusalCode})`, refusalCode });
}

/** Translates the TLS alert of a port that has too many handshakes; undefined for other errors. */
export function busyRefusal(to: Endpoint, cause: Error): RpcError | undefined {
  if (!('code' in cause && /USER_CANCELL?ED/.test(String(cause.code)))) return undefined;
  const reason = 'the server is busy with the handshakes of other callers';
  return failed(to, 'DIAL_FAILED', { reason, refusalCode: 'BUSY' });
}

/**
 * Rewords the error of a dial through a gateway, so that it names both the peer and the gateway.
 * Errors other than RpcError are returned unchanged.
 */
export function gatewayFailure(name: string, gateway: Endpoint, error: unknown): unknown {
  if (!isRpcError(error)) return error;
  const { code, refusalCode, cause } = error;
  const address = formatEndpoint(gateway);
  const reason = error.detail.replace(`failed to connect to "${address}": `, '');
  const text = `failed to connect to "${name}" through the gateway ${address}: ${reason}`;
  const failure = new RpcError(code, text, {
    // Do not expose the system's error code as the direct cause: callers would conclude from a
    // gateway's ECONNREFUSED that the peer itself is dead.
    cause: code === 'HANDSHAKE_FAILED' ? cause : error,
    ...(refusalCode === undefined ? {} : { refusalCode }),
  });
  const fault = refusalCode === undefined ? gatewayFaultOf(error) : undefined;
  return fault === undefined ? failure : withFault(failure, fault);
}

/** Undefined if the gateway has passed the connection on, so that the failure is the peer's. */
function gatewayFaultOf(error: RpcError): DialFault | undefined {
  const codes = errorCodesOf(error);
  const isAmong = (...wanted: readonly string[]): boolean =>
    wanted.some((one) => codes.includes(one));
  if (isAmong('DIAL_FAILED', 'DIAL_TIMEOUT', 'CLOSED_BEFORE_HELLO')) return 'GATEWAY_DOWN';
  const isPlain = isAmong('ERR_SSL_WRONG_VERSION_NUMBER', 'ERR_SSL_PACKET_LENGTH_TOO_LONG');
  return isPlain ? 'NOT_A_GATEWAY' : undefined;
}

/** Whether a dial failed because the peer's certificate is valid, but names another server. */
export function isOthersCertificate(error: unknown): boolean {
  const cause: unknown = isError(error) ? error.cause : undefined;
  return isError(cause) && 'code' in cause && cause.code === 'ERR_TLS_CERT_ALTNAME_INVALID';
}

interface Failure extends RpcErrorOptions {
  readonly reason: string;
}

function failed(to: Endpoint, code: RpcErrorCode, failure: Failure): RpcError {
  const { reason, ...options } = failure;
  const whom = to.name ?? formatEndpoint(to);
  return new RpcError(code, `failed to connect to "${whom}": ${reason}`, options);
}
