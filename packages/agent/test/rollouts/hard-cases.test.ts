import { expect, test } from 'vitest';
import {
  ACTIVE_MAX,
  ACTIVE_PER_TOKEN_MAX,
  ENDED_MAX,
} from '../../src/features/governance/rollouts/limits.js';
import type { Datacenter } from './datacenter.js';
import { keys, type RolloutJson } from './rollout-json.js';
import { LONG, play, sharedFederation, TWO } from './scene.js';

const FEDERATION = '/v1/operator/federation';
const NEW = keys({ 'global/app': 'new' });

interface Status {
  readonly Role: string;
  readonly State: string;
  readonly ProofAge: string | null;
}

const playInTwo = sharedFederation(TWO);
const playInThree = sharedFederation();

test('the first rollout of a federation reaches its first wave without delay', () =>
  play(async ({ dc1, dc2, time }) => {
    await dc1.start();
    expect(await time(dc2.shows('new'))).toBeLessThan(600);
  }, TWO));

test('a second rollout of the same key is refused, also when both start at once', () =>
  playInTwo(async ({ id, dc1, dc2 }) => {
    const results = await Promise.allSettled([
      dc1.start(LONG),
      dc2.start({ ID: `${id}-2`, ...LONG }),
    ]);
    const refusals = results.flatMap((one) =>
      one.status === 'rejected' ? [String(one.reason)] : [],
    );
    expect(refusals).toEqual([expect.stringContaining('is changing key "global/app"')]);
  }));

// The refusal must not depend on the primary, where the rollout may have ended.
test('the first wave itself refuses to write back a value that was read there', () =>
  play(async ({ dc2, values, open, cut }) => {
    await open(LONG);
    cut(dc2);
    const writeBack = dc2.put(`/v1/kv/global/app?cas=${await dc2.modifyIndex()}`, 'new+');
    await expect(writeBack).rejects.toThrow('rollout "r" is changing');
    expect(await values()).toEqual(['old', 'new']);
  }, TWO));

test('replication proves a datacenter equal while it shows other values', () =>
  play(async ({ dc2, open, restart, sleep }) => {
    await open({ ...LONG, Changes: keys({ 'global/app': undefined, 'global/b': 'new' }) });
    // A new leader computes its digests from the tables.
    restart(dc2);
    await sleep(2000);
    expect(await dc2.get(FEDERATION)).toMatchObject({
      State: 'level',
      LastError: '',
      SetAside: 0,
      ProofAge: expect.stringMatching(/^(\d+ms|[01](\.\d+)?s)$/),
    });
    expect([await dc2.value(), await dc2.value('global/b')]).toEqual([undefined, 'new']);
  }, TWO));

test('a check that begins as critical and then passes only delays the next wave', () =>
  playInTwo(async ({ dc1, dc2, values, open, sleep }) => {
    await open();
    await dc2.register({ status: 'critical', output: '' });
    await sleep(4000);
    expect(await values()).toEqual(['old', 'new']);
    await dc2.register();
    await dc1.becomes('done');
  }));

test('a service that loses its last healthy instance halts a rollout', () =>
  playInTwo(async ({ dc1, dc2, open, sleep }) => {
    await dc2.register({ node: 'n2' });
    await dc2.register({ node: 'n3', status: 'critical' });
    await dc2.register({ service: 'broken', status: 'critical' });
    await open(LONG);
    await dc2.deregister({ service: 'broken' });
    await dc2.deregister();
    await sleep(1000);
    expect(await dc2.value()).toBe('new');
    await dc2.deregister({ node: 'n2' });
    expect(await dc1.becomes('halted')).toBe('dc2: service "web" has no healthy instance left');
  }));

test('a new leader does not take the damage for the normal state', () =>
  play(async ({ dc1, dc2, open, restart }) => {
    await open(LONG);
    // A check without output counts only after 10 s, so the old leader has decided nothing yet.
    await dc2.register({ status: 'critical', output: '' });
    restart(dc2);
    expect(await dc1.becomes('halted')).toContain('"web-check"');
  }, TWO));

test('intentions with one destination all take effect', () =>
  playInThree(async ({ dc1, dc2, dc3, open }) => {
    const sourcesIn = async (datacenter: Datacenter): Promise<unknown> => {
      const intentions = await datacenter.get<{ SourceName: string }[]>('/v1/connect/intentions');
      return intentions?.map(({ SourceName }) => SourceName).sort();
    };
    const intentions = ['api', 'web'].map((SourceName) => ({
      Intention: { SourceName, DestinationName: 'db', Action: 'allow' },
    }));
    await open({ Changes: [...NEW, ...intentions] });
    expect([await sourcesIn(dc1), await sourcesIn(dc2)]).toEqual([[], ['api', 'web']]);
    // This write must be refused. It matches the staged value in dc2, so it would change nothing
    // there, but it would be lost if the rollout were rolled back.
    await expect(
      dc2.put('/v1/connect/intentions/exact?source=api&destination=db', { Action: 'allow' }),
    ).rejects.toThrow('is changing config entry "service-intentions/db"');
    await dc3.becomes('done');
    expect(await sourcesIn(dc3)).toEqual(['api', 'web']);
  }));

test('a new policy and a role that uses it go out in waves', () =>
  playInTwo(async ({ dc1, dc2, open }) => {
    type Named = { ID: string; Policies: { ID: string }[] };
    const idsIn = async (datacenter: Datacenter): Promise<readonly unknown[]> => [
      (await datacenter.get<Named>('/v1/acl/policy/name/web'))?.ID,
      (await datacenter.get<Named>('/v1/acl/role/name/web'))?.Policies[0]?.ID,
    ];
    const Role = { Name: 'web', Policies: [{ Name: 'web' }] };
    await open({ Changes: [...NEW, { Policy: { Name: 'web' } }, { Role }] });
    const [id, linked] = await idsIn(dc2);
    expect([id, linked, await idsIn(dc1)]).toEqual([
      expect.any(String),
      id,
      [undefined, undefined],
    ]);
    await dc1.becomes('done');
    expect(await idsIn(dc1)).toEqual([id, id]);
  }));

test('callers see and steer a rollout by their rights on its keys, or as operators', () =>
  play(async ({ dc1, dc3, open, inSync, cut }) => {
    const clientWith = async (rules: string): Promise<Datacenter> =>
      dc3.as((await dc3.createToken(rules)).SecretID);
    const foreign = await clientWith('key "global/other" { policy = "write" }');
    const reader = await clientWith('key "global/app" { policy = "read" }');
    const writer = await clientWith('key "global/app" { policy = "write" }');
    const operator = await clientWith('operator = "write"');
    await open(LONG, writer);
    await inSync();
    const listed = async (client: Datacenter): Promise<unknown> =>
      (await client.get<RolloutJson[]>('/v1/rollouts'))?.length;
    const newValue = async (client: Datacenter): Promise<unknown> =>
      (await client.rollout())?.Changes[0]?.After;
    expect(await Promise.all([foreign, reader, operator].map(listed))).toEqual([0, 1, 1]);
    const values = await Promise.all([writer, reader, operator].map(newValue));
    expect(values).toEqual([btoa('new'), undefined, undefined]);
    await expect(newValue(foreign)).rejects.toThrow('operator:read');
    await expect(reader.steer('pause')).rejects.toThrow('key:write');
    await writer.steer('pause');
    // dc3 computes its `abort` on an outdated copy of the record, which dc1 has just changed.
    const mend = cut(dc3);
    await dc1.steer('continue');
    expect(await dc3.rollout()).toMatchObject({ State: 'paused' });
    mend();
    expect(await operator.steer('abort')).toMatchObject({ State: 'aborted' });
  }));

test('a backup from the time of a rollout does not bring its values back', () =>
  play(async ({ dc1, dc2, open, inSync }) => {
    await open(LONG);
    const backup = await dc2.request('GET', '/v1/snapshot');
    await dc1.steer('abort');
    await inSync();
    const seen = await dc2.recordValues();
    expect(await dc2.request('PUT', '/v1/snapshot', backup.bytes)).toMatchObject({ status: 200 });
    await inSync();
    expect([seen, (await dc2.rollout())?.State]).toEqual([['old'], 'aborted']);
  }, TWO));

test('a paused rollout opens no wave but stays watched, and continues with a new hold', () =>
  playInThree(async ({ id, dc2, dc3, values, open, sleep, time }) => {
    await open({ Waves: ['dc2', 'dc3'], Hold: '2s' });
    await dc3.steer('pause');
    await sleep(4000);
    expect(await values()).toEqual(['old', 'new', 'old']);
    await dc2.steer('continue');
    expect(await time(dc3.shows('new'))).toBeGreaterThan(1500);
    await dc3.steer('pause');
    await dc2.register({ status: 'critical' });
    await dc3.becomes('halted');
    await expect(dc3.steer('continue')).rejects.toThrow(`rollout "${id}" is halted`);
  }));

test('a promoted datacenter finishes the rollout of the lost primary', () =>
  play(async ({ dc1, dc2, dc3, open, inSync, cut, sleep }) => {
    await open({ Hold: '5s' });
    await inSync();
    cut(dc1);
    await dc3.act('promote');
    await sleep(1000);
    await dc3.act('promote', 'without=silent');
    await dc2.becomes('done');
    expect([await dc2.value(), await dc3.value()]).toEqual(['new', 'new']);
  }));

test('a datacenter that is removed from the federation shows the old values again', () =>
  play(async ({ dc1, dc2, open }) => {
    await open(LONG);
    await dc1.act('remove', 'name=dc2');
    expect(await dc1.becomes('halted')).toContain('removed from the federation: dc2');
    await dc2.until('/v1/rollout/r', (rollout) => rollout === undefined);
    expect([await dc2.value(), (await dc2.get<Status>(FEDERATION))?.Role]).toEqual(['old', 'none']);
  }, TWO));

test('the numbers of active and of ended rollouts are limited', () =>
  play(
    async ({ dc1 }) => {
      const ids = Array.from({ length: ACTIVE_MAX }, (_, at) => `r${at}`);
      const begin = (ID: string): Promise<unknown> =>
        dc1.start({ ID, Changes: keys({ [`global/many/${ID}`]: ID }) });
      await Promise.all(ids.map(begin));
      await expect(begin('more')).rejects.toThrow(`${ACTIVE_MAX} rollouts are under way`);
      await dc1.until<RolloutJson[]>('/v1/rollouts', (rollouts) => rollouts?.length === ENDED_MAX);
      expect(await Promise.all(ids.map((id) => dc1.value(`global/many/${id}`)))).toEqual(ids);
    },
    // Without tokens, the limit for each token does not apply.
    { ...TWO, acl: false },
  ));

test('a start that cannot work is refused with the reason', () =>
  playInThree(async ({ dc2 }) => {
    const large = Array.from({ length: 9 }, (_, at) => [`global/${at}`, 'x'.repeat(500_000)]);
    const refusals: readonly (readonly [string, object])[] = [
      [
        '"dc22" matches no datacenter of the federation, which has dc1, dc2, dc3',
        { Waves: ['dc22'] },
      ],
      ['wave 2 only names datacenters of earlier waves', { Waves: ['dc*', 'dc2'] }],
      ['at least one wave', { Waves: [] }],
      ['at most 168h', { Hold: '169h' }],
      ['the id of a rollout', { ID: 'a/b' }],
      ['would change nothing', { Changes: keys({ 'global/app': 'old' }) }],
      [
        'there is no key "global/none" to delete',
        { Changes: keys({ 'global/app': 'new', 'global/none': undefined }) },
      ],
      [
        'change 2: only keys below "global/"',
        { Changes: keys({ 'global/app': 'new', app: 'new' }) },
      ],
      ['must fit into 4194304 bytes', { Changes: keys(Object.fromEntries(large)) }],
    ];
    for (const [reason, request] of refusals) {
      await expect(dc2.start(request)).rejects.toThrow(reason);
    }
  }));

test('a dry run reports every datacenter, and writes nothing', () =>
  play(async ({ dc1, dc2, dc3, cut }) => {
    cut(dc3);
    expect((await dc2.start({}, '?dry-run')).Datacenters).toMatchObject([
      { Datacenter: 'dc2', Status: 'waiting' },
      { Datacenter: 'dc1', Status: 'waiting' },
      { Datacenter: 'dc3', Status: 'unwatched', Reason: expect.stringMatching(/^not reachable/) },
    ]);
    expect(await dc1.put('/v1/kv/global/app', 'free')).toBe(true);
    expect(await dc1.rollout()).toBeUndefined();
  }));

test('no two policies get the same name, by a rollout or by its revert', () =>
  playInThree(async ({ id, dc1, dc3, open }) => {
    const Policy = { Name: 'web' };
    await open({ Changes: [...NEW, { Policy }] });
    const claimed = `rollout "${id}" is changing policy "web"`;
    await expect(dc3.put('/v1/acl/policy', Policy)).rejects.toThrow(claimed);
    await expect(dc1.start({ ID: `${id}-2`, Changes: [{ Policy }] })).rejects.toThrow(claimed);
    await dc1.becomes('done');
    await dc1.start({ ID: `${id}-3`, Changes: [{ Policy, Delete: true }] });
    await dc1.becomes('done', `${id}-3`);
    await dc1.put('/v1/acl/policy', Policy);
    await expect(dc1.steer('abort', `${id}-3`)).rejects.toThrow('another policy "web" exists');
  }));

test('one token cannot use up the rollouts of all, or read an entry by another spelling', () =>
  playInTwo(async ({ dc1 }) => {
    const rules = 'key_prefix "" { policy = "write" } service "DB" { policy = "write" }';
    const client = dc1.as((await dc1.createToken(rules)).SecretID);
    const begin = (at: number): Promise<unknown> =>
      client.start({ ID: `own-${at}`, ...LONG, Changes: keys({ [`global/${at}`]: 'new' }) });
    await Promise.all(Array.from({ length: ACTIVE_PER_TOKEN_MAX }, (_, at) => begin(at)));
    await expect(begin(90)).rejects.toThrow('this token has 16 rollouts');
    const Kind = 'service-defaults';
    await dc1.put('/v1/config', { Kind, Name: 'db', Protocol: 'tcp' });
    await dc1.start({ Changes: [{ ConfigEntry: { Kind, Name: 'DB', Protocol: 'http' } }] });
    await expect(client.rollout()).rejects.toThrow('Permission denied');
    await expect(client.steer('abort')).rejects.toThrow('on "db"');
  }));

test('a start, an abort and a prefix say when their write has not reached the caller yet', () =>
  play(async ({ dc2, sleep, stallDisk }) => {
    const schedule = { Waves: ['dc1'], ...LONG };
    const pendingOf = async (path: string, body?: object): Promise<unknown> => {
      const { status, headers } = await dc2.request('PUT', path, body);
      return status === 200 ? headers['x-konsul-global-write'] : status;
    };
    expect(await pendingOf('/v1/rollout', { ID: 'r', Changes: NEW, ...schedule })).toBeUndefined();
    stallDisk(dc2);
    const other = { ID: 'other', Changes: keys({ 'global/b': 'new' }), ...schedule };
    // The requests overlap, since a leader whose disk stalls steps down after two seconds.
    const start = pendingOf('/v1/rollout', other);
    await sleep(500);
    const abort = pendingOf('/v1/rollout/other/abort');
    const prefix = pendingOf('/v1/rollout-prefix/global/c', schedule);
    expect(await Promise.all([start, abort, prefix])).toEqual(['pending', 'pending', 'pending']);
  }, TWO));

test('an abort without a primary says that the rollout goes back by itself', () =>
  play(async ({ dc1, dc2, open, cut }) => {
    await open(LONG);
    cut(dc1);
    await expect(dc2.steer('abort')).rejects.toThrow('automatically after 10 s');
  }, TWO));
