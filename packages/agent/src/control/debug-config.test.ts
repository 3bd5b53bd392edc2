import { expect, test } from 'vitest';
import { loadConfig } from '../config/load-config.js';
import { debugConfigOf } from './debug-config.js';

test('addresses have the form that clients split, with IPv6 addresses in brackets', async () => {
  const config = await loadConfig({
    isDev: true,
    flags: new Map([
      ['bind', ['::1']],
      ['client', ['127.0.0.1']],
    ]),
  });
  expect(debugConfigOf(config)).toMatchObject({
    SerfAdvertiseAddrLAN: 'tcp://[::1]:8301',
    RPCBindAddr: 'tcp://[::1]:8300',
    HTTPAddrs: ['tcp://127.0.0.1:8500'],
    HTTPSAddrs: [],
    DNSAddrs: ['tcp://127.0.0.1:8600', 'udp://127.0.0.1:8600'],
    GRPCPort: -1,
    ConnectEnabled: true,
  });
});

test('secrets are not shown', async () => {
  const key = Buffer.alloc(32, 7).toString('base64');
  const config = await loadConfig({
    isDev: true,
    flags: new Map([
      ['bind', ['127.0.0.1']],
      ['encrypt', [key]],
    ]),
  });
  expect(JSON.stringify(debugConfigOf(config))).not.toContain(key);
});
