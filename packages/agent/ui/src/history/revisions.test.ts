import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { entryOf, linesOf, planOf } from './revisions';

const revision = (more: Partial<api.GlobalRevision>): api.GlobalRevision => ({
  Key: 'acl-token/7',
  Revision: 1,
  Current: false,
  State: 'present',
  WrittenAt: null,
  AccessorID: null,
  Datacenter: null,
  ...more,
});

test('changes of global data name their entry in the history, and others none', () => {
  const rest = { Time: '', Node: '', Before: '', After: '', Service: 'web', Detail: '7' };
  expect(
    ['key', 'entry', 'policy', 'token', 'check'].map((Kind) =>
      entryOf({ ...rest, Kind, Subject: 'a' }),
    ),
  ).toEqual(['a', 'config-entry/a/web', 'acl-policy/7', 'acl-token/7', undefined]);
});

test('a revision is shown as lines, and an unknown value is not taken for an empty one', () => {
  expect(linesOf(revision({ Value: btoa('on'), Flags: 0 }))).toBe('on');
  expect(linesOf(revision({ Value: btoa('\xff'), Flags: 3 }))).toBe('(binary, 1 B)\n(flags: 3)');
  expect(linesOf(revision({ Entry: { Rules: 'a\nb' } }))).toBe('{}\na\nb');
  expect(linesOf(revision({ State: 'absent' }))).toBe('');
  expect(linesOf(revision({ State: 'unknown' }))).toBeUndefined();
});

test('the question says when an undo deletes an entry or revives a secret', () => {
  const [present, absent] = [revision({}), revision({ State: 'absent' })];
  expect(planOf(present, absent)).toContain('This deletes');
  expect(planOf(absent, present)).toContain('becomes valid again');
  expect(planOf(present, present)).not.toContain('secret');
});
