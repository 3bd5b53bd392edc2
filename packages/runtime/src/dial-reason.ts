import { type Endpoint, formatEndpoint } from './core/endpoint.js';
import { isError } from './core/is-error.js';

/**
 * The messages that Go programs print for failed system calls. Consul and its tools print the same
 * ones.
 */
const REASONS: Readonly<Record<string, string>> = {
  EACCES: 'connect: permission denied',
  EADDRNOTAVAIL: 'connect: cannot assign requested address',
  ECONNREFUSED: 'connect: connection refused',
  ECONNRESET: 'read: connection reset by peer',
  EHOSTUNREACH: 'connect: no route to host',
  // This code is only possible for a Unix socket.
  ENOENT: 'connect: no such file or directory',
  ENETUNREACH: 'connect: network is unreachable',
  EPIPE: 'write: broken pipe',
  ETIMEDOUT: 'i/o timeout',
};

/**
 * The reason for a failed system call in the words of Go programs. For an error code that `REASONS`
 * lacks, returns the TLS alert or the error's own message.
 */
export function systemReason(cause: unknown): string {
  const text = isError(cause) ? (alertOf(cause) ?? cause.message) : String(cause);
  return REASONS[systemCode(cause)] ?? text;
}

/**
 * The error text for a connection that could not be opened, for example `dial tcp 10.1.2.3:8300:
 * connect: connection refused`.
 */
export function dialReason(to: Endpoint, cause: unknown): string {
  const code = systemCode(cause);
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') {
    return `dial tcp: lookup ${to.host}: no such host`;
  }
  return `dial tcp ${formatEndpoint(to)}: ${systemReason(cause)}`;
}

/**
 * The text of a TLS alert that the peer sent, without the source file and line that OpenSSL adds.
 */
function alertOf(cause: Error): string | undefined {
  if (!systemCode(cause).startsWith('ERR_SSL_') || !('reason' in cause)) return undefined;
  return typeof cause.reason === 'string' ? cause.reason : undefined;
}

function systemCode(cause: unknown): string {
  return isError(cause) && 'code' in cause ? String(cause.code) : '';
}
