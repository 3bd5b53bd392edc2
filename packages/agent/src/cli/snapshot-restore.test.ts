import { beforeAll, expect, test } from 'vitest';
import { packImage } from '../features/operations/snapshots/archive.js';
import { stateSchema } from '../features/state-machine.js';
import { concatenate, encodeSnapshot } from '../store/snapshot.js';
import { emptyState } from '../store/state.js';
import { FakeHost } from './testing/fake-host.js';

let archive: Uint8Array;

beforeAll(async () => {
  const chunks = [...encodeSnapshot(stateSchema, emptyState(stateSchema))];
  const sizeBytes = chunks.reduce((sum, chunk) => sum + chunk.length, 0);
  const madeAt = '2026-01-02T03:04:05.000Z';
  const origin = { datacenter: 'dc1', clusterId: 'c', index: 4, term: 1, madeAt };
  archive = await packImage({ origin, state: [concatenate(chunks, sizeBytes)] });
});

test.each([
  ['the same datacenter', { Config: { Datacenter: 'dc1' } }, ''],
  [
    'another datacenter',
    { Config: { Datacenter: 'dc2' } },
    'Warning: a.tgz is of datacenter "dc1", and this one is "dc2".\n',
  ],
  ['an agent that does not say', { status: 403, text: 'Permission denied' }, ''],
])('a snapshot is restored into %s', async (_, self, stderr) => {
  const host = new FakeHost({
    'GET /v1/agent/self': self,
    'PUT /v1/snapshot': { status: 200, text: '' },
  });
  host.files = { 'a.tgz': archive };
  const { code, stdout, stderr: reported } = await host.run('snapshot', 'restore', 'a.tgz');
  expect({ code, stdout, reported }).toEqual({
    code: 0,
    stdout: 'Restored snapshot\n',
    reported: stderr,
  });
});
