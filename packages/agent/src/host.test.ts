import { turnsOf } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { resolveHost } from './host.js';

test('agents share a queue of turns only on the clock of the system', () => {
  const clock = new VirtualClock();
  expect(turnsOf(resolveHost({ clock }).clock)).not.toBe(turnsOf(resolveHost({ clock }).clock));
  expect(turnsOf(resolveHost().clock)).toBe(turnsOf(resolveHost().clock));
});
