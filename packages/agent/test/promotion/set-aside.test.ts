import { describe, expect, test } from 'vitest';
import { play, type Scene, THREE, type Token } from './split.js';

test('a large recursive delete that a promotion undoes is listed, and can be repeated', () =>
  play(async ({ dc1, dc2, cutOff }) => {
    for (let first = 0; first < 640; first += 64) {
      const set = (_: unknown, at: number) => ({
        KV: { Verb: 'set', Key: `global/old/${first + at}`, Value: 'eA==' },
      });
      await dc1.ok('PUT txn', Array.from({ length: 64 }, set));
    }
    const heal = await cutOff(dc1);
    await dc1.ok('DELETE kv/global/old/?recurse');
    await dc2.promote();
    await dc2.ok('PUT kv/global/old/new', 'x');
    heal();
    await dc1.follows(dc2);
    const reasons = (await dc1.setAside()).map(({ Reason }) => Reason);
    expect(reasons).toEqual(Array.from({ length: 640 }, () => 'deleted-here'));
    await dc1.writeBack();
    expect(await dc2.ok('GET kv/global/old/?keys')).toEqual(['global/old/new']);
  }));

describe.each([
  ['records the split', 'executed'],
  ['has an older log format', 'fallback'],
] as const)('a write-back in a datacenter that %s', (_, path) => {
  const options = { path };

  test('leaves alone what the new primary has written or deleted during the cut', () =>
    play(async ({ dc1, dc2, cutOff, world }) => {
      const old = ['mine', 'both', 'deleted', 'rewritten'];
      for (const name of old) await dc1.ok(`PUT kv/global/${name}`, 'old');
      const heal = await cutOff(dc1);
      // After a restart, the writes of dc1 belong to a run that dc2 never hears of.
      world.crash('dc1-server1');
      world.restart('dc1-server1');
      await dc1.becomes({ State: 'open' });
      for (const name of ['mine', 'both', 'deleted', 'created', 'alone']) {
        await dc1.ok(`PUT kv/global/${name}`, 'dc1');
      }
      await dc1.ok('DELETE kv/global/rewritten');
      await dc2.promote();
      for (const name of ['both', 'created', 'rewritten']) {
        await dc2.ok(`PUT kv/global/${name}`, 'dc2');
      }
      await dc2.ok('DELETE kv/global/deleted');
      heal();
      await dc1.follows(dc2);
      const values = () =>
        Promise.all([...old, 'created', 'alone'].map((name) => dc2.value(`global/${name}`)));
      await dc1.writeBack();
      expect(await values()).toEqual(['dc1', 'dc2', undefined, 'dc2', 'dc2', 'dc1']);
      await dc1.writeBack('?overwrite');
      expect(await values()).toEqual(['dc1', 'dc1', 'dc1', undefined, 'dc1', 'dc1']);
    }, options));

  test('duplicates no name and no secret, even with overwrite', () =>
    play(async ({ dc1, dc2, cutOff }) => {
      const denial = { Name: 'replaced', Rules: 'key "a" { policy = "deny" }' };
      const { ID } = await dc1.ok<{ ID: string }>('PUT acl/policy', denial);
      const heal = await cutOff(dc1);
      await dc1.ok(`DELETE acl/policy/${ID}`);
      const replacement = await dc1.ok<{ ID: string }>('PUT acl/policy', { Name: 'replaced' });
      await dc2.promote();
      for (const site of [dc1, dc2]) {
        await site.ok('PUT acl/policy', { Name: 'twice' });
        await site.ok('PUT acl/role', { Name: 'twice' });
        await site.ok<Token>('PUT acl/token', { SecretID: '7c0e5a52-8d0e-4b7a-9f43-2c5d7e81b9a0' });
      }
      heal();
      await dc1.follows(dc2);
      const fates = Object.values(await dc1.writeBack('?overwrite')).sort();
      expect(fates).toEqual(['changed', 'changed', 'changed', 'written', 'written']);
      const policies = await dc2.ok<{ ID: string; Name: string }[]>('GET acl/policies');
      expect(policies.filter(({ Name }) => Name === 'twice')).toHaveLength(1);
      expect(policies.filter(({ Name }) => Name === 'replaced')).toMatchObject([
        { ID: replacement.ID },
      ]);
    }, options));
});

test('a write-back from an outdated copy duplicates no name either', () =>
  play(async ({ dc1, dc2, cutOff }) => {
    const heal = await cutOff(dc1);
    await dc1.ok('PUT acl/policy', { Name: 'twice' });
    await dc2.promote();
    heal();
    await dc1.follows(dc2);
    const names = (await dc1.setAside()).map(({ Key, Index }) => ({ Key, Index }));
    const [fates] = await Promise.all([
      dc1.ok('PUT operator/federation/set-aside', names),
      dc2.ok('PUT acl/policy', { Name: 'twice' }),
    ]);
    expect(fates).toEqual(['changed']);
  }));

test('the loser of two promotions writes back what the winner has not touched', () =>
  play(async ({ dc1, dc2, dc3, cutOff, world }) => {
    for (const name of ['mine', 'both']) await dc1.ok(`PUT kv/global/${name}`, 'old');
    const heal = await cutOff(dc2);
    world.crash('dc1-server1');
    for (const site of [dc2, dc3]) {
      await site.promote();
      await site.ok('PUT kv/global/both', site.name);
    }
    await dc2.ok('PUT kv/global/mine', 'dc2');
    heal();
    await dc2.follows(dc3);
    expect(await dc2.writeBack()).toEqual({ 'global/mine': 'written', 'global/both': 'changed' });
  }, THREE));

test('a promotion that merges two histories duplicates no name and no secret, and keeps denials', () =>
  play(async ({ dc1, dc2, dc3, cutOff, world }) => {
    const heal = await cutOff(dc1);
    await dc2.promote();
    await dc3.follows(dc2);
    for (const site of [dc1, dc3]) {
      await site.ok('PUT acl/policy', { Name: 'twice', Rules: 'key "a" { policy = "deny" }' });
      await site.ok('PUT acl/role', { Name: 'twice' });
      await site.ok('PUT acl/token', { SecretID: '7c0e5a52-8d0e-4b7a-9f43-2c5d7e81b9a0' });
    }
    const Policies = [{ Name: 'twice' }, { Name: 'global-management' }];
    const { SecretID } = await dc1.ok<Token>('PUT acl/token', { Policies });
    world.crash('dc2-server1');
    heal();
    await dc1.becomes({ Primary: 'dc2' });
    await dc3.promote();
    await dc1.follows(dc3);
    expect(await dc3.setAside()).toHaveLength(3);
    for (const site of [dc1, dc3]) {
      for (const list of ['policies', 'roles']) {
        const names = (await site.ok<{ Name: string }[]>(`GET acl/${list}`)).map(
          ({ Name }) => Name,
        );
        expect(names.filter((name) => name.startsWith('twice')).sort()).toEqual([
          'twice',
          expect.stringMatching(/^twice-[0-9a-f]{8}$/),
        ]);
      }
      expect(await site.ok('GET acl/tokens')).toHaveLength(4);
      expect((await site.ask('GET kv/a', undefined, SecretID)).status).toBe(403);
    }
  }, THREE));

describe('when the datacenter that lost a name in a merge is promoted before it has copied anything', () => {
  const token = { AccessorID: '', SecretID: '7c0e5a52-8d0e-4b7a-9f43-2c5d7e81b9a0' };

  /** dc3 merges dc1, and then waits for dc2, so dc1 copies nothing. */
  async function mergeAtThree({ dc1, dc2, dc3, cutOff, world }: Scene): Promise<void> {
    const heal = await cutOff(dc1);
    await dc2.promote();
    await dc3.follows(dc2);
    for (const site of [dc1, dc3]) {
      await site.ok('PUT acl/policy', { Name: 'twice' });
      await site.ok('PUT acl/token', { SecretID: token.SecretID });
    }
    world.crash('dc2-server1');
    heal();
    await dc1.becomes({ Primary: 'dc2' });
    await dc3.ok('PUT operator/federation/promote?epoch=2');
    await dc3.until(async () => expect(await dc3.setAside()).toHaveLength(2));
  }

  test('its own merge takes over the new name of its policy', () =>
    play(async (scene) => {
      const { dc1 } = scene;
      await mergeAtThree(scene);
      await dc1.promote();
      const names = (await dc1.ok<{ Name: string }[]>('GET acl/policies')).map(({ Name }) => Name);
      expect(names.filter((name) => name.startsWith('twice')).sort()).toEqual([
        'twice',
        expect.stringMatching(/^twice-[0-9a-f]{8}$/),
      ]);
    }, THREE));

  test('its token, which the other has set aside, does not count as revoked', () =>
    play(async (scene) => {
      const { dc1, dc3, cutOff } = scene;
      await mergeAtThree(scene);
      const heal = await cutOff(dc1);
      await dc1.promote();
      heal();
      await dc3.follows(dc1);
      expect(await dc1.isValid(token)).toBe(true);
    }, THREE));
});
