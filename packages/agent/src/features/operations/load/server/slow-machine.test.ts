import { expect, test } from 'vitest';
import { SlowMachine } from './slow-machine.js';

test.each([
  { timeoutMs: 1000, writeMs: 300, lagMs: 10, named: ['disk-slow'] },
  { timeoutMs: 2000, writeMs: 700, lagMs: 450, named: ['process-starved'] },
  { timeoutMs: 2000, lagMs: 249, named: [] },
  { timeoutMs: 500, lagMs: 700, named: [] },
  { multiplier: 5, timeoutMs: 2500, lagMs: 2000, named: [] },
  { multiplier: 5, timeoutMs: 5000, lagMs: 700, named: [] },
])('a server names the slow part of its machine: %j', (facts) => {
  const { multiplier = 1, timeoutMs, writeMs, lagMs } = facts;
  const named: string[] = [];
  let onSlowWrite = (_: { durationMs: number }): void => undefined;
  const raft = {
    on: (_: string, listener: typeof onSlowWrite) => {
      onSlowWrite = listener;
    },
    status: () => ({ electionTimeoutMs: timeoutMs }),
  };
  const context = {
    config: { performance: { raftMultiplier: multiplier } },
    conditions: { raise: (name: string) => named.push(name) },
  };
  new SlowMachine(raft as never, { longestMs: lagMs }, context as never).onLag(lagMs);
  if (writeMs !== undefined) onSlowWrite({ durationMs: writeMs });
  expect(named).toEqual(facts.named);
});
