import { expect, test } from 'vitest';
import { RequestError } from '../../src/request/request-error.js';
import type { Question } from '../../src/surfaces/dns/last-known/question.js';
import { ENTRY_COUNT_MAX } from '../../src/surfaces/dns/last-known/result-table.js';
import { DOWN, instance, Rig, saved, WEB } from './last-known-rig.js';

const FILE = '/data/dns-answers.json';
const DAY_MS = 86_400_000;
const UNKNOWN_TOKEN = new RequestError('DENIED', 'no', { reason: 'UNKNOWN_TOKEN' });

test('an old answer needs the key and allow_stale', async () => {
  for (const changes of [{}, { useCache: false }, { allowStale: false }]) {
    const rig = await saved();
    rig.set('dns', changes);
    await rig.look();
    rig.reply = DOWN;
    expect(await rig.look()).toBe(Object.keys(changes).length === 0 ? 'a stale' : 'failed');
  }
});

test('turning the key off deletes the file, by a reload or a restart', async () => {
  const [reloaded, restarted] = [await saved(), await saved()];
  reloaded.set('dns', { useCache: false });
  await reloaded.pass(0);
  Object.assign(restarted.config.dns, { useCache: false });
  await restarted.crash();
  await restarted.pass(0);
  for (const { disk } of [reloaded, restarted]) expect(await disk.list('/data')).toEqual([]);
});

test('a slow lookup is waited for once, and the servers answer again as soon as they can', async () => {
  const rig = await saved();
  Object.assign(rig, { reply: DOWN, delayMs: 7000 });
  let first = '';
  void rig.look().then((text) => (first = text));
  await rig.pass(1650);
  expect(first).toBe('');
  await rig.pass(150);
  expect(first).toBe('a stale');
  await rig.pass(10_000);
  expect(await rig.look()).toBe('a stale');
  Object.assign(rig, { reply: [instance('b')], delayMs: 0 });
  await rig.pass(3000);
  expect(await rig.look()).toBe('b');
});

test.each([
  ['an empty answer', []],
  ['a critical instance', [{ ...instance('a'), status: 'critical' }]],
  ['a denial', new RequestError('DENIED', 'no')],
  ['an unknown token', UNKNOWN_TOKEN],
  ['an unknown datacenter', new RequestError('NO_PATH_TO_DATACENTER', 'no')],
] as const)('%s removes all forms of a name from the disk at once', async (_, reply) => {
  const rig = await saved();
  const others: Question[] = [
    { ...WEB, family: 'ipv4' },
    { ...WEB, tag: 'v1' },
    { ...WEB, datacenter: 'dc1' },
    { ...WEB, datacenter: 'global' },
  ];
  for (const question of others) await rig.look(question);
  await rig.pass(61_000);
  rig.reply = reply;
  await rig.look({ ...WEB, family: 'ipv6' });
  await rig.crash();
  for (const question of [WEB, ...others]) expect(await rig.look(question)).toBe('failed');
});

test('an unknown token removes the other names too, and an unknown tag removes none', async () => {
  const rig = await saved();
  rig.reply = [];
  await rig.look({ ...WEB, tag: 'none' });
  rig.reply = DOWN;
  expect(await rig.look()).toBe('a stale');
  rig.reply = UNKNOWN_TOKEN;
  await rig.look({ ...WEB, name: 'other' });
  await rig.crash();
  expect(await rig.look()).toBe('failed');
});

test.each([
  ['a token of its own', [instance('a')], 'a stale'],
  ['the DNS token', UNKNOWN_TOKEN, 'failed'],
])('a prepared query that is refused for %s', async (_, reply, expected) => {
  const rig = await saved();
  rig.reply = UNKNOWN_TOKEN;
  await rig.look({ kind: 'query', name: 'other' });
  rig.reply = reply;
  await rig.pass(1000);
  await rig.crash();
  expect(await rig.look()).toBe(expected);
});

test('a filtered instance leaves the disk at once, and additions are written once a minute', async () => {
  const rig = await saved([instance('a'), instance('b')]);
  rig.writeCount = 0;
  for (let count = 0; count < 50; count += 1) {
    rig.reply = [instance('a'), instance(`new${count}`)];
    await rig.look();
    await rig.pass(500);
  }
  expect(rig.writeCount).toBe(1);
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
});

test('a result that was on its way does not bring back a name that is gone', async () => {
  const rig = await saved();
  rig.delayMs = 500;
  void rig.look();
  Object.assign(rig, { reply: [], delayMs: 0 });
  await rig.look();
  await rig.pass(1000);
  rig.reply = DOWN;
  expect(await rig.look()).toBe('failed');
});

test('a result that was on its way does not replace a later one', async () => {
  const rig = await saved();
  Object.assign(rig, { reply: [instance('a'), instance('b')], delayMs: 500 });
  void rig.look();
  await rig.pass(100);
  Object.assign(rig, { reply: [instance('a')], delayMs: 0 });
  await rig.look();
  await rig.pass(1000);
  rig.reply = DOWN;
  expect(await rig.look()).toBe('a stale');
});

test('a name that is gone is noticed without a query', async () => {
  const rig = await saved();
  rig.reply = [];
  rig.clock.advanceBy(300_000);
  await rig.pass(2000);
  await rig.crash();
  expect(await rig.look()).toBe('failed');
});

test('a place that the servers forbid is removed, and is not kept again', async () => {
  const rig = await saved([instance('a'), instance('b', 'dc2')]);
  rig.forbidden = [{ service: 'web', datacenter: 'dc2' }];
  await rig.pass(2000);
  rig.reply = DOWN;
  expect(await rig.look()).toBe('a stale');
  rig.reply = [instance('a'), instance('b', 'dc2')];
  expect(await rig.look()).toBe('a,b');
  rig.reply = DOWN;
  expect(await rig.look()).toBe('a stale');
});

test('a place that is allowed again is kept again, although it was the only one', async () => {
  const rig = await saved([instance('b', 'dc2')]);
  rig.forbidden = [{ service: 'web', datacenter: 'dc2' }];
  await rig.pass(5000);
  rig.forbidden = [];
  await rig.pass(2000);
  await rig.look();
  rig.reply = DOWN;
  expect(await rig.look()).toBe('b stale');
});

test('a machine that the servers refuse loses its answers', async () => {
  const rig = await saved();
  Object.assign(rig, { reply: DOWN, isRefused: true });
  expect(await rig.look()).toBe('failed');
  await rig.pass(1000);
  rig.isRefused = false;
  await rig.crash();
  expect(await rig.look()).toBe('failed');
});

test('another datacenter that does not know the token loses its instances in all names', async () => {
  const rig = await saved([instance('a'), instance('b', 'dc2')]);
  rig.reply = UNKNOWN_TOKEN;
  await rig.look({ kind: 'service', name: 'other', datacenter: 'dc2' });
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
});

test('a deleted token is noticed without a query', async () => {
  const rig = await saved();
  rig.forbidden = UNKNOWN_TOKEN;
  await rig.pass(1000);
  await rig.crash();
  expect(await rig.look()).toBe('failed');
});

test('old answers end when the token expires, also after a restart', async () => {
  const rig = new Rig();
  rig.set('dns', { useCache: true });
  rig.set('acl', { isEnabled: true });
  rig.expirationTimeMs = rig.clock.wallMs() + 5000;
  await (await rig.start()).look();
  await rig.pass(3000);
  rig.forbidden = DOWN;
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
  await rig.pass(3000);
  expect(await rig.look()).toBe('failed');
});

test.each([DOWN, [instance('a')]])(
  'a denial during a slow lookup leaves no old answer, %#',
  async (reply) => {
    const rig = await saved();
    Object.assign(rig, { reply, delayMs: 3000 });
    const slow = rig.look();
    Object.assign(rig, { reply: UNKNOWN_TOKEN, delayMs: 0 });
    await rig.look({ ...WEB, name: 'other' });
    await rig.pass(3000);
    expect(await slow).not.toContain('stale');
    rig.reply = DOWN;
    expect(await rig.look()).toBe('failed');
  },
);

test('a rate limit is no outage, but an overloaded server is', async () => {
  const rig = await saved();
  rig.reply = new RequestError('RATE_LIMITED', 'slow down');
  expect(await rig.look()).toBe('failed');
  rig.reply = new RequestError('RATE_LIMITED', 'busy', { reason: 'OVERLOADED' });
  expect(await rig.look()).toBe('a stale');
});

test('an answer is bound to its tokens', async () => {
  for (const change of [{ dns: 'other' }, { dnsByDatacenter: { dc2: 'other' } }]) {
    const rig = await saved();
    const { tokens } = rig.config.acl;
    await rig.crash();
    rig.set('acl', { tokens: { ...tokens, ...change } });
    expect(await rig.look()).toBe('failed');
    rig.set('acl', { tokens });
    expect(await rig.look()).toBe('a stale');
  }
});

test('the down policy "deny" ends old answers with the time to live of the rights', async () => {
  const rig = new Rig();
  rig.set('dns', { useCache: true });
  rig.set('acl', { isEnabled: true, downPolicy: 'deny' });
  await (await rig.start(false)).look();
  rig.reply = DOWN;
  rig.clock.advanceBy(30_000);
  expect(await rig.look()).toBe('a stale');
  rig.clock.advanceBy(1);
  expect(await rig.look()).toBe('failed');
});

test('the age counts through restarts, and a step of the clock makes no answer younger', async () => {
  const rig = await saved();
  rig.set('dns', { cacheMaxAgeMs: 10_000 });
  Object.assign(rig, { reply: DOWN, wallStepMs: 4 * DAY_MS });
  expect(await rig.look()).toBe('a stale');
  rig.wallStepMs = -DAY_MS;
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
  await rig.pass(9000);
  expect(await rig.look()).toBe('failed');
  rig.set('dns', { cacheMaxAgeMs: 0 });
  rig.wallStepMs = 3 * DAY_MS - 60_000;
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
  rig.wallStepMs = 3 * DAY_MS;
  await rig.crash();
  expect(await rig.look()).toBe('failed');
});

test('a damaged file stops nothing, and gives no answer', async () => {
  const rig = await saved();
  const text = Buffer.from(await rig.disk.readFile(FILE)).toString();
  expect(JSON.parse(text)).toMatchObject({ content: { format: 1 } });
  for (const damaged of [text.replace('10.0.0.1', '10.0.0.2'), text.slice(0, 99), '']) {
    const file = await rig.disk.open(FILE, { create: true });
    await file.truncate(0);
    await file.writeDurably(0, Buffer.from(damaged));
    await file.sync();
    await rig.disk.syncDirectory('/data');
    await rig.crash();
    expect(await rig.look()).toBe('failed');
    await rig.pass(0);
  }
});

test('a removal that a full disk refuses deletes the file, which is written again later', async () => {
  const rig = await saved([instance('a'), instance('b')]);
  const undo = rig.disk.inject({ operation: 'write', code: 'ENOSPC' });
  rig.reply = [instance('a')];
  await rig.look();
  await rig.pass(0);
  expect(rig.isFileFailing).toBe(true);
  expect(await rig.disk.list('/data')).not.toContain('dns-answers.json');
  undo();
  await rig.pass(61_000);
  expect(rig.isFileFailing).toBe(false);
  await rig.crash();
  expect(await rig.look()).toBe('a stale');
});

test('a flood of random names is bounded, and leaves the names in use alone', async () => {
  const rig = await saved();
  await rig.pass(10_000);
  await rig.look();
  const random = (at: number): Question => ({ kind: 'query', name: `q${at}` });
  for (let at = 0; at < ENTRY_COUNT_MAX + 50; at += 1) await rig.look(random(at));
  rig.reply = DOWN;
  expect([await rig.look(random(0)), await rig.look(random(99))]).toEqual(['failed', 'a stale']);
  const { node, ...rest } = instance('a');
  rig.reply = [{ ...rest, node: { ...node, meta: { long: 'x'.repeat(200_000) } } }];
  for (let at = 0; at < 60; at += 1) await rig.look(random(at));
  await rig.answers.stop();
  expect((await rig.disk.readFile(FILE)).length).toBeLessThan(8_388_608);
  await rig.crash();
  expect([await rig.look(), await rig.look(random(0))]).toEqual(['a stale', 'failed']);
});
