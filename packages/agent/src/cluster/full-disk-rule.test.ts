import { expect, it } from 'vitest';
import { successorFor, whyNoSpace } from './full-disk-rule.js';

it.each([
  ['room', undefined, undefined],
  ['full', 's0', undefined],
  ['room room full', undefined, undefined],
  ['full room room', undefined, 's1'],
  ['full dead room room room', undefined, 's2'],
  ['room full full', 's1, s2', undefined],
  ['full full room', 's0, s1', undefined],
  ['room full dead', 's1', undefined],
  ['room dead dead', undefined, undefined],
])('a leader among the voters "%s" blames %s and hands over to %s', (disks, blamed, successor) => {
  const voters = disks.split(' ').map((disk, at) => ({
    id: `s${at}`,
    name: `s${at}`,
    isAlive: disk !== 'dead',
    isFull: disk === 'full',
  }));
  expect(whyNoSpace(voters)?.replace(/.* is full on /, '')).toBe(blamed);
  expect(successorFor(voters, 's0')).toBe(successor);
});
