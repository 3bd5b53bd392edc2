import { describe, expect, test } from 'vitest';
import type { Call } from '../call.js';
import { checkLocalKeys, type KeyRequest } from './local-keys.js';
import { CALM, callAt, details, during, found, REFUSED, UNKNOWN } from './made-up-calls.js';
import { checkWatch } from './watches.js';

describe('local keys', () => {
  /** Whether calls that came one after the other are linearizable. */
  const holds = (...calls: readonly (readonly [KeyRequest, Partial<Call>?])[]): boolean =>
    checkLocalKeys(
      calls.map(([request, fields], at) => ({ key: 'k', request, call: callAt(at * 100, fields) })),
    ).length === 0;
  const read = { type: 'read' } as const;
  const set = { type: 'set', value: 'a' } as const;
  const acquire = (session: string): KeyRequest => ({ type: 'acquire', session, value: session });
  const destroy = { type: 'destroy', session: 's', isDeletingKey: true } as const;

  test('a read sees the acknowledged write before it', () => {
    expect(holds([set], [read, found('a')])).toBe(true);
    expect(holds([set], [read, found(undefined)])).toBe(false);
  });

  test('a write without an answer may come late, but does not go away', () => {
    expect(holds([set, UNKNOWN], [read, found(undefined)], [read, found('a')])).toBe(true);
    expect(holds([set, UNKNOWN], [read, found('a')], [read, found(undefined)])).toBe(false);
  });

  test('a check-and-set succeeds exactly over the present value', () => {
    expect(holds([set], [{ type: 'cas', over: 'a', value: 'b' }])).toBe(true);
    expect(holds([set], [{ type: 'cas', over: 'a', value: 'b' }, REFUSED])).toBe(false);
    expect(holds([set], [{ type: 'cas', over: undefined, value: 'b' }])).toBe(false);
  });

  test('a lock has one owner, and ends with its session', () => {
    expect(holds([acquire('s')], [acquire('t'), REFUSED], [read, found('s', 1, 's')])).toBe(true);
    expect(holds([acquire('s')], [acquire('t')])).toBe(false);
    expect(holds([acquire('s')], [destroy], [read, found(undefined)], [acquire('t')])).toBe(true);
    expect(holds([destroy], [acquire('s')])).toBe(false);
  });
});

describe('blocking queries', () => {
  const first = callAt(0, found('a', 5));
  const check = (answers: Call[], polls: Call[] = [], timeline = CALM): string[] =>
    details(checkWatch({ answers, polls }, timeline));

  test('each change has a higher index, except across a restore', () => {
    const fallen = [first, callAt(100, found('b', 4))];
    expect(check([first, callAt(100, found('b', 6))], [callAt(900, found('b', 6))])).toEqual([]);
    expect(check([first, callAt(100, found('b', 5))])).toEqual([
      'the answer changed, and its index did not',
    ]);
    expect(check(fallen, [], during(['crash', 'dc1-server1', 20, 50]))).toEqual(['from 5 to 4']);
    expect(check(fallen, [], during(['restore', 'dc1', 20, 50]))).toEqual([]);
  });

  test('a query wakes soon after others can read a change, and at the latest after the faults', () => {
    const polls = [callAt(100, found('b', 6))];
    const late = [first, callAt(10, { ...found('b', 6), returnedAtMs: 9000 })];
    const paused = during(['pause', 'dc1-server1', 200, 8000]);
    expect(check(late, polls)).toEqual(['it slept on after a change']);
    expect(check(late, polls, paused)).toEqual([]);
    expect(check([first], polls, paused)).toEqual(['it still waits at the end']);
  });
});
