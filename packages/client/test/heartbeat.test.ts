import { setImmediate } from 'node:timers/promises';
import { type Clock, systemClock } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { ApiError, createClient, type Transport } from '../src/index.js';

test('a heartbeat that has run out of time is followed by a pause, in which the process can end', async () => {
  let nowMs = 0;
  const timers = new Set<() => void>();
  const clock: Clock = {
    ...systemClock,
    nowMs: () => nowMs,
    schedule(_atMs, callback) {
      timers.add(callback);
      return () => void timers.delete(callback);
    },
  };
  let beatCount = 0;
  const transport: Transport = async ({ target, timeoutMs = 0 }) => {
    if (!target.includes('/check/update/') || ++beatCount > 1)
      return { status: 200, headers: {}, body: new Uint8Array() };
    nowMs += timeoutMs;
    throw new ApiError('UNREACHABLE', 'no data');
  };
  const client = createClient({ transport, clock });
  await client.register({ name: 'orders' });
  await setImmediate();
  for (const fire of [...timers]) fire();
  await setImmediate();
  expect(beatCount).toBe(1);
  await client.close();
});
