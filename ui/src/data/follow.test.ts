import { expect, test } from 'vitest';
import { rowsInSight } from '../parts/rows';
import { caveatOf, positionAfter } from './follow';

const headers = (values: Readonly<Record<string, string>>): Headers => new Headers(values);

test('the next request waits for a newer answer, and begins anew after a restore', () => {
  expect(positionAfter('', headers({ 'X-Consul-Index': '7' }))).toBe('index=7&');
  expect(positionAfter('index=9&', headers({ 'X-Consul-Index': '7' }))).toBe('');
  expect(positionAfter('', headers({ 'X-Consul-Contenthash': 'ab' }))).toBe('hash=ab&');
});

test('of ten thousand rows only those in sight are drawn', () => {
  expect(rowsInSight(10_000, { top: 0, height: 880 })).toEqual({ from: 0, to: 30 });
  expect(rowsInSight(10_000, { top: 44_000, height: 880 })).toEqual({ from: 990, to: 1030 });
  expect(rowsInSight(3, { top: 44_000, height: 880 })).toEqual({ from: 3, to: 3 });
});

test('an empty list is not taken for an empty cluster if the caller has no token', () => {
  const denying = headers({ 'X-Consul-Default-Acl-Policy': 'deny' });
  expect(caveatOf(denying, false)).toBe('anonymous');
  expect(caveatOf(denying, true)).toBeUndefined();
  expect(caveatOf(headers({ 'X-Consul-Knownleader': 'false' }), true)).toBe('leaderless');
});
