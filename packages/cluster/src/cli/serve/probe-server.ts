import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { type Endpoint, type Logger, systemReason } from '@konsul/runtime/internal';
import { CommandError } from '../context.js';

const CONNECTION_COUNT_MAX = 256;
const IDLE_MS = 10_000;

/**
 * Answers the path of each check with 200 or 503. Anybody may ask, so no answer gives a reason.
 *
 * @returns a function that stops the server.
 */
export async function serveProbes(
  { host, port }: Endpoint,
  checks: Readonly<Record<string, () => Promise<boolean>>>,
  logger: Logger,
): Promise<() => void> {
  const byPath = new Map(Object.entries(checks));
  const server = createServer(async ({ url = '' }, response) => {
    const isMet = await byPath
      .get(url.replace(/\/?(\?.*)?$/, ''))?.()
      .catch(() => false);
    response.setHeader('content-type', 'text/plain');
    if (isMet === undefined)
      response.writeHead(404).end(`ask ${[...byPath.keys()].join(' or ')}\n`);
    else response.writeHead(isMet ? 200 : 503).end(isMet ? 'yes\n' : 'no\n');
  });
  server.maxConnections = CONNECTION_COUNT_MAX;
  server.setTimeout(IDLE_MS);
  await once(server.listen(port, host || undefined), 'listening').catch((error: unknown) => {
    throw new CommandError(`-probe cannot listen on port ${port}: ${systemReason(error)}`);
  });
  server.on('error', (error) => logger.warn('the probe cannot accept a connection', { error }));
  logger.info('the probe listens', { port: (server.address() as AddressInfo).port });
  return () => server.close().closeAllConnections();
}
