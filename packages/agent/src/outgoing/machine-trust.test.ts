import { rootCertificates } from 'node:tls';
import { silentLogger } from '@konsul/runtime';
import { expect, test, vi } from 'vitest';
import { createMachineTrust, machineContext } from './machine-trust.js';

test('the authorities are added a few in each turn of the event loop, and only once', async () => {
  const { context } = await machineContext({ SSL_CERT_DIR: '/nowhere' }, silentLogger);
  const add = vi.spyOn(Object.getPrototypeOf(context), 'addCACert');
  const trust = createMachineTrust({ SSL_CERT_DIR: '/nowhere' }, silentLogger);
  let isBuilt = false;
  void Promise.all([trust(), trust()]).then(() => {
    isBuilt = true;
  });
  const counts: number[] = [];
  while (!isBuilt) {
    await new Promise((resolve) => setImmediate(resolve));
    counts.push(add.mock.calls.length);
    add.mockClear();
  }
  add.mockRestore();
  expect(counts.reduce((sum, count) => sum + count)).toBe(new Set(rootCertificates).size);
  expect(Math.max(...counts)).toBeLessThanOrEqual(8);
});
