import { expect, test } from 'vitest';
import { announcedHost, listeningHost } from './machine-address.js';

test.each([
  [['203.0.113.5', '10.0.0.5', 'fd00::5'], '10.0.0.5'],
  [['2001:db8::5', '203.0.113.5'], '203.0.113.5'],
  [['fe80::1', '2001:db8::5', 'fd00::5'], 'fd00::5'],
  [['169.254.172.2', '2001:db8::5'], '2001:db8::5'],
  [['169.254.172.2', 'fe80::1'], '169.254.172.2'],
  [[], '127.0.0.1'],
])('a machine with %j announces %s', (addresses, host) => {
  expect(announcedHost('0.0.0.0', addresses)).toBe(host);
});

test('the IPv4 wildcard serves IPv6 too if such an address is announced', () => {
  expect(listeningHost('0.0.0.0', 'fd00::5')).toBe('::');
  expect(listeningHost('0.0.0.0', '10.0.0.5')).toBe('0.0.0.0');
  expect(listeningHost('10.0.0.5', 'fd00::5')).toBe('10.0.0.5');
});
