import { expect, test } from 'vitest';
import { policiesOf, rolesOf } from '../../src/features/acl/lookup.js';
import { policyCreate, policyDelete, roleCreate } from '../../src/features/acl/write-endpoints.js';
import { configApply } from '../../src/features/config-entries/endpoints.js';
import { configTable } from '../../src/features/config-entries/table.js';
import { roleOf } from '../../src/features/federation/table.js';
import { isExempt } from '../../src/features/global-bounds/exemptions.js';
import { settingOf } from '../../src/features/intentions/commands.js';
import { intentionApply } from '../../src/features/intentions/endpoints.js';
import { intentionsOf } from '../../src/features/intentions/model.js';
import { damageOf } from '../../src/features/rollouts/damage.js';
import { rolloutGet, rolloutList, rolloutReport } from '../../src/features/rollouts/endpoints.js';
import { ACTIVE_MAX, ACTIVE_PER_TOKEN_MAX, ENDED_MAX } from '../../src/features/rollouts/limits.js';
import { itemsOf, updateOperation } from '../../src/features/rollouts/records.js';
import { requestedWrite } from '../../src/features/rollouts/requested-writes.js';
import { shorten } from '../../src/features/rollouts/shorten.js';
import { rolloutTable, standingTable } from '../../src/features/rollouts/table.js';
import { treeOf } from '../../src/store/state.js';
import { ClosedDatacenter } from '../support/closed-datacenter.js';
import {
  deregister,
  keys,
  pairOf,
  register,
  rolloutAt,
  setting,
  shown,
  start,
  steer,
  swapping,
  write,
} from './requests.js';
import { record, startScene } from './scene.js';
import type { Site } from './site.js';

const LONG = { holdMs: 600_000 };

const allowing = (source: string): ReturnType<typeof settingOf> =>
  settingOf({
    source,
    destination: 'db',
    action: 'allow',
    permissions: [],
    description: '',
    id: '',
    meta: {},
  });

function sourcesIn({ state }: Site): readonly string[] {
  const entries = [...treeOf(state, configTable).entries()];
  return entries.flatMap(({ value }) => intentionsOf(value).map(({ source }) => source));
}

test('the first rollout of a federation reaches its first wave without delay', async () => {
  const { world, dc1, dc2 } = await startScene();
  await world.finish(start(dc1));
  expect(await world.until(() => shown(dc2) === 'new')).toBeLessThan(600);
});

test('a second rollout of the same key is refused, also when both start at once', async () => {
  const { world, dc1, dc3 } = await startScene();
  const both = [start(dc1, LONG), start(dc3, { id: 'other', ...LONG })];
  const results = await world.finish(Promise.allSettled(both));
  const refusals = results.flatMap((one) =>
    one.status === 'rejected' ? [String(one.reason)] : [],
  );
  expect(refusals).toEqual([expect.stringContaining('is changing key "global/app"')]);
});

test('a value read in the first wave cannot be written back, not even to an older primary', async () => {
  const { world, dc2, values, open, level } = await startScene({ releases: { dc3: 'older' } });
  await open({ ...LONG, allowsOlder: true });
  await world.act('dc1', 'switch', 'dc3');
  await level();
  const writeBack = swapping('global/app', 'new+', pairOf(dc2)?.modifyIndex ?? 0);
  await expect(world.finish(write(dc2, writeBack))).rejects.toThrow('rollout "r" is changing');
  expect(values()).toEqual(['old', 'new', 'old']);
});

test('replication proves a datacenter equal while it shows other values', async () => {
  const { world, dc2, open } = await startScene();
  await open({ ...LONG, writes: keys({ 'global/app': undefined, 'global/b': 'new' }) });
  // Elect a new leader, because a new leader recomputes its digests from the tables.
  dc2.elect();
  await world.pass(2000);
  expect(dc2.federation.report()).toMatchObject({
    state: 'level',
    lastError: '',
    setAsideCount: 0,
  });
  expect(dc2.federation.report().proofAgeSeconds).toBeLessThan(2);
  expect([shown(dc2), shown(dc2, 'global/b')]).toEqual([undefined, 'new']);
});

test('a check that begins as critical and then passes only delays the next wave', async () => {
  const { world, dc2, dc3, open, becomes } = await startScene();
  await open();
  await world.finish(register(dc2, { status: 'critical', output: '' }));
  await world.pass(4000);
  expect([shown(dc2), shown(dc3)]).toEqual(['new', 'old']);
  await world.finish(register(dc2));
  await becomes('done');
});

test('a service that loses its last healthy instance halts a rollout', async () => {
  const { world, dc2, open, becomes } = await startScene();
  await world.finish(register(dc2, { node: 'n2' }));
  await world.finish(register(dc2, { node: 'n3', status: 'critical' }));
  await world.finish(register(dc2, { service: 'broken', status: 'critical' }));
  await open(LONG);
  await world.finish(deregister(dc2, { service: 'broken' }));
  await world.finish(deregister(dc2));
  await world.pass(1000);
  expect(shown(dc2)).toBe('new');
  await world.finish(deregister(dc2, { node: 'n2' }));
  expect(await becomes('halted')).toBe('dc2: service "web" has no healthy instance left');
});

test('a new leader does not take the damage for the normal state', async () => {
  const { world, dc2, open, becomes } = await startScene();
  await open(LONG);
  await world.finish(register(dc2, { status: 'critical' }));
  dc2.elect();
  expect(await becomes('halted')).toContain('"web-check"');
});

test('intentions with one destination all take effect', async () => {
  const { world, dc1, dc2, dc3, open, becomes } = await startScene();
  const intentions = ['api', 'web'].map((source) =>
    requestedWrite(intentionApply, allowing(source)),
  );
  await open({ writes: [...keys({ 'global/app': 'new' }), ...intentions] });
  expect([sourcesIn(dc1), [...sourcesIn(dc2)].sort()]).toEqual([[], ['api', 'web']]);
  // This write must be refused. It matches the staged value in dc2, so it would change nothing
  // there, but it would be lost if the rollout were rolled back.
  await expect(world.finish(dc2.path.write(intentionApply, allowing('api')))).rejects.toThrow(
    'is changing config entry "service-intentions/db"',
  );
  await becomes('done', dc3);
  expect([...sourcesIn(dc3)].sort()).toEqual(['api', 'web']);
});

test('with access control, a new policy and a role that uses it go out in waves', async () => {
  const access = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  const { dc1, dc2, open, becomes } = await startScene({ access });
  const named = { name: 'web', description: '' };
  const policy = {
    ...named,
    id: '11111111-1111-4111-8111-111111111111',
    rules: '',
    datacenters: [],
  };
  const grants = { serviceIdentities: [], nodeIdentities: [], templatedPolicies: [] };
  const role = {
    ...named,
    ...grants,
    id: '22222222-2222-4222-8222-222222222222',
    policies: [{ id: '', name: 'web' }],
  };
  const has = ({ state }: Site): unknown => [
    policiesOf(state).byName('web')?.id,
    rolesOf(state).byName('web')?.policies[0]?.id,
  ];
  await open({
    writes: [
      ...keys({ 'global/app': 'new' }),
      requestedWrite(policyCreate, policy),
      requestedWrite(roleCreate, role),
    ],
  });
  expect([has(dc1), has(dc2)]).toEqual([
    [undefined, undefined],
    [policy.id, policy.id],
  ]);
  await becomes('done');
  expect(has(dc1)).toEqual([policy.id, policy.id]);
});

test('callers see and steer a rollout by their rights on its keys, or as operators', async () => {
  const access = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  const [stranger = '', reader = '', writer = '', operator = ''] = [
    'key "global/other" { policy = "write" }',
    'key "global/app" { policy = "read" }',
    'key "global/app" { policy = "write" }',
    'operator = "write"',
  ].map((rules) => access.tokenWith(rules));
  const { world, dc3, open, level } = await startScene({ access });
  await open(LONG, writer);
  await level();
  const listed = async (token: string): Promise<number> =>
    (await dc3.path.read(rolloutList, {}, { token })).value.length;
  const valueBytes = async (token: string): Promise<unknown> =>
    (await dc3.path.read(rolloutGet, 'r', { token })).value[0]?.changes[0]?.value.length;
  expect(await Promise.all([stranger, reader, operator].map(listed))).toEqual([0, 1, 1]);
  expect(await Promise.all([reader, operator].map(valueBytes))).toEqual([11, 0]);
  await expect(valueBytes(stranger)).rejects.toThrow('operator:read');
  await expect(world.finish(steer(dc3, 'pause', 'r', reader))).rejects.toThrow('key:write');
  await world.finish(steer(dc3, 'pause', 'r', writer));
  // dc3 sends its `abort` below with an outdated copy of the rollout's record, since dc1 has
  // changed the record meanwhile.
  world.site('dc1').elect();
  await world.finish(steer(world.site('dc1'), 'continue', 'r', operator));
  expect(await world.finish(steer(dc3, 'abort', 'r', operator))).toMatchObject({
    state: 'aborted',
  });
  await expect(dc3.path.serve(rolloutReport, { from: 'dc1', seals: [] })).rejects.toThrow(
    'no member of the federation',
  );
});

test('a backup from the time of a rollout does not bring its values back', async () => {
  const { world, dc1, dc2, open, level } = await startScene();
  await open(LONG);
  const backup = dc2.state;
  await world.finish(steer(dc1, 'abort'));
  await level();
  const seen = record(dc2, () => shown(dc2));
  dc2.restore(backup);
  await level();
  expect([seen, rolloutAt(dc2)?.state]).toEqual([['old'], 'aborted']);
});

test('a start names the servers that cannot read rollouts', async () => {
  const { world, dc1, values, open, becomes, level } = await startScene({
    names: ['dc1', 'dc2', 'dc3', 'dc4'],
    releases: { dc3: 'mixed', dc4: 'older' },
  });
  await expect(world.finish(start(dc1))).rejects.toThrow(
    /not all datacenters can read rollouts yet: dc3: .*old\.dc3 .*; dc4: .*server\.dc4/,
  );
  await expect(world.finish(start(dc1, { waves: [['dc3']], allowsOlder: true }))).rejects.toThrow(
    /first wave can be watched: dc3: .*old\.dc3/,
  );
  await open({ allowsOlder: true });
  await world.until(() => shown(dc1) === 'new');
  expect(values()).toEqual(['new', 'new', 'old', 'old']);
  await becomes('done');
  await level();
  expect(values()).toEqual(['new', 'new', 'new', 'new']);
});

test('a paused rollout opens no wave but stays watched, and continues with a new hold', async () => {
  const { world, dc2, dc3, values, open, becomes } = await startScene();
  await open({ waves: [['dc2'], ['dc3']], holdMs: 2000 });
  await world.finish(steer(dc3, 'pause'));
  await world.pass(4000);
  expect(values()).toEqual(['old', 'new', 'old']);
  await world.finish(steer(dc2, 'continue'));
  expect(await world.until(() => shown(dc3) === 'new')).toBeGreaterThan(1500);
  await world.finish(steer(dc3, 'pause'));
  await world.finish(register(dc2, { status: 'critical' }));
  await becomes('halted', dc3);
  await expect(world.finish(steer(dc3, 'continue'))).rejects.toThrow('rollout "r" is halted');
});

test('a promoted datacenter finishes the rollout of the lost primary', async () => {
  const { world, dc2, dc3, open, becomes, level } = await startScene();
  await open({ holdMs: 5000 });
  await level();
  world.island.add('dc1');
  await world.act('dc3', 'promote');
  await becomes('done', dc2);
  expect([shown(dc2), shown(dc3)]).toEqual(['new', 'new']);
});

test('a datacenter that is removed from the federation shows the old values again', async () => {
  const { world, dc2, open, becomes } = await startScene();
  await open(LONG);
  await world.act('dc1', 'remove', 'dc2');
  expect(await becomes('halted')).toContain('removed from the federation: dc2');
  await world.until(() => roleOf(dc2.state).record === undefined);
  expect([shown(dc2), rolloutAt(dc2)]).toEqual(['old', undefined]);
});

test('the numbers of active and of ended rollouts are limited', async () => {
  const { world, dc1 } = await startScene({ names: ['dc1', 'dc2'] });
  const ids = Array.from({ length: ACTIVE_MAX }, (_, at) => `r${at}`);
  const begin = (id: string): Promise<unknown> =>
    start(dc1, { id, writes: keys({ [`global/${id}`]: id }) });
  await world.finish(Promise.all(ids.map(begin)));
  await expect(world.finish(begin('more'))).rejects.toThrow('which is the maximum');
  await world.until(() => treeOf(dc1.state, rolloutTable).size === ENDED_MAX);
  expect(ids.filter((id) => shown(dc1, `global/${id}`) !== id)).toEqual([]);
});

test.each<[string, Parameters<typeof start>[1]]>([
  [
    '"dc22" matches no datacenter of the federation, which has dc1, dc2, dc3',
    { waves: [['dc22']] },
  ],
  ['wave 2 only names datacenters of earlier waves', { waves: [['dc*'], ['dc2']] }],
  ['at least one wave', { waves: [] }],
  ['at most 168h', { holdMs: 1e10 }],
  ['the id of a rollout', { id: 'a/b' }],
  ['would change nothing', { writes: keys({ 'global/app': 'old' }) }],
  [
    'there is no key "global/none" to delete',
    { writes: keys({ 'global/app': 'new', 'global/none': undefined }) },
  ],
  ['change 2: only keys below "global/"', { writes: keys({ 'global/app': 'new', app: 'new' }) }],
  ['must fit into 4194304 bytes', { writes: keys({ 'global/app': 'x'.repeat(4_194_304) }) }],
])('a start is refused: %s', async (reason, request) => {
  const { world, dc2 } = await startScene();
  await expect(world.finish(start(dc2, request))).rejects.toThrow(reason);
});

test('a dry run reports every datacenter, and writes nothing', async () => {
  const { world, dc1, dc2 } = await startScene();
  world.island.add('dc3');
  const { reports } = await world.finish(start(dc2, { isDryRun: true }));
  expect(reports.map(({ readiness }) => readiness)).toEqual(['ready', 'ready', 'silent']);
  expect(await world.finish(write(dc1, setting('global/app', 'free')))).toBe(true);
  expect(rolloutAt(dc1)).toBeUndefined();
});

test('no two policies get the same name, by a rollout or by its revert', async () => {
  const access = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  const { world, dc1, dc3, open, becomes } = await startScene({ access });
  const root = { token: 'root' };
  const web = (digit: string): Parameters<typeof policyCreate.command>[0] => {
    const id = `${digit.repeat(8)}-1111-4111-8111-111111111111`;
    return { id, name: 'web', description: '', rules: '', datacenters: [] };
  };
  await open({
    writes: [...keys({ 'global/app': 'new' }), requestedWrite(policyCreate, web('1'))],
  });
  const claimed = 'rollout "r" is changing policy "web"';
  await expect(world.finish(dc3.path.write(policyCreate, web('2'), root))).rejects.toThrow(claimed);
  const second = { id: 'r2', writes: [requestedWrite(policyCreate, web('2'))] };
  await expect(world.finish(start(dc1, second, 'root'))).rejects.toThrow(claimed);
  await becomes('done');
  await world.finish(
    start(dc1, { id: 'r3', writes: [requestedWrite(policyDelete, web('1'))] }, 'root'),
  );
  await world.until(() => rolloutAt(dc1, 'r3')?.state === 'done');
  await world.finish(dc1.path.write(policyCreate, web('2'), root));
  await expect(world.finish(steer(dc1, 'abort', 'r3', 'root'))).rejects.toThrow(
    'another policy "web" exists',
  );
});

test('one token cannot use up the rollouts of all, or read an entry by another spelling', async () => {
  const access = new ClosedDatacenter(() => ({ wallMs: () => 0 }));
  const token = access.tokenWith(
    'key_prefix "" { policy = "write" } service "DB" { policy = "write" }',
  );
  const { world, dc1 } = await startScene({ access, names: ['dc1', 'dc2'] });
  const begin = (at: number, caller: string): Promise<unknown> =>
    start(dc1, { id: `r${at}`, ...LONG, writes: keys({ [`global/${at}`]: 'new' }) }, caller);
  await world.finish(
    Promise.all(Array.from({ length: ACTIVE_PER_TOKEN_MAX }, (_, at) => begin(at, token))),
  );
  await expect(world.finish(begin(90, token))).rejects.toThrow('this token has 16 rollouts');
  const change = (name: string, Protocol: string): Parameters<typeof configApply.command>[0] => ({
    entry: { kind: 'service-defaults', name, content: { Protocol } },
    isConditional: false,
    expectedIndex: 0,
  });
  await world.finish(dc1.path.write(configApply, change('db', 'tcp'), { token: 'root' }));
  await world.finish(
    start(dc1, { writes: [requestedWrite(configApply, change('DB', 'http'))] }, 'root'),
  );
  await expect(dc1.path.read(rolloutGet, 'r', { token })).rejects.toThrow('Permission denied');
  await expect(world.finish(steer(dc1, 'abort', 'r', token))).rejects.toThrow('on "db"');
});

test('the health is compared again only after the catalogue has changed', async () => {
  const { world, dc2, open } = await startScene();
  await open(LONG);
  const look = (): unknown =>
    [...treeOf(dc2.state, standingTable).entries()].map(({ value }) =>
      damageOf(dc2.state, value),
    )[0];
  const first = look();
  await world.finish(write(dc2, setting('local', 'x')));
  expect(look()).toBe(first);
  await world.finish(register(dc2, { service: 'db' }));
  expect(look()).not.toBe(first);
});

test('a long reason is cut after a word', () => {
  expect(shorten('look whether\nits agent runs', 20)).toBe('look whether its...');
});

test('an abort without a primary says that the rollout goes back by itself', async () => {
  const { world, dc2, open } = await startScene();
  await open(LONG);
  world.island.add('dc1');
  await expect(world.finish(steer(dc2, 'abort'))).rejects.toThrow('by itself after 10 s');
});

test('only a pause of an open rollout and an abort are exempt from the write limit', async () => {
  const { world, dc1, open } = await startScene();
  await open(LONG);
  const exempt = (): readonly string[] =>
    (['open', 'paused', 'aborted'] as const).filter((state) => {
      const held = rolloutAt(dc1);
      return held && isExempt([updateOperation(dc1.state, { ...held, state })], itemsOf(dc1.state));
    });
  expect(exempt()).toEqual(['paused', 'aborted']);
  await world.finish(steer(dc1, 'pause'));
  expect(exempt()).toEqual(['aborted']);
});
