import { expect, test } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { nodeAddress, serviceAddress } from './reachable-address.js';

const [PRIVATE, PUBLIC, V6] = ['10.0.0.1', '203.0.113.1', '2001:db8::1'];

test.each<[Record<string, string>, string]>([
  [{ wan_ipv4: PUBLIC }, PUBLIC],
  [{ wan: PRIVATE, wan_ipv4: PUBLIC }, PUBLIC],
  [{ wan: PUBLIC, wan_ipv4: PRIVATE }, PUBLIC],
  [{ wan: 'db.example', wan_ipv4: PUBLIC }, 'db.example'],
  [{ wan_ipv4: PUBLIC, wan_ipv6: V6 }, PUBLIC],
  [{ wan_ipv4: PRIVATE, wan_ipv6: V6 }, PRIVATE],
  [{ wan: PRIVATE, wan_ipv6: V6 }, PRIVATE],
  [{ lan_ipv6: V6, wan_ipv6: V6 }, PRIVATE],
])('with the tagged addresses %j, a remote caller of any family gets %s', (tags, expected) => {
  const taggedAddresses = Object.fromEntries(
    Object.entries(tags).map(([tag, address]) => [tag, { address, port: 0 }]),
  );
  const service = serviceWith({ service: 'web', address: PRIVATE, port: 80, taggedAddresses });
  const node = { address: PRIVATE, taggedAddresses: tags };
  expect(serviceAddress(service, { isTranslated: true })).toEqual({ address: expected, port: 80 });
  expect(nodeAddress(node, { isTranslated: true })).toBe(expected);
  expect(serviceAddress(service, { isTranslated: false }).address).toBe(PRIVATE);
});

test('a WAN address comes with its own port', () => {
  const taggedAddresses = { wan_ipv4: { address: PUBLIC, port: 8080 } };
  const service = serviceWith({ service: 'web', address: PRIVATE, port: 80, taggedAddresses });
  expect(serviceAddress(service, { isTranslated: true })).toEqual(taggedAddresses.wan_ipv4);
});
