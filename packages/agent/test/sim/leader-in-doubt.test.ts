import { beginFault } from '@konsul/simulation/internal';
import { describe, expect, test } from 'vitest';
import type { SimulatedAgent } from '../../src/testing/index.js';
import {
  ask,
  cutOff,
  ok,
  type PatientLeader,
  replaceUnnoticed,
  SEEDS,
  STEP_DOWN_MS,
  statsOf,
  withPatientLeader,
} from './patient-leader.js';

const SESSION_TTL_MS = 10_000;
const INSTANCE_TTL_MS = 5000;
const INSTANCE_LIFE_MS = 2 * INSTANCE_TTL_MS + 1000;

async function createSession({ leader }: PatientLeader): Promise<string> {
  const body = { TTL: `${SESSION_TTL_MS}ms`, NodeChecks: [] };
  return (await ok(leader, 'PUT session/create', body)).json<{ ID: string }>().ID;
}

async function registerInstance({ leader }: PatientLeader): Promise<string> {
  const body = { Name: 'web', Address: '10.7.0.1', Check: { TTL: `${INSTANCE_TTL_MS}ms` } };
  await ok(leader, 'PUT agent/service/register', body);
  const heartbeat = 'PUT agent/check/pass/service:web';
  await ok(leader, heartbeat);
  return heartbeat;
}

async function pause(
  { world, sleep }: PatientLeader,
  agents: readonly SimulatedAgent[],
  ms: number,
) {
  for (const { name } of agents) world.pause(name);
  await sleep(ms);
  for (const { name } of agents) world.resume(name);
}

describe.each(SEEDS)('with seed %i, a patient leader', (seed) => {
  test.each(['a cut', 'a reset and a cut'])('acknowledges nothing for longer after %s', (fault) =>
    withPatientLeader({ seed, serverCount: 5 }, async (scene) => {
      const { world, leader, followers, client, sleep, nowMs } = scene;
      const renewal = `PUT session/renew/${await createSession(scene)}`;
      const heartbeat = await registerInstance(scene);
      const calls = [leader, followers[0], client].flatMap((agent) =>
        ['GET kv/key', 'GET kv/key?uncached=', 'GET kv/key?index=999999&wait=300ms', renewal]
          .concat(agent.isServer ? [heartbeat] : [])
          .map((line) => ({ agent, line })),
      );
      let count = 0;
      const send = ({ agent, line }: (typeof calls)[number]) =>
        ask(agent, line.endsWith('=') ? `${line}${count++}` : line);
      // The second read fills the cache.
      for (const _ of [1, 2, 3]) {
        const answers = await Promise.all(calls.map(send));
        expect(answers.filter(({ status }) => status !== 200)).toEqual([]);
      }

      for (const { name } of fault === 'a cut' ? [] : followers.slice(1))
        beginFault(world, { type: 'reset', from: leader.name, to: name })();
      cutOff(scene);
      const cutAtMs = nowMs();
      const late = new Set<string>();
      for (; nowMs() < cutAtMs + 1500; await sleep(100)) {
        for (const call of calls) {
          void send(call).then(({ status }) => {
            if (status === 200 && nowMs() > cutAtMs + STEP_DOWN_MS)
              late.add(`${call.line} at ${call.agent.name}`);
          });
        }
      }
      await sleep(1500);
      expect((await statsOf(leader)).raft['state']).toBe('Leader');
      expect([...late]).toEqual([]);
    }),
  );

  test('answers nothing from memory while only old answers of its quorum arrive', () =>
    withPatientLeader({ seed, serverCount: 5 }, async (scene) => {
      const { leader, followers, client, sleep, nowMs } = scene;
      const heartbeat = await registerInstance(scene);
      const reads = ['', 'uncached=', 'index=999999&wait=100ms', 'stale&max_stale=300ms'];
      const calls = [leader, followers[0], client].flatMap((agent) =>
        reads
          .map((query) => `GET kv/key?${query}`)
          .concat(agent.isServer ? [heartbeat] : [])
          .map((line) => ({ agent, line })),
      );
      let count = 0;
      const send = ({ agent, line }: (typeof calls)[number]) =>
        ask(agent, line.endsWith('=') ? `${line}${count++}` : line);
      for (const _ of [1, 2, 3]) await Promise.all(calls.map(send));
      await replaceUnnoticed(scene);
      const answered = new Set<string>();
      const claims: string[] = [];
      for (const endMs = nowMs() + 1000; nowMs() < endMs; await sleep(100)) {
        claims.push((await statsOf(leader)).consul['leader'] as string);
        for (const call of calls) {
          void send(call).then(({ status }) => {
            if (status === 200) answered.add(`${call.line} at ${call.agent.name}`);
          });
        }
      }
      await sleep(1000);
      expect(claims, 'the leader has no doubt').toEqual(Array(10).fill('true'));
      expect([...answered]).toEqual([]);
    }));

  test('lets a call that waits for its quorum go to the successor', () =>
    withPatientLeader({ seed }, async (scene) => {
      const { world, leader, followers, client } = scene;
      const renewal = `PUT session/renew/${await createSession(scene)}`;
      const others = followers.map(({ name }) => name);
      // The client agent must use the leader as its server.
      for (const name of others) {
        beginFault(world, { type: 'reset', from: client.name, to: name })();
      }
      const heal = world.block([client.name], others);
      await ok(client, renewal);
      heal();
      await scene.sleep(15_000);
      world.partition([[leader.name], others]);
      await Promise.all([ok(client, renewal), ok(client, 'GET kv/key?consistent')]);
      expect((await statsOf(leader)).raft['state']).toBe('Leader');
    }));

  test('answers no read from its old state in the first turn after a pause', () =>
    withPatientLeader({ seed }, async (scene) => {
      const { leader, followers, sleep } = scene;
      for (const _ of [1, 2, 3]) await ok(leader, 'GET kv/key?raw');
      const paused = pause(scene, [leader], 3000);
      await sleep(1500);
      await ok(followers[0], 'PUT kv/key', 'new');
      scene.world.block(
        followers.map(({ name }) => name),
        [leader.name],
      );
      const reads = ['GET kv/key?raw', 'GET kv/key?raw&uncached'].map((line) => ask(leader, line));
      await paused;
      expect((await Promise.all(reads)).map(({ text }) => text)).not.toContain('old');
    }));

  test('holds calls in doubt, and answers them when a quorum confirms it', () =>
    withPatientLeader({ seed }, async (scene) => {
      const { leader, followers, client, sleep, nowMs } = scene;
      const renewal = `PUT session/renew/${await createSession(scene)}`;
      const heartbeat = await registerInstance(scene);
      const { term } = (await statsOf(leader)).raft;
      const index = (await ok(client, 'GET kv/key')).headers['x-consul-index'];
      const watch = ok(client, `GET kv/key?raw&index=${index}`);
      const resumeAtMs = nowMs() + 2500;
      const paused = pause(scene, followers, 2500);
      const early = ok(leader, 'GET kv/key?consistent');
      await sleep(STEP_DOWN_MS);
      const answeredAtMs = await Promise.all(
        [leader, client].flatMap((agent) =>
          ['GET kv/key', 'GET kv/key?consistent', 'PUT kv/other', renewal]
            .concat(agent.isServer ? [heartbeat] : [])
            .map((line) => ok(agent, line).then(nowMs)),
        ),
      );
      await Promise.all([paused, early]);
      expect(Math.min(...answeredAtMs)).toBeGreaterThanOrEqual(resumeAtMs);
      await ok(client, 'PUT kv/key', 'new');
      expect((await watch).text).toBe('new');
      expect((await statsOf(leader)).raft).toMatchObject({ state: 'Leader', term });
    }));

  test.each(['its followers', 'all servers'])(
    'lets nothing expire in a pause of %s, and then gives the rest of the TTL',
    (who) =>
      withPatientLeader({ seed }, async (scene) => {
        const { leader, followers, sleep } = scene;
        const session = await createSession(scene);
        const { term } = (await statsOf(leader)).raft;
        // Both are due 1.5 s into the pause. A session ends after twice its TTL.
        await sleep(2 * SESSION_TTL_MS - INSTANCE_LIFE_MS);
        await registerInstance(scene);
        await sleep(INSTANCE_LIFE_MS - 1500);
        await pause(scene, who === 'all servers' ? [leader, ...followers] : followers, 3000);
        const countOf = async (line: string) => (await ok(leader, line)).json<unknown[]>().length;
        const passing = 'GET health/service/web?passing';
        const counts = () => Promise.all([passing, `GET session/info/${session}`].map(countOf));
        // The pause has counted until the doubt began, after about 500 ms.
        await sleep(800);
        expect(await counts()).toEqual([1, 1]);
        await sleep(1200);
        expect(await counts()).toEqual([0, 0]);
        expect((await statsOf(leader)).raft).toMatchObject({ state: 'Leader', term });
      }),
  );
});
