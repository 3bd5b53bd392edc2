import { describe, expect, test } from 'vitest';
import { RequestError } from '../../src/request/request-error.js';
import type { Question } from '../../src/surfaces/dns/last-known/question.js';
import { ENTRY_COUNT_MAX } from '../../src/surfaces/dns/last-known/result-table.js';
import { DOWN, instance, type Rig, saved, WEB } from './last-known-rig.js';

const NONE: Question = { kind: 'service', name: 'none' };
const FAR: Question = { kind: 'service', name: 'db', datacenter: 'dc2' };
const NODE: Question = { kind: 'node', name: 'a' };
const NODE_HERE: Question = { ...NODE, datacenter: 'dc1' };
const ABSENT = new RequestError('NOT_FOUND', 'no');
const UNKNOWN_TOKEN = new RequestError('DENIED', 'no', { reason: 'UNKNOWN_TOKEN' });

async function answer(rig: Rig, question: Question, reply: Rig['reply']): Promise<string> {
  rig.reply = reply;
  return await rig.look(question);
}

async function withNegative(question: Question = NONE): Promise<Rig> {
  const rig = await saved();
  await answer(rig, question, ABSENT);
  rig.reply = DOWN;
  return rig;
}

describe('a negative answer', () => {
  test.each([
    ['an unknown name', ABSENT],
    ['no instance', []],
    ['a critical instance', [{ ...instance('a'), status: 'critical' }]],
  ] as const)('for %s is repeated, for each address family', async (_, reply) => {
    const rig = await saved();
    await answer(rig, { ...NONE, family: 'ipv4' }, reply);
    expect(await answer(rig, { ...NONE, family: 'ipv6' }, DOWN)).toBe('missing stale');
    expect(await rig.look({ ...NONE, name: 'never' })).toBe('failed');
    expect(await rig.look({ ...NONE, datacenter: 'dc1' })).toBe('failed');
  });

  test('stays in memory', async () => {
    const rig = await withNegative();
    await rig.answers.stop();
    const file = await rig.disk.readFile('/data/dns-answers.json');
    expect(Buffer.from(file).toString()).not.toContain('none');
    await rig.crash();
    expect([await rig.look(NONE), await rig.look()]).toEqual(['failed', 'a stale']);
  });

  test.each<[string, (rig: Rig) => unknown]>([
    [
      'another token',
      (rig) => rig.set('acl', { tokens: { ...rig.config.acl.tokens, dns: 'other' } }),
    ],
    ['a deleted token', (rig) => answer(rig, WEB, UNKNOWN_TOKEN)],
    ['a refusal of its token', (rig) => answer(rig, { ...FAR, name: 'x' }, UNKNOWN_TOKEN)],
    ['cache_max_age', (rig) => rig.set('dns', { cacheMaxAgeMs: 50 })],
    [
      'a later instance under another name',
      (rig) => answer(rig, { ...FAR, tag: 'v1' }, [instance('b', 'dc2')]),
    ],
  ])('ends with %s', async (_, change) => {
    const rig = await withNegative(FAR);
    await rig.pass(100);
    expect(await rig.look(FAR)).toBe('missing stale');
    await change(rig);
    expect(await answer(rig, FAR, DOWN)).toBe('failed');
  });

  test('outlasts instances of another datacenter or tag', async () => {
    const rig = await withNegative(FAR);
    await answer(rig, { ...WEB, tag: 'none' }, []);
    await rig.pass(100);
    await answer(rig, { ...FAR, datacenter: 'dc3' }, [instance('b', 'dc3')]);
    await answer(rig, WEB, [instance('a')]);
    expect(await answer(rig, FAR, DOWN)).toBe('missing stale');
    expect(await rig.look({ ...WEB, tag: 'none' })).toBe('missing stale');
  });

  test('does not return when a later result is removed', async () => {
    const rig = await withNegative(FAR);
    await answer(rig, FAR, [instance('b', 'dc2')]);
    rig.forbidden = [{ service: 'db', datacenter: 'dc2' }];
    await rig.pass(3000);
    expect(await answer(rig, FAR, DOWN)).toBe('failed');
  });

  test('that was on its way is not kept after a result', async () => {
    const rig = await saved();
    Object.assign(rig, { reply: [], delayMs: 500 });
    void rig.look();
    rig.delayMs = 0;
    await answer(rig, WEB, [instance('a')]);
    await rig.pass(1000);
    expect(await answer(rig, WEB, DOWN)).not.toContain('missing');
  });

  test('never replaces a failure for a service that the silent datacenter had', async () => {
    const rig = await withNegative(FAR);
    rig.places = [{ datacenter: 'dc3', linkType: 'lost' }];
    expect(await rig.look(FAR)).toBe('missing stale');
    rig.places = [{ datacenter: 'dc2', linkType: 'lost' }];
    expect(await rig.look(FAR)).toBe('failed');
    rig.frozen = ['dc1'];
    expect(await rig.lookFor(2000, FAR)).toBe('failed');
  });

  test('is not repeated if the own servers refuse to tell whether it still holds', async () => {
    const rig = await withNegative(FAR);
    rig.refusal = new RequestError('RATE_LIMITED', 'no');
    expect(await rig.look(FAR)).toBe('failed');
  });

  test('in a flood evicts no result, and no negative answer in regular use', async () => {
    const rig = await withNegative();
    await rig.pass(10_000);
    await rig.look(NONE);
    const random = (at: number): Question => ({ kind: 'node', name: `n${at}` });
    for (let at = 0; at < ENTRY_COUNT_MAX + 50; at += 1) await answer(rig, random(at), ABSENT);
    rig.reply = DOWN;
    const answers = await Promise.all(
      [WEB, NONE, random(0), random(99)].map((one) => rig.look(one)),
    );
    expect(answers).toEqual(['a stale', 'missing stale', 'failed', 'missing stale']);
  });
});

describe('the other spelling of a name', () => {
  test('stands in after a restart, but not for a name with a result of its own', async () => {
    const rig = await saved();
    await answer(rig, NODE, [instance('a')]);
    await rig.pass(61_000);
    await rig.crash();
    expect(await rig.look(NODE_HERE)).toBe('a stale');
    expect(await rig.look({ ...NODE, datacenter: 'dc2' })).toBe('failed');
    await answer(rig, NODE_HERE, [instance('b')]);
    rig.reply = DOWN;
    expect([await rig.look(NODE), await rig.look(NODE_HERE)]).toEqual(['a stale', 'b stale']);
  });

  test.each([
    ['is gone', []],
    ['has failed over', [instance('b', 'dc2')]],
  ])('does not stand in for a name that %s', async (_, reply) => {
    const rig = await saved();
    const query: Question = { kind: 'query', name: 'q' };
    const here = { ...query, datacenter: 'dc1' };
    await answer(rig, query, [instance('a')]);
    await rig.pass(61_000);
    await answer(rig, here, reply);
    rig.forbidden = [{ service: 'q', datacenter: 'dc2' }];
    await rig.pass(3000);
    await rig.crash();
    expect([await rig.look(here), await rig.look(query)]).toEqual(['failed', 'a stale']);
  });
});

describe('silent servers', () => {
  /** An agent whose lookups hang, five seconds after one query. */
  async function slowed(frozen: readonly string[]): Promise<Rig> {
    const rig = await withNegative();
    await answer(rig, NODE, [instance('a')]);
    await answer(rig, FAR, [instance('b', 'dc2')]);
    Object.assign(rig, { reply: DOWN, delayMs: 60_000, frozen });
    expect(await rig.lookFor(5000)).toBe('a stale');
    return rig;
  }

  test('have all their names answered without a lookup, until a recheck is answered', async () => {
    const rig = await slowed(['dc1']);
    await rig.pass(3000);
    Object.assign(rig, { lookupCount: 0, checkCount: 0 });
    for (let round = 0; round < 20; round += 1) {
      expect(await rig.lookFor(0, NODE)).toBe('a stale');
      expect(await rig.lookFor(0, NONE)).toBe('missing stale');
      expect(await rig.lookFor(0, { ...NONE, name: 'never' })).toBe('failed');
      await rig.pass(1000);
    }
    expect([rig.lookupCount, rig.checkCount]).toEqual([0, 2]);
    Object.assign(rig, { reply: [instance('c', 'dc2')], delayMs: 0 });
    expect(await rig.look(FAR)).toBe('c');
    rig.frozen = [];
    await rig.pass(500);
    expect(await answer(rig, NODE, [instance('d')])).toBe('d');
  });

  test.each([
    ['in their first seconds', 'dc1', 0],
    ['of another datacenter', 'dc2', 20_000],
  ])('%s are still asked for a new name', async (_, datacenter, pauseMs) => {
    const rig = await slowed([datacenter]);
    await rig.lookFor(pauseMs, FAR);
    Object.assign(rig, { reply: [instance('d')], delayMs: 0 });
    expect(await rig.look({ ...NONE, name: 'new', datacenter })).toBe('d');
  });

  test('are not concluded from a slow lookup', async () => {
    const rig = await slowed([]);
    Object.assign(rig, { reply: [instance('d')], delayMs: 1000 });
    expect(await rig.lookFor(1500, NODE)).toBe('d');
  });

  test('end with the refusal of an overloaded server', async () => {
    const rig = await slowed(['dc1']);
    const refusal = new RequestError('RATE_LIMITED', 'busy', { reason: 'OVERLOADED' });
    Object.assign(rig, { refusal, frozen: [], reply: [instance('d')], delayMs: 0 });
    await rig.pass(500);
    expect(await rig.look(NODE)).toBe('d');
  });

  test('cost a bounded number of checks in a flood of datacenters, and none after the stop', async () => {
    const rig = await saved();
    Object.assign(rig, { reply: DOWN, delayMs: 60_000, refusal: DOWN });
    for (let at = 0; at < 300; at += 1) void rig.look({ ...FAR, datacenter: `far${at}` });
    await rig.pass(1000);
    expect(rig.checkCount).toBe(256);
    await rig.answers.stop();
    await rig.pass(3000);
    expect(rig.checkCount).toBe(256);
  });

  test('of the own datacenter have the others checked, too', async () => {
    const rig = await slowed(['dc1', 'dc2']);
    await rig.pass(3000);
    expect(await rig.lookFor(0, FAR)).toBe('b stale');
  });

  test('are noticed without a query, also soon after an outage', async () => {
    const rig = await saved();
    for (let count = 0; count < 2; count += 1) {
      Object.assign(rig, { reply: DOWN, delayMs: 60_000, forbidden: DOWN, frozen: ['dc1'] });
      await rig.pass(5000);
      expect(await rig.lookFor(0)).toBe('a stale');
      Object.assign(rig, { forbidden: [], frozen: [] });
      await rig.pass(3000);
    }
  });

  test('are checked only while their names are asked for', async () => {
    const rig = await slowed(['dc1']);
    rig.clock.advanceBy(300_000);
    await rig.pass(11_000);
    rig.checkCount = 0;
    await rig.pass(11_000);
    expect(rig.checkCount).toBe(0);
  });
});

test('a repeated query gets its old answer together with the first', async () => {
  const rig = await saved();
  Object.assign(rig, { reply: DOWN, delayMs: 7000 });
  expect(await rig.lookFor(1500)).toBe('nothing yet');
  expect(await rig.lookFor(750)).toBe('a stale');
});
