import { expect, test } from 'vitest';
import { AdmissionWait } from './admission-wait.js';

test('without a check, only a refused request waits', () => {
  const wait = new AdmissionWait();
  expect([wait.limitMs(false, 0), wait.limitMs(true, 0)]).toEqual([0, 4000]);
  wait.update('admitted', 0);
  expect([wait.limitMs(false, 0), wait.limitMs(true, 0)]).toEqual([0, 4000]);
});

test('requests wait during a check, and shortly after the admission', () => {
  const wait = new AdmissionWait();
  wait.update('checking', 0);
  expect([wait.isChecking(7000), wait.limitMs(false, 7000)]).toEqual([true, 20_000]);
  wait.update('admitted', 7000);
  expect([wait.isChecking(8000), wait.limitMs(false, 8000)]).toEqual([false, 20_000]);
  expect(wait.limitMs(false, 11_000)).toBe(0);
});

test('requests stop waiting if the result of the check never arrives', () => {
  const wait = new AdmissionWait();
  wait.update('checking', 0);
  wait.update('checking', 19_000);
  expect([wait.isChecking(20_000), wait.limitMs(false, 20_000)]).toEqual([false, 0]);
});

test.each(['duplicate', 'disputed', 'rejected'] as const)('a %s cluster never waits', (status) => {
  const wait = new AdmissionWait();
  wait.update('checking', 0);
  wait.update(status, 100);
  expect(wait.limitMs(true, 100)).toBe(0);
});
