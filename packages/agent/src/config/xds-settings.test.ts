import { expect, test } from 'vitest';
import { defaultSettings } from './defaults.js';
import { loadConfig } from './load-config.js';
import { FakeConfigHost } from './testing/fake-config-host.js';
import { xdsPortsOf } from './xds-settings.js';

const ON = 'xds { enabled = true }';
const load = (...hcl: string[]) =>
  loadConfig({ isDev: true, hcl }, { host: new FakeConfigHost({}) });

test("Consul's settings for gRPC alone open nothing, and say so", async () => {
  const config = await load(`ports { grpc = 8502  grpc_tls = 8503 }
    addresses { grpc = "unix:///run/grpc.sock" }  tls { grpc { cert_file = "/gone.pem" } }`);
  expect(config.listeners).not.toHaveProperty('grpc');
  expect(config.warnings).toEqual(
    ['ports.grpc', 'ports.grpc_tls', 'addresses.grpc', 'tls.grpc'].map(
      (key) =>
        `flag -hcl: ${key}: has no effect here, because xds.enabled is not true: no port is open for Envoy`,
    ),
  );
});

test('xDS listens without TLS by default, and only with TLS in a closed cluster', async () => {
  const { listeners, warnings } = await load(ON);
  expect(listeners).toMatchObject({ grpc: [{ host: '127.0.0.1', port: 8502 }], grpcTls: [] });
  expect(warnings).toEqual([]);
  const closed = { ...defaultSettings, xds: { isEnabled: true }, securityFile: '/security.json' };
  expect(xdsPortsOf(closed)).toEqual({ grpc: -1, grpcTls: 8503 });
});

test('keys that would cross the network without TLS cause a warning', async () => {
  const { warnings } = await load(ON, 'addresses { grpc = "0.0.0.0" }');
  expect(warnings).toEqual([expect.stringContaining('private keys of sidecars without TLS')]);
});

test.each([
  ['ports { grpc = -1 }', 'needs ports.grpc or ports.grpc_tls'],
  ['ports { grpc = 8500 }', 'ports.grpc: must differ from ports.http'],
  ['ports { grpc_tls = 8503 }', 'needs cert_file and key_file'],
])('%s is refused', async (hcl, reason) => {
  await expect(load(ON, hcl)).rejects.toThrow(reason);
});
