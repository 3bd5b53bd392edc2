import { silentMetrics, TurnQueue } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test, vi } from 'vitest';
import {
  healthChecksInState,
  healthServiceNodes,
} from '../../src/features/data/health/endpoints.js';
import { kvList } from '../../src/features/data/kv/endpoints.js';
import { OUTDATED_MS_MAX, SHORT_MS_MAX } from '../../src/request/lists/list-version.js';
import { RECHECK_MS } from '../../src/request/lists/shared-reads.js';
import { NOTICE_AFTER_MS, REJOIN_MS } from '../../src/request/lists/slow-answer.js';
import { LIST_WEIGHT_MAX } from '../../src/request/lists/wire.js';
import { PART_WEIGHT_MAX } from '../../src/request/weight.js';
import { type Command, encodeCommand } from '../support/commands.js';
import * as make from './commands.js';
import { type ClusterChanges, SmallCluster, settle } from './small-cluster.js';
import { type HttpResult, Surfaces } from './surfaces.js';

const { SECRETS } = make;
const NODE_COUNT = 250;
const MIB = 1_048_576;
const filtered = (path: string, filter: string) =>
  `/v1/${path}?filter=${encodeURIComponent(filter)}`;
const CHECKS = filtered('health/state/passing', 'ServiceName == db');
const SERVICES = filtered('catalog/services', 'ServiceName matches "^d"');
const HIDDEN = 'X-Consul-Results-Filtered-By-ACLs';

afterEach(() => vi.restoreAllMocks());

/** All nodes run `web`, and two of them `db`. */
class Scene {
  readonly turns = new TurnQueue();
  readonly whole: string[] = [];
  readonly cluster: SmallCluster;
  readonly client: Surfaces;

  constructor(changes: ClusterChanges = {}, heapLimitBytes = 0) {
    const increment = (name: string, _?: number, labels?: Record<string, unknown>): void => {
      if (name === 'rpc.lists.whole') this.whole.push(String(labels?.['reason']));
    };
    const real = { partWeightMax: PART_WEIGHT_MAX, heapLimitBytes };
    const first = { ...real, turns: this.turns, metrics: { ...silentMetrics, increment } };
    this.cluster = new SmallCluster({ path: { first, second: real, client: real }, ...changes });
    this.commit(...make.firstCommands(this.cluster.clock.wallMs()));
    for (let at = 0; at < NODE_COUNT; at += 1) this.commit(make.register(at, 'web'));
    this.commit(make.register(1, 'db'), make.register(2, 'db'));
    const settings = { defaultToken: SECRETS.direct, version: 0 };
    this.client = new Surfaces(this.cluster, 'client', { settings, responseCacheBytesMax: 3e7 });
  }

  commit(...commands: Command[]): void {
    for (const command of commands) this.cluster.commit(encodeCommand(command));
    this.cluster.answerBytes = 0;
  }

  /** Reads, runs `meanwhile`, and begins a blocking query. The list gets its answer. */
  async watch(
    url: string,
    meanwhile: () => unknown = () => {},
    wait = '10s',
  ): Promise<HttpResult[]> {
    const { headers } = await this.client.get(url);
    await meanwhile();
    const answers: HttpResult[] = [];
    const blocking = `${url}&wait=${wait}&index=${headers['X-Consul-Index']}`;
    void this.client.get(blocking).then((answer) => answers.push(answer));
    await this.idle();
    return answers;
  }

  async idle(): Promise<void> {
    for (let count = -1; count !== this.turns.count; await settle()) {
      count = this.turns.count;
      await settle();
      // Runs the timers that are due already.
      this.cluster.clock.advanceBy(0);
    }
  }
}

function inRack(at: number, service: string): Command {
  const command = make.register(at, service) as Extract<Command, { type: 'register' }>;
  return { ...command, node: { ...command.node, meta: { rack: 'r1' } } };
}

/** Notes the node of each check that the server tests against a filter. */
function spyOnFilter(): string[] {
  const filtering = healthChecksInState.sharing!.filtering!;
  const { compile } = filtering;
  const nodes: string[] = [];
  vi.spyOn(filtering, 'compile').mockImplementation((request) => {
    const filter = compile(request);
    return (
      filter && { ...filter, matches: (one) => nodes.push(one.node) > 0 && filter.matches(one) }
    );
  });
  return nodes;
}

describe('a filter', () => {
  test.each([
    [CHECKS, 2],
    [SERVICES, 1],
    [filtered('health/service/web', 'Node.Node == n7'), 1],
    [filtered('catalog/service/web', 'Node == n7'), 1],
    [filtered('catalog/nodes', 'Node == n7'), 1],
    [`${filtered('health/service/web', 'Node.Node == n7')}&near=n1`, 1],
  ])('of %s runs at the server', async (url, count) => {
    const scene = new Scene();
    const { body } = await scene.client.get(url);
    expect(Object.keys(JSON.parse(body))).toHaveLength(count);
    expect(scene.cluster.answerBytes).toBeLessThan(300);
  });

  test('tests only the changed part, once for all tokens', async () => {
    const scene = new Scene();
    await scene.client.get(CHECKS);
    const tested = spyOnFilter();
    scene.commit(make.register(3, 'db'));
    const reads = Object.values(SECRETS).map((token) =>
      scene.client.get(`${CHECKS}&token=${token}`),
    );
    for (const { body } of await Promise.all(reads)) expect(JSON.parse(body)).toHaveLength(3);
    expect(tested).toContain('n3');
    expect(tested.length).toBeLessThan(NODE_COUNT / 3);
  });

  test.each(['', '&near=n1'])(
    'never sees a hidden item, and does not tell whether one matches %s',
    async (near) => {
      const scene = new Scene();
      scene.commit(make.setPolicy(`${make.RULES[0]} node "n2" { policy = "deny" }`));
      const tested = spyOnFilter();
      for (const node of ['n2', 'none']) {
        const answer = await scene.client.get(
          filtered('health/state/any', `Node == ${node}`) + near,
        );
        expect([answer.body, answer.headers[HIDDEN]]).toEqual(['[]', 'true']);
      }
      expect(tested).toContain('n1');
      expect(tested).not.toContain('n2');
    },
  );

  test.each([
    ['health/state/any', ''],
    ['health/state/any', '&near=n1'],
    ['catalog/services', ''],
  ])('that is costly takes turns in %s%s', async (path, near) => {
    const scene = new Scene();
    const turnsOf = async (filter: string): Promise<number> => {
      const before = scene.turns.count;
      expect((await scene.client.get(filtered(path, filter) + near)).status).toBe(200);
      return scene.turns.count - before;
    };
    expect(await turnsOf('Node == x')).toBeLessThan(20);
    expect(await turnsOf('Node matches "(.?){200}x"')).toBeGreaterThan(NODE_COUNT / 8);
  });

  test.each([true, false])(
    'that is slow goes on in a stream, while its caller stays: %s',
    async (stays) => {
      const scene = new Scene();
      const { cluster } = scene;
      const tested = spyOnFilter();
      const caller = new AbortController();
      const url = filtered('health/state/any', 'Node matches "(.?){200}n7$"');
      const answer = scene.client.get(url, {}, caller.signal);
      while (tested.length === 0) await new Promise(setImmediate);
      cluster.clock.advanceBy(NOTICE_AFTER_MS);
      await settle();
      expect(cluster.calls).toHaveLength(2);
      if (!stays) caller.abort();
      cluster.clock.advanceBy(REJOIN_MS);
      const { body } = await answer;
      await scene.idle();
      if (stays) expect([JSON.parse(body).length, tested.length]).toEqual([1, NODE_COUNT + 2]);
      else expect(tested.length).toBeLessThan(NODE_COUNT / 2);
    },
  );

  test('gives the same answers with a server that knows nothing of it', async () => {
    const old = new Scene({
      request(right) {
        if (right.endpoint === 'Catalog.FilterServices') return { ...right, endpoint: 'Unknown' };
        if (right.endpoint !== healthChecksInState.name) return right;
        const body = healthChecksInState.request.encode({
          name: 'passing',
          nodeMeta: {},
          near: '',
        });
        return { ...right, body };
      },
    });
    for (const url of [CHECKS, SERVICES]) {
      expect(await old.client.get(url)).toEqual(await new Scene().client.get(url));
    }
    expect(old.cluster.answerBytes).toBeGreaterThan(50 * NODE_COUNT);
  });
});

describe.each([
  [CHECKS, make.register(3, 'db')],
  [SERVICES, make.register(3, 'dns')],
  ['/v1/catalog/services?stale', make.register(3, 'dns')],
  ['/v1/catalog/services?node-meta=rack:r1', inRack(3, 'dns')],
] as const)('a watch of %s', (url, change) => {
  const unrelated = (at: number) => make.register(NODE_COUNT + at, 'web');

  test.each([0, 1])(
    'ends only when its answer changes, after %i writes before it',
    async (count) => {
      const scene = new Scene();
      const answers = await scene.watch(url, () =>
        scene.commit(...Array(count).fill(unrelated(0))),
      );
      scene.cluster.clock.advanceBy(1000);
      scene.commit(unrelated(1));
      await scene.idle();
      expect(answers).toEqual([]);
      scene.cluster.clock.advanceBy(1000);
      scene.commit(change);
      await scene.idle();
      expect(answers.map(({ body }) => body)).toEqual([(await scene.client.get(url)).body]);
    },
  );

  test('ends in time, with the present index, however often it is woken', async () => {
    const scene = new Scene();
    const answers = await scene.watch(url);
    for (let at = 0; at < 11; at += 1) {
      expect(answers).toEqual([]);
      scene.commit(unrelated(at));
      await scene.idle();
      scene.cluster.clock.advanceBy(1000);
    }
    await scene.idle();
    expect(answers).toEqual([await scene.client.get(url)]);
  });

  test('sees a change among many others after a short time', async () => {
    const scene = new Scene();
    const answers = await scene.watch(url);
    for (const command of [unrelated(0), unrelated(1), unrelated(2), change]) {
      scene.commit(command);
      await scene.idle();
    }
    expect(answers).toEqual([]);
    scene.cluster.clock.advanceBy(RECHECK_MS);
    await scene.idle();
    expect(answers).toHaveLength(1);
  });
});

describe('a short list', () => {
  const ofService = (service: string) =>
    `${filtered(`health/service/${service}`, 'Node.Node == n1')}&consistent`;

  async function letListsExpire(scene: Scene): Promise<void> {
    for (const stepMs of [2000, SHORT_MS_MAX, OUTDATED_MS_MAX]) {
      scene.cluster.clock.advanceBy(stepMs);
      await scene.idle();
    }
  }

  test('leaves a server when its watchers have gone', async () => {
    const scene = new Scene();
    for (const service of ['db', 'unknown']) await scene.watch(ofService(service), undefined, '1s');
    await letListsExpire(scene);
    expect(scene.cluster.watchCount).toBe(0);
  });

  test('leaves a server if it is the rest of a long one', async () => {
    const scene = new Scene();
    const answers = await scene.watch(ofService('web'));
    scene.commit(...Array.from({ length: NODE_COUNT }, (_, at) => make.deregister(at, 'web')));
    await scene.idle();
    expect(answers).toMatchObject([{ body: '[]' }]);
    await letListsExpire(scene);
    expect(scene.cluster.watchCount).toBe(0);
  });

  test('is not compared with one that the caller got with other rights', async () => {
    const scene = new Scene();
    const hiding = (...nodes: string[]) =>
      make.setPolicy(
        [make.RULES[0], ...nodes.map((node) => `node "${node}" { policy = "deny" }`)].join(' '),
      );
    const url = `${filtered('health/service/db', 'Node.Node != none')}&consistent`;
    scene.commit(make.register(3, 'db'), hiding('n2', 'n3'));
    await scene.client.get(`${url}&index=1`);
    scene.commit(hiding('n3'));
    await letListsExpire(scene);
    const answers = await scene.watch(url);
    scene.commit(make.deregister(2, 'db'));
    await scene.idle();
    expect(answers.map(({ body }) => JSON.parse(body).length)).toEqual([1]);
  });

  const NO_N2 = `${make.RULES[0]} node "n2" { policy = "deny" }`;
  test.each([
    ['policy', make.setPolicy(NO_N2), make.setPolicy(make.RULES[0]!), SECRETS.direct],
    ['role', make.setRole(false), make.setRole(true), SECRETS.byRole],
    ['token', make.setToken('direct', false), make.setToken('direct', true), SECRETS.direct],
  ])('is not compared after a %s has changed and changed back', async (_, change, back, token) => {
    const scene = new Scene();
    const url = `${filtered('health/service/db', 'Node.Node != n3')}&consistent&token=${token}`;
    await scene.client.get(`${url}&index=1`);
    await letListsExpire(scene);
    scene.commit(change);
    const answers = await scene.watch(url, () => scene.commit(back));
    scene.commit(make.register(3, 'db'));
    await scene.idle();
    expect(answers.map(({ body }) => JSON.parse(body).length)).toEqual([2]);
  });

  test('keeps a watch waiting after it was dropped, until its answer changes', async () => {
    const scene = new Scene();
    // Only the answer to a blocking query is remembered for the next one.
    const { headers } = await scene.client.get(`${ofService('db')}&index=1`);
    const answers: HttpResult[] = [];
    const blocking = `${ofService('db')}&wait=5m&index=${headers['X-Consul-Index']}`;
    void scene.client.get(blocking).then((answer) => answers.push(answer));
    await scene.idle();
    for (const at of [3, 4, 1]) {
      expect(answers).toEqual([]);
      await letListsExpire(scene);
      scene.commit(make.register(at, 'db', 'critical'));
      await scene.idle();
    }
    expect(answers).toMatchObject([{ body: expect.stringContaining('critical') }]);
  });
});

test('a caller whose rights have grown at one index gets the new items at the next write', async () => {
  const scene = new Scene();
  scene.commit(make.setPolicy(`${make.RULES[0]} service "db" { policy = "deny" }`));
  const answers = await scene.watch(SERVICES, () => scene.commit(make.setPolicy(make.RULES[0]!)));
  scene.commit(make.register(NODE_COUNT, 'web'));
  await scene.idle();
  expect(answers.map(({ body }) => body)).toEqual(['{"db":[]}']);
});

test('a query whose filter falls back to the agent waits only once', async () => {
  const scene = new Scene();
  const costly = `Node == n7${' and Node matches "(.?){400}"'.repeat(4)}`;
  const answers = await scene.watch(`${filtered('catalog/services', costly)}&consistent`);
  for (let atMs = 0; atMs < 15_000 && answers.length === 0; atMs += 100) {
    scene.cluster.clock.advanceBy(100);
    await scene.idle();
  }
  expect(answers).toHaveLength(1);
});

test('a caller whose rights have grown since its last answer gets the items of others', async () => {
  const scene = new Scene();
  scene.commit(make.setPolicy(`${make.RULES[0]} service "db" { policy = "deny" }`));
  const answers = await scene.watch(SERVICES, async () => {
    await scene.client.get(`${SERVICES}&token=${SECRETS.root}`);
    scene.commit(make.setPolicy(make.RULES[0]!), make.register(NODE_COUNT, 'web'));
  });
  expect(answers.map(({ body }) => body)).toEqual(['{"db":[]}']);
});

test.each([
  ['/v1/catalog/services?stale', 1],
  [SERVICES, 0],
])('a watch of %s reports a higher index within 30 s: %i', async (url, count) => {
  const scene = new Scene();
  const answers = await scene.watch(url, undefined, '5m');
  scene.commit(make.register(NODE_COUNT, 'web'));
  for (const stepMs of [0, 1000, 28_000, 3000]) {
    expect(answers).toEqual([]);
    scene.cluster.clock.advanceBy(stepMs);
    await scene.idle();
  }
  expect(answers).toHaveLength(count);
});

test.each(['health/state/any', 'catalog/services'])(
  'a filter of %s whose single test could stall a server runs at the agent',
  async (path) => {
    const scene = new Scene();
    const url = filtered(path, `Node == n7${' and Node matches "(.?){400}"'.repeat(4)}`);
    expect(Object.keys(JSON.parse((await scene.client.get(url)).body))).toHaveLength(1);
    expect(scene.cluster.answerBytes).toBeGreaterThan(20 * NODE_COUNT);
  },
);

test.each(['health/state/any', 'catalog/service/web', 'catalog/services'])(
  'an agent applies a costly filter of %s in turns, until its caller leaves',
  async (path) => {
    const { client } = new Scene();
    const url = filtered(path, `Node == n7${' and Node matches "(.?){400}"'.repeat(4)}`);
    expect(Object.keys(JSON.parse((await client.get(url)).body))).toHaveLength(1);
    const { count } = client.turns;
    expect(count).toBeGreaterThan(NODE_COUNT / 2);
    const caller = new AbortController();
    const answer = client.get(`${url}&stale`, {}, caller.signal).catch(() => undefined);
    while (client.turns.count < count + 5) await new Promise(setImmediate);
    caller.abort();
    await answer;
    expect(client.turns.count).toBeLessThan(count + 20);
  },
);

test('a caller that got its list from another server is not left with it', async () => {
  const scene = new Scene();
  await scene.client.get(SERVICES);
  scene.commit(make.register(3, 'dns'));
  const { index } = await scene.cluster.paths.second.read(
    healthChecksInState,
    { name: 'any', nodeMeta: {}, near: '' },
    { token: SECRETS.root, consistency: 'stale' },
  );
  scene.commit(make.deregister(3, 'dns'));
  expect((await scene.client.get(`${SERVICES}&index=${index}`)).body).toBe('{"db":[]}');
});

test('a watch of keys ends when only a value changes', async () => {
  const scene = new Scene();
  for (let at = 0; at < 100; at += 1) scene.commit(make.put(`k/${at}${'x'.repeat(900)}`, ''));
  const answers = await scene.watch('/v1/kv/k/?keys');
  scene.commit(make.put(`k/1${'x'.repeat(900)}`, 'new'));
  await scene.idle();
  expect(answers).toHaveLength(1);
});

test('a change reads only the items next to it', async () => {
  const scene = new Scene();
  await scene.client.get('/v1/health/service/web');
  const { read } = healthServiceNodes;
  let count = 0;
  vi.spyOn(healthServiceNodes, 'read').mockImplementation((...given) => {
    const { index, value } = read(...given);
    const counted = function* () {
      for (const item of value) {
        count += 1;
        yield item;
      }
    };
    return { index, value: counted() };
  });
  scene.commit(make.register(7, 'web', 'critical'), make.deregister(100, 'web'));
  const { body } = await scene.client.get('/v1/health/service/web');
  expect([JSON.parse(body).length, body.includes('critical'), count]).toEqual([
    NODE_COUNT - 1,
    true,
    0,
  ]);
});

describe('a list above 16 MiB', () => {
  const COUNT = 1.25 * (LIST_WEIGHT_MAX / (MIB / 4));
  async function bytesOfChange(scene: Scene): Promise<number> {
    const put = (at: number, text: string) => make.put(`k/${at}`, text.repeat(MIB / 4));
    for (let at = 0; at < COUNT; at += 1) scene.commit(put(at, 'x'));
    const read = () =>
      scene.cluster.paths.client.read(
        kvList,
        { prefix: 'k/', separator: '' },
        { token: SECRETS.root },
      );
    await read();
    scene.commit(put(7, 'y'));
    expect((await read()).value).toHaveLength(COUNT);
    return scene.cluster.answerBytes;
  }

  test('travels in parts to an agent with enough memory', async () => {
    const scene = new Scene({}, 1024 * MIB);
    expect(await bytesOfChange(scene)).toBeLessThan(MIB / 2);
    expect(scene.whole).toEqual([]);
  });

  test('travels whole to an agent that does not ask for it in parts, and is counted', async () => {
    const scene = new Scene({ request: ({ partsWeightMax: _, ...known }) => known }, 1024 * MIB);
    expect(await bytesOfChange(scene)).toBeGreaterThan(LIST_WEIGHT_MAX);
    expect(scene.whole).toEqual(['size', 'size']);
  });
});

test('a list by distance travels whole, and is counted with the reason order', async () => {
  const scene = new Scene({});
  await scene.client.get('/v1/health/service/web?stale&near=n1');
  expect(scene.whole).toEqual(['order']);
});

test('an agent counts the lists that it reads again after they had to make room', async () => {
  const increment = vi.fn();
  const real = { partWeightMax: PART_WEIGHT_MAX };
  const client = { ...real, cacheShare: 0.012, metrics: { ...silentMetrics, increment } };
  const scene = new Scene({ path: { first: real, client } });
  for (let at = 0; at < NODE_COUNT; at += 1) scene.commit(make.register(at, 'api'));
  for (const name of ['web', 'web', 'api', 'web']) {
    await scene.client.get(`/v1/health/service/${name}?consistent`);
  }
  expect(increment.mock.calls.filter(([name]) => name === 'rpc.lists.whole')).toEqual([
    ['rpc.lists.whole', 1, { op: 'Health.ServiceNodes', reason: 'evicted' }],
  ]);
});
