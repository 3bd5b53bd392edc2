import { describe, expect, test } from 'vitest';
import { answerChanges, type Changes } from '../../src/request/cache/changes-endpoint.js';
import { STALE_LEASE_MS } from '../../src/request/cache/remote-validator.js';
import { put } from './commands.js';
import { plainCalls, type Setup, setUp } from './set-up.js';
import { type ClusterChanges, settle } from './small-cluster.js';

const KEY = '/v1/kv/a?raw';
const STALE_KEY = `${KEY}&stale`;
const SERVICE = '/v1/health/service/web';
const CONFIRM = answerChanges.name;

describe('the confirmation of a default read', () => {
  async function withBothKinds(changes?: ClusterChanges): Promise<Setup> {
    const setup = setUp('client', changes);
    await setup.warm(STALE_KEY);
    await setup.warm(SERVICE);
    setup.cluster.clock.advanceBy(5000);
    await settle();
    setup.cluster.calls.length = 0;
    return setup;
  }

  test('renews the lease of stale answers, from the time at which it was sent', async () => {
    const { cluster, surfaces } = await withBothKinds();
    cluster.hold('plain');
    const reading = surfaces.get(SERVICE);
    await settle();
    cluster.clock.advanceBy(300);
    cluster.deliver('plain');
    await reading;
    cluster.clock.advanceBy(STALE_LEASE_MS - 300);
    const { headers } = await surfaces.get(STALE_KEY);
    expect([headers['X-Consul-Lastcontact'], plainCalls(cluster)]).toEqual(['1000', [CONFIRM]]);
    cluster.clock.advanceBy(1);
    await surfaces.get(STALE_KEY);
    expect(plainCalls(cluster)).toEqual([CONFIRM, CONFIRM]);
  });

  test('renews no lease while the report of a change has not arrived', async () => {
    const { cluster, surfaces, commit } = await withBothKinds();
    cluster.hold('waiting');
    commit(put('a', 'second'));
    await surfaces.get(SERVICE);
    expect(await surfaces.get(STALE_KEY)).toMatchObject({ body: 'second' });
  });

  test('renews no lease at a server that has not made the stale answers', async () => {
    const { cluster, surfaces, commit, warm } = await withBothKinds();
    cluster.changeLeader(true);
    await warm(SERVICE);
    cluster.lag();
    commit(put('a', 'second'));
    await surfaces.get(SERVICE);
    const { body, headers } = await surfaces.get(STALE_KEY);
    expect([body, plainCalls(cluster)]).toEqual(['first', [CONFIRM, CONFIRM, CONFIRM]]);
    expect(headers['X-Consul-Lastcontact']).toBe('0');
  });

  test('renews no lease at a server of an older release', async () => {
    const { cluster, surfaces } = await withBothKinds({
      answer(answer, { endpoint }) {
        if (endpoint !== CONFIRM) return answer;
        const { isStaleConfirmed: _, ...older } = answerChanges.response.decode(
          answer.body,
        ) as Changes;
        return { ...answer, body: answerChanges.response.encode(older) };
      },
    });
    await surfaces.get(SERVICE);
    await surfaces.get(STALE_KEY);
    expect(plainCalls(cluster)).toEqual([CONFIRM, CONFIRM]);
  });
});

describe.each(['client', 'first'] as const)('while the follower of the agent %s lags', (agent) => {
  async function atFollower() {
    const replies: Changes[] = [];
    const setup = setUp(agent, {
      hasFollowerReads: true,
      answer(answer, { endpoint }) {
        if (endpoint === CONFIRM)
          replies.push(answerChanges.response.decode(answer.body) as Changes);
        return answer;
      },
    });
    const { cluster, surfaces, commit, warm, measured } = setup;
    cluster.changeLeader(true);
    await warm(SERVICE);
    const index = await warm(KEY);
    const pass = async (durationMs: number): Promise<void> => {
      for (let passedMs = 0; passedMs < durationMs; passedMs += 50) {
        await settle();
        cluster.clock.advanceBy(50);
      }
      await settle();
    };
    const lag = (): void => {
      cluster.isStuck = true;
      cluster.lag();
      commit(put('a', 'second'));
    };
    const recover = (): void => {
      cluster.isStuck = false;
      cluster.catchUp();
    };
    const isCached = async (url: string): Promise<boolean> => {
      measured.length = 0;
      await surfaces.get(url);
      return measured.includes('http.ready_answers');
    };
    return { ...setup, index, replies, pass, lag, recover, isCached };
  }

  test('reads get the new data from the leader, and the cached answers outlast the lag', async () => {
    const { surfaces, replies, pass, lag, recover, isCached } = await atFollower();
    lag();
    const reading = surfaces.get(KEY);
    await pass(250);
    expect(await reading).toMatchObject({ body: 'second' });
    expect(await isCached(SERVICE)).toBe(false);
    expect(replies).toEqual([]);
    recover();
    expect(await isCached(SERVICE)).toBe(true);
    expect(await surfaces.get(KEY)).toMatchObject({ body: 'second' });
  });

  test('a waiting query moves to the leader, and the other answers stay', async () => {
    const { cluster, surfaces, index, pass, lag, recover, isCached } = await atFollower();
    const waiting = surfaces.get(`${KEY}&index=${index}`);
    await settle();
    lag();
    await pass(1000);
    expect(await waiting).toMatchObject({ body: 'second' });
    cluster.calls.length = 0;
    await pass(1000);
    expect(plainCalls(cluster).filter((name) => name !== 'Status.ReadIndex')).toEqual([]);
    recover();
    expect(await isCached(SERVICE)).toBe(true);
  });

  test('a long poll that begins in a short lag stays', async () => {
    const { cluster, surfaces, warm, pass, lag, recover } = await atFollower();
    const index = await warm(SERVICE);
    void surfaces.get(`${SERVICE}?index=${index}`);
    // The query has its confirmation, and the long poll leaves after it.
    cluster.hold('plain');
    await settle();
    cluster.deliver('plain');
    await Promise.resolve();
    lag();
    await pass(400);
    recover();
    await pass(1000);
    expect(cluster.calls.map(({ endpoint }) => endpoint)).not.toContain('Health.ServiceNodes');
  });
});

test('a server hears of dropped answers, although the call that named them has failed', async () => {
  let isFailing = false;
  const { cluster, surfaces, warm } = setUp(
    'client',
    {
      request: (right) =>
        isFailing && right.endpoint === CONFIRM ? { ...right, endpoint: '' } : right,
    },
    20_000,
  );
  for (let number = 0; number < 40; number += 1) await warm(`${KEY}&other=${number}`);
  isFailing = true;
  await surfaces.get(`${KEY}&other=39`);
  isFailing = false;
  await surfaces.get(`${KEY}&other=39`);
  expect(cluster.watchCount).toBe(6);
});
