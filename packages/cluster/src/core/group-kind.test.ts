import { expect, test } from 'vitest';
import { abandonValue } from './founding.js';
import { kindOf, recoverValues, serverId } from './group-kind.js';
import { skipValue } from './skip.js';

test.each(['state', 'store'] as const)('each value of recover shows its group: %s', (kind) => {
  const id = serverId(kind, 'abcdef012345');
  for (const value of [id, `${id}-t2-i9`, abandonValue(`+${id}.+${id}`)])
    expect(kindOf(value)).toBe(kind);
});

test('each group takes its own values from one text, as people paste them', () => {
  const skip = skipValue('abcdef012345', { term: 2, index: 9 });
  const text = ` 'SABCDEF01-t2-i9',\n"${skip}" `;
  expect(recoverValues('store', text)).toEqual(['sabcdef01-t2-i9']);
  expect(recoverValues('state', text)).toEqual([skip]);
  expect(recoverValues('state', undefined)).toEqual([]);
});
