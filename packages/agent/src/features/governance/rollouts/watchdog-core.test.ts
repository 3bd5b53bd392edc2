import { expect, test } from 'vitest';
import { WatchdogCore } from './watchdog-core.js';

const shown = [{ id: 'r1', startedAtMs: 0, damage: { certain: undefined, suspects: new Map() } }];

/** The first second at which a healthy datacenter with this lag rolls back, within a minute. */
function rollbackSecond(lagMsAt: (nowMs: number) => number | undefined): number | undefined {
  const core = new WatchdogCore();
  return Array.from({ length: 60 }, (_, second) => second).find(
    (second) => core.step({ shown, lagMs: lagMsAt(1000 * second) }, 1000 * second).length > 0,
  );
}

test('a datacenter rolls back 10 s after it was last in sync with the primary', () => {
  expect(rollbackSecond((nowMs) => Math.max(0, nowMs - 5000))).toBe(15);
  expect(rollbackSecond(() => undefined)).toBe(10);
});

test('a steady lag below 10 s rolls nothing back', () => {
  expect(rollbackSecond(() => 9000)).toBeUndefined();
});
