import { expect, test } from 'vitest';
import { lifeFrom } from '../../../../certificates/certificate-life.js';
import { type MissingKey, missingKeyStep } from './missing-key.js';

const DAY_MS = 86_400_000;
const life = lifeFrom(0, 100 * DAY_MS);
const away: MissingKey = {
  isSupplied: false,
  rootEndMs: 1000 * DAY_MS,
  lastHolder: undefined,
  otherCount: 2,
  silent: ['dc1'],
  missingMs: DAY_MS,
  intermediates: new Map([['dc2', life]]),
  waiting: ['dc2'],
};

test.each<[string, Partial<MissingKey>, number, string]>([
  ['a renewal can wait', {}, 74, 'wait'],
  ['a renewal cannot wait', {}, 76, 'replace'],
  ['the datacenter that cannot wait does not ask', { waiting: [] }, 76, 'wait'],
  ['the intermediate ends with the root', { rootEndMs: life.notAfterMs }, 76, 'wait'],
  ['a datacenter has no intermediate', { waiting: ['dc3'] }, 1, 'replace'],
  ['the holder only restarts', { waiting: ['dc3'], missingMs: 60_000 }, 1, 'wait'],
  ['all answer without the key', { silent: [] }, 1, 'replace'],
  ['the key may be about to be stored', { silent: [], missingMs: 1000 }, 1, 'wait'],
  ['there is no other datacenter', { silent: [], otherCount: 0, missingMs: 0 }, 1, 'replace'],
  ['the holder is gone while another is silent', { lastHolder: 'dc3' }, 1, 'replace'],
  ['the holder of a supplied root is away', { isSupplied: true }, 1, 'warn'],
  ['a supplied root is needed', { isSupplied: true }, 101, 'warn'],
  ['the key of a supplied root is lost', { isSupplied: true, silent: [] }, 1, 'warn'],
  ['the holder of a supplied root restarts', { isSupplied: true, missingMs: 60_000 }, 1, 'wait'],
])('the step when %s', (_title, facts, day, type) => {
  expect(missingKeyStep({ ...away, ...facts }, day * DAY_MS).type).toBe(type);
});

test('the warning says who has the key, and who is affected when', () => {
  const facts = { ...away, isSupplied: true, lastHolder: 'dc1', waiting: ['dc3'] };
  expect(missingKeyStep(facts, 0)).toEqual({
    type: 'warn',
    reason:
      '"dc1" has the key of the root, and does not answer; no intermediate in dc3; the intermediate of "dc2" ends on 1970-04-11T00:00:00.000Z',
  });
});
