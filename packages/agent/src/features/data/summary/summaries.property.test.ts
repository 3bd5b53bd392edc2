import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { KnownSummaries, SUMMARY_TIMEOUT_MS, type SummaryEffect } from './known-summaries.js';
import { START, type SummaryPage } from './messages.js';
import { SummaryLog } from './summary-log.js';

const NOTHING = new Uint8Array(0);
const DAY_MS = 86_400_000;
const PAGE_BYTES = 60;

/** The services of a datacenter by name: the content of each, and the log index of its last change. */
class Datacenter {
  readonly services: Map<string, { readonly index: number; readonly body: Uint8Array }> = new Map();
  readonly servers: { log: SummaryLog; index: number }[] = [];
  index = 1;

  change(name: string, size: number): void {
    this.index += 1;
    const body = new Uint8Array(size).fill(this.index % 251);
    if (size === 0) this.services.delete(name);
    else this.services.set(name, { index: this.index, body });
    for (const server of this.servers) {
      server.log.put({ key: name, index: this.index, body });
      server.index = this.index;
    }
  }

  /** Restarts a server, which loses everything that it had in memory. */
  restart(at: number): void {
    const log = new SummaryLog(this.index, PAGE_BYTES);
    const inOrder = [...this.services].sort(([, left], [, right]) => left.index - right.index);
    for (const [key, { index, body }] of inOrder) log.put({ key, index, body });
    this.servers[at] = { log, index: this.index };
  }
}

const step = fc.oneof(
  fc.record({
    type: fc.constant('change' as const),
    name: fc.constantFrom('a', 'b', 'c', 'd', 'e'),
    size: fc.integer({ min: 0, max: 40 }),
  }),
  fc.record({ type: fc.constant('restart' as const), server: fc.nat({ max: 1 }) }),
  /**
   * One request and its response. The request may go to any server, and the response may be lost.
   */
  fc.record({
    type: fc.constant('answer' as const),
    server: fc.nat({ max: 1 }),
    isLost: fc.boolean(),
  }),
);

test('whatever happens, another datacenter knows all services once the changes end', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60 }), (steps) => {
      const datacenter = new Datacenter();
      for (const at of [0, 1]) datacenter.restart(at);
      const known = new KnownSummaries();
      let nowMs = 0;
      let asked: SummaryEffect | undefined;
      const answer = (server: number, isLost: boolean): void => {
        if (asked === undefined) [asked] = known.step({ type: 'look', datacenters: ['x'] }, nowMs);
        if (asked?.type !== 'ask') throw new Error('nothing is asked');
        const { log, index } = datacenter.servers[server] ?? { log: new SummaryLog(0), index: 0 };
        const page = { datacenter: 'x', clusterId: 'c', ...log.pageAfter(asked.after, index) };
        [asked] = known.step(
          isLost
            ? { type: 'failed', datacenter: 'x' }
            : { type: 'answered', datacenter: 'x', page },
          nowMs,
        );
      };
      for (const one of steps) {
        nowMs += 1;
        if (one.type === 'change') datacenter.change(one.name, one.size);
        else if (one.type === 'restart') datacenter.restart(one.server);
        else answer(one.server, one.isLost);
      }
      for (let count = 0; count < 20; count += 1) answer(0, false);
      const found = ['a', 'b', 'c', 'd', 'e'].map((name) => known.find(name, nowMs)[0]?.body);
      const wanted = ['a', 'b', 'c', 'd', 'e'].map((name) => datacenter.services.get(name)?.body);
      expect(found).toEqual(wanted);
    }),
  );
});

const page: SummaryPage = {
  datacenter: 'x',
  clusterId: 'c',
  isFirst: true,
  isLast: true,
  upTo: { index: 5, key: '', goneUpTo: 5 },
  entries: [{ index: 5, key: 'web', body: new Uint8Array(3) }],
};

function knowing(datacenter: string): KnownSummaries {
  const known = new KnownSummaries();
  known.step({ type: 'look', datacenters: [datacenter] }, 0);
  known.step({ type: 'answered', datacenter, page: { ...page, datacenter } }, 0);
  return known;
}

test('a datacenter that does not answer for 4 s leaves all answers, and comes back with its next one', () => {
  const known = knowing('x');
  expect(known.find('web', SUMMARY_TIMEOUT_MS - 1)).toMatchObject([
    { datacenter: 'x', ageMs: 3999 },
  ]);
  expect(known.find('web', SUMMARY_TIMEOUT_MS)).toEqual([]);
  expect([
    known.lost('web', SUMMARY_TIMEOUT_MS - 1),
    known.lost('web', SUMMARY_TIMEOUT_MS),
  ]).toMatchObject([[], [{ datacenter: 'x', ageMs: SUMMARY_TIMEOUT_MS }]]);
  const [asked] = known.step({ type: 'look', datacenters: ['x'] }, 9000);
  expect(asked).toEqual({ type: 'ask', datacenter: 'x', clusterId: 'c', after: page.upTo });
  const nothingNew = { ...page, isFirst: false, entries: [] };
  known.step({ type: 'answered', datacenter: 'x', page: nothingNew }, 9500);
  expect(known.find('web', 9500)).toMatchObject([{ ageMs: 0, body: new Uint8Array(3) }]);
});

test('a datacenter without a route leaves all answers at once, and counts as lost for a day', () => {
  const known = knowing('x');
  known.step({ type: 'look', datacenters: ['x'] }, 1);
  known.step({ type: 'look', datacenters: [] }, 2);
  expect(known.step({ type: 'answered', datacenter: 'x', page }, 3)).toEqual([]);
  expect([known.find('web', 3), [...known.all(3)]]).toEqual([[], []]);
  known.step({ type: 'look', datacenters: [] }, DAY_MS - 1);
  expect(known.lost('web', DAY_MS - 1)).toMatchObject([{ datacenter: 'x', ageMs: DAY_MS - 1 }]);
  expect(known.silenceMsOf('x', DAY_MS - 1)).toBe(DAY_MS - 1);
  known.step({ type: 'look', datacenters: [] }, DAY_MS);
  expect([known.lost('web', DAY_MS), known.silenceMsOf('x', DAY_MS)]).toEqual([[], undefined]);
});

test.each([
  [300, 3, 256],
  [3, 12 * 1024 * 1024, 2],
])('of %i lost summaries of %i bytes, the newest %i are kept', (count, size, keptCount) => {
  const known = new KnownSummaries();
  const entries = [{ index: 5, key: 'web', body: new Uint8Array(size) }];
  const names = Array.from({ length: count }, (_, at) => `dc${at}`);
  for (const [nowMs, datacenter] of names.entries()) {
    known.step({ type: 'look', datacenters: [datacenter] }, nowMs);
    known.step({ type: 'answered', datacenter, page: { ...page, datacenter, entries } }, nowMs);
  }
  known.step({ type: 'look', datacenters: [] }, count);
  const kept = known.lost('web', count).map(({ datacenter }) => datacenter);
  expect(kept).toEqual(names.slice(-keptCount));
});

test('a summary in the name of another datacenter is refused, and is no sign of life', () => {
  const known = new KnownSummaries();
  known.step({ type: 'look', datacenters: ['x', 'y'] }, 0);
  const answered = { type: 'answered', datacenter: 'y', page } as const;
  expect(known.step(answered, 1)).toEqual([
    { type: 'refused', datacenter: 'y', reason: 'foreign' },
  ]);
  expect(known.find('web', 1)).toEqual([]);
});

test('a summary beyond the limit is cut, and that is told', () => {
  const known = knowing('x');
  const body = new Uint8Array(20 * 1024 * 1024);
  const entries = ['big', 'bigger'].map((key) => ({ index: 6, key, body }));
  const upTo = { index: 6, key: '', goneUpTo: 6 };
  const answered = { ...page, isFirst: false, entries, upTo };
  expect(known.step({ type: 'answered', datacenter: 'x', page: answered }, 1)).toEqual([
    { type: 'refused', datacenter: 'x', reason: 'too-large' },
  ]);
  expect(known.find('big', 1)[0]?.body).toHaveLength(body.length);
  expect(known.find('bigger', 1)[0]?.body).toBeUndefined();
});

test('a datacenter that lost the end of its log is asked for everything again', () => {
  const known = knowing('x');
  const behind = { ...page, isFirst: false, entries: [], upTo: { index: 3, key: '', goneUpTo: 3 } };
  const ask = (nowMs: number): unknown => {
    const [asked] = known.step({ type: 'look', datacenters: ['x'] }, nowMs);
    known.step({ type: 'answered', datacenter: 'x', page: behind }, nowMs);
    return asked;
  };
  expect(ask(1000)).toMatchObject({ after: page.upTo });
  expect(ask(11_001)).toMatchObject({ after: page.upTo });
  expect(ask(12_000)).toMatchObject({ after: START });
});

test('services that disappeared are told, until there are very many of them', () => {
  const log = new SummaryLog(1);
  const names = Array.from({ length: 10_001 }, (_, at) => `s${at}`);
  for (const [at, key] of names.entries()) log.put({ key, index: 2 + at, body: new Uint8Array(1) });
  const before = { index: 20_000, key: '', goneUpTo: 20_000 };
  log.put({ key: 's0', index: 20_001, body: NOTHING });
  expect(log.pageAfter(before, 20_001)).toMatchObject({
    isFirst: false,
    entries: [{ key: 's0', body: NOTHING }],
  });
  for (const [at, key] of names.entries()) log.put({ key, index: 30_000 + at, body: NOTHING });
  expect(log.pageAfter(before, 50_000)).toMatchObject({ isFirst: true, entries: [] });
});
