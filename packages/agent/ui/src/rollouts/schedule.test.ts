import { expect, test } from 'vitest';
import { orderOf, proposedSchedule, scheduleOf } from './schedule';

const federation = { Members: ['dc1', 'dc2', 'dc3'], Primary: 'dc1' };

test('a secondary is proposed for the first wave', () => {
  expect(proposedSchedule('global/a', [], federation)).toEqual({ waves: ['dc2'], hold: '1m' });
});

test('the longest rollout prefix of the key gives the proposal', () => {
  const prefixes = [
    { Prefix: 'global/', Waves: [['dc2']], Hold: '1m0s' },
    { Prefix: 'global/app/', Waves: [['dc3', 'eu-*'], ['*']], Hold: '1h0m0s' },
    { Prefix: 'global/app/other/', Waves: [['dc1']], Hold: '5s' },
  ];
  expect(proposedSchedule('global/app/a', prefixes, federation)).toEqual({
    waves: ['dc3, eu-*', '*'],
    hold: '1h',
  });
});

test('a typed schedule may have spaces, words and empty waves', () => {
  expect(scheduleOf({ waves: ['dc2 , eu-*', ' '], hold: '1 hour 30 min' })).toEqual({
    Waves: [['dc2', 'eu-*']],
    Hold: '1h30m',
  });
  expect(scheduleOf({ waves: [], hold: '1.5 Days' }).Hold).toBe('36h');
  expect(() => scheduleOf({ waves: [], hold: '5' })).toThrow('"5" is not a duration');
  expect(() => scheduleOf({ waves: [], hold: '1 month' })).toThrow('is not a duration');
});

test('the order of the datacenters follows their waves', () => {
  const waves = { dc1: 3, dc2: 1, dc3: 3 };
  const datacenters = Object.entries(waves).map(([Datacenter, Wave]) => ({ Datacenter, Wave }));
  expect(orderOf(datacenters)).toBe('dc2, then dc1 and dc3');
});
