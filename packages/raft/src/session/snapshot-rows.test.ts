import { expect, test } from 'vitest';
import { defaultSessionBounds, SessionTable } from './session-table.js';

const codec = {
  encode: (result: string) => Buffer.from(JSON.stringify(result)),
  decode: (bytes: Uint8Array): string => JSON.parse(Buffer.from(bytes).toString()),
};

/** Session 7 has lost the results 2, 3 and 6, and has that of 4. Command 5 has not run. */
function tableWithLostResults() {
  const table = new SessionTable<string>(defaultSessionBounds);
  table.advance(1000);
  table.open(7);
  table.open(9);
  for (const serial of [2, 3, 6, 4]) {
    const admission = table.admit({ sessionId: 7, serial, answeredThrough: 1 });
    if (admission.type !== 'run') throw new Error(admission.type);
    if (serial === 4) admission.slot.result = 'four';
    else admission.slot.isLost = true;
  }
  return table;
}

test('a snapshot keeps lost results exactly', () => {
  const table = tableWithLostResults();
  const copy = new SessionTable<string>(defaultSessionBounds);
  expect(copy.restore(table.encode(codec), codec)).toBe(true);
  expect([...copy.ids()]).toEqual([9, 7]);
  expect(copy.get(7)).toEqual(table.get(7));
});
