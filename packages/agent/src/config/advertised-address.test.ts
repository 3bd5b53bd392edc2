import { expect, test } from 'vitest';
import { loadConfig } from './load-config.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

async function advertised(bind: string, addresses: readonly string[]): Promise<string> {
  const host = new FakeConfigHost();
  host.addresses = () =>
    addresses.map((address) => ({ interfaceName: 'eth0', address, isIpv6: address.includes(':') }));
  const hcl = [`data_dir = "/data"\nbind_addr = "${bind}"`];
  return (await loadConfig({ flags: new Map(), hcl }, { host })).advertiseAddress;
}

test.each([
  ['[::]', ['fe80::1', '2001:db8::1'], '2001:db8::1'],
  ['[::]', ['10.0.0.1', '2001:db8::1', 'fd00::1'], 'fd00::1'],
  ['[::]', ['10.0.0.1', 'fe80::1'], '10.0.0.1'],
  ['[::]', ['10.0.0.1', '2001:db8::1', '2001:db8::2'], '10.0.0.1'],
  ['0.0.0.0', ['10.0.0.1', 'fd00::1'], '10.0.0.1'],
  ['0.0.0.0', ['fe80::1', 'fd00::1'], 'fd00::1'],
  ['{{ GetPrivateIP }}', ['fe80::1', 'fd00::1'], 'fd00::1'],
])('bound to %s on a machine with %j, the agent advertises %s', async (bind, addresses, chosen) => {
  expect(await advertised(bind, addresses)).toBe(chosen);
});

test('the operator chooses among several IPv6 addresses', async () => {
  await expect(advertised('::', ['fd00::1', 'fd00::2'])).rejects.toThrow(
    'several IPv6 addresses found (fd00::1, fd00::2); set bind_addr or advertise_addr',
  );
});
