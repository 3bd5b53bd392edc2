import type * as api from '@konsul/client/api';
import { createConnectionPool } from '@konsul/rpc';
import type { SimulatedHost } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { messageCodec, text } from '../../src/store/message.js';
import { inFederation } from '../federation/simulated-calls.js';

/** The required fields of the message in which servers exchange their records. */
const records = messageCodec<{ json: string; nodeId: string; report: string }>({
  json: text(1),
  nodeId: text(4),
  report: text(5),
});

test("a client agent that calls in a server's name cannot shut a datacenter out", () =>
  inFederation({ acl: false, serverCount: 2 }, async ({ federation, dc1 }) => {
    const { world, sleep } = federation;
    const { clock, rng, network } = await new Promise<SimulatedHost>((resolve) => {
      world.addNode('client', resolve, { address: '10.1.9.1' });
    });
    const statuses = async (): Promise<string[]> =>
      (await dc1.ok<api.DatacenterCluster[]>('GET operator/clusters')).map(
        ({ Datacenter, Status }) => `${Datacenter} ${Status}`,
      );
    const before = await statuses();
    expect(before).toContain('dc2 admitted');

    const [receiver, claimed] = (await dc1.ok('GET catalog/nodes')) as [api.Node, api.Node];
    const identity = { datacenter: 'dc1', nodeName: claimed.Node, nodeId: claimed.ID };
    const other = { id: 'other', firstSeenMs: clock.wallMs(), servers: [], returnedMs: 0 };
    const listed = await dc1.ok<api.DatacenterCluster[]>('GET operator/clusters');
    const rejected = listed.map(({ ID }) => ID);
    const choice = { clusterId: other.id, atMs: clock.wallMs() + 1, rejected };
    const json = JSON.stringify([{ datacenter: 'dc2', clusters: [other], choice, freedMs: 0 }]);
    const report = JSON.stringify({ clusterId: other.id, federationId: '', hasLeader: true });
    const body = records.encode({ json, nodeId: receiver.ID, report });
    const pool = createConnectionPool({ identity, clock, rng, network });
    // The call must succeed: a refusal of a malformed one would show nothing.
    await pool.call({ host: receiver.Address, port: 8300 }, 'konsul.names', body);
    await sleep(500);

    expect(await statuses()).toEqual(before);
    await dc1.ok('PUT kv/k?dc=dc2', 'v');
  }));

test('a choice reaches the linked datacenter, which confirms it', () =>
  inFederation({ acl: false }, async ({ federation, dc1 }) => {
    // The first exchange sends all records anyway.
    await federation.sleep(6000);
    const [, { ID }] = await dc1.ok<[unknown, api.DatacenterCluster]>('GET operator/clusters');
    expect(await dc1.ok(`PUT operator/clusters/admit?name=dc2&cluster=${ID}`)).toEqual({
      Confirmed: ['dc2'],
      Unconfirmed: [],
    });
  }));
