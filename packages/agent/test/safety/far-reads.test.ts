import { expect, test } from 'vitest';
import { type FarScene, inFarScene, ROUND_TRIP_MS } from '../cache/far-scene.js';
import type { MadeToken } from '../federation/global-pair.js';

const AGENTS = ['dc2-client1', 'dc2-server1'];
const STALE = 'kv/k?raw&dc=dc1&stale';

// One federation serves all checks, since its start costs more than they do.
test('cached answers of another datacenter keep the promises of forwarded ones', () =>
  inFarScene({}, async (scene) => {
    await scene.dc1.ok('PUT kv/k', 'first');
    await defaultReadsSeeAllWrites(scene);
    await lateWatchersSeeAllWrites(scene);
    await rightsApplyToHits(scene);
    await staleAnswersAge(scene);
    await tokensExpireInCaches(scene);
  }));

async function defaultReadsSeeAllWrites({ dc1, get, warm }: FarScene): Promise<void> {
  for (const agent of AGENTS) {
    await warm('kv/k?raw&dc=dc1', { agent });
    await dc1.ok('PUT kv/k', agent);
    expect(await get('kv/k?raw&dc=dc1', { agent })).toMatchObject({ text: agent, tripCount: 1 });
  }
}

async function lateWatchersSeeAllWrites({ dc1, get, sleep }: FarScene): Promise<void> {
  const path = `kv/k?raw&dc=dc1&index=${(await dc1.key('k'))?.index}`;
  const early = get(path);
  await sleep(100);
  await dc1.ok('PUT kv/k', 'on its way');
  await dc1.ok('PUT kv/k', 'last');
  expect([(await get(path)).text, (await early).text]).toEqual(['last', 'on its way']);
}

async function rightsApplyToHits({ dc1, get, warm, sleep }: FarScene): Promise<void> {
  const made = await dc1.ok<MadeToken>('PUT acl/token', {
    Policies: [{ Name: 'global-management' }],
  });
  const other = await dc1.ok<MadeToken>('PUT acl/token', {});
  const token = made.SecretID;
  expect(await warm(STALE, { token })).toMatchObject({ status: 200, tripCount: 0 });
  expect((await get(STALE, { token: other.SecretID })).status).toBe(403);
  await dc1.ok(`DELETE acl/token/${made.AccessorID}`);
  await sleep(ROUND_TRIP_MS);
  expect((await get(STALE, { token })).status).toBe(403);
}

async function staleAnswersAge({ federation, get, warm, sleep, nowMs }: FarScene): Promise<void> {
  for (const agent of AGENTS) expect((await warm(STALE, { agent })).tripCount).toBe(0);
  expect((await warm(`${STALE}&max_stale=50ms`)).tripCount).toBe(1);
  federation.world.pause('dc1-server1');
  const pausedAtMs = nowMs();
  const hits: { silenceMs: number; ageMs: number }[] = [];
  const reads: Promise<unknown>[] = [];
  const read = async (agent: string): Promise<void> => {
    const silenceMs = nowMs() - pausedAtMs;
    const { status, headers, tripCount } = await get(STALE, { agent });
    if (status === 200 && tripCount === 0)
      hits.push({ silenceMs, ageMs: Number(headers['x-consul-lastcontact']) });
  };
  for (let count = 0; count < 16; count += 1) {
    reads.push(...AGENTS.map(read));
    await sleep(100);
  }
  federation.world.resume('dc1-server1');
  await Promise.all(reads);
  expect(hits).not.toEqual([]);
  for (const { silenceMs, ageMs } of hits) {
    expect(ageMs).toBeGreaterThan(silenceMs);
    expect(ageMs).toBeLessThanOrEqual(1000 + ROUND_TRIP_MS + 5);
  }
}

async function tokensExpireInCaches(scene: FarScene): Promise<void> {
  const { federation, dc1, get, warm, sleep } = scene;
  const { SecretID: token } = await dc1.ok<MadeToken>('PUT acl/token', {
    Policies: [{ Name: 'global-management' }],
    ExpirationTTL: '61s',
  });
  // No token lives for less than a minute, and simulating that minute is slow.
  for (const name of federation.world.nodeNames()) federation.world.jumpWall(name, 59_000);
  for (const agent of AGENTS)
    expect(await warm(STALE, { token, agent })).toMatchObject({ status: 200, tripCount: 0 });
  await sleep(2000);
  for (const agent of AGENTS) expect((await get(STALE, { token, agent })).status).toBe(403);
}
