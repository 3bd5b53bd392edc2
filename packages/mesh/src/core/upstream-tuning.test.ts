import { expect, test } from 'vitest';
import { balancingOf, tuningOf } from './upstream-tuning.js';

test("a registration's block wins over the defaults, in either spelling", () => {
  const config = {
    passive_health_check: [{ max_failures: '3', interval: '2s', enforcing_consecutive_5xx: 0 }],
  };
  const defaults = {
    Limits: { MaxConnections: 7, MaxPendingRequests: null },
    PassiveHealthCheck: { BaseEjectionTime: 1e9 },
  };
  expect(tuningOf([config, defaults])).toEqual({
    limits: { connectionCount: 7 },
    ejection: { failureCount: 3, intervalMs: 2000, enforcedPercent: 0 },
  });
  expect(tuningOf([{}, defaults]).ejection).toEqual({ ejectionMs: 1000 });
  expect(tuningOf([{ limits: null }, undefined])).toEqual({});
});

test('a load balancer keeps its usable keys, and needs a known policy', () => {
  const HashPolicies = [
    { Field: 'cookie', FieldValue: 'id', CookieConfig: { Session: true } },
    null,
    { Field: 'x' },
    { SourceIP: true },
  ];
  expect(balancingOf({ Policy: 'maglev', HashPolicies })?.hashKeys).toMatchObject([
    { type: 'cookie', name: 'id', cookieTtlMs: 0 },
    { type: 'source_ip' },
  ]);
  expect([{ Policy: 'best' }, null, 'random'].map(balancingOf)).toEqual(Array(3).fill(undefined));
});
