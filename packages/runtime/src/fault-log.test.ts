import { expect, test } from 'vitest';
import { FaultLog } from './fault-log.js';
import { silentLogger } from './logger.js';
import { ManualClock } from './testing/manual-clock.js';

function rig() {
  const clock = new ManualClock();
  const lines: [string, string, unknown][] = [];
  const logger = {
    ...silentLogger,
    warn: (message: string, fields?: unknown) => void lines.push(['warn', message, fields]),
    info: (message: string, fields?: unknown) => void lines.push(['info', message, fields]),
  };
  return { clock, lines, log: new FaultLog({ logger, clock }) };
}

test('a fault is logged once for each peer and reason, however long it lasts, and so is its end', () => {
  const { clock, lines, log } = rig();
  log.clear('a', 'never failed');
  for (let count = 0; count < 100; count += 1) {
    log.raise('a', 'refused', 'a refuses', { port: 1 });
    log.raise('a', 'timeout', 'a is silent');
    log.raise('b', 'refused', 'b refuses');
    clock.advanceBy(60_000);
  }
  log.clear('a', 'a is back', { port: 1 });
  log.clear('a', 'a is back again');
  log.forget('b');
  log.clear('b', 'b is back');
  log.raise('a', 'refused', 'a refuses again');
  expect(lines).toEqual([
    ['warn', 'a refuses', { port: 1 }],
    ['warn', 'a is silent', {}],
    ['warn', 'b refuses', {}],
    ['info', 'a is back', { port: 1 }],
    ['warn', 'a refuses again', {}],
  ]);
});

test('a flapping peer does not flood the log, and its fault is logged when it lasts', () => {
  const { clock, lines, log } = rig();
  for (let count = 0; count < 1000; count += 1) {
    log.raise('a', 'refused', 'down');
    log.clear('a', 'up');
  }
  expect(lines).toHaveLength(10);
  clock.advanceBy(60_000);
  log.raise('a', 'refused', 'down');
  expect(lines.at(-1)).toEqual(['warn', 'down', { omittedCount: 995 }]);
});

test('very many peers fill neither the log nor the memory, and make room when they are quiet', () => {
  const { clock, lines, log } = rig();
  for (let count = 0; count < 10_000; count += 1) log.raise(`peer ${count}`, 'refused', 'down');
  expect(lines).toHaveLength(1024);
  clock.advanceBy(300_000);
  log.raise('another', 'refused', 'told');
  expect(lines.at(-1)).toEqual(['warn', 'told', {}]);
});

test('a fault has lasted only if its failures were unbroken and unexpected', () => {
  const { clock, log } = rig();
  const failsAfter = (delayMs: number, graceMs = 15_000) => {
    clock.advanceBy(delayMs);
    return log.hasLasted('a', () => graceMs);
  };
  expect([failsAfter(0), failsAfter(14_999), failsAfter(1)]).toEqual([false, false, true]);
  log.clear('a', 'a is back');
  expect([failsAfter(1), failsAfter(15_000)]).toEqual([false, true]);
  expect([failsAfter(1, Infinity), failsAfter(30_000)]).toEqual([false, false]);
  expect([failsAfter(61_000), failsAfter(15_000)]).toEqual([false, true]);
  expect(log.hasLasted('b', () => undefined)).toBe(true);
  expect(log.hasLasted('c', () => JSON.parse('throws'))).toBe(true);
});
