import { expect, test, vi } from 'vitest';
import { Values } from '../api/values.js';
import { smallResultOf } from './small-result.js';

test('a large result is read only until it has passed the limit', () => {
  const get = vi.fn(() => 'x'.repeat(500));
  const row = Object.defineProperty({}, 'text', { get, enumerable: true });
  const list = [];
  for (let at = 0; at < 1_000; at += 1) Object.defineProperty(list, at, { get, enumerable: true });
  for (const result of [Array(1_000).fill(row), list]) {
    get.mockClear();
    expect(smallResultOf(result, new Values(undefined, 'a result'))).toBeUndefined();
    expect(get.mock.calls.length).toBeLessThan(5);
  }
});
