import { expect, test } from 'vitest';
import { failureTolerance } from './failure-tolerance.js';

/** Voters that reach each other only through any one of the hubs. */
const spokes = (names: readonly string[], hubs: readonly string[]) =>
  names.map((datacenter) => ({
    datacenter,
    isWitness: false,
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
