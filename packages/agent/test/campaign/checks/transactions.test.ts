import { expect, test } from 'vitest';
import type { Call } from '../call.js';
import { Timeline } from '../timeline.js';
import { checkView, PREFIX } from './transactions.js';

const callAt = (calledAtMs: number) =>
  ({ calledAtMs, returnedAtMs: calledAtMs + 10, status: 200, text: '' }) as Call;
const transactions = new Map([
  ['old', { pairs: [1, 2], call: callAt(0) }],
  ['new', { pairs: [1, 2], call: callAt(20) }],
  ['beside', { pairs: [2], call: callAt(15) }],
]);

test.each([
  ['new new new new', undefined],
  ['new new beside beside', undefined],
  ['new new', undefined],
  ['new old', 'pair 1 is new and old'],
  ['new new new', 'pair 2 is new and missing'],
  ['new new old old', 'new shows, but pair 2 has an older value'],
])('the values %s give %s', (values, detail) => {
  const names = ['left/1', 'right/1', 'left/2', 'right/2'];
  const keys = new Map(values.split(' ').map((value, at) => [PREFIX + names[at], value]));
  expect(checkView({ keys, calls: [] }, transactions, new Timeline())[0]?.detail).toBe(detail);
});
