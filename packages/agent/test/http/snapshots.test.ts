import { expect, test } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { restorableState } from '../../src/cli/commands/snapshot/read-image.js';
import { kvTable } from '../../src/features/data/kv/table.js';
import { openImage } from '../../src/features/operations/snapshots/archive.js';
import { snapshotSave } from '../../src/features/operations/snapshots/endpoints.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { encodeSnapshot } from '../../src/store/snapshot.js';
import { emptyState, treeOf } from '../../src/store/state.js';
import { start, stopAgentsAfterEach } from '../federation/agents.js';
import { HttpHarness } from './http-harness.js';

stopAgentsAfterEach();

test('a backup that a token asks for has all keys, also through a client agent', async () => {
  const hcl = `acl { enabled = true, default_policy = "deny", tokens { initial_management = "root" } }`;
  const server = await start({ hcl });
  const client = await start({
    isClient: true,
    joins: server,
    hcl: 'acl { enabled = true, default_policy = "allow" }',
  });
  const headers = { 'X-Consul-Token': 'root', connection: 'close' };
  for (let at = 0; at < 12; at += 1) {
    const write = { method: 'PUT', headers, body: 'x'.repeat(100_000) };
    await eventually(async () =>
      expect((await client.ask(`/v1/kv/${at}`, write)).text).toMatch(/^true/),
    );
  }
  for (const agent of [server, client]) {
    const response = await fetch(`http://${agent.at('http')}/v1/snapshot`, { headers });
    expect(response.status).toBe(200);
    const image = await openImage(new Uint8Array(await response.arrayBuffer()));
    const state = restorableState(image, 'the answer');
    expect([...treeOf(state, kvTable).entries()]).toHaveLength(12);
  }
});

test('an agent makes no archive of a state that its server has cut off', async () => {
  const api = new HttpHarness();
  await api.start();
  try {
    const [bytes] = encodeSnapshot(stateSchema, emptyState(stateSchema), { chunkBytes: 1 });
    const piece = { datacenter: 'dc1', clusterId: '', index: 1, term: 1, bytes };
    api.requester.served.set(snapshotSave.name, () => [piece]);
    expect(await api.get('/v1/snapshot')).toMatchObject({
      status: 500,
      body: expect.stringContaining('cut off'),
    });
  } finally {
    await api.stop();
  }
});
