import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { kvOperation, WRITE_PATHS } from '../federation/simulated-calls.js';
import { withElections } from '../promotion/elected-federation.js';
import { EU, expectRefusal, fill, inRegionScene } from './region-scene.js';

const KEY = 'GET kv/data/eu/customer?dc=';

test('a region holds while the primary is elected inside', () =>
  withElections(
    { datacenters: ['us-1', 'eu-1', 'eu-2'], voters: ['eu-1', 'eu-2', 'us-1'] },
    async (scene) => {
      const { at, crash, primaryOf, untilVoters, until } = scene;
      const [us, eu1] = [at('us-1'), at('eu-1')];
      await fill(eu1);
      expect((await us.ask('PUT config?durable', EU)).headers['x-konsul-durable']).toBe('true');
      const restart = crash('us-1');
      await primaryOf('eu-1', 'eu-2');
      await eu1.ok('PUT config', { ...EU, Services: ['payments', 'web'] });
      restart();
      await untilVoters('eu-1', 'eu-2', 'us-1');
      await until(async () => (await us.ask('GET config/region/eu')).text.includes('web'));
      expectRefusal(await us.ask(`${KEY}eu-1`));
      expectRefusal(await us.ask('GET health/service/web?dc=eu-1'));
      expectRefusal(await us.ask('DELETE config/region/eu'), 'only from inside');
      const deleted = await eu1.ask('DELETE config/region/eu?durable');
      expect([deleted.status, deleted.headers['x-konsul-durable']]).toEqual([200, 'true']);
      await us.ok(`${KEY}eu-1`);
    },
  ));

test('a promotion that loses the entry does not open the region', () =>
  inRegionScene({ datacenters: ['eu-1', 'us-1', 'eu-2'] }, async (scene) => {
    const { us, eu1, eu2, federation, until } = scene;
    await fill(eu2);
    const heal = federation.world.partition([
      federation.namesIn('us-1'),
      federation.namesIn('eu-1', 'eu-2'),
    ]);
    await eu1.ok('PUT config', EU);
    const { Epoch } = await us.ok<api.FederationStatus>('GET operator/federation');
    const promote = `PUT operator/federation/promote?epoch=${Epoch}`;
    await us.ok(promote);
    await until(async () => (await us.ask(`${promote}&without=silent`)).status === 200);
    heal();
    await until(async () => {
      return (await eu2.ok<api.FederationStatus>('GET operator/federation')).Primary === 'us-1';
    });
    await federation.sleep(10_000);
    expectRefusal(await us.ask(`${KEY}eu-2`));
    await eu2.ok('DELETE config/region/eu');
    await us.ok(`${KEY}eu-2`);
  }));

test.each(WRITE_PATHS)(
  '%s: a primary inside takes the global writes of outsiders, and no more',
  (path) =>
    inRegionScene({ path, datacenters: ['eu-1', 'us-1', 'eu-2'] }, async ({ us, eu1 }) => {
      await fill(eu1);
      await eu1.ok('PUT config', { ...EU, KeyPrefixes: [''] });
      await us.ok('PUT kv/global/a', 'x');
      await us.ok('DELETE kv/global/?recurse');
      await us.ok('PUT config', { Kind: 'service-defaults', Name: 'payments', Protocol: 'tcp' });
      await us.ok('PUT connect/intentions/exact?source=web&destination=payments', {
        Action: 'deny',
      });
      await us.ok('POST query', { Name: 'pay', Global: true, Service: { Service: 'payments' } });
      await eu1.ok('PUT config', EU);
      expectRefusal(await us.ask('DELETE kv/?recurse&dc=eu-1'));
      for (const tree of ['data/', '']) {
        const operations = [kvOperation('set', 'global/a'), kvOperation('delete-tree', tree)];
        expect((await us.ask('PUT txn?dc=eu-1', operations)).status).not.toBe(200);
      }
      await eu1.ok(`${KEY}eu-1`);
    }),
);
