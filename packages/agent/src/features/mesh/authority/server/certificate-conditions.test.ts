import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { AgentConditions } from '../../../../telemetry/conditions.js';
import { raiseCertificateConditions } from './certificate-conditions.js';

const DAY_MS = 86_400_000;

test.each([
  ['authority', 5, 5, ['authority-expiring']],
  ['authority', 3650, 29, ['authority-expiring']],
  ['authority', 3650, 31, []],
  ['authority', 3650, 0, ['authority-expired']],
  ['cert-file', 365, 5, ['cert-file-expiring']],
  ['cert-file', 3, 2, []],
  ['cert-file', 3, -1, ['cert-file-expired']],
  ['service-root', 3650, 5, ['service-root-expiring']],
  ['service-root', 3650, -1, ['service-root-expired']],
] as const)('%s of %i days with %i left raises %j', (kind, days, left, expected) => {
  const conditions = new AgentConditions({ clock: new VirtualClock(), logger: silentLogger });
  const certificates = [{ name: 'a', kind, notBeforeMs: 0, notAfterMs: days * DAY_MS }];
  raiseCertificateConditions(conditions, { certificates, leaves: [] }, (days - left) * DAY_MS);
  expect(conditions.list().map(({ name }) => name)).toEqual(expected);
});

test("a service's failing renewal is a condition of that service, until it works", () => {
  const clock = new VirtualClock();
  const conditions = new AgentConditions({ clock, logger: silentLogger });
  const after = (renewalError: Error | undefined): unknown => {
    const leaves = [{ service: 'web', notBeforeMs: 0, notAfterMs: 1, renewalError }];
    raiseCertificateConditions(conditions, { certificates: [], leaves }, 0);
    clock.advanceBy(60_000);
    return conditions.list();
  };
  expect(after(new Error('no server'))).toMatchObject([{ service: 'web', evidence: 'no server' }]);
  expect(after(undefined)).toEqual([]);
});
