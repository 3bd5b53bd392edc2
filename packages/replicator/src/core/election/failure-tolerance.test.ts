import { expect, test } from 'vitest';
import { failureTolerance } from './failure-tolerance.js';

/** Voters that reach each other only through any one of the hubs. */
const spokes = (names: readonly string[], hubs: readonly string[]) =>
  names.map((datacenter) => ({
    datacenter,
    isWitness: false,
    links: { reached: names, unreached: [] },
    relayed: names
      .filter(
        (other) => other !== datacenter && !hubs.includes(other) && !hubs.includes(datacenter),
      )
      .flatMap((other) => hubs.map((hub) => [hub, other])),
  }));

test.each([
  ['abc', '', 3, 1, ''],
  ['ab', '', 3, 0, ''],
  ['abcde', '', 5, 2, ''],
  ['abc', 'h', 3, 0, 'h'],
  ['abc', 'a', 3, 0, 'a'],
  ['abc', 'gh', 3, 1, ''],
  ['abcde', 'gh', 5, 1, 'gh'],
])('voters %s behind the hubs "%s", of %i, survive %i losses', (names, hubs, all, count, weak) => {
  expect(failureTolerance(spokes([...names], [...hubs]), all)).toEqual({ count, hubs: [...weak] });
});

/** Capitals are witnesses. In `broken`, `ab` says that a reports no link with b. */
const reporting = (names: string, broken: string) =>
  [...names].map((datacenter) => {
    const unreached = [...names].filter((other) => broken.includes(`${datacenter}${other}`));
    const reached = [...names].filter((other) => !unreached.includes(other));
    const links = { reached, unreached };
    return { datacenter, isWitness: datacenter < 'a', relayed: [], links };
  });

test.each([
  ['abW', '', 1],
  ['abW', 'bW Wb', 0],
  ['abW', 'Wb', 0],
  ['abcde', 'bc cb', 2],
  ['abcde', 'bc cb bd db', 1],
  ['abcdW', 'bc cb', 1],
  ['abcde', 'bc bd be cd ce de', 0],
])('voters %s without the links "%s" survive %i losses', (names, broken, count) => {
  const voters = reporting(names, broken);
  expect(failureTolerance(voters, names.length)).toEqual({ count, hubs: [] });
});

test('a link that is not measured yet does not count', () => {
  const [a, b, c] = reporting('abc', '');
  const voters = [a!, b!, { ...c!, links: { reached: ['a'], unreached: [] } }];
  expect(failureTolerance(voters, 3).count).toBe(0);
});
