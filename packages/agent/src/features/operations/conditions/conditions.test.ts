import { expect, test } from 'vitest';
import { conditionKinds } from '../../../telemetry/condition-kinds.js';
import { announcedConditions, encodeFailingTag, hasRoomFor } from './reporting-rules.js';
import { forOutsiders, selectConditions } from './select-conditions.js';
import { ReportStore } from './server/report-store.js';

const conditionOf = (name: string, more = {}) => ({
  ...{ node: 'n1', name, subject: '', service: '', evidence: '', sinceWallMs: 0 },
  ...more,
});
const memberWith = (failing: string) =>
  ({ name: 'n', endpoint: { host: '::1', port: 1 }, status: 'alive', tags: { failing } }) as const;

test('the tag is short, and always has room for outdated health', () => {
  const all = Object.keys(conditionKinds).map((name) => conditionOf(name));
  const tag = encodeFailingTag('refused', all.reverse());
  expect(tag.length).toBeLessThanOrEqual(100);
  expect(announcedConditions(memberWith(tag))[0]?.name).toBe('health-out-of-date');
});

test('few members announce, and lesser conditions do not crowd out outdated health', () => {
  const [lesser, outdated] = ['denied,restart-needed', 'denied,health-out-of-date'];
  const pool = (count: number, tag: string) => Array(count).fill(memberWith(tag));
  expect(hasRoomFor(lesser, pool(31, lesser))).toBe(true);
  expect(hasRoomFor(lesser, pool(32, lesser))).toBe(false);
  expect(hasRoomFor(outdated, pool(32, lesser))).toBe(true);
  expect(hasRoomFor(outdated, pool(32, outdated))).toBe(false);
});

test('the reports of a fleet are bounded in bytes, and expire', () => {
  const store = new ReportStore();
  const conditions = Array(1000).fill(conditionOf('x', { evidence: 'e'.repeat(500) }));
  for (let at = 0; at < 10_000; at += 1) store.put({ node: `n${at}`, conditions }, 100);
  expect([store.of('n0').length, store.of('n9999').length, store.isCut(99)]).toEqual([
    201,
    0,
    true,
  ]);
  store.expire(100);
  store.put({ node: 'n9999', conditions: conditions.slice(0, 2) }, 200);
  expect([store.of('n0').length, store.of('n9999').length, store.isCut(100)]).toEqual([
    0,
    2,
    false,
  ]);
});

test('a name selects its own conditions, and one that may not be read looks unknown', () => {
  const all = [
    conditionOf('health-out-of-date'),
    conditionOf('backup-failing'),
    conditionOf('proxy-incomplete', { service: 'web' }),
    conditionOf('proxy-incomplete', { service: 'secret' }),
    conditionOf('backup-failing', { node: 'secret' }),
  ];
  const select = (name: string, ...hosts: string[]) => {
    const scope = { name, isDatacenter: name === 'dc1', hosts: new Set(hosts) };
    const found = selectConditions(all, { ...scope, may: (asked) => asked.name !== 'secret' });
    return [found.conditions.map((one) => all.indexOf(one)), found.unchecked.length];
  };
  expect(select('dc1')).toEqual([[0, 1, 2], 1]);
  expect(select('n1')).toEqual([[0, 1, 2], 1]);
  expect(select('web', 'n1')).toEqual([[0, 2], 0]);
  expect(select('secret')).toEqual(select('nothing'));
});

test.each(['health-out-of-date', 'service-authority-failing', 'service-certificate-failing'])(
  'the error in %s does not tell other datacenters the name of the primary',
  (name) => {
    const condition = conditionOf(name, {
      evidence: 'it has yet to join "hidden"',
      sinceWallMs: 1,
    });
    expect(JSON.stringify(forOutsiders(condition))).not.toContain('hidden');
  },
);
