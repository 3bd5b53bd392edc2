// The system's resolver never answers here, as if other names had taken all its threads.
import dns from 'node:dns';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { createTcpTransport, silentLogger } from '@konsul/runtime';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createMachineTrust } from '../src/outgoing/machine-trust.js';
import { findOutgoingRoute } from '../src/outgoing/outgoing-route.js';
import { createNetworkProbe } from '../src/probes/network-probe.js';
import { openTcpLink } from '../src/telemetry/relay/receiver-link.js';

const host = 'localhost';
const context = { outputBytesMax: 100, trust: createMachineTrust({}, silentLogger) };

function stallResolver(): void {
  const answers: ((error: Error) => void)[] = [];
  const stalled = (...call: unknown[]): void => void answers.push(call.at(-1) as never);
  const spy = vi.spyOn(dns, 'lookup').mockImplementation(stalled);
  onTestFinished(() => {
    spy.mockRestore();
    for (const answer of answers) answer(new Error('the test has ended'));
  });
}

/** Each dials a port of `localhost`. */
const DIALS: Record<string, (port: number) => unknown> = {
  'an HTTP check': (port) => probe({ http: `http://${host}:${port}` }),
  'an HTTPS check': (port) => probe({ http: `https://${host}:${port}` }),
  'a TCP check': (port) => probe({ tcp: `${host}:${port}` }),
  'a TLS check': (port) => probe({ tcp: `${host}:${port}`, tcpUseTls: true }),
  'a gRPC check': (port) => probe({ grpc: `${host}:${port}` }),
  'a link for metrics': (port) => openTcpLink({ host, port }, () => undefined),
  'a stream of gossip': (port) =>
    createTcpTransport({ host: '127.0.0.1', port: 0 }).connect(
      { host, port },
      { timeoutMs: 60_000 },
    ),
  async 'a request to another program'(port) {
    const options = { env: {}, tls: {}, proxyTls: () => ({}) };
    const route = await findOutgoingRoute(new URL(`http://${host}:${port}`), options);
    await once(route.begin({}).end(), 'response');
  },
};

function probe(check: Parameters<typeof createNetworkProbe>[0]): unknown {
  return createNetworkProbe(check, context)?.(new AbortController().signal);
}

test.each(Object.entries(DIALS))('%s reaches localhost', async (_, dial) => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  stallResolver();
  Promise.resolve(dial((server.address() as AddressInfo).port)).catch(() => undefined);
  const [socket] = await once(server, 'connection');
  expect(socket.remoteAddress).toBe('127.0.0.1');
  socket.destroy();
});
