// A lock's release at an agent that refuses calls with 429.
import { createClient, type Transport } from '@konsul/client';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';

/** A client whose releases and destroys are each refused `countMax` times. */
function refusedClient({ federation }: Scenario, countMax: number, retryAfter: string | undefined) {
  const counts = { release: 0, destroy: 0 };
  const transport: Transport = async ({ method, target, body, timeoutMs, signal }) => {
    const name = (['release', 'destroy'] as const).find((one) => target.includes(one));
    if (name !== undefined && ++counts[name] <= countMax) {
      return { status: 429, headers: { 'retry-after': retryAfter }, body: new Uint8Array(0) };
    }
    const answer = await federation
      .agent('dc1')
      .request(method, target, { body, timeoutMs, signal });
    return { ...answer, body: answer.bytes };
  };
  return { counts, client: createClient({ transport, clock: federation.world.clock }) };
}

test.each(['local', 'global/job'])(
  'the release of %s outlasts refusals, and leaves no session',
  (key) =>
    inFederation({ datacenters: ['dc1'], acl: false }, async (scenario) => {
      const { client, counts } = refusedClient(scenario, 2, '1');
      expect(await (await client.lock(key)).release()).toBe(true);
      expect(counts).toEqual({ release: 3, destroy: 3 });
      expect((await client.kv.get(key))?.session).toBeUndefined();
      expect(await client.call('GET /v1/session/list')).toEqual([]);
      await client.close();
    }),
);

test('a release obeys Retry-After, and gives up within 10 s', () =>
  inFederation({ datacenters: ['dc1'], acl: false }, async (scenario) => {
    for (const [retryAfter, release] of [
      ['4', 3],
      ['3600', 1],
      [undefined, 1],
    ] as const) {
      const { client, counts } = refusedClient(scenario, Number.POSITIVE_INFINITY, retryAfter);
      expect(await (await client.lock(`after-${retryAfter}`)).release()).toBe(false);
      expect(counts).toEqual({ release, destroy: 0 });
      await client.close();
    }
  }));
