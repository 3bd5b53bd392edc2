import { expect, test } from 'vitest';
import type { LogState } from '../storage/raft-storage.js';
import { decodeFillMark, encodeFillMark, FILL_MARK_KEY } from './saved-fill-mark.js';

const MARK = { term: 3, index: 40 };

function markOf(logId: string | undefined, savedBy: string | undefined): unknown {
  const knownLogs = { [FILL_MARK_KEY]: encodeFillMark(MARK, savedBy) };
  return decodeFillMark({ logId, knownLogs } as unknown as LogState);
}

test('a mark counts only for the log that has saved it', () => {
  expect(markOf('one', 'one')).toEqual(MARK);
  expect(markOf(undefined, undefined)).toEqual(MARK);
  expect(markOf('other', 'one')).toBeUndefined();
});
