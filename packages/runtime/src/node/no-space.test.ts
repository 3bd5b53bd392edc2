import { constants } from 'node:os';
import { expect, test } from 'vitest';
import { isNoSpace } from './no-space.js';

const failure = (fields: object) => Object.assign(new Error('failed'), fields);

test('a full disk and a used-up quota are a lack of space, also as a cause', () => {
  const unnamed = { code: 'UNKNOWN', errno: -constants.errno.EDQUOT };
  for (const fields of [{ code: 'ENOSPC' }, { code: 'EDQUOT' }, unnamed]) {
    expect(isNoSpace(failure(fields))).toBe(true);
    expect(isNoSpace(new Error('outer', { cause: failure(fields) }))).toBe(true);
  }
  for (const other of [failure({ code: 'EIO' }), undefined, 'ENOSPC'])
    expect(isNoSpace(other)).toBe(false);
});
