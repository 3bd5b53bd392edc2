import { seededRng } from '@konsul/runtime';
import { expect, test } from 'vitest';
import type { FederationOptions } from '../../src/testing/federation-options.js';
import { simulateFederation } from '../../src/testing/index.js';

const LARGEST_BYTES = 524_288;

interface Scene extends Omit<FederationOptions, 'seed'> {
  readonly kbitPerSecond: number;
  readonly oneWayMs: number;
  readonly primary?: string;
}

/** A federation whose links turn thin once it runs. Its last datacenter is the one to watch. */
async function thinFederation({ kbitPerSecond, oneWayMs, primary = 'dc1', ...options }: Scene) {
  const latency = { type: 'uniform', minMs: oneWayMs, maxMs: oneWayMs + 1 } as const;
  const federation = await simulateFederation({ seed: 1, topology: 'hub', latency, ...options });
  const { world, datacenters, namesIn, sleep } = federation;
  const [source, spoke] = [federation.agent(primary), federation.agent(datacenters.at(-1)!)];
  const json = async (agent: typeof source, path: string) =>
    JSON.parse((await agent.request('GET', path)).text);
  const status = () => json(source, '/v1/operator/federation');
  await federation.run(async () => {
    if (primary !== 'dc1') {
      await federation
        .agent('dc1')
        .request('PUT', `/v1/operator/federation/switch?name=${primary}&epoch=1`);
    }
    await sleep(12_000);
    expect(await status()).toMatchObject({ State: 'open' });
  });
  const bandwidthBytesPerMs = kbitPerSecond / 8;
  for (const name of datacenters) {
    const to = namesIn(...datacenters.filter((other) => other !== name));
    world.degrade({ latency, bandwidthBytesPerMs }, { from: namesIn(name), to });
  }
  const rng = seededRng(1);
  const write = async (count: number, length: number) => {
    for (let key = 1; key <= count; key += 1) {
      const body = new Uint8Array(new Uint32Array(length / 4).map(() => rng.uint32()).buffer);
      expect(await source.request('PUT', `/v1/kv/global/${key}`, { body })).toMatchObject({
        status: 200,
      });
    }
  };
  const has = async (key: number) =>
    (await spoke.request('GET', `/v1/kv/global/${key}?keys`)).status === 200;
  return {
    ...federation,
    source,
    spoke,
    json,
    status,
    write,
    has,
    nowMs: () => world.clock.nowMs(),
  };
}

const direct = { way: 'directly', datacenters: ['dc1', 'dc2'], oneWayMs: 300 };
const relayed = { way: 'through a hub', primary: 'dc2', oneWayMs: 150 };
const small = { count: 200, length: 10_000 };
const largest = { count: 2, length: LARGEST_BYTES };

test.each([
  { ...direct, ...small, kbitPerSecond: 1000 },
  { ...relayed, ...largest, kbitPerSecond: 1000 },
])(
  '$count values arrive $way at $kbitPerSecond kbit/s, and small calls pass',
  async ({ way: _, count, length, ...scene }) => {
    const { run, sleep, write, has, source, spoke, nowMs } = await thinFederation(scene);
    await run(async () => {
      const startMs = nowMs();
      const calls: Promise<number>[] = [];
      const call = async (sentAtMs: number) => {
        const { status } = await spoke.request('GET', `/v1/status/leader?dc=${source.datacenter}`);
        return status === 200 ? nowMs() - sentAtMs : Number.POSITIVE_INFINITY;
      };
      await write(count, length);
      // Through a hub, the hub's own copy shares the primary's link.
      const copyCount = source.datacenter === 'dc1' ? 1 : 2;
      const linkMs = (copyCount * count * length * 8) / scene.kbitPerSecond;
      while (!(await has(count)) && nowMs() - startMs < 2 * linkMs) {
        calls.push(call(nowMs()));
        await sleep(500);
      }
      const ratio = (nowMs() - startMs) / linkMs;
      expect(ratio).toBeLessThan(1.5);
      expect(Math.max(...(await Promise.all(calls)))).toBeLessThan(1_600);
    });
  },
);

test('a long transfer is explained, causes no election, and is followed by a revocation', async () => {
  const config = () => 'global_data { automatic_failover = true, durable_writes = false }';
  const { run, sleep, write, has, source, spoke, json, status } = await thinFederation({
    kbitPerSecond: 256,
    oneWayMs: 300,
    topology: 'wan',
    config,
  });
  await run(async () => {
    const token = JSON.parse((await source.request('PUT', '/v1/acl/token', { body: '{}' })).text);
    const isValid = async () =>
      (await spoke.request('GET', '/v1/acl/token/self', { token: token.SecretID })).status === 200;
    while ((await status()).Election?.Voters.length !== 3 || !(await isValid())) await sleep(500);
    const { Epoch, Election } = await status();
    await write(2, LARGEST_BYTES);
    const deleting = source.request('DELETE', `/v1/acl/token/${token.AccessorID}`);
    await sleep(13_000);
    for (const { Causes } of await Promise.all(
      [source, spoke].map((at) => json(at, '/v1/internal/explain/dc3')),
    )) {
      const text = JSON.stringify(Causes);
      expect(text).toMatch(/from dc1 arrives at [23]\d kB\/s .*about \d{3} kB are left/);
      expect(text).not.toMatch(/MTU|CPU time|primary-unreachable|one-way/);
    }
    await deleting;
    while (!(await has(2))) await sleep(500);
    await sleep(2_000);
    expect(await isValid()).toBe(false);
    expect(await status()).toMatchObject({ Epoch, Election: { Term: Election.Term } });
  }, 120_000);
});
