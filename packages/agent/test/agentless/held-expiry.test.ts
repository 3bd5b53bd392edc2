import type { HealthCheck, ServiceEntry } from '@konsul/client/api';
import { expect, test } from 'vitest';
import { inFederation, type Scenario } from '../federation/simulated-calls.js';
import { behindBalancer, callsOf, succeed } from './balanced-calls.js';
import { addressesIn, causeNames, HeartbeatFleet } from './heartbeat-fleet.js';

const NOTE = '[expiry held: no heartbeat reaches the servers] ';
const [EAST, WEST] = [addressesIn('10.7.1', 4), addressesIn('10.7.2', 4)];
/** Two TTLs and a second after the last heartbeat, and time for the summaries. */
const HELD_MS = 75_000;
const TO_DC1 = { Name: 'near', Service: { Service: 'web', Failover: { Datacenters: ['dc1'] } } };

async function addressesOf({ federation }: Scenario, name: string): Promise<unknown[]> {
  const { answers } = await federation.agent('dc2').resolve(`${name}.consul`);
  return answers.map(({ data }) => data).sort();
}

/** The datacenters of the addresses, since an answer has only some of them. */
async function sitesOf(scene: Scenario, name: string): Promise<string[]> {
  const addresses = await addressesOf(scene, name);
  return [...new Set(addresses.map((one) => (EAST.includes(`${one}`) ? 'dc1' : 'dc2')))];
}

test('all kinds of failover leave a fleet whose expiry is held, unless there is no better one', async () => {
  await inFederation({ acl: false, config: behindBalancer }, async (scene) => {
    const { federation, dc2, until } = scene;
    const east = new HeartbeatFleet(federation, 'dc1-server1', EAST);
    const west = new HeartbeatFleet(federation, 'dc2-server1', WEST);
    for (const fleet of [east, west]) {
      await fleet.start('web');
      await fleet.start('pay', { Failover: [{ Datacenter: 'dc1' }] });
      await fleet.start('db');
    }
    await dc2.ok('POST query', TO_DC1);
    const Failover = { '*': { Datacenters: ['dc1'] } };
    await dc2.ok('PUT config', { Kind: 'service-resolver', Name: 'db', Failover });
    await federation.sleep(10_000);
    const names = ['near.query', 'pay.service', 'db.service', 'web.service.global'];
    const sites = (): Promise<string[]> =>
      Promise.all(names.map(async (name) => (await sitesOf(scene, name)).join()));
    expect((await sites()).slice(0, 3)).toEqual(['dc2', 'dc2', 'dc2']);

    west.isBeating = false;
    await federation.sleep(HELD_MS);
    expect(await sites()).toEqual(['dc1', 'dc1', 'dc1', 'dc1']);
    expect(await sitesOf(scene, 'web.service')).toEqual(['dc2']);
    const [entry] = await dc2.ok<ServiceEntry[]>('GET health/service/web?passing');
    expect(entry?.Checks).toMatchObject([{ Status: 'passing', Output: NOTE }]);
    expect(await causeNames(dc2, 'web')).toContain('expiry-held');
    expect(await causeNames(dc2, 'consul')).not.toContain('expiry-held');

    east.isBeating = false;
    await federation.sleep(HELD_MS);
    expect((await sites()).slice(0, 3)).toEqual(['dc2', 'dc2', 'dc2']);
    expect(await sitesOf(scene, 'web.service.global')).toContain('dc2');

    west.isBeating = true;
    const outputs = async (): Promise<string> =>
      (await dc2.ok<HealthCheck[]>('GET health/checks/web')).map(({ Output }) => Output).join('');
    await until(async () => (await outputs()) === '');
    expect(await sites()).toEqual(['dc2', 'dc2', 'dc2', 'dc2']);
  });
});

test('the words of the note divert nobody if a caller sends them', async () => {
  await inFederation({ acl: false, config: behindBalancer }, async (scene) => {
    const { federation, dc1, dc2 } = scene;
    await dc1.ok('PUT catalog/register', {
      Node: 'far',
      Address: '10.7.1.1',
      Service: { Service: 'web' },
    });
    await dc2.ok('POST query', TO_DC1);
    const Check = { CheckID: 'ttl', Name: 'ttl', Type: 'ttl', Status: 'passing', Output: NOTE };
    const node = { Node: 'near', Address: '10.7.2.1' };
    await dc2.ok('PUT catalog/register', { ...node, Service: { Service: 'web' }, Check });
    expect(await addressesOf(scene, 'near.query')).toEqual(['10.7.2.1']);

    const call = callsOf(federation, { forwardedFor: '10.7.1.2' });
    await succeed(call, 'PUT service/register', { Name: 'own', Check: { TTL: '1h' } });
    for (const [Status, Output] of [
      ['passing', NOTE],
      ['warning', `\ufeff${NOTE}`],
    ]) {
      await succeed(call, 'PUT check/update/service:own', { Status, Output });
      expect(await dc1.ok('GET health/checks/own')).toMatchObject([{ Status, Output: ` ${NOTE}` }]);
    }
  });
});
