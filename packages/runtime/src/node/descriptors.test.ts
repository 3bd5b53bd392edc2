import { expect, it } from 'vitest';
import { DescriptorBudget } from './descriptors.js';

function budgetOf(limit: number | undefined) {
  const state = { limit, openCount: 0 };
  const budget = new DescriptorBudget({
    limit: () => state.limit,
    lowestFree: () => state.openCount,
  });
  const allowedAt = (openCount: number) => {
    state.openCount = openCount;
    return (['client', 'refusal', 'peer'] as const).filter((use) => budget.has(use));
  };
  return { state, allowedAt };
}

it('refuses clients first and peers last, and accepts them again when descriptors are free', () => {
  const { allowedAt } = budgetOf(1024);
  const counts = [895, 896, 927, 928, 959, 960, 895].map((count) => allowedAt(count).length);
  expect(counts).toEqual([3, 2, 2, 1, 1, 0, 3]);
  expect(allowedAt(959)).toEqual(['peer']);
});

it('notices a limit that was raised while the process runs', () => {
  const { state, allowedAt } = budgetOf(1024);
  expect(allowedAt(1000)).toEqual([]);
  state.limit = 4096;
  expect(allowedAt(1000)).toHaveLength(3);
});

it('keeps the known limit if no descriptor is left to read it', () => {
  const { state, allowedAt } = budgetOf(1024);
  allowedAt(0);
  state.limit = undefined;
  expect([allowedAt(Infinity), allowedAt(1000)]).toEqual([[], []]);
});

it('refuses nothing where the limit is unknown', () => {
  expect(budgetOf(undefined).allowedAt(1_000_000)).toHaveLength(3);
});

it.each([
  ['first', []],
  ['in between', [0]],
])('keeps its reserve although a simulated machine without a limit has asked %s', (_, before) => {
  const { state, allowedAt } = budgetOf(1024);
  for (const count of before) allowedAt(count);
  state.limit = Infinity;
  expect(allowedAt(1_000_000)).toHaveLength(3);
  state.limit = 1024;
  expect(allowedAt(1000)).toEqual([]);
});
