import { expect, test } from 'vitest';
import { txnApply } from '../../src/features/transactions/endpoints.js';
import { noRecord, type TxnOperation } from '../../src/features/transactions/messages.js';
import { encodeCommand } from '../support/commands.js';
import {
  keys,
  pairOf,
  rolloutAt,
  setPrefix,
  setting,
  shown,
  start,
  swapping,
  write,
} from './requests.js';
import { type Scene, startScene } from './scene.js';
import type { Site } from './site.js';
import type { WorldOptions } from './world.js';

const SESSION = '55555555-5555-4555-8555-555555555555';
const empty = { value: new Uint8Array(0), flags: 0n };

/** A scene in which keys that begin with `global/app` change in waves, first in dc2. */
async function withPrefix(options?: WorldOptions): Promise<Scene> {
  const scene = await startScene(options);
  await scene.world.finish(setPrefix(scene.dc2, 'global/app'));
  await scene.level();
  return scene;
}

/**
 * Sends an ordinary write.
 * @returns its answer, and the id of the rollout that the write started.
 */
async function plain(
  { world }: Scene,
  site: Site,
  request: Parameters<typeof write>[1],
): Promise<[boolean, string | undefined]> {
  let id: string | undefined;
  const isDone = await world.finish(write(site, request, { onRollout: (given) => (id = given) }));
  return [isDone, id];
}

function transact(
  { world }: Scene,
  site: Site,
  ...steps: readonly (readonly [string, string])[]
): Promise<unknown> {
  const operations = steps.map(([verb, key]): TxnOperation => {
    const kv = { key, ...empty, lockIndex: 0, session: SESSION, createIndex: 0, modifyIndex: 0 };
    return { ...noRecord, verb, kv, sessionId: undefined };
  });
  return world.finish(site.path.write(txnApply, { operations, datacenter: '' }));
}

function createSession({ world, dc1 }: Scene): Promise<unknown> {
  const checks = { nodeChecks: [], serviceChecks: [], olderChecks: [] };
  const session = {
    id: SESSION,
    name: '',
    node: 'n1',
    lockDelayNs: 0,
    isDeletingKeys: false,
    ttl: '',
  };
  return world.finish(
    dc1.propose(encodeCommand({ type: 'session-create', ...session, ...checks })),
  );
}

test.each(['dc2', 'dc3'])('a plain write in %s becomes a rollout; dc3 is older', async (name) => {
  const scene = await withPrefix({ releases: { dc3: 'older' } });
  const { world, dc1, dc2, values, level } = scene;
  const [isDone, id] = await plain(scene, world.site(name), setting('global/app', 'new'));
  expect([isDone, rolloutAt(dc1, id)]).toMatchObject([
    true,
    { state: 'open', prefix: 'global/app' },
  ]);
  await world.until(() => shown(dc2) === 'new');
  expect(values()).toEqual(['old', 'new', 'old']);
  await expect(plain(scene, dc1, setting('global/app', 'old'))).rejects.toThrow(
    `rollout "${id}" is changing`,
  );
  await world.until(() => rolloutAt(dc1, id)?.state === 'done');
  await level();
  expect(values()).toEqual(['new', 'new', 'new']);
});

test('cas is checked when the rollout is recorded, and an unchanged value needs none', async () => {
  const scene = await withPrefix();
  const { dc3 } = scene;
  const index = pairOf(dc3)?.modifyIndex ?? 0;
  expect(await plain(scene, dc3, swapping('global/app', 'new', index - 1))).toEqual([
    false,
    undefined,
  ]);
  expect(await plain(scene, dc3, setting('global/app', 'old'))).toEqual([true, undefined]);
  expect(await plain(scene, dc3, setting('global/other', 'new'))).toEqual([true, undefined]);
  // This conditional write expects the key to be absent, although it exists. It skips dc3's own
  // check, so the primary must refuse it.
  const outdated = {
    type: 'set',
    key: 'global/app',
    kind: 0,
    value: new Uint8Array(8),
    expected: 'absent',
  } as const;
  expect(await scene.world.finish(dc3.federation.write([outdated]))).toEqual({
    isDone: false,
    isHeld: true,
  });
  expect(await plain(scene, dc3, swapping('global/app', 'new', index))).toEqual([
    true,
    expect.any(String),
  ]);
});

test('a transaction or a deletion of a tree below the prefix becomes one rollout', async () => {
  const scene = await withPrefix();
  const { world, dc1, dc2, dc3, values, level } = scene;
  await transact(scene, dc3, ['set', 'global/app/a'], ['set', 'global/app/b']);
  await world.until(() => shown(dc2, 'global/app/a') === '');
  expect(values('global/app/b')).toEqual([undefined, '', undefined]);
  await world.pass(6000);
  const [, id] = await plain(scene, dc3, { type: 'kv-delete-tree', prefix: 'global/app/' });
  expect(rolloutAt(dc1, id)?.changes.map(({ name }) => name)).toEqual([
    'global/app/a',
    'global/app/b',
  ]);
  await world.until(() => rolloutAt(dc1, id)?.state === 'done');
  await level();
  expect(values('global/app/b')).toEqual([undefined, undefined, undefined]);
});

test('mixed requests and locks are refused with the reason', async () => {
  const scene = await withPrefix();
  const { dc1, dc3, values } = scene;
  const mixed = 'keys below "global/app" change in waves: write or delete them without other keys';
  await expect(transact(scene, dc3, ['set', 'global/app'], ['set', 'global/b'])).rejects.toThrow(
    mixed,
  );
  await expect(plain(scene, dc1, { type: 'kv-delete-tree', prefix: 'global/' })).rejects.toThrow(
    mixed,
  );
  await createSession(scene);
  const lock = {
    type: 'kv-acquire',
    key: 'global/app',
    ...empty,
    session: SESSION,
    datacenter: '',
  } as const;
  await expect(plain(scene, dc1, lock)).rejects.toThrow(
    'change in waves, so they cannot be locked',
  );
  expect(JSON.stringify(await transact(scene, dc1, ['lock', 'global/app']))).toContain(
    'cannot be locked',
  );
  expect(values()).toEqual(['old', 'old', 'old']);
});

test('a locked key gets neither a rollout nor a prefix, and a staged key no lock', async () => {
  const scene = await startScene();
  const { world, dc1, dc2, open } = scene;
  await createSession(scene);
  await transact(scene, dc1, ['lock', 'global/lock']);
  await expect(world.finish(setPrefix(dc2, 'global/l'))).rejects.toThrow(
    'key "global/lock" is locked',
  );
  await expect(
    world.finish(start(dc2, { writes: keys({ 'global/lock': 'new' }) })),
  ).rejects.toThrow('is locked');
  await open();
  expect(JSON.stringify(await transact(scene, dc1, ['lock', 'global/app']))).toContain(
    'is changing key',
  );
});

test('a start without waves uses those of the prefix, and a deleted prefix frees its keys', async () => {
  const scene = await withPrefix();
  const { world, dc1, dc3, open, becomes } = scene;
  await open({ waves: [], hasHold: false, holdMs: 0 });
  expect(rolloutAt(dc1)).toMatchObject({
    holdMs: 1000,
    waves: [{ patterns: ['dc2'] }, { patterns: ['*'] }],
  });
  await becomes('done', dc3);
  expect(await world.finish(setPrefix(dc3, 'global/app', true))).toBe(true);
  expect(await plain(scene, dc3, setting('global/app', 'at once'))).toEqual([true, undefined]);
  await expect(world.finish(setPrefix(dc3, 'app/'))).rejects.toThrow('must begin with "global/"');
});

test('a transaction may read a tree in which a rollout has staged a new key', async () => {
  const scene = await startScene();
  await scene.open({ writes: keys({ 'global/app': 'new', 'global/app/added': 'new' }) });
  await transact(scene, scene.dc2, ['get-tree', 'global/app/'], ['set', 'global/other']);
  expect(pairOf(scene.dc1, 'global/other')).toBeDefined();
});
