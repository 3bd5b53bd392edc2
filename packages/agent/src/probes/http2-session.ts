import { type ClientHttp2Session, connect } from 'node:http2';
import { type Endpoint, formatEndpoint, lookUpHost } from '@konsul/runtime/internal';
import type { ResolveTarget } from './probe.js';
import { type ProbeTls, tlsOptionsOf } from './probe-tls.js';

/**
 * Opens an HTTP/2 session for one probe and always closes it afterwards.
 *
 * @param tls - undefined: without encryption.
 */
export async function withHttp2Session<Result>(
  {
    target,
    tls,
    signal,
    resolve,
  }: {
    readonly target: Endpoint;
    readonly tls: ProbeTls | undefined;
    readonly signal: AbortSignal;
    readonly resolve?: ResolveTarget | undefined;
  },
  look: (session: ClientHttp2Session) => Promise<Result>,
): Promise<Result> {
  const host = resolve ? await resolve(target) : target.host;
  const address = formatEndpoint({ host, port: target.port });
  const secured = tls && (await tlsOptionsOf(tls, target.host));
  signal.throwIfAborted();
  // Disable server push: no code listens to pushed streams, so an error on one would crash the
  // agent.
  // The socket gets the signal, since a destroyed session leaves its attempt to connect running.
  const options = { settings: { enablePush: false }, signal, lookup: lookUpHost, ...secured };
  const session = connect(`${tls === undefined ? 'http' : 'https'}://${address}`, options);
  const failed = new Promise<never>((_, reject) => {
    session.on('error', (cause: Error) =>
      reject(new Error(`${address}: ${cause.message}`, { cause })),
    );
    session.once('close', () => reject(closedError(address)));
  });
  // Prevent an unhandled rejection: closing the session always rejects `failed`, even after the
  // probe has ended.
  failed.catch(() => undefined);
  const abort = (): void => session.destroy(new Error('aborted'));
  signal.addEventListener('abort', abort);
  try {
    return await Promise.race([failed, look(session)]);
  } finally {
    signal.removeEventListener('abort', abort);
    session.destroy();
  }
}

/** The error for a connection that has ended without an answer. Its code is that of Node's HTTP client. */
export function closedError(address: string): Error {
  return Object.assign(new Error(`${address}: connection closed`), { code: 'ECONNRESET' });
}
