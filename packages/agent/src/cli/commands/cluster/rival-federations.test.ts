import { expect, test } from 'vitest';
import type { Member } from './member.js';
import { unionsOf } from './rival-federations.js';

const emptied: Member = {
  name: 'dc1',
  error: '',
  federation: 'new',
  primary: 'dc1',
  listed: ['dc1'],
  epoch: 1,
  removals: 0,
  state: 'open',
  heard: [],
  proofAge: '',
  setAsideCount: 0,
  itemCount: 2,
};
const whole: Member = {
  ...emptied,
  name: 'dc2',
  federation: 'old',
  primary: 'dc2',
  listed: ['dc1', 'dc2'],
  epoch: 2,
};
const alone = { ...whole, listed: ['dc2'], epoch: 1 };

test.each([
  ['fewer datacenters', whole],
  ['fewer datacenters, whatever the epoch', { ...whole, epoch: 1 }],
  ['the lower epoch', { ...alone, epoch: 2 }],
  ['fewer items', { ...alone, itemCount: 3 }],
])('of two federations, the one with %s joins the other', (_case, other) => {
  for (const all of [
    [emptied, other],
    [other, emptied],
  ]) {
    expect(unionsOf(all)).toEqual([
      {
        yielding: ['dc1'],
        primary: 'dc2',
        advice: expect.stringMatching(/: "datacenter federate -primary=dc2" at dc1$/),
      },
    ]);
  }
});

test('if a primary founded a new federation after a loss, its former secondary is promoted first', () => {
  const [union] = unionsOf([emptied, { ...whole, primary: 'dc1', epoch: 1, state: 'catching-up' }]);
  expect(union?.advice).toMatch(
    /: "datacenter promote" at dc2, then "datacenter federate -primary=dc2" at dc1$/,
  );
});

test('a datacenter leaves a federation with several members before it joins another one', () => {
  const three = { ...whole, listed: ['dc2', 'dc3', 'dc4'] };
  const two = { ...emptied, listed: ['dc1', 'dc5'] };
  const [union] = unionsOf([two, { ...two, name: 'dc5' }, three]);
  expect(union?.advice).toMatch(
    /: "datacenter remove dc5" at dc1, then "datacenter federate -primary=dc2" at dc1, dc5$/,
  );
});

test('a single federation needs no change, even if members do not answer or belong to none', () => {
  const silent = { ...emptied, error: 'no path' };
  expect(unionsOf([whole, silent, { ...emptied, federation: '' }])).toEqual([]);
});
