import { type Endpoint, formatEndpoint } from '@konsul/runtime/internal';

/** Error codes of Node's sockets. */
export type NetworkErrorCode =
  | 'ECONNREFUSED'
  | 'ECONNRESET'
  | 'ETIMEDOUT'
  | 'EADDRINUSE'
  | 'ECONNABORTED'
  | 'ENOBUFS'
  | 'ENOTFOUND';

/** An error like those of the machine's sockets. Recognise it by its code. */
export function networkError(code: NetworkErrorCode, message: string): Error {
  return Object.assign(new Error(message), { code });
}

export function addressInUse(host: string, port: number): Error {
  return networkError('EADDRINUSE', `listen EADDRINUSE: ${formatEndpoint({ host, port })}`);
}

export function connectionRefused(to: Endpoint): Error {
  return networkError('ECONNREFUSED', `connect ECONNREFUSED ${formatEndpoint(to)}`);
}

export function dialTimedOut(to: Endpoint): Error {
  return networkError('ETIMEDOUT', `dial tcp ${formatEndpoint(to)}: i/o timeout`);
}

export function nameNotFound(host: string): Error {
  return networkError('ENOTFOUND', `getaddrinfo ENOTFOUND ${host}`);
}

export function transportClosed(): Error {
  return networkError('ECONNABORTED', 'transport is closed');
}
