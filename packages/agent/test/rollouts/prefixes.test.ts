import { expect, test } from 'vitest';
import type { Datacenter } from './datacenter.js';
import { keys } from './rollout-json.js';
import { type Play, type Scene, sharedFederation } from './scene.js';

const APP = '/v1/kv/global/app';

const shared = sharedFederation();

/** Lets the keys below a prefix change in waves, first in dc2. */
function setPrefix(datacenter: Datacenter, prefix: string): Promise<boolean> {
  return datacenter.put(`/v1/rollout-prefix/${prefix}`, { Waves: ['dc2'], Hold: '1s' });
}

/** Runs a test in a scene in which keys that begin with `global/app` change in waves. */
function playWithPrefix(test: (scene: Scene) => Promise<void>, play: Play = shared): Promise<void> {
  return play(async (scene) => {
    await setPrefix(scene.dc2, 'global/app');
    await scene.inSync();
    await test(scene);
  });
}

/** Sends an ordinary write. @returns its answer, and the id of the rollout that it started. */
async function plain(
  datacenter: Datacenter,
  ...request: Parameters<Datacenter['request']>
): Promise<[answer: string, id: string | undefined]> {
  const { text, headers } = await datacenter.request(...request);
  return [text.trim(), headers['x-konsul-rollout'] as string | undefined];
}

function transact(
  datacenter: Datacenter,
  ...steps: readonly (readonly [verb: string, key: string, session?: string])[]
): Promise<unknown> {
  const operations = steps.map(([Verb, Key, Session]) => ({ KV: { Verb, Key, Session } }));
  return datacenter.put('/v1/txn', operations);
}

async function createSession(datacenter: Datacenter): Promise<string> {
  const session = { Node: 'n1', NodeChecks: [] };
  return (await datacenter.put<{ ID: string }>('/v1/session/create', session)).ID;
}

// A datacenter sends the primary the items to write while the federation has no mark.
test.each([
  ['in the first wave', 'dc2', shared],
  ['in a later wave', 'dc3', shared],
  ['of items', 'dc3', sharedFederation({ path: 'fallback' })],
] as const)('a plain write %s becomes a rollout', (_, name, play) =>
  playWithPrefix(async (scene) => {
    const { dc1, dc2, values, inSync } = scene;
    const [answer, id] = await plain(scene[name], 'PUT', APP, 'new');
    expect([answer, await dc1.rollout(id)]).toMatchObject([
      'true',
      { State: 'open', Prefix: 'global/app' },
    ]);
    await dc2.shows('new');
    expect(await values()).toEqual(['old', 'new', 'old']);
    await expect(dc1.put(APP, 'old')).rejects.toThrow(`rollout "${id}" is changing`);
    await dc1.becomes('done', id);
    await inSync();
    expect(await values()).toEqual(['new', 'new', 'new']);
  }, play),
);

test('cas is checked when the rollout is recorded, and an unchanged value needs none', () =>
  playWithPrefix(async ({ dc3 }) => {
    const index = await dc3.modifyIndex();
    expect(await plain(dc3, 'PUT', `${APP}?cas=${index - 1}`, 'new')).toEqual(['false', undefined]);
    expect(await plain(dc3, 'PUT', `${APP}?cas=0`, 'new')).toEqual(['false', undefined]);
    expect(await plain(dc3, 'PUT', APP, 'old')).toEqual(['true', undefined]);
    expect(await plain(dc3, 'PUT', '/v1/kv/global/other', 'new')).toEqual(['true', undefined]);
    expect(await plain(dc3, 'PUT', `${APP}?cas=${index}`, 'new')).toEqual([
      'true',
      expect.any(String),
    ]);
  }));

test('a transaction or a deletion of a tree below the prefix becomes one rollout', () =>
  playWithPrefix(async ({ dc1, dc2, dc3, values, inSync, sleep }) => {
    await transact(dc3, ['set', 'global/app/a'], ['set', 'global/app/b']);
    await dc2.shows('', 'global/app/a');
    expect(await values('global/app/b')).toEqual([undefined, '', undefined]);
    await sleep(6000);
    const [, id] = await plain(dc3, 'DELETE', `${APP}/?recurse`);
    expect((await dc1.rollout(id))?.Changes.map(({ Name }) => Name)).toEqual([
      'global/app/a',
      'global/app/b',
    ]);
    await dc1.becomes('done', id);
    await inSync();
    expect(await values('global/app/b')).toEqual([undefined, undefined, undefined]);
  }));

test('mixed requests and locks are refused with the reason', () =>
  playWithPrefix(async ({ dc1, dc3, values }) => {
    const mixed =
      /keys below \\?"global\/app\\?" change in waves: write or delete them without other/;
    await expect(transact(dc3, ['set', 'global/app'], ['set', 'global/b'])).rejects.toThrow(mixed);
    await expect(dc1.delete('/v1/kv/global/?recurse')).rejects.toThrow(mixed);
    const session = await createSession(dc1);
    await expect(dc1.put(`${APP}?acquire=${session}`)).rejects.toThrow(
      'change in waves, so they cannot be locked',
    );
    await expect(transact(dc1, ['lock', 'global/app', session])).rejects.toThrow(
      'cannot be locked',
    );
    expect(await values()).toEqual(['old', 'old', 'old']);
  }));

test('a locked key gets neither a rollout nor a prefix, and a staged key no lock', () =>
  shared(async ({ dc1, dc2, open }) => {
    const session = await createSession(dc1);
    await transact(dc1, ['lock', 'global/lock', session]);
    await expect(setPrefix(dc2, 'global/l')).rejects.toThrow('key "global/lock" is locked');
    await expect(dc2.start({ Changes: keys({ 'global/lock': 'new' }) })).rejects.toThrow(
      'is locked',
    );
    await open();
    await expect(transact(dc1, ['lock', 'global/app', session])).rejects.toThrow('is changing key');
  }));

test('a start without waves uses those of the prefix, and a deleted prefix frees its keys', () =>
  playWithPrefix(async ({ dc1, dc3, open }) => {
    await open({ Waves: undefined, Hold: undefined });
    expect(await dc1.rollout()).toMatchObject({
      Hold: '1s',
      Waves: [{ Datacenters: ['dc2'] }, { Datacenters: ['*'] }],
    });
    await dc3.becomes('done');
    expect(await dc3.delete('/v1/rollout-prefix/global/app')).toBe(true);
    expect(await plain(dc3, 'PUT', APP, 'at once')).toEqual(['true', undefined]);
    await expect(setPrefix(dc3, 'app/')).rejects.toThrow('must begin with "global/"');
  }));

test('a transaction may read a tree in which a rollout has staged a new key', () =>
  shared(async ({ dc1, dc2, open }) => {
    await open({ Changes: keys({ 'global/app': 'new', 'global/app/added': 'new' }) });
    await transact(dc2, ['get-tree', 'global/app/'], ['set', 'global/other']);
    expect(await dc1.value('global/other')).toBe('');
  }));
