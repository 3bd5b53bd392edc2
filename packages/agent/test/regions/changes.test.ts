import { expect, test } from 'vitest';
import { regionApply, regionPin } from '../../src/features/operations/regions/endpoints.js';
import { WRITE_PATHS } from '../federation/simulated-calls.js';
import { EU, expectRefusal, fill, inRegionScene, type RegionScene } from './region-scene.js';

const KEY = 'GET kv/data/eu/customer?dc=';

async function expectClosed({ us }: RegionScene): Promise<void> {
  for (const datacenter of ['eu-1', 'eu-2']) expectRefusal(await us.ask(KEY + datacenter));
}

test.each(WRITE_PATHS)('%s: anybody tightens a region, and only an insider loosens it', (path) =>
  inRegionScene({ path }, async (scene) => {
    const { us, eu1, eu2, until } = scene;
    await fill(eu2);
    expect((await us.ask('PUT config', EU)).headers['x-konsul-no-effect']).toBeUndefined();
    await expectClosed(scene);
    await us.ok('PUT config', { ...EU, KeyPrefixes: ['data/'], Services: ['pay*'] });
    for (const looser of [
      EU,
      { ...EU, KeyPrefixes: ['data/'], Services: ['pay*'], Datacenters: ['eu-1'] },
    ]) {
      expectRefusal(await us.ask('PUT config', looser), 'only from inside');
      expectRefusal(await us.ask('PUT config?dc=eu-1', looser), 'only from inside');
    }
    expectRefusal(await us.ask('DELETE config/region/EU'));
    expectRefusal(await us.ask('DELETE config/region/eu?dc=eu-2'));
    expect(await eu1.ok('PUT config?cas=1', EU)).toBe(false);
    expectRefusal(await us.ask('GET kv/data/open?dc=eu-2'));

    await eu1.ok('PUT config', EU);
    await us.ok('GET kv/data/open?dc=eu-2');
    await expectClosed(scene);
    await eu1.ok('DELETE config/region/eu');
    await us.ok(`${KEY}eu-2`);
    expect(await us.ok('GET config/region')).toEqual([]);
    await until(async () => 'Payments' in (await us.ok<object>('GET catalog/services?dc=*')));
  }),
);

test('no other change of global data opens a region', () =>
  inRegionScene({}, async (scene) => {
    const { us, eu1, eu2, federation, until } = scene;
    const [before, ownBefore] = await Promise.all([
      us.ask('GET snapshot'),
      eu1.ask('GET snapshot'),
    ]);
    await us.ok('PUT config', EU);
    const rollout = { Waves: [['eu-1']], Changes: [{ ConfigEntry: EU, Delete: true }] };
    for (const { status, text } of [
      await us.ask('PUT rollout', rollout),
      await us.ask('PUT rollout', { ...rollout, Changes: [{ ConfigEntry: EU }] }),
      await us.ask('PUT global/undo/config-entry/region/eu'),
    ]) {
      expect([status, text]).toEqual([400, expect.stringContaining('a region changes only by')]);
    }
    expectRefusal(await us.ask('PUT snapshot?dc=eu-1', ownBefore.bytes));

    const requester = federation.agent('us-1').running?.requester;
    const { token } = federation;
    const entry = { kind: 'region', name: 'eu', content: {} };
    const deletion = { entry, isDeleted: true, isConditional: false, expectedIndex: 0 };
    await requester?.write(regionApply, deletion, { token });
    await until(async () => (await eu1.ask('GET config/region/eu')).status === 404);
    const release = { name: 'eu', wanted: undefined, origin: ['eu-2'] };
    expect(await requester?.serve(regionPin, release, { token, datacenter: 'eu-1' })).toContain(
      'only from inside',
    );
    expectRefusal(await us.ask('DELETE config/region/eu?dc=eu-1'));
    await us.ok('PUT snapshot', before.bytes);
    await eu1.ok('PUT snapshot', ownBefore.bytes);
    await federation.sleep(10_000);
    await expectClosed(scene);
    expect(await eu2.ok('GET operator/regions')).toMatchObject([{ Name: 'eu' }]);

    await eu1.ok('DELETE config/region/eu');
    expect(await eu2.ok('GET operator/regions')).toEqual([]);
  }));

test('a datacenter pins an entry that it only copied', () =>
  inRegionScene({}, async (scene) => {
    const { federation } = scene;
    const { Kind: kind, Name: name, ...content } = EU;
    const change = { entry: { kind, name, content }, isConditional: false, expectedIndex: 0 };
    for (const isDeleted of [false, true]) {
      const { token } = federation;
      const requester = federation.agent('us-1').running?.requester;
      await requester?.write(regionApply, { ...change, isDeleted }, { token });
      await federation.sleep(3000);
      await expectClosed(scene);
    }
  }));

test('a region is refused while one of its datacenters cannot promise to enforce it', () =>
  inRegionScene({}, async ({ us, federation }) => {
    const misspelt = await us.ask('PUT config', { ...EU, Datacenters: ['eu_*'] });
    expect([misspelt.status, misspelt.text]).toEqual([
      400,
      expect.stringContaining('no datacenter matches eu_*'),
    ]);
    federation.world.crash('eu-2-server1', { type: 'process' });
    const { status, text } = await us.ask('PUT config', EU);
    expect([status, text]).toEqual([400, expect.stringMatching(/until all its servers.*: eu-2: /)]);
    expect(await us.ok('GET config/region')).toEqual([]);
  }));
