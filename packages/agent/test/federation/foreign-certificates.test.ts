import { beforeAll, describe, expect, test } from 'vitest';
import { type Authority, createAuthority } from '../../../../test/support/certificate-authority.js';
import { eventually } from '../../../../test/support/eventually.js';
import { type AgentSpec, start, stopAgentsAfterEach, type TestAgent, tlsFiles } from './agents.js';

stopAgentsAfterEach();

const CAUSE = /server\.dc2\.consul\. is not in the cert's altnames: DNS:server\.dc3\.consul/;

/** Lets an agent that no server accepts refuse requests at once, instead of after seven seconds. */
const IMPATIENT = 'performance { rpc_hold_timeout = "100ms" }';

let authority: Authority;

beforeAll(async () => {
  authority = await createAuthority('Agent CA');
});

/**
 * Starts a server whose certificate is for the servers of the datacenter `certified`. All
 * certificates come from the same authority.
 */
async function serverWith(certified: string, spec: AgentSpec): Promise<TestAgent> {
  const certificate = await authority.issue({ dnsName: `server.${certified}.consul` });
  const checks = 'verify_server_hostname = true\nverify_incoming = true';
  const hcl = `${await tlsFiles(certificate, checks)}\n${spec.hcl ?? ''}`;
  return await start({ ...spec, hcl });
}

describe('a server with the certificate of another datacenter', () => {
  test('is neither called nor answered', async () => {
    const [honest, foreign] = await Promise.all([
      serverWith('dc1', { name: 'node-1' }),
      serverWith('dc3', { name: 'node-2', datacenter: 'dc2' }),
    ]);
    expect(await honest.put(`/v1/agent/join/${foreign.at('serf_wan')}?wan=1`)).toMatchObject({
      status: 200,
    });
    await eventually(async () => {
      expect((await honest.ask('/v1/kv/a?dc=dc2')).text).toMatch(CAUSE);
      expect((await foreign.ask('/v1/kv/a?dc=dc1')).text).toMatch(CAUSE);
    });
  });

  test('is not answered as a client agent of another datacenter either', async () => {
    const honest = await serverWith('dc1', { name: 'node-35' });
    const hcl = `retry_join = ["${honest.at('serf_lan')}"]\n${IMPATIENT}`;
    const foreign = await serverWith('dc2', { name: 'node-36', isClient: true, hcl });
    await eventually(async () => {
      expect((await foreign.ask('/v1/kv/a')).status).toBe(500);
      expect(honest.log()).toMatch(
        /hello refused: nodeName=node-36.*server\.dc2\.consul is none of/,
      );
    });
  });

  test('cannot join a network area', async () => {
    const [honest, foreign] = await Promise.all([
      serverWith('dc1', { name: 'node-3' }),
      serverWith('dc3', { name: 'node-4', datacenter: 'dc2' }),
    ]);
    const sides = [
      { from: honest, to: foreign, peer: 'dc2' },
      { from: foreign, to: honest, peer: 'dc1' },
    ];
    for (const { from, peer } of sides) {
      const body = JSON.stringify({ PeerDatacenter: peer });
      expect(await from.ask('/v1/operator/area', { method: 'POST', body })).toMatchObject({
        status: 200,
      });
    }
    for (const { from, to } of sides) {
      const [area] = await from.get<{ ID: string }[]>('/v1/operator/area');
      await eventually(async () => {
        const { text } = await from.put(`/v1/operator/area/${area?.ID}/join`, [to.at('server')]);
        expect(JSON.parse(text)).toMatchObject([
          { Joined: false, Error: expect.stringMatching(CAUSE) },
        ]);
      });
    }
  });

  test('can join only the LAN pool of the datacenter that it names', async () => {
    const [honest, foreign] = await Promise.all([
      serverWith('dc1', { name: 'node-32' }),
      serverWith('dc2', { name: 'node-33', datacenter: 'dc2' }),
    ]);
    const refusal = await foreign.put(`/v1/agent/join/${honest.at('serf_lan')}`);
    expect(refusal).toMatchObject({
      status: 500,
      text: expect.stringContaining("part of wrong datacenter 'dc"),
    });
    expect(await honest.get('/v1/agent/members')).toMatchObject([{ Name: 'node-32' }]);
  });

  test('gets no vote if it claims to belong to this datacenter, and gossip only lists its name', async () => {
    const [honest, other] = await Promise.all([
      serverWith('dc1', { name: 'node-5' }),
      serverWith('dc2', { name: 'node-34', datacenter: 'dc2' }),
    ]);
    expect(await other.put(`/v1/agent/join/${honest.at('serf_wan')}?wan=1`)).toMatchObject({
      status: 200,
    });
    // Validation passes this certificate only with `-bootstrap`, but the server must not create a
    // cluster of its own.
    const hcl = `retry_join = ["${honest.at('serf_lan')}"]\n${IMPATIENT}`;
    const unchecked = { isBootstrap: false };
    const foreign = await serverWith('dc2', { name: 'node-6', hcl, unchecked });
    await eventually(() =>
      expect(honest.log()).toMatch(/WARN.*does not prove it: name=node-6.*DNS:server\.dc2\.consul/),
    );
    await eventually(async () =>
      expect(await other.get('/v1/agent/members?wan=1')).toHaveLength(3),
    );
    expect(await honest.put('/v1/kv/a', 'x')).toMatchObject({ status: 200, text: 'true' });
    const raft = await honest.get('/v1/operator/raft/configuration');
    expect(raft).toMatchObject({ Servers: [{ Node: 'node-5' }] });
    for (const list of ['service/consul', 'nodes']) {
      await expect.poll(() => honest.get(`/v1/catalog/${list}`)).not.toEqual([]);
      expect(await honest.get(`/v1/catalog/${list}`)).toMatchObject([{ Node: 'node-5' }]);
    }
    // If the impostor were accepted as a server, about half of these calls would go to it and fail.
    for (let count = 0; count < 10; count += 1) {
      expect(await other.ask('/v1/kv/a?dc=dc1&raw')).toMatchObject({ status: 200, text: '"x"' });
    }
    expect((await foreign.ask('/v1/kv/a?stale')).status).not.toBe(200);
  });
});
