import { expect, test } from 'vitest';
import { inFederation } from '../../../../test/federation/simulated-calls.js';

const Node = 'dc1-server1';
const shape = { datacenters: ['dc1'] };

interface Listed {
  readonly Node: { readonly ID: string; readonly Meta: object };
}

test("an agent goes on writing health after a program has changed its node's address", () =>
  inFederation(shape, async ({ dc1 }) => {
    await dc1.ok('PUT agent/service/register', {
      Name: 'web',
      Check: { TTL: '1h', Status: 'passing' },
    });
    const { ID } = (await dc1.ok<Listed>(`GET catalog/node/${Node}`)).Node;
    await dc1.ok('PUT catalog/register', { ID, Node, Address: '10.9.9.9' });
    await dc1.ok('PUT agent/check/fail/service:web');
    expect(await dc1.ok('GET health/checks/web')).toMatchObject([{ Status: 'critical' }]);
  }));

test("a program may repeat an agent's id and metadata without an address", () =>
  inFederation(shape, async ({ dc1 }) => {
    const { ID, Meta: NodeMeta } = (await dc1.ok<Listed>(`GET catalog/node/${Node}`)).Node;
    const body = { ID, Node, NodeMeta, SkipNodeUpdate: true, Service: { Service: 'web' } };
    expect(await dc1.ok('PUT catalog/register', body)).toBe(true);
  }));
