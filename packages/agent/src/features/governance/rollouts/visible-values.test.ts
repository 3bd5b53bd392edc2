import { expect, test } from 'vitest';
import type { AclPermissions } from '../../../request/access-rule.js';
import { rolloutGet } from './endpoints.js';
import type { Rollout } from './model.js';
import { rolloutView } from './views.js';

const change = (key: string, before: string, value: string): Rollout['changes'][number] => ({
  key: key as never,
  name: key,
  formerName: '',
  isDeletion: value === '',
  base: {} as never,
  before: Buffer.from(before),
  value: Buffer.from(value),
});

const rollout = {
  changes: [
    change('global/app/overwritten', 'secret', 'next'),
    change('global/app/deleted', 'secret', ''),
    change('global/own', 'old', 'new'),
  ],
  waves: [],
  holdMs: 0,
  prefix: '',
  reason: '',
  startedAtMs: 0,
  endedAtMs: 0,
} as unknown as Rollout;

test('a caller gets the values of only those keys that it may write', () => {
  const may: AclPermissions = ({ name, access }) => access === 'read' || name === 'global/own';
  const { value, isTrimmed } = rolloutGet.rule.show([rollout], may);
  expect(isTrimmed).toBe(true);
  expect(value.flatMap((one) => rolloutView(one).Changes)).toStrictEqual([
    { Kind: 'key', Name: 'global/app/overwritten', Action: 'change' },
    { Kind: 'key', Name: 'global/app/deleted', Action: 'delete' },
    expect.objectContaining({ Before: expect.any(String), After: expect.any(String) }),
  ]);
});

test('a writer of all keys gets the whole rollout', () => {
  expect(rolloutGet.rule.show([rollout], () => true)).toEqual({
    value: [rollout],
    isTrimmed: false,
  });
});

test('a reader of a policy gets its values', () => {
  const ofPolicy = { ...rollout, changes: [change('acl-policy/1', 'old', 'new')] };
  const shown = rolloutGet.rule.show([ofPolicy], ({ access }) => access === 'read');
  expect(shown.value).toEqual([ofPolicy]);
});
