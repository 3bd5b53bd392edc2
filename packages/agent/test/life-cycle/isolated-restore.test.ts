import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import type { ServerParts } from '../../src/cluster/server-module.js';
import { roleOf } from '../../src/features/global/federation/table.js';
import { changeTable } from '../../src/features/governance/global-history/table.js';
import { isIsolated } from '../../src/features/links/isolation/table.js';
import { requireIsolable } from '../../src/features/operations/snapshots/server/restore-links.js';
import { writtenFormat } from '../../src/store/log-format.js';
import { treeOf } from '../../src/store/state.js';
import { startScenario } from '../federation/simulated-calls.js';
import { withBackup } from '../promotion/backup-commands.js';
import { spareServer } from './spare-servers.js';

const COPY = { name: 'copy', address: '10.9.0.1' };
const ALIVE = 1;
const LEFT = 3;
const JOINS_DC1 = 'retry_join_wan = ["10.1.0.1"]';

test.each(['dc1', 'dc2'] as const)(
  'an isolated copy of %s writes only its own data',
  async (datacenter) => {
    const scenario = await startScenario({ topology: 'areas' });
    const { federation, dc1, dc2, inSync } = scenario;
    const hcl = 'primary_datacenter = "dc1"\nglobal_data { automatic_failover = true }';
    const start = await spareServer(scenario, { ...COPY, datacenter, hcl });
    await federation.run(async () => {
      const original = scenario[datacenter];
      await original.ok('PUT kv/global/a', 'real');
      await original.ok('PUT kv/local', 'real');
      await inSync();
      const { bytes } = await original.ask('GET snapshot');
      const copy = await start();
      const restore = (at: string, flags: string) =>
        withBackup(federation, { at, bytes, line: `snapshot restore ${flags} dc1.tgz` });

      const refused = await restore(datacenter, '-isolated');
      expect(refused.stderr).toMatch(/is in a federation with dc. and a network area with dc./);
      expect((await original.ask('PUT snapshot/isolated', bytes)).status).not.toBe(200);
      expect((await copy.ask('PUT snapshot?isolated', bytes)).status).toBe(400);
      expect((await restore('copy', '-dry-run')).stdout).toMatch(
        /will connect to: 10\.\d\.0\.1 \(area with dc/,
      );
      expect(await restore('copy', '-isolated')).toMatchObject({
        stdout: 'Restored snapshot\n',
        stderr: expect.stringContaining('remain those of production'),
      });

      expect((await copy.key('global/a?consistent'))?.value).toBe('real');
      expect((await copy.key('local'))?.value).toBe('real');
      await copy.ok('PUT kv/global/a?durable', 'drill');
      expect((await copy.key('global/a'))?.value).toBe('drill');
      const [own, real] = [await copy.state(), await original.state()];
      expect(roleOf(own).record).toMatchObject({ primary: datacenter, members: [datacenter] });
      expect(roleOf(own).record?.id).not.toBe(roleOf(real).record?.id);
      expect(roleOf(own).record?.secrets).not.toContain(roleOf(real).record?.secrets[0]);
      expect(writtenFormat(own)).toBe(8);
      expect(writtenFormat(real)).toBeLessThan(8);
      const area = await copy.ask('POST operator/area', { PeerDatacenter: 'dc3' });
      expect(area.text).toContain('restored with -isolated');

      await copy.ok('PUT snapshot', bytes);
      expect(isIsolated(await copy.state())).toBe(true);
      expect(await copy.ok('GET operator/area')).toEqual([]);
      for (const site of [dc1, dc2]) expect((await site.key('global/a'))?.value).toBe('real');
    });
  },
);

test.each([
  ['auto', false],
  ['on', true],
] as const)(
  'with history = %s, an undo in an isolated copy brings back what production had: %s',
  async (history, canUndo) => {
    const scenario = await startScenario({ datacenters: ['dc1'] });
    const { federation, dc1 } = scenario;
    const hcl = `global_data { history = "${history}" }`;
    const start = await spareServer(scenario, { ...COPY, datacenter: 'staging', hcl });
    await federation.run(async () => {
      for (const key of ['earlier', 'later']) await dc1.ok(`PUT kv/global/${key}`, 'secret');
      await dc1.ok('DELETE kv/global/earlier');
      const { AccessorID } = await dc1.ok<api.AclToken>('PUT acl/token', {});
      const { bytes } = await dc1.ask('GET snapshot');
      const copy = await start();
      await copy.ok('PUT snapshot/isolated', bytes);
      await federation.sleep(1000);
      expect(treeOf(await copy.state(), changeTable).size > 0).toBe(canUndo);
      await copy.ok('DELETE kv/global/later');
      await copy.ok(`DELETE acl/token/${AccessorID}`);
      const undo = async (entry: string) =>
        (await withBackup(federation, { at: 'copy', bytes, line: `global undo -yes ${entry}` }))
          .code;
      const codes = [await undo('earlier'), await undo(`acl-token/${AccessorID}`)];
      expect(codes).toEqual(canUndo ? [0, 0] : [1, 1]);
      expect(await undo('later')).toBe(0);
      expect((await copy.key('global/later'))?.value).toBe('secret');
    });
  },
);

test('isolation overrides joins of the WAN pool, also after a restart and at a further server', async () => {
  const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
  const { federation, dc1, until } = scenario;
  const { world, sleep } = federation;
  const shared = { datacenter: 'staging', acl: false };
  const start = await spareServer(scenario, { ...COPY, ...shared, hcl: JOINS_DC1 });
  const hcl = `${JOINS_DC1}\nbootstrap_expect = 0\nretry_join = ["${COPY.address}"]`;
  const startSecond = await spareServer(scenario, {
    ...shared,
    name: 'second',
    address: '10.9.0.2',
    hcl,
  });
  await federation.run(async () => {
    const { bytes } = await dc1.ask('GET snapshot');
    world.crash('dc1-server1');
    const copy = await start();
    await copy.ok('PUT snapshot/isolated', bytes);
    await sleep(11_000);
    world.restart('dc1-server1');
    await sleep(3000);
    world.crash('copy');
    world.restart('copy');
    await sleep(5000);
    expect((await copy.ask('PUT agent/join/10.1.0.1?wan=1')).text).toContain('-isolated');
    expect((await dc1.ask(`PUT agent/join/${COPY.address}?wan=1`)).text).toContain('-isolated');
    expect((await copy.ask('GET internal/explain/dc1')).text).toContain('-isolated');
    expect(await copy.ok('GET internal/explain/staging')).toMatchObject({
      Causes: [],
      Notes: [{ Cause: 'isolated' }],
    });
    for (const site of [dc1, copy])
      expect(await site.ok('GET agent/members?wan=1')).toHaveLength(1);

    const second = await startSecond();
    await until(async () => (await second.ok<string[]>('GET catalog/datacenters')).length === 1);
    expect((await dc1.ask('PUT kv/a?dc=staging', 'real')).status).toBe(500);
    expect((await second.ask('PUT kv/a?dc=dc1', 'drill')).status).toBe(500);
    await until(
      async () => (await dc1.ok<api.ReachedDatacenter[]>('GET operator/reach')).length === 0,
    );
    await federation.agent('second').running?.leave();
    expect(federation.agent('second').exits.filter(({ exitCode }) => exitCode !== 0)).toEqual([]);
  });
});

test('a crash right after the restore starts no configured join', async () => {
  const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
  const { federation, dc1 } = scenario;
  const { world, sleep } = federation;
  const shared = { datacenter: 'staging', acl: false };
  const start = await spareServer(scenario, { ...COPY, ...shared, hcl: JOINS_DC1 });
  await federation.run(async () => {
    const { bytes } = await dc1.ask('GET snapshot');
    world.crash('dc1-server1');
    const copy = await start();
    await copy.ok('PUT snapshot/isolated', bytes);
    world.crash('copy');
    world.restart('dc1-server1');
    await sleep(3000);
    world.restart('copy');
    await sleep(5000);
    expect(isIsolated(await copy.state())).toBe(true);
    expect(await dc1.ok('GET agent/members?wan=1')).toHaveLength(1);
  });
});

test('a link to Consul refuses the isolation', async () => {
  const { federation, dc1 } = await startScenario({ datacenters: ['dc1'], acl: false });
  await federation.run(async () => {
    const server = {
      holder: { state: await dc1.state() },
      context: { config: { datacenter: 'dc1', areas: [], consulLinks: [{ datacenter: 'old' }] } },
    } as unknown as ServerParts;
    expect(() => requireIsolable(server)).toThrow('is in a consul_link with old');
  });
});

test('a server that was in a WAN pool before its isolation does not dial it after a restart', async () => {
  const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
  const { federation, dc1, until } = scenario;
  const { world, sleep } = federation;
  const shared = { datacenter: 'staging', acl: false };
  const start = await spareServer(scenario, { ...COPY, ...shared });
  const hcl = `${JOINS_DC1}\nbootstrap_expect = 0\nrejoin_after_leave = true`;
  const place = { name: 'second', address: '10.9.0.2' };
  const startSecond = await spareServer(scenario, { ...shared, ...place, hcl });
  const statusAtDc1 = async (): Promise<number | undefined> => {
    const members = await dc1.ok<{ Name: string; Status: number }[]>('GET agent/members?wan=1');
    return members.find(({ Name }) => Name === 'second.staging')?.Status;
  };
  await federation.run(async () => {
    const copy = await start();
    await copy.ok('PUT snapshot/isolated', (await dc1.ask('GET snapshot')).bytes);
    const starting = startSecond();
    await until(async () => (await statusAtDc1()) === ALIVE);
    await copy.ok(`PUT agent/join/${place.address}`);
    await starting;
    await until(async () => (await statusAtDc1()) === LEFT);
    await sleep(5000);
    world.crash('second', { type: 'process' });
    // The restart makes dc1 forget the leave, so that it would list a caller again.
    world.crash('dc1-server1', { type: 'process' });
    world.restart('dc1-server1');
    await sleep(3000);
    world.restart('second');
    await sleep(5000);
    expect(await statusAtDc1()).toBeUndefined();
  });
});

test('the servers of an isolated cluster find each other in its WAN pool after a restart', async () => {
  const scenario = await startScenario({ datacenters: ['dc1'], acl: false });
  const { federation, dc1 } = scenario;
  const { world, sleep } = federation;
  const hcl = 'bootstrap_expect = 0\nretry_join = ["10.1.0.1"]';
  const start = await spareServer(scenario, { ...COPY, datacenter: 'dc1', acl: false, hcl });
  await federation.run(async () => {
    const second = await start();
    await sleep(1000);
    await dc1.ok('PUT snapshot/isolated', (await dc1.ask('GET snapshot')).bytes);
    await sleep(11_000);
    world.crash('copy', { type: 'process' });
    world.restart('copy');
    await sleep(3000);
    expect(await second.ok('GET agent/members?wan=1')).toHaveLength(2);
  });
});
