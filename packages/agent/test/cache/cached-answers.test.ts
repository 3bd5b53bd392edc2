import { decode } from 'dns-packet';
import { describe, expect, test } from 'vitest';
import { answerChanges } from '../../src/request/cache/changes-endpoint.js';
import { STALE_LEASE_MS } from '../../src/request/cache/remote-validator.js';
import { RequestError } from '../../src/request/request-error.js';
import { deleteToken, put, register, SECRETS } from './commands.js';
import { plainCalls, setUp } from './set-up.js';
import { settle } from './small-cluster.js';
import type { HttpResult } from './surfaces.js';

const KEY = '/v1/kv/a?raw';

function times<T>(count: number, ask: () => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, ask));
}

function bodiesOf(results: readonly HttpResult[]): string[] {
  return [...new Set(results.map(({ body }) => body))];
}

describe.each(['first', 'second', 'client'] as const)('at the agent %s', (agent) => {
  test('blocking queries for one question cause one read, and each is measured', async () => {
    let readCount = 0;
    const { surfaces, measured, commit, warm } = setUp(agent, {
      authorizer: (right) => ({
        ...right,
        permissionsOf(token) {
          readCount += 1;
          return right.permissionsOf(token);
        },
      }),
    });
    const index = await warm(KEY);
    readCount = 0;
    const waiting = times(100, () => surfaces.get(`${KEY}&index=${index}`));
    await settle();
    commit(put('a', 'second'));
    expect(bodiesOf(await waiting)).toEqual(['second']);
    expect(readCount).toBe(1);
    expect(measured.filter((name) => name === 'api.http')).toHaveLength(100);
  });

  test('a query for a missing key sleeps through other writes, and ends with the present index', async () => {
    const { cluster, surfaces, commit, warm } = setUp(agent);
    const index = await warm('/v1/kv/b');
    let result: HttpResult | undefined;
    void surfaces.get(`/v1/kv/b?index=${index}&wait=1s`).then((got) => (result = got));
    await settle();
    commit(put('a', 'second'));
    await settle();
    expect(result).toBeUndefined();
    cluster.clock.advanceBy(1100);
    await settle();
    expect(result?.status).toBe(404);
    expect(Number(result?.headers['X-Consul-Index'])).toBeGreaterThan(Number(index));
  });

  test('a waiting query is refused when its token is deleted', async () => {
    const { surfaces, commit, warm } = setUp(agent);
    const waiting = surfaces.get(`${KEY}&index=${await warm(KEY)}`);
    await settle();
    commit(deleteToken(SECRETS.direct));
    expect(await waiting).toMatchObject({ status: 403 });
  });

  test('a waiting query wakes when a restore takes its key back', async () => {
    const { cluster, surfaces, commit, warm } = setUp(agent);
    const restore = cluster.save();
    commit(put('a', 'second'));
    const waiting = surfaces.get(`${KEY}&index=${await warm(KEY)}`);
    await settle();
    restore();
    expect(await waiting).toMatchObject({ body: 'first' });
  });

  test('a waiting query moves to the new leader', async () => {
    const { cluster, surfaces, commit, warm } = setUp(agent);
    const waiting = surfaces.get(`${KEY}&index=${await warm(KEY)}`);
    await settle();
    cluster.changeLeader(true);
    cluster.lag();
    await settle();
    commit(put('a', 'second'));
    expect(await waiting).toMatchObject({ body: 'second' });
  });

  test('each request counts once against the rate limit', async () => {
    let leftCount = Infinity;
    const admit = (): boolean => --leftCount >= 0;
    const limit = (): void => {
      if (!admit()) throw new RequestError('RATE_LIMITED', 'rate limit exceeded');
    };
    const path = { [agent]: agent === 'client' ? { admit } : { limit } };
    const { surfaces, warm } = setUp(agent, { path });
    await warm(KEY);
    await times(20, () => surfaces.ask('web.service.consul', 'A'));
    leftCount = 3;
    const statuses: number[] = [];
    for (const url of [KEY, `${KEY}&index=1`, KEY, KEY, `${KEY}&index=1`]) {
      statuses.push((await surfaces.get(url)).status);
    }
    expect(statuses).toEqual([200, 200, 200, 429, 429]);
    for (let count = 0; count < 3; count += 1) {
      expect(decode(await surfaces.ask('web.service.consul', 'A'))).toMatchObject({
        rcode: 'SERVFAIL',
      });
    }
  });
});

describe('a client agent', () => {
  test('has many default reads confirmed by one call', async () => {
    const { cluster, surfaces, warm } = setUp('client');
    await warm(KEY);
    await warm('/v1/health/service/web');
    await times(20, () => Promise.all([surfaces.get(KEY), surfaces.get('/v1/health/service/web')]));
    expect(plainCalls(cluster)).toEqual([answerChanges.name]);
  });

  test('answers stale reads without a call, but for no longer than the lease', async () => {
    const { cluster, surfaces, commit, warm } = setUp('client');
    await warm(`${KEY}&stale`);
    cluster.hold('waiting');
    commit(put('a', 'second'));
    cluster.clock.advanceBy(STALE_LEASE_MS);
    expect(await surfaces.get(`${KEY}&stale`)).toMatchObject({
      body: 'first',
      headers: { 'X-Consul-Lastcontact': `${STALE_LEASE_MS}` },
    });
    expect(plainCalls(cluster)).toEqual([]);
    cluster.clock.advanceBy(1);
    expect(await surfaces.get(`${KEY}&stale`)).toMatchObject({ body: 'second' });
  });

  test('reads by itself if the confirmation is overdue', async () => {
    const { cluster, surfaces, warm } = setUp('client');
    await warm(KEY);
    cluster.hold('plain');
    const reading = surfaces.get(KEY);
    await settle();
    cluster.clock.advanceBy(500);
    await settle();
    expect(plainCalls(cluster)).toEqual([answerChanges.name, 'KVS.Get']);
    cluster.deliver('plain');
    expect(await reading).toMatchObject({ body: 'first' });
  });

  test('forwards every read to a server that tracks nothing', async () => {
    const { cluster, surfaces, commit, warm } = setUp('client', {
      answer: ({ session: _, ...untracked }) => untracked,
    });
    const waiting = surfaces.get(`${KEY}&index=${await warm(KEY)}`);
    await settle();
    commit(put('a', 'second'));
    expect(bodiesOf([await waiting, await surfaces.get(KEY)])).toEqual(['second']);
    expect(cluster.calls.map(({ endpoint }) => endpoint)).not.toContain(answerChanges.name);
  });

  test('has the server forget the answers that it has no room for', async () => {
    const { cluster, warm } = setUp('client', {}, 20_000);
    for (let number = 0; number < 300; number += 1) await warm(`/v1/kv/missing-${number}`);
    await settle();
    // Each answer about a missing key has two watches: one on the key, one on the index of its table.
    expect(cluster.watchCount).toBeLessThan(2 * 60);
  });
});

test('a server keeps no more answers than fit, and leaves no watch when it stops', async () => {
  const { cluster, surfaces, warm } = setUp('first', {}, 20_000);
  for (let number = 0; number < 50; number += 1) await warm(`${KEY}&other=${number}`);
  expect(cluster.watchCount).toBe(6);
  await times(3, () => surfaces.ask('web.service.consul', 'A'));
  surfaces.stop();
  expect(cluster.watchCount).toBe(0);
});

test('a busy agent sends every instance first about equally often', async () => {
  const { cluster, surfaces, measured, commit } = setUp('first');
  for (let number = 1; number <= 24; number += 1) commit(register(number, 'web'));
  const counts = new Map<unknown, number>();
  for (let count = 0; count < 1200; count += 1) {
    cluster.clock.advanceBy(5);
    const answer = await surfaces.ask('web.service.consul', 'A');
    // The last byte of the first address: after the header, the question and the record's own fields.
    const first = answer[12 + 24 + 15];
    counts.set(first, (counts.get(first) ?? 0) + 1);
  }
  expect(measured.filter((name) => name === 'dns.ready_answers').length).toBeGreaterThan(800);
  expect(counts.size).toBe(24);
  expect(Math.max(...counts.values())).toBeLessThan(120);
});
