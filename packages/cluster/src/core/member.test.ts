import { expect, test } from 'vitest';
import { member, plainMember } from '../../test/views.js';
import { machineOf, serversOf, serversWith, someOf } from './member.js';

test.each([
  ['alive', 'alive', 'later'],
  ['failed', 'left', 'later'],
  ['failed', 'alive', 'later'],
  ['alive', 'failed', 'earlier'],
  ['alive', 'left', 'earlier'],
])(
  'of one id, with an earlier start %s and a later one %s, the %s counts',
  (first, second, host) => {
    const both = [
      member('a', { host: 'earlier', status: first }),
      member('a', { host: 'later', status: second, startCount: 2 }),
    ];
    for (const members of [both, [...both].reverse()])
      expect(serversOf(members, 'a.b.c').get('a').host).toBe(host);
  },
);

test('a server shares no log with another group, or with a rival recovery', () => {
  const recovered = (id, by, count) => member(id, { recovery: { id: by, count } });
  const alone = member('f', { group: undefined });
  const members = [
    recovered('a', 'a', 1),
    recovered('b', 'b', 1),
    recovered('c', 'c', 2),
    member('d'),
    member('e', { group: 'e' }),
    alone,
    plainMember('g'),
  ];
  expect([...serversWith(members, members[0].server).keys()]).toEqual([...'acd']);
  expect(serversWith(members, alone.server).size).toBe(0);
});

test('each process on loopback is a machine of its own', () => {
  const machines = ['127.0.0.1', '::1', '10.0.0.1'].map((host) =>
    machineOf({ host, name: 'name' }),
  );
  expect(machines).toEqual(['name', 'name', '10.0.0.1']);
});

test('a message lists three names', () => {
  expect([someOf([...'abc']), someOf([...'abcde'])]).toEqual(['a, b, c', 'a, b, c and 2 more']);
});
