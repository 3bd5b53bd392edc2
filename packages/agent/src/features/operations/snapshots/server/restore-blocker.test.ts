import type { ElectionStatus } from '@konsul/replicator/core';
import { expect, test } from 'vitest';
import { restoreBlocker } from './restore-blocker.js';

test.each([
  ['own heard heard', false],
  ['own heard silent', true],
  ['own silent silent', false],
  ['own heard heard heard silent', false],
  ['own heard heard silent silent', true],
  ['own heard', false],
  ['heard heard silent', false],
])('among the voters "%s", a restore is refused: %s', (states, isRefused) => {
  const voters = states.split(' ').map((state, at) => ({
    datacenter: state === 'own' ? state : `dc${at}`,
    isHeard: state !== 'silent',
  }));
  const blocker = restoreBlocker('own', { voters } as unknown as ElectionStatus);
  expect(blocker !== undefined).toBe(isRefused);
});
