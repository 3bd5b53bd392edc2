import type * as api from '@konsul/client/api';
import { SerfCore } from '@konsul/serf/core';
import { afterEach, expect, test, vi } from 'vitest';
import { Client } from '../../src/cluster/client.js';
import type { AgentPlace } from '../../src/testing/federation-options.js';
import { DatacenterCalls, inFederation } from '../federation/simulated-calls.js';

afterEach(() => {
  vi.restoreAllMocks();
});

/** Puts the first client agent into the segment `a`, and the others into `b`. */
function inSegments({ isServer, name }: AgentPlace): string {
  if (isServer) return 'segments = [{ name = "a", port = 8303 }, { name = "b", port = 8304 }]';
  const [segment, port] = name.endsWith('client1') ? ['a', 8303] : ['b', 8304];
  return `segment = "${segment}"\nretry_join = ["10.1.0.1:${port}"]`;
}

const segmented = { datacenters: ['dc1'], clientCount: 3, config: inSegments };

test('at rest, only the comparison with the catalogue lists the members of a LAN pool', async () => {
  await inFederation(segmented, async ({ federation }) => {
    await federation.sleep(10_000);
    const lists = vi.spyOn(SerfCore.prototype, 'members');
    await federation.sleep(60_000);
    const ofLan = (lists.mock.contexts as SerfCore[]).filter(
      (core) => core.localMember?.tags['pool'] === undefined,
    );
    expect(ofLan).toHaveLength(3);
    const server = new DatacenterCalls(federation, 'dc1-server1');
    const { text } = await server.ask('GET agent/metrics/prometheus');
    expect(text).toMatch(/_members_servers\S* 1$/m);
    expect(text).toMatch(/_members_clients\S* 3$/m);
  });
});

test('every client agent paces itself by the members of all segments', async () => {
  const told = vi.spyOn(Client.prototype, 'learnSize');
  await inFederation(segmented, async ({ federation }) => {
    await federation.sleep(181_000);
    const clients = [...new Set(told.mock.contexts as Client[])];
    expect(clients.map(({ lan }) => lan.memberCount).sort()).toEqual([2, 3, 3]);
    expect(clients.map(({ datacenterSize }) => datacenterSize)).toEqual([4, 4, 4]);
  });
});

test('a server says that a segment nears its limit, and names the cure', async () => {
  const lines: string[] = [];
  const config = (place: AgentPlace) => `${inSegments(place)}\ngossip_lan { member_limit = 4 }`;
  const onLog = ({ isServer }: AgentPlace, line: string) => void (isServer && lines.push(line));
  await inFederation({ ...segmented, config, onLog }, ({ federation }) => federation.sleep(31_000));
  expect(lines.filter((line) => line.includes('nears the size'))).toEqual([
    expect.stringMatching(/the pool nears .*segment b.*segments/),
    expect.stringMatching(/pool-filling.*the segment b.*it has 3 members.*into segments/),
  ]);
});

test('one write carries the outputs of services with different tokens, if these allow it', async () => {
  const config = () => 'check_update_interval = "10s"';
  await inFederation({ datacenters: ['dc1'], clientCount: 1, config }, async (scenario) => {
    const { federation, dc1 } = scenario;
    const client = new DatacenterCalls(federation, 'dc1-client1');
    const names = ['a', 'b', 'deleted', 'weakened'];
    const tokens = new Map<string, api.AclToken>();
    const report = async (note: string) => {
      for (const name of names)
        await client.ok(`PUT agent/check/pass/service:${name}?note=${note}`);
    };
    for (const Name of names) {
      const token = await dc1.ok<api.AclToken>('PUT acl/token', {
        ServiceIdentities: [{ ServiceName: Name }],
      });
      tokens.set(Name, token);
      await client
        .as(token.SecretID)
        .ok('PUT agent/service/register', { Name, Check: { TTL: '1h' } });
    }
    await report('one');
    await federation.sleep(5000);
    await dc1.ok(`DELETE acl/token/${tokens.get('deleted')?.AccessorID}`);
    await dc1.ok(`PUT acl/token/${tokens.get('weakened')?.AccessorID}`, {
      ServiceIdentities: [{ ServiceName: 'a' }],
    });
    await report('two');
    await federation.sleep(16_000);
    const all = await dc1.ok<api.HealthCheck[]>('GET health/node/dc1-client1');
    const checks = names.map((name) => all.find(({ ServiceID }) => ServiceID === name));
    expect(checks.map((check) => check?.Output)).toEqual(['two', 'two', 'one', 'one']);
    expect(checks[0]?.ModifyIndex).toBe(checks[1]?.ModifyIndex);
  });
});
