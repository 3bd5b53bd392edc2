import { expect, test } from 'vitest';
import { play, type Site, type Token } from './split.js';

/** A backup from a federation with the same names, primary and epoch as that of the tests. */
async function foreignBackup(name: 'dc1' | 'dc2', acl: boolean): Promise<Uint8Array | undefined> {
  let backup: Uint8Array | undefined;
  await play(
    async (scene) => {
      const site = scene[name];
      await site.intend({ web: 'deny' });
      for (const key of ['global/both', 'global/foreign', 'local']) {
        await site.ok(`PUT kv/${key}`, 'foreign');
      }
      backup = (await site.ask('GET snapshot')).bytes;
    },
    { seed: 2, acl },
  );
  return backup;
}

async function writeOwnData(site: Site): Promise<void> {
  await site.intend({ '*': 'allow' });
  for (const key of ['global/both', 'global/own']) await site.ok(`PUT kv/${key}`, 'own');
}

async function globalData(site: Site): Promise<object> {
  return {
    both: await site.value('global/both'),
    own: await site.value('global/own'),
    foreign: await site.value('global/foreign'),
    intentions: await site.intentions(),
  };
}

test.each([false, true])(
  'a backup of another federation at a secondary changes no global data (access control: %s)',
  async (acl) => {
    const backup = await foreignBackup('dc2', acl);
    await play(
      async ({ dc1, dc2, sleep }) => {
        await writeOwnData(dc1);
        await sleep(1000);
        await dc2.ok('PUT snapshot?recover', backup);
        await sleep(5000);
        await dc2.follows(dc1);
        for (const site of [dc1, dc2]) {
          const intentions = { '*': 'allow' };
          expect(await globalData(site)).toEqual({ both: 'own', own: 'own', intentions });
        }
        expect(await dc1.ok('GET operator/federation')).toMatchObject({ Epoch: 1 });
        expect(await dc1.setAside()).toEqual([]);
        expect(await dc2.value('local')).toBe('foreign');
        expect((await dc2.setAside()).map(({ Key }) => Key)).toEqual(
          expect.arrayContaining(['global/both', 'global/foreign']),
        );
      },
      { acl },
    );
  },
);

test('a backup of another federation at the primary is merged, and no value is lost', async () => {
  const backup = await foreignBackup('dc1', false);
  await play(
    async ({ dc1, dc2, sleep }) => {
      await writeOwnData(dc1);
      await sleep(1000);
      await dc1.ok('PUT snapshot?recover', backup);
      await sleep(5000);
      await dc2.follows(dc1);
      expect(await globalData(dc2)).toMatchObject({ own: 'own', foreign: 'foreign' });
      expect(await globalData(dc1)).toEqual(await globalData(dc2));
      expect(await dc1.setAside()).toContainEqual(
        expect.objectContaining({ Key: 'global/both', Reason: 'replaced' }),
      );
    },
    { acl: false },
  );
});

test.each([
  ['dc1', 'dc2'],
  ['dc2', 'dc1'],
] as const)('a federation moves into a new one by restoring %s, then %s', async (...order) => {
  const backups = new Map<string, Uint8Array>();
  let token: Token = { AccessorID: '', SecretID: '' };
  await play(async ({ dc1, dc2, sleep }) => {
    await writeOwnData(dc1);
    token = await dc1.ok('PUT acl/token', {});
    await sleep(1000);
    for (const site of [dc1, dc2]) backups.set(site.name, (await site.ask('GET snapshot')).bytes);
  });
  await play(
    async (scene) => {
      for (const name of order) {
        await scene[name].ok('PUT snapshot?recover', backups.get(name));
        await scene.sleep(5000);
      }
      await scene.dc2.follows(scene.dc1);
      for (const site of [scene.dc1, scene.dc2]) {
        const intentions = { '*': 'allow' };
        expect(await globalData(site)).toEqual({ both: 'own', own: 'own', intentions });
        expect(await site.isValid(token)).toBe(true);
      }
    },
    { seed: 2 },
  );
});
