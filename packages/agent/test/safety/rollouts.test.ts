import { silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { pass } from '../../../../test/support/steps.js';
import { Watchdog } from '../../src/features/governance/rollouts/server/watchdog.js';
import { WaveDriver } from '../../src/features/governance/rollouts/server/wave-driver.js';
import { WaveCore } from '../../src/features/governance/rollouts/wave-core.js';
import { type DatacenterLog, openedLogs, partsOf } from '../rollouts/logs.js';

const NAME = { id: 'r', startedAtMs: 1 };
const HOLD_MS = 2_000;
const MEMBERS = ['dc1', 'dc2', 'dc3'];
const WAVES = [
  { patterns: ['dc1', 'dc2'], watched: ['dc1', 'dc2'] },
  { patterns: ['*'], watched: [] },
];

/** The first decision after the first wave. Only dc2's reports differ from those of a healthy datacenter. */
function decisionOn(statusAt: (nowMs: number) => object | undefined, state = 'open') {
  const core = new WaveCore();
  const rollout = {
    ...NAME,
    state,
    waves: WAVES,
    openWaveCount: 1,
    holdMs: HOLD_MS,
    modifyIndex: 1,
  } as never;
  for (let nowMs = 0; nowMs < 120_000; nowMs += 500) {
    for (const effect of core.step(
      { type: 'look', members: MEMBERS, active: [{ rollout, rival: undefined }] },
      nowMs,
    )) {
      if (effect.type === 'write') return [effect.decision.type, nowMs];
      const { datacenter } = effect;
      const status = datacenter === 'dc2' ? statusAt(nowMs) : {};
      const report = {
        datacenter,
        readiness: 'ready',
        statuses: [{ ...NAME, watchedForMs: HOLD_MS + nowMs, ...status }],
      } as never;
      if (status !== undefined) core.step({ type: 'report', report }, nowMs);
    }
  }
  return [];
}

test('the next wave opens after reports that cover the whole hold', () => {
  expect(decisionOn(() => ({}))).toEqual(['open-wave', 3_000]);
  expect(decisionOn(() => ({}), 'paused')).toEqual([]);
});

test.each<[string, (nowMs: number) => object | undefined, string | undefined]>([
  ['has reverted the change', () => ({ reason: 'a check fails' }), 'halt'],
  ['falls silent', (nowMs) => (nowMs < HOLD_MS ? {} : undefined), 'halt'],
  ['reports an earlier rollout of the same id', () => ({ startedAtMs: 0 }), 'halt'],
  ['has a critical check', (nowMs) => ({ suspect: 'web', suspectForMs: nowMs }), undefined],
  ['has not watched for the whole hold', () => ({ watchedForMs: HOLD_MS - 1 }), undefined],
])('no wave opens if a datacenter %s', (_, statusAt, decision) => {
  expect(decisionOn(statusAt)[0]).toBe(decision);
});

/** A leader that hears nothing from other datacenters. Its own clock stands still, as in a doubt. */
function leaderInDoubt(log: DatacenterLog) {
  const [clock, leaderClock] = [new VirtualClock(), new VirtualClock()];
  const write = vi.fn(async () => ({}));
  const config = { datacenter: log.name };
  const parts = partsOf(log, {
    context: { config, clock, logger: silentLogger, metrics: silentMetrics },
    consensus: { leaderClock, propose: write },
    federation: { writeAsPrimary: write },
  });
  return { parts, clock, leaderClock, write };
}

test('a doubt does not count as watched time, and rolls nothing back', async () => {
  const { parts, clock, leaderClock, write } = leaderInDoubt(openedLogs().dc2);
  const watchdog = new Watchdog(parts);
  await pass(leaderClock, 1_000);
  await pass(clock, 20_000);
  expect(watchdog.report().statuses).toMatchObject([{ watchedForMs: 1_000, reason: '' }]);
  expect(write).not.toHaveBeenCalled();
  await pass(leaderClock, 20_000);
  expect(write).toHaveBeenCalled();
});

test("a doubt of the primary's leader does not count as the silence of a datacenter", async () => {
  const { parts, clock, leaderClock, write } = leaderInDoubt(openedLogs().dc1);
  new WaveDriver(parts, { ask: () => new Promise(() => {}) } as never);
  await pass(leaderClock, 1_000);
  await pass(clock, 20_000);
  await pass(leaderClock, 1_000);
  expect(write).not.toHaveBeenCalled();
  await pass(leaderClock, 20_000);
  expect(write).toHaveBeenCalled();
});
