// Probes with TLS or gRPC use the real machine. They go to listeners of this test on loopback.
import { once } from 'node:events';
import { createServer as createHttp2Server, type ServerHttp2Stream } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import { type AddressInfo, connect, createServer, type Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { Worker } from 'node:worker_threads';
import { silentLogger, silentMetrics, systemClock } from '@konsul/runtime';
import { expect, onTestFinished, test } from 'vitest';
import { selfSigned } from '../../../../../../../../test/support/certificate-authority.js';
import type { CheckRegistration } from '../../../../../config/definitions.js';
import { NameLookups } from './name-lookups.js';
import type { Opinion } from './opinions.js';
import { Prober } from './prober.js';

const prober = new Prober(
  { clock: systemClock, logger: silentLogger, metrics: silentMetrics },
  () => ({ checkTargets: ['127.0.0.1/32'], servers: [] }),
  new NameLookups(async () => ['127.0.0.1']),
);

function probe(definition: CheckRegistration): Promise<Opinion> {
  return prober.probe({ definition, address: '127.0.0.1' });
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

test("a probe with TLS names the check's host, and shows no certificate", async () => {
  const { certificatePem: cert, privateKeyPem: key } = await selfSigned({ dnsName: 'secret' });
  const seen: unknown[] = [];
  const options = { cert, key, requestCert: true, rejectUnauthorized: false };
  const server = createHttpsServer(options, ({ socket }, response) => {
    const secured = socket as TLSSocket;
    seen.push(secured.servername, secured.getPeerX509Certificate());
    response.end('secret');
  });
  const target = `web.invalid:${await listen(server)}`;
  const http = `https://${target}/`;
  expect((await probe({ http, tlsSkipVerify: true })).output).toBe('HTTP status 200');
  expect(seen).toEqual(['web.invalid', undefined]);
  for (const check of [
    { http },
    { tcp: target, tcpUseTls: true },
    { grpc: target, grpcUseTls: true },
  ]) {
    expect(await probe(check)).toMatchObject({
      kind: 'failure',
      output: 'The TLS handshake failed',
    });
  }
});

test('a gRPC probe dials the tested address, and quotes no message', async () => {
  const server = createHttp2Server();
  let health: number | undefined;
  server.on('stream', (stream: ServerHttp2Stream) => {
    stream.resume().on('error', () => undefined);
    const refusal = health === undefined && { 'grpc-status': '5', 'grpc-message': 'secret' };
    stream.respond({ ':status': 200, ...refusal });
    stream.end(Buffer.from([0, 0, 0, 0, 2, 0x08, health ?? 0]));
  });
  const grpc = `web.invalid:${await listen(server)}/web`;
  expect(await probe({ grpc })).toMatchObject({ status: 'critical', output: 'No valid answer' });
  health = 1;
  expect(await probe({ grpc })).toMatchObject({ status: 'passing', output: 'gRPC status SERVING' });
  health = 2;
  expect(await probe({ grpc })).toMatchObject({ kind: 'answer', status: 'critical' });
  await new Promise((resolve) => server.close(resolve));
  expect(await probe({ grpc })).toMatchObject({ kind: 'silence', output: 'Connection refused' });
});

test('a port that closes without a gRPC answer is silent', async () => {
  // So does a forwarded port whose program has ended.
  const server = createServer((socket) =>
    socket
      .on('error', () => undefined)
      .resume()
      .end(),
  );
  expect(await probe({ grpc: `localhost:${await listen(server)}` })).toMatchObject({
    kind: 'silence',
    output: 'Connection closed without an answer',
  });
});

/** A port whose queue is full, so that Linux drops further attempts to connect, as a dead machine does. */
async function droppingPort(): Promise<number> {
  const program = `
    const server = require('node:net').createServer();
    server.listen({ host: '127.0.0.1', port: 0, backlog: 1 }, () => {
      require('node:worker_threads').parentPort.postMessage(server.address().port);
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
    });`;
  const worker = new Worker(program, { eval: true });
  const [port] = await once(worker, 'message');
  const queued = [1, 2].map(() => connect(port, '127.0.0.1'));
  onTestFinished(async () => {
    for (const socket of queued) socket.destroy();
    await worker.terminate();
  });
  await Promise.all(queued.map((socket) => once(socket, 'connect')));
  return port;
}

test.runIf(process.platform === 'linux')('a timeout ends the attempt to connect', async () => {
  const target = `localhost:${await droppingPort()}`;
  const checks = [
    { grpc: target },
    { grpc: target, grpcUseTls: true },
    { tcp: target },
    { http: `https://${target}/` },
  ];
  const opinions = await Promise.all(checks.map((check) => probe({ timeoutMs: 50, ...check })));
  expect(opinions.map(({ output }) => output)).toEqual(checks.map(() => 'No answer within 50ms'));
  await expect.poll(() => process.getActiveResourcesInfo()).not.toContain('ConnectWrap');
});
