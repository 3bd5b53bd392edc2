import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { collectGarbage } from './garbage.js';

test('garbage is collected without a flag, and the program gets no global for it', async () => {
  const before = globalThis.gc;
  const garbage = new WeakRef({});
  // A weak reference holds its object until the end of the turn.
  await setImmediate();
  collectGarbage();
  expect(garbage.deref()).toBeUndefined();
  expect(globalThis.gc).toBe(before);
});
