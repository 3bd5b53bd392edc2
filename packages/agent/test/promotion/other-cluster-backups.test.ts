// A backup of another cluster needs -recover where it would reach other datacenters.
import { createHash } from 'node:crypto';
import { writeFileAtomically } from '@konsul/runtime';
import { expect, test } from 'vitest';
import { rebuild } from '../cures/rebuild.js';
import { inFederation, type Scenario, startScenario } from '../federation/simulated-calls.js';
import { spareServer } from '../life-cycle/spare-servers.js';
import { withBackup } from './backup-commands.js';
import { withElections } from './elected-federation.js';

const SAVED = '/data/before-restore';
const MIB = 1024 * 1024;
const REFUSAL = /the backup is of another cluster, .* add -recover/;
const LONE = { datacenters: ['dc1'], topology: 'areas', acl: false } as const;

async function stagingBackup(): Promise<Uint8Array> {
  let backup: Uint8Array = new Uint8Array(0);
  await inFederation({ ...LONE, seed: 2 }, async ({ dc1 }) => {
    for (const key of ['origin', 'global/staging']) await dc1.ok(`PUT kv/${key}`, 'staging');
    backup = (await dc1.ask('GET snapshot')).bytes;
  });
  return backup;
}

function commandsAt({ federation }: Scenario, at: string, bytes: Uint8Array) {
  return (line: string) => withBackup(federation, { at, bytes, line: `${line} dc1.tgz` });
}

test.each(['dc1', 'dc2'] as const)("%s of a federation refuses staging's backup", async (name) => {
  const bytes = await stagingBackup();
  await inFederation({}, async (scenario) => {
    const { federation, [name]: site } = scenario;
    const konsul = commandsAt(scenario, name, bytes);
    const text = expect.stringMatching(REFUSAL);
    await site.ok('PUT kv/origin', 'production');
    for (const query of ['', '?force', '?recover=false']) {
      expect(await site.ask(`PUT snapshot${query}`, bytes)).toMatchObject({ status: 400, text });
    }
    for (const line of ['snapshot restore -dry-run', 'backup restore']) {
      expect(await konsul(line)).toMatchObject({ code: 1, stdout: text });
    }
    expect(await konsul('backup restore -yes')).toMatchObject({ code: 1, stderr: text });
    const allowed = await konsul('snapshot restore -dry-run -recover');
    expect(allowed).toMatchObject({ code: 0, stdout: expect.not.stringContaining('refused') });
    await federation.sleep(5000);
    expect((await site.key('origin'))?.value).toBe('production');
    expect(await scenario.dc2.key('global/staging')).toBeUndefined();
    expect(await federation.world.disk(`${name}-server1`).list(SAVED)).toEqual([]);
  });
});

test.each([
  ['an area in the backup', 'areas', ''],
  ['WAN addresses', 'wan', 'retry_join_wan = ["10.8.0.1"]'],
] as const)('a test server with %s needs -recover', async (_, topology, hcl) => {
  const scenario = await startScenario({ topology, acl: false });
  const copy = { name: 'copy', address: '10.9.0.1', datacenter: 'dc2' };
  const start = await spareServer(scenario, { ...copy, topology, hcl, acl: false });
  await scenario.federation.run(async () => {
    const { bytes } = await scenario.dc2.ask('GET snapshot');
    const calls = await start();
    expect((await calls.ask('PUT snapshot', bytes)).text).toMatch(REFUSAL);
    await calls.ok('PUT snapshot?recover', bytes);
  });
});

test('a rebuilt datacenter needs -recover at each restore, but not for its own backup', () =>
  inFederation({ acl: false }, async (scenario) => {
    const { dc2 } = scenario;
    const { bytes } = await dc2.ask('GET snapshot');
    await rebuild(scenario.federation, 'dc2');
    await scenario.until(async () => (await dc2.ask('GET snapshot/check')).status === 200);
    for (const _ of [1, 2]) {
      expect((await dc2.ask('PUT snapshot', bytes)).text).toMatch(REFUSAL);
      await dc2.ok('PUT snapshot?recover', bytes);
    }
    await dc2.ok('PUT snapshot', (await dc2.ask('GET snapshot')).bytes);
  }));

test('-recover does not allow a restore that stops global writes', () =>
  withElections({}, async ({ federation, dc2, cutOff }) => {
    const { bytes } = await dc2.ask('GET snapshot');
    cutOff('dc3');
    await federation.sleep(10_000);
    const { status, text } = await dc2.ask('PUT snapshot?recover', bytes);
    expect([status, text]).toEqual([400, expect.stringContaining('force')]);
  }));

test('a lone datacenter takes any backup, and the printed file undoes that', async () => {
  const bytes = await stagingBackup();
  await inFederation({ ...LONE, serverCount: 3 }, async (scenario) => {
    const { federation, dc1 } = scenario;
    await dc1.ok('PUT kv/origin', 'production');
    const { code, stderr } = await commandsAt(scenario, 'dc1', bytes)('snapshot restore');
    expect([code, (await dc1.key('origin'))?.value]).toEqual([0, 'staging']);
    const [, server = '', file = ''] = /is saved on server (\S+), in (\S+)/.exec(stderr) ?? [];
    await dc1.ok('PUT snapshot', await federation.world.disk(server).readFile(file));
    expect((await dc1.key('origin'))?.value).toBe('production');
    expect(await dc1.key('global/staging')).toBeUndefined();
    for (const _ of [1, 2]) await dc1.ok('PUT snapshot', bytes);
    expect(await federation.world.disk(server).list(SAVED)).toHaveLength(3);
  });
});

test.each(['', ' -isolated'])('restore%s needs -recover if the state cannot be saved', (flag) =>
  inFederation(LONE, async (scenario) => {
    const { federation, dc1 } = scenario;
    const konsul = commandsAt(scenario, 'dc1', (await dc1.ask('GET snapshot')).bytes);
    await dc1.ok('PUT kv/later', 'x');
    const disk = federation.world.disk('dc1-server1');
    disk.inject({ operation: 'write', code: 'EIO', pathPart: SAVED });
    expect(await konsul(`snapshot restore${flag}`)).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(`cannot save the present state in ${SAVED}`),
    });
    expect(await dc1.key('later')).toBeDefined();
    expect(await konsul(`backup restore -yes -recover${flag}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining('was not saved. The log of server dc1-server1'),
    });
    expect(await dc1.key('later')).toBeUndefined();
  }),
);

test('the saved state does not take the disk space that the Raft log needs for the restore', () =>
  inFederation({ ...LONE, world: { disk: { capacityBytes: 64 * MIB } } }, async (scenario) => {
    const { federation, dc1 } = scenario;
    // The restore fills over half of the log's segment, so the log creates another one of 16 MiB.
    for (let count = 0; count < 10; count += 1) {
      const incompressible = createHash('shake256', { outputLength: MIB / 2 }).update(`${count}`);
      await dc1.ok(`PUT kv/${count}`, incompressible.digest());
    }
    const { bytes } = await dc1.ask('GET snapshot');
    const disk = federation.world.disk('dc1-server1').session();
    const freeBytes = (await disk.freeBytes?.('/data')) ?? expect.unreachable();
    await writeFileAtomically(disk, '/data', 'filler', new Uint8Array(freeBytes - 18 * MIB));

    const refused = await dc1.ask('PUT snapshot', bytes);
    await dc1.ok('PUT snapshot?recover', bytes);
    await federation.sleep(5000);
    await dc1.ok('PUT kv/later', 'x');
    expect(refused.text).toMatch(/the disk has .* free, but needs .* -recover/);
    expect(await disk.list(SAVED)).toEqual([]);
  }));
