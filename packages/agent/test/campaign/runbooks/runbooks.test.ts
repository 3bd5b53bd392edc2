import { expect, test } from 'vitest';
import { describeViolations } from '../report.js';
import type { Disaster } from './disaster.js';
import { playDisaster } from './procedures.js';

const SMALL: Disaster = {
  seed: 1,
  procedure: 'primary-with-unchanged-files',
  topology: 'areas',
  datacenters: ['dc1', 'dc2'],
  datacenter: 'dc1',
  serverCount: 1,
  clientCount: 0,
  hasElections: false,
  hasBackup: true,
  promotes: false,
  keepsAddresses: true,
  keepsNodeNames: true,
  pausesMs: [1000],
};
/** The new server has the time to bootstrap a federation, and the later steps follow at once. */
const LATE = { pausesMs: [0, 20_000, 0, 0, 0, 0, 0] };

test.each<[string, Partial<Disaster>]>([
  ['a primary that is restored late', LATE],
  ['a primary that is restored late at a new address', { ...LATE, keepsAddresses: false }],
  [
    'a primary that is restored before the WAN pool admits it',
    { topology: 'wan', keepsAddresses: false, pausesMs: [0, 10_000, 0, 0, 0, 0] },
  ],
  ['a primary without a backup', { ...LATE, hasBackup: false }],
  ['all servers of the primary', { procedure: 'all-servers', topology: 'wan' }],
  ['two primaries', { procedure: 'two-primaries' }],
  [
    'another name, with automatic failover',
    { procedure: 'another-name', datacenters: ['dc1', 'dc2', 'dc3'], hasElections: true },
  ],
])('the runbook holds for %s', async (_, choices) => {
  const { violations } = await playDisaster({ ...SMALL, ...choices });
  expect(describeViolations(violations)).toBe('');
});
