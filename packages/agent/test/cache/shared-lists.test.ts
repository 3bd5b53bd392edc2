import { TurnQueue } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test, vi } from 'vitest';
import { healthServiceNodes } from '../../src/features/data/health/endpoints.js';
import { kvList } from '../../src/features/data/kv/endpoints.js';
import { AgentCache } from '../../src/kit/http/agent-cache.js';
import type { AnswerEnvelope } from '../../src/request/envelope.js';
import { stepsCodec } from '../../src/request/lists/wire.js';
import { RequestError } from '../../src/request/request-error.js';
import type { ReadOptions } from '../../src/request/requester.js';
import { PART_WEIGHT_MAX } from '../../src/request/weight.js';
import { type Command, encodeCommand } from '../support/commands.js';
import * as make from './commands.js';
import { type ClusterChanges, SmallCluster, settle } from './small-cluster.js';
import { Surfaces } from './surfaces.js';

const { SECRETS } = make;
const KEY_COUNT = 600;
const VALUE = 'x'.repeat(1000);
const LIST_BYTES = KEY_COUNT * VALUE.length;
const LIST = { prefix: 'k/', separator: '' };
const URL = '/v1/kv/k/?recurse';

afterEach(() => vi.restoreAllMocks());

/** A cluster with parts of the real size, and a list that is too long for one message. */
class Scene {
  readonly turns = new TurnQueue();
  readonly cluster: SmallCluster;
  readonly client: Surfaces;

  constructor(changes: ClusterChanges = {}) {
    const real = { partWeightMax: PART_WEIGHT_MAX };
    const path = { first: { ...real, turns: this.turns }, second: real, client: real };
    this.cluster = new SmallCluster({ path, ...changes });
    this.commit(...make.firstCommands(this.cluster.clock.wallMs()));
    for (let at = 0; at < KEY_COUNT; at += 1) this.commit(make.put(`k/${at}`, VALUE));
    const settings = { defaultToken: SECRETS.direct, version: 0 };
    this.client = new Surfaces(this.cluster, 'client', { settings, responseCacheBytesMax: 3e7 });
  }

  /** Commits, and begins to count calls and bytes anew. */
  commit(...commands: Command[]): void {
    for (const command of commands) this.cluster.commit(encodeCommand(command));
    this.cluster.calls.length = 0;
    this.cluster.answerBytes = 0;
  }

  async keys(options: ReadOptions = {}): Promise<string[]> {
    const { client } = this.cluster.paths;
    const { value } = await client.read(kvList, LIST, { token: SECRETS.direct, ...options });
    return value.map(({ key }) => key);
  }

  callCount({ name }: { readonly name: string }): number {
    return this.cluster.calls.filter(({ endpoint }) => endpoint === name).length;
  }
}

function times<T>(count: number, ask: () => Promise<T>): Promise<T[]> {
  return Promise.all(Array.from({ length: count }, ask));
}

function denying(prefix: string): Command {
  return make.setPolicy(`${make.RULES[0]} key_prefix "${prefix}" { policy = "deny" }`);
}

describe('a server', () => {
  test('encodes a changed part once for all tokens, and sends no other', async () => {
    const scene = new Scene();
    const tokens = Object.values(SECRETS);
    for (const token of tokens) await scene.keys({ token });
    const encode = vi.spyOn(kvList.response, 'encode');
    scene.commit(make.put('k/300', VALUE.toUpperCase()));
    await Promise.all(tokens.map((token) => scene.keys({ token })));
    expect(encode).toHaveBeenCalledOnce();
    expect(scene.cluster.answerBytes / tokens.length).toBeLessThan(LIST_BYTES / 10);
  });

  test('that takes over sends no parts again, also through a follower', async () => {
    const scene = new Scene();
    await scene.keys();
    scene.cluster.changeLeader(true);
    scene.commit();
    expect(await scene.keys()).toHaveLength(KEY_COUNT);
    expect(scene.cluster.answerBytes).toBeLessThan(20);
  });

  test('answers as if hidden items did not exist, also to a caller that holds them', async () => {
    const bodies: AnswerEnvelope['body'][] = [];
    const scene = new Scene({
      answer(right) {
        bodies.push(Uint8Array.from(right.body));
        return right;
      },
    });
    // Both tokens hold the parts of the whole list.
    for (const token of [SECRETS.direct, SECRETS.byRole]) await scene.keys({ token });
    scene.commit(denying('k/2'));
    const visible = await scene.keys();
    expect(visible).toHaveLength(KEY_COUNT - 111);
    scene.commit({ type: 'kv-delete-tree', prefix: 'k/2' });
    expect(await scene.keys({ token: SECRETS.byRole })).toEqual(visible);
    const [hidden, deleted] = bodies.slice(-2).map((body) => Buffer.from(body).toString('hex'));
    expect(hidden).not.toBe('');
    expect(hidden).toBe(deleted);
  });

  test('stops cutting when the last caller has left, and not before', async () => {
    const { cluster, turns } = new Scene();
    const read = (signal: AbortSignal): Promise<unknown> =>
      cluster.paths.first.read(kvList, LIST, { token: SECRETS.root, signal }).then(
        ({ value }) => value.length,
        ({ code }) => code,
      );
    const leaving = (): Promise<unknown> => {
      const caller = new AbortController();
      setImmediate(() => caller.abort());
      return read(caller.signal);
    };
    expect(await times(2, leaving)).toEqual(['CANCELLED', 'CANCELLED']);
    await settle();
    // The cut has one turn, in which it ends. The queue has one to admit it, and an empty one.
    expect([turns.count, cluster.watchCount]).toEqual([3, 0]);
    const both = [leaving(), read(new AbortController().signal)];
    expect(await Promise.all(both)).toEqual(['CANCELLED', KEY_COUNT]);
  });
});

test.each(['first', 'second'])(
  'the %s server on the way may know nothing of parts',
  async (old) => {
    let isOld = false;
    const scene = new Scene({
      request(right, to) {
        const { takesParts: _, heldParts: __, ...known } = right;
        return isOld && to === old ? known : right;
      },
    });
    scene.cluster.changeLeader(true);
    const keys = await scene.keys();
    isOld = true;
    scene.commit(make.put('k/new', VALUE));
    expect(await scene.keys()).toEqual([...keys, 'k/new']);
    expect(scene.cluster.answerBytes).toBeGreaterThan(LIST_BYTES);
  },
);

describe('a client agent', () => {
  test('fetches a list once for many first readers', async () => {
    const scene = new Scene();
    for (const keys of await times(20, () => scene.keys())) expect(keys).toHaveLength(KEY_COUNT);
    expect(scene.cluster.answerBytes).toBeLessThan(1.1 * LIST_BYTES);
  });

  test('decodes a list once for many first tokens, into items that own their bytes', async () => {
    const { client } = new Scene().cluster.paths;
    const decode = vi.spyOn(kvList.response, 'decode');
    const reads = Object.values(SECRETS).map((token) => client.read(kvList, LIST, { token }));
    const pairs = (await Promise.all(reads)).flatMap(({ value }) => value);
    expect(decode.mock.results.flatMap(({ value }) => value).length).toBe(KEY_COUNT);
    expect(new Set(pairs.map(({ value }) => value.buffer.byteLength))).toEqual(
      new Set([VALUE.length]),
    );
  });

  test('goes on when the reader that fetches for the others leaves', async () => {
    const caller = new AbortController();
    const scene: Scene = new Scene({
      request(right) {
        // Two notices, and then the fetch.
        if (scene.cluster.calls.length === 3) caller.abort();
        return right;
      },
    });
    await scene.keys({ token: SECRETS.root });
    scene.commit();
    const results = await Promise.allSettled([scene.keys({ signal: caller.signal }), scene.keys()]);
    expect(results.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  });

  test('asks again if it has dropped parts while a query waited', async () => {
    const scene = new Scene();
    const { index } = await scene.cluster.paths.client.read(kvList, LIST, {
      token: SECRETS.direct,
    });
    const waiting = scene.keys({ minIndex: index });
    scene.commit(denying('k/'));
    expect(await scene.keys()).toEqual([]);
    scene.commit(denying('other/'), make.put('k/new', VALUE));
    expect(await waiting).toHaveLength(KEY_COUNT + 1);
  });

  test.each([
    [{ from: 0, count: 1, part: new Uint8Array(0) }, 'a part that was not offered'],
    [{ from: 0, count: 0, part: new Uint8Array(0) }, 'an empty part'],
    [{ from: 0, count: 0, part: Uint8Array.of(10, 99) }, 'malformed list'],
  ])('refuses the step %j', async (step, reason) => {
    const body = stepsCodec.encode([step]);
    const scene = new Scene({ answer: (right) => ({ ...right, isLong: false, body }) });
    await expect(scene.keys()).rejects.toThrow(reason);
  });

  test('caches a large answer, and after a change reads once and converts little', async () => {
    const scene = new Scene();
    for (let count = 0; count < 2; count += 1) await scene.client.get(URL);
    scene.commit();
    await scene.client.get(URL);
    expect(scene.callCount(kvList)).toBe(0);
    scene.commit(make.put('k/new', VALUE));
    const stringify = vi.spyOn(JSON, 'stringify');
    for (const { body } of await times(10, () => scene.client.get(URL))) {
      expect(body.includes('"k/new"')).toBe(true);
    }
    expect(scene.callCount(kvList)).toBe(1);
    const written = stringify.mock.results.map(({ value }) => value).join('');
    expect(written.length).toBeLessThan(LIST_BYTES / 5);
  });

  test('gives no request the answer of a read that began before a write', async () => {
    const scene = new Scene();
    for (let count = 0; count < 2; count += 1) await scene.client.get(URL);
    scene.commit(make.put('k/early', VALUE));
    const early = scene.client.get(URL);
    while (scene.callCount(kvList) === 0) await new Promise(setImmediate);
    scene.commit(make.put('k/late', VALUE));
    const results = [...(await times(3, () => scene.client.get(URL))), await early];
    expect(results.map(({ body }) => body.includes('"k/late"'))).toEqual([true, true, true, false]);
    expect(scene.callCount(kvList)).toBe(1);
  });

  test('still combines requests after a caller has left while its JSON was gathered', async () => {
    const scene = new Scene();
    for (let count = 0; count < 2; count += 1) await scene.client.get(URL);
    scene.commit(make.put('k/new', VALUE));
    const { client } = scene.cluster.paths;
    const caller = new AbortController();
    const read = client.read.bind(client);
    vi.spyOn(client, 'read').mockImplementationOnce((...asked) =>
      read(...asked).finally(() => caller.abort()),
    );
    await scene.client.get(URL, {}, caller.signal);
    scene.commit();
    await times(5, () => scene.client.get(URL));
    expect(scene.callCount(kvList)).toBe(1);
  });

  test.each([
    ['NO_LEADER', 2],
    ['RATE_LIMITED', 5],
  ] as const)('answers five requests with %s after %i reads', async (code, readCount) => {
    const scene = new Scene();
    for (let count = 0; count < 2; count += 1) await scene.client.get(URL);
    scene.commit(make.put('k/new', VALUE));
    const read = vi.spyOn(scene.cluster.paths.client, 'read').mockImplementation(async () => {
      await settle();
      throw new RequestError(code, '');
    });
    for (const { headers } of await times(5, () => scene.client.get(URL))) {
      expect(headers['X-Konsul-Error']).toBe(code);
    }
    expect(read).toHaveBeenCalledTimes(readCount);
  });

  test('answers DNS for a large service with one read for each change', async () => {
    const scene = new Scene();
    for (let at = 0; at < 1500; at += 1) scene.commit(make.register(at, 'web'));
    const ask = (): Promise<unknown> => scene.client.ask('web.service.consul', 'A');
    for (let count = 0; count < 2; count += 1) await ask();
    scene.commit();
    await times(5, ask);
    expect(scene.callCount(healthServiceNodes)).toBe(0);
    scene.commit(make.register(7, 'web', 'critical'));
    await settle();
    await times(5, ask);
    expect(scene.callCount(healthServiceNodes)).toBe(1);
  });

  test.each(['A', 'SRV'] as const)(
    'fills a datagram with %s records of a large service',
    async (type) => {
      const scene = new Scene();
      for (let at = 0; at < 250; at += 1) scene.commit(make.register(at, 'web'));
      const { length } = await scene.client.ask('web.service.consul', type, 1232);
      expect(length).toBeGreaterThan(1150);
      expect(length).toBeLessThanOrEqual(1232);
    },
  );

  test('keeps a long list for ?cached, and gives all of it to each reader', async () => {
    const { cluster } = new Scene();
    const cache = new AgentCache(cluster.paths.client, cluster.clock);
    const options = { token: SECRETS.direct, inParts: true };
    for (const isExpected of [false, true, true]) {
      const { answer, isHit } = await cache.read(kvList, LIST, options, { staleIfErrorMs: 0 });
      let count = answer.value.length;
      for await (const part of answer.rest ?? []) count += part.length;
      expect([isHit, count]).toEqual([isExpected, KEY_COUNT]);
    }
    cache.stop();
  });
});
