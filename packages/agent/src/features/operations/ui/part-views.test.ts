import { once } from 'node:events';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { partOptions } from './part-views.js';

test('the timeout of a part survives a garbage collection', async () => {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  const clock = new VirtualClock();
  const caller = new AbortController();
  const { signal = caller.signal } = partOptions({ options: {}, signal: caller.signal }, clock);
  const ended = once(signal, 'abort');
  await nextTurn();
  collectGarbage();
  clock.runNext();
  await ended;
  expect(signal.reason).toMatchObject({ name: 'TimeoutError' });
});

test('the calls to many datacenters share a signal without a warning in the log', async () => {
  const request = { options: {}, signal: new AbortController().signal };
  const { signal } = partOptions(request, new VirtualClock());
  const warnings: string[] = [];
  const note = ({ name }: Error): number => warnings.push(name);
  process.on('warning', note);
  for (let count = 0; count < 40; count += 1) signal?.addEventListener('abort', () => count);
  await nextTurn();
  process.off('warning', note);
  expect(warnings).not.toContain('MaxListenersExceededWarning');
});
