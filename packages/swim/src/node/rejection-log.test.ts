import { silentLogger } from '@konsul/runtime';
import { ManualClock } from '@konsul/runtime/testing';
import { expect, test } from 'vitest';
import { createRejectionLog } from './rejection-log.js';

test('each reason is logged once a minute for all peers, with one peer and advice', () => {
  const lines: unknown[] = [];
  const clock = new ManualClock();
  const logger = {
    ...silentLogger,
    warn: (_: string, fields?: object) => void lines.push(fields),
  };
  const log = createRejectionLog({ clock, logger, unremarkable: ['too-old'] });
  const peer = { host: '10.0.0.1', port: 7_946 };
  for (let count = 0; count < 3; count += 1) log('decrypt-failed', peer);
  log('decrypt-failed', { ...peer, host: '10.0.0.2' });
  log('malformed');
  log('wrong-node', peer);
  log('too-old', peer);
  clock.advanceBy(60_000);
  log('decrypt-failed', peer);
  const reported = {
    reason: 'decrypt-failed',
    from: '10.0.0.1:7946',
    hint: 'have both sides the same key?',
  };
  expect(lines).toEqual([reported, { reason: 'malformed' }, { ...reported, omittedCount: 3 }]);
});
