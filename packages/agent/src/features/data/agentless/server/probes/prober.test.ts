// Probes with TLS or gRPC use the real machine. They go to listeners of this test on loopback.
import { createServer as createHttp2Server } from 'node:http2';
import { createServer as createHttpsServer } from 'node:https';
import type { AddressInfo, Server } from 'node:net';
import type { TLSSocket } from 'node:tls';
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
  server.on('stream', (stream) => {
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
