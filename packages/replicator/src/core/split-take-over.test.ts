import { expect, test } from 'vitest';
import type { Item } from './item.js';
import type { Pull } from './messages.js';
import type { TakeOver } from './role-command.js';
import { splitTakeOver } from './split-take-over.js';

const claim = { cuts: 0, epoch: 1, primary: 'dc1' };
const run = { ...claim, run: 'a', start: 1, end: 9 };
const items = ['a', 'b', 'c'].map(
  (key): Item => ({ key, kind: 0, version: { run: 'a', index: 5 }, value: undefined }),
);
const takeOver: TakeOver = {
  revision: 1,
  claim,
  line: [run],
  members: ['dc1', 'dc2'],
  gone: [],
  items,
  absent: ['d', 'e'],
  isCompared: true,
  rest: undefined,
};
const position = { run: 'a', index: 3 };
const query = { type: 'changes', nodes: undefined } as const;
const open = { pull: { position, wish: query } as Pull, todo: [7] };

test('an answer with many items becomes several small log entries, and only the last one marks the data as up to date', () => {
  const taken: string[] = [];
  let left: TakeOver | undefined = takeOver;
  while (left !== undefined) {
    const { part, later }: ReturnType<typeof splitTakeOver> = splitTakeOver(left, open, 2);
    expect(part.items.length + part.absent.length).toBeLessThanOrEqual(2);
    taken.push(...part.items.map(({ key }) => key), ...part.absent);
    // If the work stops after this part, the next pull must start from the same position.
    if (later === undefined) expect(part.rest).toBeUndefined();
    else expect(part.rest).toMatchObject({ position, todo: [7], top: { run: 'a', index: 9 } });
    left = later;
  }
  expect(taken).toEqual(['a', 'b', 'c', 'd', 'e']);
});
