import { expect, test } from 'vitest';
import { isCollected } from '../../../../test/support/is-collected.js';
import { SummaryLog } from './summary-log.js';

test('a service that changes often keeps no former summaries in memory', async () => {
  const log = new SummaryLog(1);
  const put = (key: string, index: number): WeakRef<object> => {
    const body = new Uint8Array([index]);
    log.put({ key, index, body });
    return new WeakRef(body);
  };
  for (const key of ['a', 'b', 'c']) put(key, 1);
  const former = put('busy', 2);
  put('busy', 3);
  expect(await isCollected(former)).toBe(true);
  const { entries } = log.pageAfter({ index: 1, key: '', goneUpTo: 1 }, 3);
  expect(entries).toEqual([{ key: 'busy', index: 3, body: new Uint8Array([3]) }]);
});
