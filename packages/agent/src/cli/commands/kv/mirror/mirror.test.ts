import { FlagValues } from '@konsul/runtime/command-line';
import { beforeEach, expect, test } from 'vitest';
import { CommandClient } from '../../../http-client.js';
import type { HttpRequest, HttpResponse } from '../../../http-transport.js';
import { Mirror } from './mirror.js';
import { StatusStore } from './mirror-status.js';

interface TxnOperation {
  readonly Verb: string;
  readonly Key: string;
  readonly Value?: string;
  readonly Index?: number;
}

/**
 * A fake key-value store of one datacenter, with its HTTP API. Tests can make it give wrong
 * answers.
 */
class FakeStore {
  readonly keys = new Map<string, { value: string; index: number }>();
  index = 10;
  isLeaderKnown = true;
  isEmpty = false;
  /** Keys that the token may not see. */
  hidden: readonly string[] = [];
  defaultPolicy = 'allow';
  /** Whether the caller counts as anonymous, who is not told of hidden keys. */
  isAnonymous = false;
  /** The index of a list, if it is below that of the whole store. */
  listIndex: number | undefined;
  /** The regions, or the status with which the store refuses to list them. */
  regions: object[] | number = 404;
  readonly asked: string[] = [];
  hasTransactions = true;
  writeCount = 0;
  /** The reads that pass before the rate limit refuses one. */
  readCountLeft = Infinity;

  readonly client: CommandClient = new CommandClient(new FlagValues(new Map()), {
    env: {},
    readFile: () => Promise.reject(new Error('no files')),
    http: async (request) => this.#answer(request),
  });

  put(key: string, value: string): void {
    this.index += 1;
    this.keys.set(key, { value, index: this.index });
  }

  delete(key: string): void {
    this.index += 1;
    this.keys.delete(key);
  }

  own(): Record<string, string> {
    const own = [...this.keys].filter(([key]) => !key.startsWith('konsul-mirror/'));
    return Object.fromEntries(own.map(([key, { value }]) => [key, value]));
  }

  /** Makes all changes or none, as a server does. */
  #transact(body: string): HttpResponse {
    const answer = (status: number): HttpResponse => ({
      status,
      headers: {},
      body: Buffer.from(''),
    });
    if (!this.hasTransactions) return answer(404);
    const operations = (JSON.parse(body) as { KV: TxnOperation }[]).map(({ KV }) => KV);
    const isHeld = ({ Verb, Key, Index }: TxnOperation): boolean =>
      !Verb.endsWith('cas') || (this.keys.get(Key)?.index ?? 0) === Index;
    if (!operations.every(isHeld)) return answer(409);
    for (const { Verb, Key, Value } of operations) {
      if (Verb.startsWith('delete')) this.delete(Key);
      else this.put(Key, Buffer.from(Value ?? '', 'base64').toString());
    }
    return answer(200);
  }

  #answer({ method, url, body }: HttpRequest): HttpResponse {
    if (method !== 'GET') this.writeCount += 1;
    else if (this.readCountLeft <= 0)
      return { status: 429, headers: {}, body: Buffer.from('rate limit exceeded') };
    else this.readCountLeft -= 1;
    if (url.pathname === '/v1/txn') return this.#transact(String(body));
    if (url.pathname === '/v1/operator/regions') {
      const status = typeof this.regions === 'number' ? this.regions : 200;
      return { status, headers: {}, body: Buffer.from(JSON.stringify(this.regions)) };
    }
    const key = decodeURIComponent(url.pathname.slice('/v1/kv/'.length));
    if (method === 'PUT') this.put(key, Buffer.from(body ?? '').toString());
    if (method === 'DELETE') {
      const isSame = String(this.keys.get(key)?.index) === url.searchParams.get('cas');
      if (isSame) this.delete(key);
      return { status: 200, headers: {}, body: Buffer.from(String(isSame)) };
    }
    if (method !== 'GET') return { status: 200, headers: {}, body: Buffer.from('true') };
    const isList = url.searchParams.has('recurse');
    if (!isList && this.hidden.includes(key))
      return { status: 403, headers: {}, body: Buffer.from('Permission denied') };
    this.asked.push(url.searchParams.get('index') ?? 'consistent');
    const all = this.isEmpty ? [] : [...this.keys].filter(([name]) => name.startsWith(key));
    const found = all.filter(([name]) => !this.hidden.includes(name));
    const isReported =
      found.length < all.length && this.defaultPolicy === 'allow' && !this.isAnonymous;
    const pairs = found.map(([Key, { value, index }]) => ({
      Key,
      Value: Buffer.from(value).toString('base64'),
      Flags: 0,
      ModifyIndex: index,
    }));
    return {
      status: pairs.length === 0 ? 404 : 200,
      headers: {
        'x-consul-index': String((isList && this.listIndex) || this.index),
        'x-consul-knownleader': String(this.isLeaderKnown),
        'x-consul-default-acl-policy': this.defaultPolicy,
        ...(isReported ? { 'x-consul-results-filtered-by-acls': 'true' } : {}),
      },
      body: Buffer.from(pairs.length === 0 ? '' : JSON.stringify(pairs)),
    };
  }
}

let source: FakeStore;
let target: FakeStore;
let mirror: Mirror;
let warnings: string[];
let readsPerSecond: number;

function createMirror(allowsEmpty = false, fromPrefix = 'app/', toPrefix = 'copy/'): Mirror {
  return new Mirror({
    source: source.client,
    datacenter: undefined,
    sourceName: 'there',
    target: target.client,
    fromPrefix,
    toPrefix,
    status: new StatusStore(target.client, 'konsul-mirror/1'),
    allowsEmpty,
    warn: (text) => warnings.push(text),
    pause: async (durationMs) => {
      source.readCountLeft = (readsPerSecond * durationMs) / 1000;
    },
  });
}

beforeEach(() => {
  warnings = [];
  source = new FakeStore();
  target = new FakeStore();
  source.put('app/a', '1');
  source.put('app/__proto__', '2');
  source.put('other', 'x');
  target.put('copy/own', 'mine');
  mirror = createMirror();
});

test.each([true, false])(
  'the keys are copied, and keys of others are left alone; transactions: %s',
  async (hasTransactions) => {
    target.hasTransactions = hasTransactions;
    expect(await mirror.round()).toMatchObject({ putCount: 2, deleteCount: 0 });
    expect(new Map(Object.entries(target.own()))).toEqual(
      new Map([
        ['copy/own', 'mine'],
        ['copy/a', '1'],
        ['copy/__proto__', '2'],
      ]),
    );
    source.delete('app/__proto__');
    source.put('app/a', '3');
    // A new `Mirror` object continues the work, as it would after a restart in another process.
    expect(await createMirror().round()).toMatchObject({ putCount: 1, deleteCount: 1 });
    expect(target.own()).toEqual({ 'copy/own': 'mine', 'copy/a': '3' });
  },
);

test('an empty answer of a source that is just starting deletes nothing', async () => {
  await mirror.round();
  const before = target.own();
  source.isEmpty = true;
  expect((await mirror.round()).doubt).toMatch(/empty/);
  source.index = 1;
  expect((await createMirror().round()).doubt).toMatch(/empty/);
  source.isLeaderKnown = false;
  expect((await mirror.round()).doubt).toMatch(/no leader/);
  expect(target.own()).toEqual(before);
  source.isEmpty = false;
  source.isLeaderKnown = true;
  expect(await mirror.round()).toMatchObject({ doubt: undefined, putCount: 0, deleteCount: 0 });
});

test.each([
  ['allow', /hides some of the keys/],
  ['deny', /without a token/],
])(
  'keys that are hidden at the source stay at the target; default policy: %s',
  async (policy, reason) => {
    await mirror.round();
    const before = target.own();
    source.defaultPolicy = policy;
    source.hidden = ['app/a'];
    source.index += 1;
    expect(await mirror.round()).toMatchObject({ doubt: expect.stringMatching(reason) });
    source.hidden = ['app/a', 'app/__proto__'];
    expect(await mirror.round()).toMatchObject({ doubt: expect.stringMatching(reason) });
    expect(target.own()).toEqual(before);
  },
);

test('after an index that went back, the mirror reads everything again', async () => {
  await mirror.round();
  source.index = 3;
  await mirror.round();
  await mirror.round();
  expect(source.asked).toEqual(['0', '13', '0']);
});

test('a copy that was changed is not deleted when its original is deleted', async () => {
  await mirror.round();
  target.put('copy/a', 'changed');
  source.delete('app/a');
  expect(await mirror.round()).toMatchObject({ deleteCount: 0, kept: ['a'] });
  expect(target.own()).toMatchObject({ 'copy/a': 'changed' });
});

test('many keys need few requests if the target supports transactions', async () => {
  for (let at = 0; at < 500; at += 1) source.put(`app/many/${at}`, 'x');
  await mirror.round();
  expect(Object.keys(target.own())).toHaveLength(503);
  expect(target.writeCount).toBeLessThan(20);
  for (let at = 0; at < 500; at += 1) source.delete(`app/many/${at}`);
  target.put('copy/many/7', 'changed while it was compared');
  expect(await mirror.round()).toMatchObject({ deleteCount: 499, kept: ['many/7'] });
});

test.each([
  ['its first write', false],
  ['an empty answer, and a write at a higher index than before', true],
])('a rebuilt source deletes nothing after %s', async (_, isSeenEmpty) => {
  await mirror.round();
  source.keys.clear();
  source.index = 1;
  if (isSeenEmpty) {
    expect((await mirror.round()).doubt).toMatch(/empty/);
    source.index = 100;
  }
  source.put('app/new', '3');
  expect(await createMirror().round()).toMatchObject({ putCount: 1, deleteCount: 0, lostCount: 2 });
  source.index = 200;
  source.delete('app/new');
  expect(await createMirror().round()).toMatchObject({ deleteCount: 1, lostCount: 2, kept: [] });

  // A key that returns is followed again, and -allow-empty deletes the others.
  source.put('app/a', '1');
  expect(await createMirror().round()).toMatchObject({ putCount: 0, lostCount: 1 });
  source.delete('app/a');
  expect(await createMirror().round()).toMatchObject({ deleteCount: 1, lostCount: 1 });
  expect(await createMirror(true).round()).toMatchObject({ deleteCount: 1, lostCount: 0 });
  expect(target.own()).toEqual({ 'copy/own': 'mine' });
});

test.each([
  ['a deletion whose tombstone has expired', '1', { deleteCount: 1, lostCount: 0 }],
  ['a rebuilt source with many other writes', 'new', { deleteCount: 0, lostCount: 1 }],
])('a list with a lower index than before is recognised as %s', async (_, value, round) => {
  await mirror.round();
  source.put('app/a', value);
  source.delete('app/__proto__');
  source.listIndex = 11;
  expect(await mirror.round()).toMatchObject(round);
});

test('a key that is hidden without notice stays, and deletions resume when it is visible', async () => {
  await mirror.round();
  source.isAnonymous = true;
  source.hidden = ['app/a'];
  source.delete('app/__proto__');
  expect((await mirror.round()).doubt).toMatch(/hides "app\/a"/);
  source.hidden = [];
  expect(await mirror.round()).toMatchObject({ doubt: undefined, deleteCount: 1 });
  expect(target.own()).toEqual({ 'copy/own': 'mine', 'copy/a': '1' });
});

test.each([
  ['no region', [], false],
  ['a wider region', [{ Datacenters: ['eu-*', 'us-1'], KeyPrefixes: ['copy/'] }], false],
  ['a region of the same datacenters', [{ Datacenters: ['eu-*'], KeyPrefixes: ['copy/'] }], true],
])("a copy of a region's key with a name in %s", async (_, others, isCopied) => {
  source.regions = [{ Name: 'eu', Datacenters: ['eu-*'], KeyPrefixes: ['app/a'] }, ...others];
  expect((await mirror.round()).doubt ?? 'copied').toMatch(isCopied ? 'copied' : 'region "eu"');
  expect('copy/a' in target.own()).toBe(isCopied);
});

test.each([401, 403])(
  'a mirror that gets %i for the regions warns once, and copies',
  async (status) => {
    source.regions = status;
    await mirror.round();
    source.put('app/a', '3');
    expect(await mirror.round()).toMatchObject({ putCount: 1 });
    expect(warnings).toEqual([expect.stringContaining('operator:read')]);
  },
);

test('a mirror waits for the rate limit of its source, but not for ever', async () => {
  const keys = Array.from({ length: 100 }, (_, at) => `app/old/${at}`);
  for (const key of keys) source.put(key, 'x');
  await mirror.round();
  for (const key of keys) source.delete(key);
  source.put('app/a', '3');
  source.readCountLeft = 0;
  readsPerSecond = 0;
  await expect(mirror.round()).rejects.toThrow('429');
  readsPerSecond = 1;
  expect(await mirror.round()).toMatchObject({ putCount: 1, deleteCount: 100 });
});

test.each([
  ['app/', 'backup', 'backupa'],
  ['app', 'backup/', 'backup//a'],
])(
  'from %s to %s, the keys keep their odd names, and one warning shows %s',
  async (from, to, key) => {
    source.delete('app/__proto__');
    mirror = createMirror(false, from, to);
    await mirror.round();
    source.put('app/b', '2');
    await mirror.round();
    expect(target.own()[key]).toBe('1');
    expect(warnings).toEqual([expect.stringContaining(`"app/a" is copied to "${key}"`)]);
  },
);
