import { silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { measureConditions, raisingLimits } from './condition-metrics.js';
import { AgentConditions } from './conditions.js';

function setUp() {
  const clock = new VirtualClock();
  const logger = { ...silentLogger, warn: vi.fn(), info: vi.fn() };
  const conditions = new AgentConditions({ clock, logger });
  const subjects = () => conditions.list().map(({ subject }) => subject);
  return { clock, logger, conditions, subjects };
}

test('a failure counts once it has lasted, with its newest evidence, and is logged once', () => {
  const { clock, logger, conditions } = setUp();
  conditions.raise('task-failing', { subject: 'brief', evidence: 'once' });
  conditions.raise('task-failing', { subject: 'lasting', evidence: 'first' });
  clock.advanceBy(19_000);
  conditions.clear('task-failing', 'brief');
  expect(conditions.list()).toEqual([]);
  clock.advanceBy(1000);
  conditions.raise('task-failing', { subject: 'lasting', evidence: new Error('second') });
  expect(conditions.list()).toMatchObject([{ subject: 'lasting', evidence: 'second' }]);
  conditions.clear('task-failing', 'lasting');
  expect(conditions.list()).toEqual([]);
  expect([logger.warn.mock.calls.length, logger.info.mock.calls.length]).toEqual([1, 1]);
});

test('a kind has a bound, which takes no room from other kinds', () => {
  const { conditions, subjects } = setUp();
  const failures = Array.from({ length: 500 }, (_, at) => ({ subject: `${at}`, evidence: '' }));
  conditions.replace('backup-failing', failures);
  conditions.raise('reload-failed', { evidence: '' });
  expect(subjects()).toHaveLength(101);
  conditions.replace('backup-failing', failures.slice(499));
  expect(subjects()).toEqual(['499', '']);
  conditions.stop();
  conditions.raise('reload-failed', { evidence: '' });
  expect(subjects()).toEqual([]);
});

test('a counted refusal is a condition and a gauge until a minute after the last one', () => {
  const { clock, conditions, subjects } = setUp();
  const gauge = vi.fn();
  const metrics = raisingLimits({ ...silentMetrics, gauge }, conditions);
  measureConditions(conditions, metrics);
  metrics.increment('client.rpc.exceeded', 0);
  metrics.increment('rpc.rate_limit.exceeded', 1, { mode: 'permissive' });
  expect(subjects()).toEqual([]);
  for (const _ of [1, 2]) {
    metrics.increment('client.rpc.exceeded');
    clock.advanceBy(59_000);
  }
  expect(subjects()).toEqual(['limits.rpc_rate']);
  clock.advanceBy(1000);
  const labels = { condition: 'limit-reached' };
  expect(gauge.mock.calls).toEqual([1, 0].map((value) => ['conditions.own', value, labels]));
});

test('one lost answer of the recursors is no condition, even if no query follows', () => {
  const { clock, conditions } = setUp();
  for (const count of [0, 1]) {
    conditions.raise('recursors-failing', { evidence: '' });
    clock.advanceBy(60_000);
    expect(conditions.list()).toHaveLength(count);
  }
});
