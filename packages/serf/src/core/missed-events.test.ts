import { expect, test } from 'vitest';
import { MissedEvents } from './missed-events.js';

const event = (name: string) => ({ name, payload: new Uint8Array(0) });

function after(times: readonly number[]): MissedEvents {
  const missed = new MissedEvents(4);
  missed.startAt(1);
  for (const time of times) {
    missed.advance(time + 1);
    missed.onDelivered(time, event('a'));
  }
  return missed;
}

test('a gap counts only when it has left the buffer, and once', () => {
  expect(after([1, 3, 4, 5]).count).toBe(0);
  const missed = after([1, 3, 4, 5, 6]);
  expect(missed.count).toBe(1);
  expect(missed.onRefused(2, event('a'))).toBe('unknown');
  expect(missed.count).toBe(1);
});

test('a late event that shares its time with a delivered one counts once, and a copy never', () => {
  const missed = after([1, 2, 3, 4, 5, 6]);
  const answers = ['a', 'b', 'b'].map((name) => missed.onRefused(1, event(name)));
  expect(answers).toEqual(['known', 'unknown', 'known']);
  expect(missed.count).toBe(1);
});

test('a leap of the clock is counted without a walk through it, and old marks do not hide gaps', () => {
  expect(after([1, 2 ** 40]).count).toBe(2 ** 40 - 5);
  const times = Array.from({ length: 20_000 }, (_, at) => at + 1);
  expect(after(times.filter((time) => time !== 15_000)).count).toBe(1);
});
