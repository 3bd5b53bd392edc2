import { expect, test } from 'vitest';
import type { AclDemand } from '../../../request/access-rule.js';
import { rolloutGet, rolloutList, rolloutOverview } from './endpoints.js';
import { visibleReason } from './visible-reason.js';

const HIDDEN = 'a node or service that this token may not read is unhealthy';
const may = ({ resource, name }: AclDemand): boolean =>
  resource === 'operator' || name.startsWith('open');

test.each([
  'dc2: check "up" of service "open" on node "open-1" became critical: refused',
  'check "disk" on node "open-1" became critical',
  'dc2: service "open" has no healthy instance left',
  'dc2 has not confirmed its health',
])('a token reads: %s', (reason) => {
  expect(visibleReason(reason, may)).toBe(reason);
});

test.each([
  'check "up" of service "db" on node "open-1" became critical: password=x',
  'check "up" of service "open" on node "db-1" became critical',
  'check "a "b" c" on node "open-1" became critical',
  'service "db" has no healthy instance left',
])('only a token with more rights reads: %s', (reason) => {
  expect(visibleReason(reason, may)).toBe(HIDDEN);
  expect(visibleReason(`dc2: ${reason}`, may)).toBe(`dc2: ${HIDDEN}`);
  expect(visibleReason(reason, () => true)).toBe(reason);
});

test('no answer about a rollout shows a hidden check', () => {
  const reason = 'check "up" on node "db-1" became critical';
  const rollout = { changes: [], reason } as never;
  const reports = [{ statuses: [{ reason, suspect: reason }] }] as never;
  const shown = [
    rolloutList.rule.show([rollout], may),
    rolloutGet.rule.show([rollout], may),
    rolloutOverview.rule.show({ rollout, reports }, may),
  ];
  for (const one of shown) expect(JSON.stringify(one)).toMatch(/^(?!.*db-1).*may not read/);
});
