import { expect, test } from 'vitest';
import { nearestAddress, ownAddressOf } from './own-address.js';

const at = (...hosts) => hosts.map((host) => ({ host, port: 7950 }));

test.each([
  [['10.0.1.5', '10.0.1.6'], '10.0.1.7'],
  [['172.17.0.9'], '172.17.0.1'],
  [['fdaa::3'], 'fdaa::2'],
  [['fdaa::2', '10.0.1.5'], '10.0.1.7'],
  [['127.0.1.1'], undefined],
])('with the peers %j a member announces %s', (peers, wanted) => {
  expect(nearestAddress(['172.17.0.1', '10.0.1.7', 'fdaa::2'], at(...peers))).toBe(wanted);
});

test.each([
  [[], '127.0.0.1'],
  [['LocalHost', '127.0.0.1'], '127.0.0.1'],
  [['::1'], '::1'],
])('with the peers %j a member stays on %s', (peers, host) => {
  expect(ownAddressOf({ name: 'a' }, at(...peers), [])).toEqual({
    listenHost: host,
    announced: { host, port: 0 },
  });
});
