import { describe, expect, test } from 'vitest';
import {
  answerChanges,
  type Changes,
  type ChangesRequest,
} from '../../src/request/cache/changes-endpoint.js';
import { STALE_LEASE_MS } from '../../src/request/cache/remote-validator.js';
import { readIndex } from '../../src/request/read-index.js';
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

  test.each(['another session', 'an unknown subscriber'])(
    'renews no lease for %s',
    async (what) => {
      const { cluster, surfaces } = await withBothKinds({
        request(right) {
          if (right.endpoint !== CONFIRM) return right;
          const { stalePosition, ...rest } = answerChanges.request.decode(
            right.body,
          ) as ChangesRequest;
          if (stalePosition === undefined) return right;
          const other = what === 'another session' ? { session: 'x' } : { subscriber: 'x' };
          const request = { stalePosition: { ...stalePosition, ...other }, ...rest };
          return { ...right, body: answerChanges.request.encode(request) };
        },
      });
      await surfaces.get(SERVICE);
      await surfaces.get(STALE_KEY);
      expect(plainCalls(cluster)).toEqual([CONFIRM, CONFIRM]);
    },
  );

  test('renews no lease that the server has not confirmed', async () => {
    const { cluster, surfaces } = await withBothKinds({
      answer(answer, { endpoint }) {
        if (endpoint !== CONFIRM) return answer;
        const { isStaleConfirmed: _, ...unconfirmed } = answerChanges.response.decode(
          answer.body,
        ) as Changes;
        return { ...answer, body: answerChanges.response.encode(unconfirmed) };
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
    const leader = { isReady: true };
    const setup = setUp(agent, {
      hasFollowerReads: true,
      answer(answer, { endpoint }) {
        if (endpoint === CONFIRM)
          replies.push(answerChanges.response.decode(answer.body) as Changes);
        if (endpoint !== readIndex.name || leader.isReady) return answer;
        return { ...answer, body: readIndex.response.encode({ index: 0, term: 0 }) };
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
    return { ...setup, index, replies, leader, pass, lag, recover, isCached };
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

  test('a query that waits after a failed long poll gets a new one', async () => {
    const { surfaces, commit, index, warm, pass, lag, recover } = await atFollower();
    void surfaces.get(`${KEY}&index=${index}`);
    await settle();
    lag();
    await pass(1000);
    recover();
    const other = `${KEY}&other`;
    let answer: unknown;
    void surfaces.get(`${other}&index=${await warm(other)}`).then((given) => (answer = given));
    await settle();
    commit(put('a', 'third'));
    await pass(50);
    expect(answer).toMatchObject({ body: 'third' });
  });

  test('a long poll that begins in a short lag stays', async () => {
    const { cluster, surfaces, commit, warm, pass, lag, recover } = await atFollower();
    const index = await warm(KEY);
    lag();
    // The query skips the confirmation of the answer that it has, so only the long poll leaves.
    let answer: unknown;
    void surfaces.get(`${KEY}&index=${index}`).then((given) => (answer = given));
    await pass(400);
    expect(answer).toBeUndefined();
    recover();
    commit(put('a', 'third'));
    await pass(400);
    expect(answer).toMatchObject({ body: 'third' });
    expect(cluster.calls.filter(({ subscriber }) => subscriber === '')).toEqual([]);
  });

  test('a long poll that begins in a long lag fails after a second check', async () => {
    const { surfaces, index, pass, lag } = await atFollower();
    lag();
    let answer: unknown;
    void surfaces.get(`${KEY}&index=${index}`).then((given) => (answer = given));
    await pass(800);
    expect(answer).toMatchObject({ body: 'second' });
  });

  test('a long poll that begins before a new leader is ready reports its first write at once', async () => {
    const { surfaces, commit, index, leader } = await atFollower();
    leader.isReady = false;
    let answer: unknown;
    void surfaces.get(`${KEY}&index=${index}`).then((given) => (answer = given));
    await settle();
    leader.isReady = true;
    commit(put('a', 'second'));
    await settle();
    await settle();
    expect(answer).toMatchObject({ body: 'second' });
  });

  test('a confirmation waits for a leader, and the cached answer stays', async () => {
    const { cluster, surfaces, replies, leader, measured, pass } = await atFollower();
    leader.isReady = false;
    const reading = surfaces.get(KEY);
    await settle();
    expect(replies).toEqual([]);
    leader.isReady = true;
    await pass(450);
    await reading;
    expect(measured).toContain('http.ready_answers');
    expect(plainCalls(cluster)).not.toContain('KVS.Get');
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
