import { describe, expect, test } from 'vitest';
import { play, type Site, THREE } from './split.js';

/** Locks keys below `global/` with a new session. @returns a function that ends the session. */
async function lock(
  site: Site,
  Behavior: string,
  ...names: string[]
): Promise<() => Promise<unknown>> {
  const { ID } = await site.ok<{ ID: string }>('PUT session/create', { Behavior, Checks: [] });
  for (const name of names) {
    expect(await site.ok(`PUT kv/global/${name}?acquire=${ID}`, 'x')).toBe(true);
  }
  return () => site.ok(`PUT session/destroy/${ID}`);
}

const hasOnly = (site: Site, ...names: string[]): Promise<void> =>
  site.until(async () =>
    expect(await site.ok('GET kv/global/?keys')).toEqual(names.map((name) => `global/${name}`)),
  );

describe('a global key of a session that deletes its keys', () => {
  test('ends with the session after a switch, unless somebody has locked it since', () =>
    play(async ({ dc1, dc2, sleep, world }) => {
      const ends = [await lock(dc1, 'delete', 'gone', 'taken'), await lock(dc1, 'release', 'kept')];
      await dc1.switchTo(dc2);
      await dc1.follows(dc2);
      await lock(dc2, 'delete', 'taken');
      world.crash('dc1-server1');
      world.restart('dc1-server1');
      await dc1.follows(dc2);
      await sleep(3000);
      expect(await dc2.value('global/gone')).toBe('x');
      for (const end of ends) await end();
      for (const site of [dc1, dc2]) await hasOnly(site, 'kept', 'taken');
    }));

  test('is deleted if its session ends while a switch blocks writes', () =>
    play(async ({ dc1, dc2, cutOff }) => {
      await dc1.ok('PUT kv/global/kept', 'x');
      const end = await lock(dc1, 'delete', 'gone');
      await cutOff(dc2);
      await dc1.switchTo(dc2);
      await end();
      expect(await dc1.value('global/gone')).toBe('x');
      await hasOnly(dc1, 'kept');
    }));

  test('ends with the session after a promotion that lost its last value', () =>
    play(async ({ dc1, dc2, cutOff }) => {
      await dc1.ok('PUT kv/global/kept', 'x');
      const end = await lock(dc1, 'delete', 'gone');
      const heal = await cutOff(dc1);
      await dc1.ok('PUT kv/global/gone', 'later');
      await dc2.promote();
      heal();
      await dc1.follows(dc2);
      await end();
      await hasOnly(dc2, 'kept');
    }));
});

test('a promotion does not halt a rollout', () =>
  play(async ({ dc1, dc2, sleep, world }) => {
    await sleep(2000);
    const Changes = [{ Key: 'global/app', Value: 'eA==' }];
    await dc1.ok('PUT rollout', { ID: 'r', Changes, Waves: [['dc2']], Hold: '5s' });
    await dc2.until(async () => expect(await dc2.value('global/app')).toBe('x'));
    world.crash('dc1-server1');
    await dc2.promote();
    await dc2.until(async () => {
      const { State, Reason = '' } = await dc2.ok<Record<string, string>>('GET rollout/r');
      expect([State, Reason]).toEqual(['done', '']);
    });
  }));

test('a member of which the promoted datacenter had not heard stays a member', () =>
  play(async ({ dc1, dc2, dc3, world, cutOff }) => {
    await dc1.ok('PUT operator/federation/remove?name=dc3&epoch=1');
    await dc3.becomes({ Role: 'none' });
    const heal = await cutOff(dc2);
    await dc3.ok('PUT operator/federation/join?name=dc1');
    await dc3.follows(dc1);
    world.crash('dc1-server1');
    expect(await dc2.ok('GET operator/federation')).toMatchObject({
      Members: [dc1.name, dc2.name],
    });
    await dc2.promote();
    heal();
    await dc3.follows(dc2);
    await dc3.ok('PUT kv/global/a', 'x');
    await dc2.becomes({ Members: ['dc1', 'dc2', 'dc3'] });
  }, THREE));
