import { silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { createRejectionLog } from './rejection-log.js';

function bench() {
  const lines: unknown[] = [];
  const clock = new ManualClock();
  const write = (message: string, fields?: object) => void lines.push({ message, ...fields });
  const logger = { ...silentLogger, warn: write, info: write };
  return { lines, clock, log: createRejectionLog({ clock, logger, unremarkable: ['too-old'] }) };
}

test('a reason is logged once for each machine, with advice, and so is its end', () => {
  const { lines, clock, log } = bench();
  const peer = { host: '10.0.0.1', port: 7_946 };
  log('decrypt-failed', peer);
  log('decrypt-failed', { ...peer, host: '10.0.0.2' });
  log('bad-name');
  log('wrong-node', peer);
  log('too-old', peer);
  clock.advanceBy(200_000);
  log('decrypt-failed', { ...peer, port: 40_000 });
  const refused = { message: 'gossip was refused', reason: 'decrypt-failed' };
  const hint = 'have both sides the same key?';
  expect(lines.splice(0)).toEqual([
    { ...refused, from: '10.0.0.1:7946', hint },
    { ...refused, from: '10.0.0.2:7946', hint },
    { ...refused, reason: 'bad-name' },
  ]);
  clock.advanceBy(100_000);
  log.reportEnds();
  const message = 'no gossip was refused for five minutes';
  expect(lines).toEqual([
    { message, reason: 'decrypt-failed', from: '10.0.0.2:7946' },
    { message, reason: 'bad-name' },
  ]);
});

test('many machines with one reason neither flood the log nor hide another reason', () => {
  const { lines, clock, log } = bench();
  for (let at = 0; at < 200; at += 1) log('decrypt-failed', { host: `10.0.0.${at}`, port: 1 });
  log('label-mismatch', { host: '10.0.1.1', port: 1 });
  expect(lines.splice(0)).toHaveLength(11);
  clock.advanceBy(60_000);
  log('decrypt-failed', { host: '10.0.0.99', port: 1 });
  expect(lines).toMatchObject([{ from: '10.0.0.99:1', omittedCount: 190 }]);
});
