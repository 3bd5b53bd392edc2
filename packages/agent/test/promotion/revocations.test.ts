import { describe, expect, test } from 'vitest';
import { play, type Site, THREE, type Token } from './split.js';

const newToken = (site: Site, body: object = {}): Promise<Token> => site.ok('PUT acl/token', body);
const SHORT_TOMBSTONES = { config: () => 'tombstone_ttl = "5s"' };

describe('a token that only the old primary has deleted', () => {
  test('is deleted everywhere at its return, and is never valid there again', () =>
    play(async ({ dc1, dc2, dc3, cutOff, sleep }) => {
      const [revoked, renamed] = [await newToken(dc1), await newToken(dc1)];
      const heal = await cutOff(dc1);
      for (const { AccessorID } of [revoked, renamed])
        await dc1.ok(`DELETE acl/token/${AccessorID}`);
      await dc2.promote();
      await dc2.ok(`PUT acl/token/${renamed.AccessorID}`, { Description: 'still needed' });
      const created = await newToken(dc2);
      expect(await dc2.isValid(revoked)).toBe(true);
      heal();
      while (!(await dc1.isValid(created))) {
        expect(await dc1.isValid(revoked)).toBe(false);
        await sleep(20);
      }
      expect(await dc2.isValid(revoked)).toBe(false);
      await sleep(1000);
      for (const site of [dc1, dc2, dc3]) {
        const valid = await Promise.all(
          [revoked, renamed, created].map((one) => site.isValid(one)),
        );
        expect(valid).toEqual([false, true, true]);
      }
      expect(await dc1.writeBack('?plan')).toEqual({
        [`acl-token/${renamed.AccessorID}`]: 'changed',
      });
      await dc2.ok(`PUT global/undo/acl-token/${revoked.AccessorID}`);
      await dc1.ok('PUT operator/federation/compare');
      await sleep(3000);
      expect(await dc1.isValid(revoked)).toBe(true);
    }, THREE));

  test('is deleted although the tombstone is gone, and so is the last allow of a service', () =>
    play(async ({ dc1, dc2, cutOff, sleep }) => {
      const token = await newToken(dc1);
      await dc1.intend({ web: 'allow' });
      const heal = await cutOff(dc1);
      await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
      await dc1.intend({ web: undefined });
      await dc2.promote();
      await dc2.intend({ api: 'allow' });
      await sleep(15_000);
      heal();
      await dc1.follows(dc2);
      expect(await dc2.isValid(token)).toBe(false);
      expect(await dc2.intentions()).toEqual({ api: 'allow' });
    }, SHORT_TOMBSTONES));

  test('is deleted by a secondary that alone had received the deletion', () =>
    play(async ({ dc1, dc2, dc3, cutOff, sleep, world }) => {
      const token = await newToken(dc1);
      await dc1.intend({ web: 'allow', api: 'allow' });
      const heal = await cutOff(dc1, dc3);
      await dc1.ok(`DELETE acl/token/${token.AccessorID}`);
      await dc3.intend({ web: undefined });
      await sleep(500);
      world.crash('dc1-server1');
      await dc2.promote();
      heal();
      await dc3.follows(dc2);
      expect(await dc2.isValid(token)).toBe(false);
      expect(await dc2.intentions()).toEqual({ api: 'allow' });
    }, THREE));

  test.each(['dc1', 'dc2'])(
    'is deleted although the leader of %s loses power after the first part',
    async (name) => {
      let onFirstPart: (() => void) | undefined;
      const onLog = (_: unknown, line: string): void => {
        if (line.includes('applied revocations')) onFirstPart?.();
      };
      await play(
        async ({ dc1, dc2, cutOff, world, sleep }) => {
          // So many tokens need several log entries on both sides.
          const tokens = await Promise.all(Array.from({ length: 510 }, () => newToken(dc1)));
          const heal = await cutOff(dc1);
          await Promise.all(
            tokens.map(({ AccessorID }) => dc1.ok(`DELETE acl/token/${AccessorID}`)),
          );
          await dc2.promote();
          heal();
          await new Promise<void>((resolve) => {
            onFirstPart = resolve;
          });
          world.crash(`${name}-server1`);
          await sleep(500);
          world.restart(`${name}-server1`);
          await dc1.follows(dc2);
          expect(await dc2.ok('GET acl/tokens')).toHaveLength(2);
        },
        { onLog },
      );
    },
  );
});

test('an allow that was removed and given again stays when a datacenter between the two catches up', () =>
  play(
    async ({ dc1, dc2, dc3, cutOff, sleep }) => {
      await dc1.intend({ web: 'allow', api: 'allow' });
      // dc2 never sees the entry without `web`, and dc3 sees only that.
      const healTwo = await cutOff(dc2);
      await dc1.intend({ web: undefined });
      await sleep(1000);
      const healThree = await cutOff(dc3);
      await dc1.intend({ web: 'allow' });
      healTwo();
      await dc2.follows(dc1);
      await dc1.switchTo(dc2);
      await dc2.becomes({ State: 'open' });
      // Once a tombstone is gone, dc3 has to compare all its data.
      await dc2.ok('PUT kv/global/gone', 'x');
      await dc2.ok('DELETE kv/global/gone');
      await sleep(15_000);
      healThree();
      await dc3.follows(dc2);
      expect(await dc2.intentions()).toEqual({ web: 'allow', api: 'allow' });
    },
    { ...THREE, ...SHORT_TOMBSTONES },
  ));

test('the denials in a backup of another federation are no revocations', async () => {
  let backup: Uint8Array | undefined;
  await play(
    async ({ dc2 }) => {
      await dc2.intend({ web: 'deny' });
      backup = (await dc2.ask('GET snapshot')).bytes;
    },
    { seed: 2, acl: false, datacenters: ['dc2', 'dc1'] },
  );
  await play(
    async ({ dc1, dc2, sleep }) => {
      await dc1.intend({ '*': 'allow' });
      await dc2.ok('PUT snapshot?recover', backup);
      await sleep(3000);
      await dc2.follows(dc1);
      for (const site of [dc1, dc2]) expect(await site.intentions()).toEqual({ '*': 'allow' });
    },
    { acl: false },
  );
});

describe('intentions that both sides have changed', () => {
  test('lose the allows that the old primary removed, source by source, and keep all denials', () =>
    play(async ({ dc1, dc2, cutOff }) => {
      const allowed = ['removed', 'denied', 'renewed', 'ended', 'same'];
      await dc1.intend(Object.fromEntries(allowed.map((name) => [name, 'allow'])));
      await dc1.intend({ lifted: 'deny', opened: 'deny', pardoned: 'deny' });
      const heal = await cutOff(dc1);
      await dc1.intend({ removed: undefined, denied: 'deny', renewed: undefined, banned: 'deny' });
      await dc1.intend({ lifted: undefined, opened: 'allow', lost: 'allow' });
      await dc2.promote();
      await dc2.intend({ renewed: undefined, ended: undefined, pardoned: undefined });
      await dc2.intend({ renewed: 'allow', added: 'allow' });
      heal();
      await dc1.follows(dc2);
      expect(await dc2.intentions()).toEqual({
        ...{ denied: 'deny', banned: 'deny', lifted: 'deny', opened: 'deny' },
        ...{ renewed: 'allow', added: 'allow', same: 'allow' },
      });
      expect(await dc1.setAside()).toMatchObject([{ Reason: 'replaced' }]);
    }));

  test('lose them also if a second promotion has merged both sides', () =>
    play(async ({ dc1, dc2, dc3, cutOff, world }) => {
      await dc1.intend({ removed: 'allow', denied: 'allow', same: 'allow' });
      const heal = await cutOff(dc1);
      await dc1.intend({ removed: undefined, denied: 'deny' });
      await dc2.promote();
      await dc3.follows(dc2);
      await dc3.intend({ added: 'allow' });
      world.crash('dc2-server1');
      heal();
      await dc1.becomes({ Primary: 'dc2' });
      await dc3.promote();
      await dc1.follows(dc3);
      expect(await dc3.setAside()).toMatchObject([{ Reason: 'replaced' }]);
      expect(await dc3.intentions()).toEqual({ denied: 'deny', same: 'allow', added: 'allow' });
    }, THREE));

  test('halt a rollout that holds them', () =>
    play(async ({ dc1, dc2, cutOff }) => {
      await dc1.intend({ web: 'allow' });
      const heal = await cutOff(dc1);
      await dc1.intend({ web: undefined });
      await dc2.promote();
      const Intention = { SourceName: 'api', DestinationName: 'db', Action: 'allow' };
      const rollout = { ID: 'r', Changes: [{ Intention }], Waves: [['dc2']], Hold: '1h' };
      await dc2.ok('PUT rollout', rollout);
      heal();
      await dc1.follows(dc2);
      expect(await dc2.intentions()).toEqual({});
      expect(await dc2.ok('GET rollout/r')).toMatchObject({
        State: 'halted',
        Reason: expect.stringContaining('"dc1" returned with a revocation'),
      });
    }));
});

test('changes of policies, roles and tokens are applied only if no token gains a right', () =>
  play(async ({ dc1, dc2, cutOff }) => {
    const prefix = (name: string, policy: string): string =>
      `key_prefix "${name}" { policy = "${policy}" }`;
    const rules = {
      deleted: prefix('a/', 'read'),
      narrowed: prefix('b/', 'write'),
      widened: prefix('c/', 'read'),
      unlinked: prefix('d/', 'write'),
      inRole: prefix('e/', 'write'),
      denying: prefix('f/secret', 'deny'),
      limiting: prefix('f/fixed', 'read'),
      broad: prefix('f/', 'write'),
      byRole: prefix('g/', 'write'),
    };
    const ids: Record<string, string> = {};
    for (const [Name, Rules] of Object.entries(rules)) {
      ids[Name] = (await dc1.ok<{ ID: string }>('PUT acl/policy', { Name, Rules })).ID;
    }
    const links = (...names: string[]) => names.map((Name) => ({ Name }));
    const role = (Name: string, policy: string) =>
      dc1.ok<{ ID: string }>('PUT acl/role', { Name, Policies: links(policy) });
    const [emptied, gone] = [await role('emptied', 'inRole'), await role('gone', 'byRole')];
    const own = ['deleted', 'narrowed', 'widened', 'denying', 'limiting', 'broad'];
    const Roles = links('emptied', 'gone');
    const token = await newToken(dc1, { Policies: links(...own, 'unlinked'), Roles });
    const heal = await cutOff(dc1);
    await dc1.ok(`PUT acl/token/${token.AccessorID}`, { Policies: links(...own), Roles });
    await dc1.ok(`PUT acl/role/${emptied.ID}`, { Name: 'emptied' });
    await dc1.ok(`DELETE acl/role/${gone.ID}`);
    const edits = { narrowed: prefix('b/', 'read'), widened: prefix('c/', 'write') };
    for (const [Name, Rules] of Object.entries(edits)) {
      await dc1.ok(`PUT acl/policy/${ids[Name]}`, { Name, Rules });
    }
    for (const name of ['deleted', 'denying', 'limiting']) {
      await dc1.ok(`DELETE acl/policy/${ids[name]}`);
    }
    await dc2.promote();
    heal();
    await dc1.follows(dc2);
    const rights: Record<string, string> = {};
    for (const key of ['a/', 'b/', 'c/', 'd/', 'e/', 'f/', 'f/secret', 'f/fixed', 'g/']) {
      const may = async (method: string): Promise<boolean> =>
        (await dc2.ask(`${method} kv/${key}x`, undefined, token.SecretID)).status !== 403;
      rights[key] = (await may('PUT')) ? 'write' : (await may('GET')) ? 'read' : 'none';
    }
    expect(rights).toEqual({
      ...{ 'a/': 'none', 'b/': 'read', 'c/': 'read', 'd/': 'none', 'e/': 'none' },
      ...{ 'f/': 'write', 'f/secret': 'none', 'f/fixed': 'read', 'g/': 'none' },
    });
    const listed = ['widened', 'denying', 'limiting'].map((name) => `acl-policy/${ids[name]}`);
    expect(Object.keys(await dc1.writeBack('?plan')).sort()).toEqual(listed.sort());
  }));
