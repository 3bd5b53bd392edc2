import { expect, test } from 'vitest';
import { simulateFederation } from '../src/testing/index.js';

const CONFIG = `
  telemetry { prometheus_retention_time = "1m", disable_hostname = true }
  limits { rpc_rate = 5, rpc_max_burst = 30 }`;

test("a server and a client agent publish Consul's key metrics, with quantiles", async () => {
  const options = { seed: 1, datacenters: ['dc1'], serverCount: 1, clientCount: 1, acl: true };
  const federation = await simulateFederation({ ...options, config: () => CONFIG });
  const { token, agents } = federation;
  const [server, client] = agents;
  if (server === undefined || client === undefined) throw new Error('agents are missing');
  const scrape = async (agent: typeof server): Promise<Record<string, number>> => {
    const { text } = await agent.request('GET', '/v1/agent/metrics?format=prometheus', { token });
    const lines = [...text.matchAll(/^consul_(\S+) (\S+)$/gm)];
    return Object.fromEntries(lines.map(([, name, value]) => [name, Number(value)]));
  };
  const countOf = async (path: string): Promise<number> =>
    Object.keys((await server.request('GET', `/v1/${path}`, { token })).json() as object).length;
  await federation.run(async () => {
    expect(await scrape(server)).toMatchObject({
      txn_apply_count: 0,
      session_ttl_active: 0,
      'txn_apply{quantile="0.99"}': Number.NaN,
    });
    const failedBefore = (await scrape(client))['client_rpc_failed'] ?? Number.NaN;
    await client.request('PUT', '/v1/txn', { token, body: [{ KV: { Verb: 'set', Key: 'a' } }] });
    await client.request('PUT', '/v1/kv/refused', { token: 'unknown', body: '1' });
    await client.request('PUT', '/v1/acl/policy', { token, body: { Name: 'empty' } });
    const entry = { Kind: 'service-defaults', Name: 'web' };
    await client.request('PUT', '/v1/config', { token, body: entry });
    await client.resolve('consul.service.consul');
    await client.resolve('arpa.service.consul');
    await client.resolve('1.0.0.10.IN-ADDR.ARPA', 'PTR');
    await federation.sleep(11_000);

    const ofServer = await scrape(server);
    expect(ofServer).toMatchObject({
      txn_apply_count: 1,
      'txn_apply{quantile="0.5"}': ofServer['txn_apply_sum'],
      'txn_apply{quantile="0.9"}': ofServer['txn_apply_sum'],
      raft_commitNumLogs: 1,
      raft_commitNumLogs_count: expect.any(Number),
      acl_apply_count: 1,
      acl_policy_upsert_count: 1,
      acl_policy_delete_count: 0,
      'members_servers{datacenter="dc1"}': 1,
      'members_clients{datacenter="dc1"}': 1,
      'state_nodes{datacenter="dc1"}': 2,
      'state_services{datacenter="dc1"}': await countOf('catalog/services'),
      'state_kv_entries{datacenter="dc1"}': await countOf('kv/?keys'),
      'state_config_entries{datacenter="dc1",kind="service-defaults"}': 1,
      'state_config_entries{datacenter="dc1",kind="service-resolver"}': 0,
    });
    expect(ofServer['acl_ResolveToken_count']).toBeGreaterThan(3);

    const ofClient = await scrape(client);
    expect(ofClient).toMatchObject({
      [`dns_domain_query_count{node="${client.name}"}`]: 2,
      [`dns_ptr_query_count{node="${client.name}"}`]: 1,
      client_rpc_failed: failedBefore + 1,
      client_rpc_exceeded: 0,
    });
    for (const name of ['client_rpc', 'acl_token_cache_hit', 'acl_token_cache_miss']) {
      expect(ofClient[name], name).toBeGreaterThan(0);
    }

    const write = () => client.request('PUT', '/v1/kv/a', { token, body: '2' });
    const answers = await Promise.all(Array.from({ length: 40 }, write));
    const refusedCount = answers.filter(({ status }) => status === 429).length;
    expect(refusedCount).toBeGreaterThan(0);
    expect((await scrape(client))['client_rpc_exceeded']).toBe(refusedCount);

    await federation.sleep(60_000);
    expect((await scrape(server))['txn_apply{quantile="0.5"}']).toBeNaN();
  });
});
