import { silentMetrics } from '@konsul/runtime';
import { describe, expect, test, vi } from 'vitest';
import { healthServiceNodes } from '../../src/features/data/health/endpoints.js';
import { RequestError } from '../../src/request/request-error.js';
import { type Command, encodeCommand } from '../support/commands.js';
import * as make from './commands.js';
import { type AgentName, type ClusterChanges, SmallCluster, settle } from './small-cluster.js';
import { type HttpResult, Surfaces } from './surfaces.js';

const { SECRETS, RULES, put, register, secretOf } = make;
const READ_ALL = RULES[0] ?? '';
const WEB = '/v1/health/service/web?passing';
const FOLDER = '/v1/kv/acme?recurse';
const KEY = '/v1/kv/a?raw';
const [ANN, BOB, EVE] = [secretOf(1), secretOf(2), secretOf(3)];
const deny = (rule: string): string => `${READ_ALL} ${rule} { policy = "deny" }`;

/** Ann, Bob and Eve may read everything, each by a policy of its own. */
function setUp(agent: AgentName, changes: ClusterChanges = {}) {
  const counts = { reads: 0, hits: 0 };
  const cluster = new SmallCluster({
    hasFollowerReads: true,
    callRules: () => [
      {
        wrapRead(endpoint) {
          counts.reads += 1;
          return endpoint;
        },
      },
    ],
    ...changes,
  });
  const commit = (...commands: Command[]): void => {
    for (const command of commands)
      expect(cluster.commit(encodeCommand(command)).type).not.toBe('failure');
  };
  commit(...make.firstCommands(cluster.clock.wallMs()));
  commit(...[1, 2, 3].flatMap((number) => make.addCaller(number, READ_ALL)));
  commit(
    ...['acme/a', 'acme-x/a', 'acme/ü'].map((key) => put(Buffer.from(key).toString('latin1'), 'x')),
  );
  commit(register(3, 'Web'));
  const increment = (name: string): void => {
    if (name === 'http.ready_answers') counts.hits += 1;
  };
  const audited: unknown[] = [];
  const settings = { defaultToken: SECRETS.direct, version: 0 };
  const cached = new Surfaces(cluster, agent, {
    settings,
    responseCacheBytesMax: 1e6,
    metrics: { ...silentMetrics, increment },
    audit:
      ({ message }) =>
      (status) =>
        void audited.push([message.headers['x-consul-token'], status]),
  });
  const plain = new Surfaces(cluster, agent, { settings, responseCacheBytesMax: 0 });
  const get = (url: string, token: string, signal?: AbortSignal) =>
    cached.get(url, { 'x-consul-token': token }, signal);
  const getAnew = (url: string, token: string) => plain.get(url, { 'x-consul-token': token });
  const warm = async (url: string, token = ANN): Promise<string> => {
    await get(url, token);
    const { headers } = await get(url, token);
    Object.assign(counts, { reads: 0, hits: 0 });
    audited.length = 0;
    return `${url}&index=${headers['X-Consul-Index']}&wait=1m`;
  };
  /** Starts a blocking query for each token, in this order. */
  const watch = async (url: string, ...tokens: string[]) => {
    const results: Record<string, HttpResult> = {};
    for (const token of tokens) {
      void get(url, token).then((result) => (results[token] = result));
      await settle();
    }
    return results;
  };
  const expectAsAnew = async (url: string, ...tokens: string[]): Promise<void> => {
    for (const token of tokens) expect(await get(url, token)).toEqual(await getAnew(url, token));
  };
  return { cluster, cached, counts, audited, commit, get, getAnew, warm, watch, expectAsAnew };
}

describe.each([
  ['the leader', 'first', ''],
  ['a follower', 'second', ''],
  ['a follower, for stale reads', 'second', '&stale'],
] as const)('at %s', (_, agent, mode) => {
  test('tokens that see all share one read of each route', async () => {
    const { counts, get, warm } = setUp(agent);
    const paths = [
      ...['kv/a', 'kv/none', 'kv/acme?recurse', 'kv/?keys', 'health/state/any', 'health/node/n1'],
      ...['services', 'nodes', 'node/n1', 'service/web', 'connect/web'].map(
        (one) => `catalog/${one}`,
      ),
      ...['service', 'checks', 'connect'].map((one) => `health/${one}/web`),
    ];
    for (const path of paths) {
      const url = `/v1/${path}${path.includes('?') ? '' : '?a'}${mode}`;
      await warm(url);
      for (const token of [BOB, EVE, SECRETS.root]) await get(url, token);
      expect(counts, path).toEqual({ reads: 0, hits: 3 });
    }
  });

  test.each([
    [FOLDER, 'key_prefix "acme/" { policy = "read" }'],
    [FOLDER, deny('key_prefix "acme-x/"')],
    [FOLDER, deny('key "acme/ü"')],
    ['/v1/kv/acme?keys', 'key_prefix "acme/" { policy = "read" }'],
    ['/v1/kv/acme?keys', 'key "acme" { policy = "read" }'],
    [KEY, deny('key "a"')],
    [WEB, 'service "web" { policy = "read" } node_prefix "" { policy = "read" }'],
    [WEB, deny('service "Web"')],
    [WEB, deny('node "n2"')],
    ['/v1/catalog/service/web?a', deny('service "Web"')],
    ['/v1/catalog/services?a', deny('service "Web"')],
    ['/v1/catalog/nodes?a', deny('node "n2"')],
    ['/v1/health/state/any?a', deny('node "n2"')],
  ])('%s is neither leaked to nor trimmed by a token with %s', async (path, rules) => {
    const url = path + mode;
    for (const first of [ANN, EVE]) {
      const { commit, get, warm, expectAsAnew } = setUp(agent);
      commit(make.setRulesOf(3, rules));
      await warm(url, first);
      await expectAsAnew(url, EVE, BOB, EVE, ANN);
      expect((await get(url, EVE)).body).not.toBe((await get(url, BOB)).body);
    }
  });

  test('a shared answer outlives its first caller, and ends for each token by itself', async () => {
    const { cluster, commit, counts, get, warm, expectAsAnew } = setUp(agent);
    const url = WEB + mode;
    await warm(url, SECRETS.expiring);
    cluster.clock.advanceBy(2000);
    commit(make.deleteToken(ANN), make.setRulesOf(3, deny('node "n1"')));
    await get(url, BOB);
    expect(counts).toEqual({ reads: 0, hits: 1 });
    await expectAsAnew(url, SECRETS.expiring, ANN, EVE, 'unknown', 'anonymous');
  });

  test('one read wakes the queries of all tokens, and each is audited', async () => {
    const { audited, commit, counts, getAnew, warm, watch } = setUp(agent);
    const results = await watch(await warm(WEB + mode), ANN, BOB, EVE);
    commit(register(1, 'web', 'critical'));
    await settle();
    expect(counts).toEqual({ reads: 1, hits: 3 });
    expect(audited).toEqual([ANN, BOB, EVE].map((token) => [token, 200]));
    const whole = await getAnew(WEB + mode, ANN);
    expect(results).toEqual({ [ANN]: whole, [BOB]: whole, [EVE]: whole });
  });

  test.each([
    ['is deleted', make.deleteToken(ANN)],
    ['loses a node', make.setRulesOf(1, deny('node "n2"'))],
    ['loses everything', make.setRulesOf(1, '')],
  ])('a query ends at once if its token %s, and the others wait on', async (_, command) => {
    const { commit, getAnew, warm, watch } = setUp(agent);
    const results = await watch(await warm(WEB + mode), ANN, BOB);
    commit(command);
    await settle();
    expect(results).toEqual({ [ANN]: await getAnew(WEB + mode, ANN) });
    commit(register(1, 'web', 'critical'));
    await settle();
    expect(results[BOB]).toEqual(await getAnew(WEB + mode, BOB));
  });

  test('a query waits on while its answer stays the same, whichever group its token is in', async () => {
    const { commit, getAnew, warm, watch } = setUp(agent);
    const results = await watch(await warm(WEB + mode), ANN, BOB, EVE);
    for (const rules of [`${READ_ALL} `, deny('service "db"'), READ_ALL, deny('service "db"')]) {
      commit(make.setRulesOf(1, rules));
      await settle();
    }
    commit(make.setRulesOf(2, deny('service "db"')));
    await settle();
    commit(make.setRulesOf(2, READ_ALL));
    await settle();
    expect(results).toEqual({});
    commit(make.deleteToken(BOB));
    await settle();
    expect(results).toMatchObject({ [BOB]: { status: 403 } });
    commit(register(1, 'web', 'critical'));
    await settle();
    const whole = await getAnew(WEB + mode, EVE);
    expect([results[ANN], results[EVE]]).toEqual([whole, whole]);
  });

  test('a token that expires while it waits gets nothing, and takes nothing from the others', async () => {
    for (const tokens of [
      [SECRETS.expiring, BOB],
      [BOB, SECRETS.expiring],
    ]) {
      const { cluster, commit, warm, watch } = setUp(agent);
      const results = await watch(await warm(KEY + mode), ...tokens);
      cluster.clock.advanceBy(2000);
      commit(put('a', 'second'));
      await settle();
      expect(results).toMatchObject({
        [SECRETS.expiring]: { status: 403 },
        [BOB]: { body: 'second' },
      });
    }
  });

  test('a token that is narrowed while the group reads trims nothing for the others', async () => {
    for (let turnCount = 0; turnCount < 40; turnCount += 3) {
      const { commit, getAnew, warm, watch } = setUp(agent);
      const results = await watch(await warm(WEB + mode), ANN, BOB);
      commit(register(1, 'web', 'critical'));
      for (let turn = 0; turn < turnCount; turn += 1) await Promise.resolve();
      commit(make.setRulesOf(1, deny('node "n2"')));
      await settle();
      expect(results[BOB]).toEqual(await getAnew(WEB + mode, BOB));
    }
  });

  test('a token that waits elsewhere is still judged for each read, and at each moment', async () => {
    const { cluster, commit, get, warm, watch } = setUp(agent);
    const [url, other] = [KEY + mode, `/v1/kv/acme/a?raw${mode}`];
    commit(make.setRulesOf(3, deny('key "acme/a"')));
    await watch(await warm(WEB + mode), SECRETS.expiring, BOB, EVE);
    for (const one of [url, other]) await warm(one);
    const statuses = async (...asked: [string, string][]): Promise<number[]> =>
      (await Promise.all(asked.map((one) => get(...one)))).map(({ status }) => status);
    expect(await statuses([url, SECRETS.expiring], [url, BOB], [url, EVE])).toEqual([
      200, 200, 200,
    ]);
    cluster.clock.advanceBy(2000);
    commit(make.setRulesOf(2, deny('key "a"')));
    const asked: [string, string][] = [
      [url, SECRETS.expiring],
      [url, BOB],
      [other, EVE],
      [other, EVE],
    ];
    for (const one of asked) expect(await statuses(one)).toEqual([403]);
  });

  test('a query ends with its token after another query of that token has hung up', async () => {
    const { commit, get, warm, watch } = setUp(agent);
    const url = await warm(KEY + mode);
    const hangUp = new AbortController();
    const other = get(url, ANN, hangUp.signal);
    const results = await watch(url, ANN);
    hangUp.abort();
    await other;
    commit(make.deleteToken(ANN));
    await settle();
    expect(results).toMatchObject({ [ANN]: { status: 403 } });
  });

  test('no watch on a token outlives its queries', async () => {
    const { cluster, cached, get, warm } = setUp(agent);
    const url = await warm(KEY + mode);
    const before = cluster.watchCount;
    const hangUp = new AbortController();
    const queries = [ANN, ANN, BOB].map((token) => get(url, token, hangUp.signal));
    await settle();
    expect(cluster.watchCount).toBe(before + 2);
    hangUp.abort();
    await Promise.all(queries);
    expect(cluster.watchCount).toBe(before);
    cached.stop();
  });
});

test('a follower judges a token only after it has caught up', async () => {
  const { cluster, commit, get, warm } = setUp('second');
  await warm(KEY);
  cluster.lag();
  commit(make.deleteToken(BOB));
  expect(await get(KEY, BOB)).toMatchObject({ status: 403 });
});

test.each([
  ['a client agent', 'client', true],
  ['a follower that passes its reads on', 'second', false],
] as const)('%s keeps an answer for each token', async (_, agent, hasFollowerReads) => {
  const { commit, counts, get, warm } = setUp(agent, { hasFollowerReads });
  await warm(KEY, BOB);
  await warm(KEY, ANN);
  await get(KEY, ANN);
  await get(KEY, EVE);
  expect(counts).toEqual({ reads: 1, hits: 1 });
  commit(make.deleteToken(BOB));
  expect(await get(KEY, BOB)).toMatchObject({ status: 403 });
});

test('a server encodes an answer once for the tokens of client agents that see all', async () => {
  const { commit, getAnew } = setUp('client');
  commit(make.setRulesOf(3, deny('node "n2"')));
  const encode = vi.spyOn(healthServiceNodes.response, 'encode');
  try {
    for (const status of ['critical', 'passing'] as const) {
      commit(register(1, 'web', status));
      encode.mockClear();
      const answers = [];
      for (const token of [EVE, ANN, BOB, EVE]) answers.push(await getAnew(WEB, token));
      expect(encode).toHaveBeenCalledTimes(3);
      expect(answers.slice(2)).toEqual([answers[1], answers[0]]);
      expect(answers.map(({ body }) => body.includes('"n2"'))).toEqual([false, true, true, false]);
      expect(answers[1]?.body.includes('"n1"')).toBe(status === 'passing');
    }
    expect((await getAnew('/v1/health/service/db?passing', BOB)).body).toBe('[]');
  } finally {
    encode.mockRestore();
  }
});

test('a caller that shows no token gets no shared answer, whose host name a token has vouched for', async () => {
  const { cached, commit, counts, get, warm } = setUp('first');
  commit(make.setToken('anonymous', true));
  await warm(KEY);
  await cached.get(KEY);
  await cached.get(KEY, { authorization: 'Basic eA==' });
  await get(KEY, 'anonymous');
  expect(counts).toEqual({ reads: 3, hits: 0 });
  await cached.get(KEY, { authorization: `Bearer ${BOB}` });
  expect(counts).toEqual({ reads: 3, hits: 1 });
});

test.each([
  ['accept-encoding', 'gzip'],
  ['host', 'localhost'],
  ['x-consul-namespace', 'other'],
  ['x-consul-partition', 'other'],
])('an answer is not shared with a request whose header %s differs', async (name, value) => {
  const { cached, counts, warm } = setUp('first');
  await warm(KEY);
  await cached.get(KEY, { 'x-consul-token': BOB, [name]: value });
  expect(counts.hits).toBe(0);
});

test('the token in the query counts before the one in the header', async () => {
  const { commit, get, warm } = setUp('first');
  const url = `${KEY}&%74oken=${EVE}`;
  await warm(url);
  commit(make.deleteToken(EVE));
  expect(await get(url, ANN)).toMatchObject({ status: 403 });
});

test('a guarded listing is shared only with tokens that may list', async () => {
  const { commit, warm, get } = setUp('first', {
    authorizer: (right) => ({
      ...right,
      permissionsOf: (token) =>
        Object.assign(right.permissionsOf(token), { isListingGuarded: true }),
    }),
  });
  commit(make.setRulesOf(1, 'key_prefix "" { policy = "list" }'));
  await warm(FOLDER);
  expect(await get(FOLDER, BOB)).toMatchObject({ status: 403 });
});

test('each shared answer counts against the rate limit', async () => {
  let leftCount = Infinity;
  const limit = (): void => {
    leftCount -= 1;
    if (leftCount < 0) throw new RequestError('RATE_LIMITED', 'rate limit exceeded');
  };
  const { get, warm } = setUp('first', { path: { first: { limit } } });
  await warm(KEY);
  leftCount = 1;
  expect([await get(KEY, BOB), await get(KEY, EVE)]).toMatchObject([
    { status: 200 },
    { status: 429 },
  ]);
});

describe.each(['first', 'client'] as const)('a denied blocking query at %s', (agent) => {
  const url = `${KEY}&index=1&wait=5m`;

  test('counts once against the rate limit', async () => {
    const limit = vi.fn();
    const { commit, get } = setUp(agent, { path: { [agent]: { limit } } });
    commit(make.setRulesOf(2, deny('key "a"')));
    expect(await get(url, BOB)).toMatchObject({ status: 403 });
    expect(limit).toHaveBeenCalledTimes(1);
  });

  test('lets a later query of its token end when the permission is lost again', async () => {
    const { commit, get, getAnew, watch } = setUp(agent);
    commit(make.setRulesOf(2, deny('key "a"')));
    await get(url, BOB);
    commit(make.setRulesOf(2, READ_ALL));
    const { headers } = await getAnew(KEY, BOB);
    const results = await watch(`${KEY}&index=${headers['X-Consul-Index']}&wait=5m`, BOB);
    commit(make.setRulesOf(2, deny('key "a"')));
    await settle();
    expect(results[BOB]).toMatchObject({ status: 403 });
  });
});

test('a long list that its reader lost a permission for meanwhile reaches no other token', async () => {
  for (let turnCount = 0; turnCount < 12; turnCount += 1) {
    const { commit, get, getAnew, warm } = setUp('first');
    for (let number = 4; number < 24; number += 1) commit(register(number, 'web'));
    await warm(WEB);
    commit(register(1, 'web', 'critical'));
    const results = [ANN, BOB, EVE].map((token) => get(WEB, token));
    for (let turn = 0; turn < turnCount; turn += 1) await new Promise(setImmediate);
    commit(make.setRulesOf(1, deny('node "n2"')), make.deleteToken(EVE));
    const whole = await getAnew(WEB, BOB);
    expect(await results[1]).toEqual(whole);
    await Promise.all(results);
    expect(await get(WEB, BOB)).toEqual(whole);
  }
});

test("a token that is deleted while it waits for another token's read gets nothing", async () => {
  const atReads: (() => void)[] = [];
  const { commit, get, warm } = setUp('first', {
    callRules: () => [
      {
        wrapRead(endpoint) {
          atReads.shift()?.();
          return endpoint;
        },
      },
    ],
  });
  for (let number = 4; number < 24; number += 1) commit(register(number, 'web'));
  await warm(WEB);
  commit(register(24, 'web'));
  await get(WEB, ANN);
  commit(register(25, 'web'));
  // Ann's read is outdated at once, so Bob reads again, and Eve waits for him.
  atReads.push(
    () => queueMicrotask(() => commit(register(26, 'web'))),
    () => commit(make.deleteToken(EVE)),
  );
  const results = await Promise.all([ANN, BOB, EVE].map((token) => get(WEB, token)));
  expect(results.map(({ status }) => status)).toEqual([200, 200, 403]);
});

test('a list of services that came from the cache sleeps through a change that is not in it', async () => {
  const url = '/v1/catalog/services?a';
  const { cluster, commit, get, warm, watch } = setUp('first');
  const waiting = await warm(url);
  await get(url, BOB);
  const results = await watch(waiting, BOB);
  commit(register(4, 'web'));
  await settle();
  cluster.clock.advanceBy(300);
  await settle();
  expect(results).toEqual({});
  commit(register(4, 'db'));
  await settle();
  cluster.clock.advanceBy(300);
  await settle();
  expect(results[BOB]?.body).toContain('db');
});
