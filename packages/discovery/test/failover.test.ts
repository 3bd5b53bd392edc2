import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { discover } from '../src/index.js';
import { FakeAgent, type Listed } from './fake-agent.js';
import { forbidLookups } from './forbid-lookups.js';

forbidLookups();
const agent = new FakeAgent();
const address = await agent.start();

test("callers follow a service's failover block, and come back in steps", async () => {
  const clock = new VirtualClock();
  agent.failover = [{ datacenter: 'dc2', port: 2 }];
  const web = await discover('web', { agent: address, clock, rng: seededRng(1) });
  const countLocal = (): number =>
    Array.from({ length: 100 }, () => {
      const instance = web.choose();
      instance.done();
      return instance;
    }).filter(({ datacenter }) => datacenter === 'dc1').length;
  const expectListed = (datacenter: string): Promise<void> =>
    expect.poll(() => web.instances).toMatchObject([{ datacenter }]);
  expect(countLocal()).toBe(0);
  clock.advanceBy(60_000);

  agent.setInstances({ datacenter: 'dc1', port: 1 });
  await expectListed('dc1');
  clock.advanceBy(15_000);
  const count = countLocal();
  expect(count).toBeGreaterThan(30);
  expect(count).toBeLessThan(70);
  clock.advanceBy(15_000);
  expect(countLocal()).toBe(100);
  expect(() => web.choose(web.instances)).toThrow('no further instance');

  agent.setInstances();
  await expectListed('dc2');
  web.stop();
});

test('callers leave instances whose expiry is held, unless the servers find no better ones', async () => {
  const check = { Type: 'ttl', Output: '[expiry held: no heartbeat reaches the servers] fine' };
  const held = {
    datacenter: 'dc1',
    port: 1,
    meta: { 'external-source': 'konsul-agentless' },
    check,
  };
  const portsWith = async (...local: readonly Listed[]): Promise<number[]> => {
    agent.setInstances(...local);
    const web = await discover('web', { agent: address });
    web.stop();
    return web.instances.map(({ port }) => port);
  };
  agent.failover = [{ datacenter: 'dc2', port: 2 }];
  expect(await portsWith(held)).toEqual([2]);
  expect(await portsWith(held, { datacenter: 'dc1', port: 3 })).toEqual([1, 3]);
  expect(await portsWith({ ...held, meta: {} })).toEqual([1]);
  expect(await portsWith({ ...held, check: { ...check, Type: 'http' } })).toEqual([1]);
  agent.failover = [{ ...held, port: 4 }];
  expect(await portsWith(held)).toEqual([1]);
});

test('a named datacenter has no failover, and any server may answer', async () => {
  agent.failover = [{ datacenter: 'dc2', port: 2 }];
  agent.setInstances();
  const web = await discover('web.service.dc1.consul', { agent: address });
  web.stop();
  expect(web.instances).toEqual([]);
  expect(agent.isEveryReadStale).toBe(true);
});
