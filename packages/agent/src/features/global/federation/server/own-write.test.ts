import { expect, test } from 'vitest';
import { ownWriteBlocker } from './own-write.js';

const leader = { datacenter: 'dc1', primary: 'dc1', isLeading: true };

test("the primary's leader writes global data without a token", () => {
  expect(ownWriteBlocker(leader)).toBeUndefined();
});

test('a server that has lost the leadership reports that, and no missing permission', () => {
  expect(ownWriteBlocker({ ...leader, isLeading: false })).toMatchObject({ code: 'NO_LEADER' });
});

test('a leader outside the primary names the primary, and no missing permission', () => {
  const error = ownWriteBlocker({ ...leader, datacenter: 'dc2' });
  expect(error?.message).toContain('[NOT_READY] "dc1" has become the primary');
});
