// Compares the plan of each kind of restore with the effects that the restore then has.
import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { restorableState } from '../../src/cli/commands/snapshot/read-image.js';
import { federationRoleTable, versionTable } from '../../src/features/global/federation/table.js';
import { openImage, packImage } from '../../src/features/operations/snapshots/archive.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { encodeSnapshot } from '../../src/store/snapshot.js';
import { StateTransaction } from '../../src/store/state-transaction.js';
import { type DatacenterCalls, inFederation } from '../federation/simulated-calls.js';
import { withBackup } from './backup-commands.js';
import { type Elected, electedOf, VOTER, WITNESS, withElections } from './elected-federation.js';
import { destroy } from './emptied-datacenters.js';

const THREE = ['dc1', 'dc2', 'dc3'];
/** The time after which a datacenter counts as silent. */
const SILENT_MS = 10_000;

type Contents = Record<string, Record<string, string>>;

/** The keys and policies of a datacenter, by the plan's names for their kinds. */
async function contentsOf(calls: DatacenterCalls): Promise<Contents> {
  const answer = await calls.ask('GET kv/?recurse');
  const pairs = answer.status === 404 ? [] : (answer.json() as api.KvPair[]);
  const keys = (isGlobal: boolean) =>
    pairs
      .filter(({ Key }) => Key.startsWith('global/') === isGlobal)
      .map((one) => [one.Key, one.Value]);
  const policies = await calls.ok<api.AclPolicy[]>('GET acl/policies');
  return {
    keys: Object.fromEntries(keys(false)),
    'global keys': Object.fromEntries(keys(true)),
    policies: Object.fromEntries(policies.map(({ ID, Hash }) => [ID, Hash])),
  };
}

function differences(saved: Contents, present: Contents): api.RestoreDifference[] {
  return Object.entries(saved)
    .map(([Kind, rows]) => {
      const others = present[Kind] ?? {};
      const names = Object.keys(rows);
      return {
        Kind,
        OnlyInBackup: names.filter((name) => !(name in others)).length,
        Different: names.filter((name) => name in others && rows[name] !== others[name]).length,
        NotInBackup: Object.keys(others).filter((name) => !(name in rows)).length,
      };
    })
    .filter((one) => one.OnlyInBackup + one.Different + one.NotInBackup > 0);
}

function compared(list: readonly api.RestoreDifference[]): api.RestoreDifference[] {
  const kinds = ['keys', 'global keys', 'policies'];
  return kinds.flatMap((kind) => list.filter(({ Kind }) => Kind === kind));
}

/** Takes a backup, and then deletes, changes and creates local and global data. */
async function backUpAndChange({ federation }: Elected, calls: DatacenterCalls) {
  for (const key of ['a', 'b', 'c', 'global/a', 'global/b']) await calls.ok(`PUT kv/${key}`, 'old');
  const { ID } = await calls.ok<api.AclPolicy>('PUT acl/policy', { Name: 'web' });
  const saved = await contentsOf(calls);
  const { bytes } = await calls.ask('GET snapshot');
  for (const key of ['a', 'b', 'global/a']) await calls.ok(`DELETE kv/${key}`);
  for (const key of ['c', 'd', 'global/b', 'global/c']) await calls.ok(`PUT kv/${key}`, 'new');
  await calls.ok(`DELETE acl/policy/${ID}`);
  await federation.sleep(2000);
  return { bytes, saved };
}

function konsul({ federation }: Elected, at: string, bytes: Uint8Array, line: string) {
  return withBackup(federation, { at, bytes, line: `${line} dc1.tgz` });
}

async function planOf(scene: Elected, at: string, bytes: Uint8Array): Promise<api.RestorePlan> {
  const { stdout } = await konsul(scene, at, bytes, 'snapshot restore -dry-run -format=json');
  return JSON.parse(stdout).Effects;
}

/** Waits until all datacenters follow one primary, and hold as many global items as it does. */
async function settled({ federation, status, until }: Elected): Promise<void> {
  await until(async () => {
    await federation.sleep(2000);
    const all = await Promise.all(federation.datacenters.map(status));
    const isLevel = all.every((one) => ['open', 'level', 'none'].includes(one?.State ?? ''));
    return isLevel && new Set(all.map((one) => `${one?.Primary} ${one?.GlobalItems}`)).size === 1;
  });
}

/** Restores, and checks the plan against the data and the primary that follow. */
async function restoreByPlan(scene: Elected, at: string, fault?: () => Promise<() => void>) {
  const calls = scene.at(at);
  const { bytes, saved } = await backUpAndChange(scene, calls);
  const heal = await fault?.();
  const before = await contentsOf(calls);
  const plan = await planOf(scene, at, bytes);
  expect(await contentsOf(calls)).toEqual(before);
  const { stderr: text, ...result } = await konsul(scene, at, bytes, 'snapshot restore');
  expect(result).toMatchObject({ code: 0, stdout: 'Restored snapshot\n' });
  if (heal !== undefined) {
    await scene.federation.sleep(2000);
    expect(await contentsOf(calls)).toEqual(saved);
    expect(text).toContain(`Until it has caught up, ${at} serves the backup's global data`);
    heal();
  }
  await settled(scene);
  const after = await contentsOf(calls);
  expect(compared(plan.Replaced)).toEqual(differences(after, before));
  expect(compared(plan.NotRestored)).toEqual(differences(saved, after));
  const primary = (await scene.status(at))?.Primary;
  if (plan.PrimaryAfter === 'moves') expect(plan.Candidates).toContain(primary);
  else if (plan.PrimaryAfter !== 'unknown') expect(primary).toBe(plan.Primary);
  return { plan, text, primary };
}

function withoutElections(datacenters: string[], play: (scene: Elected) => Promise<void>) {
  return inFederation({ datacenters }, (scenario) => play(electedOf(scenario)));
}

function cutOff(scene: Elected, datacenter: string) {
  return async () => {
    const heal = scene.cutOff(datacenter);
    await scene.federation.sleep(SILENT_MS);
    return heal;
  };
}

test('a datacenter that stands alone gets all data back', () =>
  withoutElections(['dc1'], async (scene) => {
    const { plan, text } = await restoreByPlan(scene, 'dc1');
    expect(plan).toMatchObject({ GlobalData: 'replaced', NotRestored: [] });
    expect(text).toContain('  keys: 2 brought back, 1 changed back, 1 removed\n');
    expect(text).toContain('  policies: 1 brought back\n');
    expect(text).not.toContain('not restored');
  }));

test.each([
  ['dc2', 'copied'],
  ['dc1', 'merged'],
])('without elections, the global data of %s is %s, and the primary stays', (at, GlobalData) =>
  withoutElections(THREE, async (scene) => {
    const { plan, text } = await restoreByPlan(scene, at);
    expect(plan).toMatchObject({ GlobalData, PrimaryAfter: 'stays', LosesVote: false, Foreign: 0 });
    expect(text).toContain('Global data is not restored');
    expect(text).toContain('  global keys: 1 deleted, 1 changed, 1 created\n');
    expect(text).toContain('The primary stays dc1.');
    expect(text).not.toContain('The backup is of another');
  }),
);

test.each(['dc1', 'dc2'])('%s serves the backup while it is cut off', (at) =>
  withoutElections(THREE, async (scene) => {
    const { plan } = await restoreByPlan(scene, at, cutOff(scene, at));
    expect(plan.PrimaryAfter).toBe('unknown');
    expect(plan.Silent).toEqual(THREE.filter((name) => name !== at));
  }),
);

test('with elections, a secondary loses its vote, and the primary loses its role', () =>
  withElections({ clientCount: 1 }, async (scene) => {
    const { plan } = await restoreByPlan(scene, 'dc1');
    expect(plan).toMatchObject({ PrimaryAfter: 'moves', Candidates: ['dc2', 'dc3'] });
    expect((await scene.status('dc1'))?.Home).toBe('dc1');
    await scene.untilVoters(...THREE);
    const second = await restoreByPlan(scene, 'dc1');
    expect(second.plan).toMatchObject({ PrimaryAfter: 'stays', LosesVote: true });
  }));

test('a witness is no candidate', () =>
  withElections(
    { config: ({ datacenter }) => (datacenter === 'dc2' ? WITNESS : VOTER) },
    async (scene) => {
      const { text } = await restoreByPlan(scene, 'dc1');
      expect(text).toContain('The primary moves from dc1 to dc3, by an election.');
    },
  ));

test('a cut-off primary does not know its successor', () =>
  withElections({}, async (scene) => {
    const { text, primary } = await restoreByPlan(scene, 'dc1', cutOff(scene, 'dc1'));
    expect(text).toContain('The next primary is unknown: dc1 loses that role');
    expect(primary).not.toBe('dc1');
  }));

test('the plan names a refusal, and the effect of -force', () =>
  withElections({}, async (scene) => {
    const { bytes } = await backUpAndChange(scene, scene.dc2);
    await cutOff(scene, 'dc3')();
    const refused = await konsul(scene, 'dc2', bytes, 'backup restore -dry-run');
    expect(refused).toMatchObject({ code: 1, stdout: expect.stringContaining('is refused') });
    expect((await konsul(scene, 'dc2', bytes, 'backup restore -yes')).code).toBe(1);
    const forced = await konsul(scene, 'dc2', bytes, 'backup restore -yes -force');
    expect(forced.stdout).toMatch(/Global writes stop in all datacenters.*\nRestored snapshot\n$/s);
    await scene.federation.sleep(SILENT_MS);
    expect((await scene.dc1.ask('PUT kv/global/later', 'x')).status).not.toBe(200);
  }));

test('the new servers of a lost datacenter return to the federation', () =>
  withoutElections(THREE, async (scene) => {
    const { dc1, dc3 } = scene;
    const { bytes, saved } = await backUpAndChange(scene, dc3);
    const heal = scene.cutOff('dc3');
    await (await destroy(scene, 'dc3'))();
    const plan = await planOf(scene, 'dc3', bytes);
    expect(plan).toMatchObject({ GlobalData: 'rejoined', PrimaryAfter: 'unknown' });
    expect((await konsul(scene, 'dc3', bytes, 'snapshot restore -recover')).code).toBe(0);
    expect(await contentsOf(dc3)).toEqual(saved);
    heal();
    await settled(scene);
    expect(await contentsOf(dc3)).toEqual({ ...(await contentsOf(dc1)), keys: saved['keys'] });
  }));

/** Takes the federation out of a backup. Simulated datacenters always have one, even a single one. */
async function withoutFederation(bytes: Uint8Array): Promise<Uint8Array> {
  const image = await openImage(bytes);
  const transaction = new StateTransaction(restorableState(image, 'a'), image.origin.index);
  transaction.table(federationRoleTable).deletePrefix('');
  transaction.table(versionTable).deletePrefix('');
  const state = [...encodeSnapshot(stateSchema, transaction.commit().state)];
  return await packImage({ origin: image.origin, state });
}

test.each([
  ['another federation', ['dc1', 'dc2'], 'dc1', false],
  ['another federation', ['dc1', 'dc2'], 'dc2', false],
  ['another federation', ['dc1', 'dc2'], 'dc1', true],
  ['no federation', ['dc1'], 'dc1', false],
  ['no federation', ['dc1'], 'dc1', true],
])('a backup of %s (%j) at %s, elections %s', async (origin, datacenters, at, hasElections) => {
  let bytes: Uint8Array = new Uint8Array(0);
  await inFederation({ seed: 2, datacenters }, async ({ dc1 }) => {
    await dc1.ok('PUT kv/global/foreign', 'x');
    ({ bytes } = await dc1.ask('GET snapshot'));
  });
  if (origin === 'no federation') bytes = await withoutFederation(bytes);
  const play = async (scene: Elected): Promise<void> => {
    await scene.dc1.ok('PUT kv/global/own', 'x');
    await scene.federation.sleep(2000);
    const plan = await planOf(scene, at, bytes);
    expect(plan.Foreign).toBeGreaterThan(0);
    expect(plan.BackupFederation).toBe(origin === 'no federation' ? 'none' : 'other');
    const { code, stderr: text } = await konsul(scene, at, bytes, 'snapshot restore -recover');
    expect(code).toBe(0);
    expect(text).toMatch(
      datacenters.length > 1
        ? /^The backup is of another federation/
        : /^The backup is of another cluster/,
    );
    expect(/^.*its tokens.*valid in every datacenter/.test(text)).toBe(plan.ForeignMerged);
    expect(text.includes('Global data is not restored')).toBe(!plan.ForeignMerged);
    expect(text).toContain("this federation's do not, yours included");
    expect(text).toContain('use -global');
    expect(text).not.toContain('later writes win');
    await settled(scene);
    const keys = [...(plan.ForeignMerged ? ['global/foreign'] : []), 'global/own'];
    for (const name of THREE) expect(await scene.at(name).ok('GET kv/global/?keys')).toEqual(keys);
    const setAside = await scene.at(at).ok<api.SetAsideItem[]>('GET operator/federation/set-aside');
    expect(setAside.some(({ Key }) => Key === 'global/foreign')).toBe(!plan.ForeignMerged);
    if (!plan.ForeignMerged) expect(setAside).toHaveLength(plan.Foreign);
  };
  await (hasElections ? withElections({}, play) : withoutElections(THREE, play));
});
