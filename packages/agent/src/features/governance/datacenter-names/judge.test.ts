import { expect, test } from 'vitest';
import { type Evidence, judge } from './judge.js';
import { type NameRecord, statusesOf } from './record.js';
import type { Outcome } from './report.js';

const cluster = (id: string, firstSeenMs: number) => ({
  id,
  firstSeenMs,
  servers: [],
  returnedMs: 0,
});
const CLAIMED: NameRecord = {
  datacenter: 'dc2',
  clusters: [cluster('old', 1), cluster('new', 2)],
  freedMs: 0,
};
const LEADS = { clusterId: '', federationId: '', hasLeader: true, receivedMs: 0 };

function statusOfNew(old: Outcome, claimant: Outcome, more: Partial<Evidence>, record = CLAIMED) {
  const outcomes = new Map(Object.entries({ old, new: claimant }));
  const evidence = {
    nowMs: 0,
    wallMs: 100,
    missedForMs: 0,
    isRepeated: false,
    hasLeader: true,
    unheardForMs: 60_000,
  };
  const judged = judge(record, { ...evidence, outcomes, admittedMsOf: () => undefined, ...more });
  return statusesOf(judged.record).get('new');
}

test.each<[Outcome, Outcome, number, string]>([
  ['silent', LEADS, 3000, 'admitted'],
  ['listed', LEADS, 10_000, 'admitted'],
  ['running', LEADS, 3000, 'duplicate'],
  ['gone', 'running', 10_000, 'admitted'],
  ['gone', 'listed', 10_000, 'admitted'],
])('beside a holder that is %s, a new cluster (%o) waits for %i ms', (old, claimant, ms, end) => {
  const after = (missedForMs: number) => statusOfNew(old, claimant, { missedForMs });
  expect([after(ms - 1), after(ms)]).toEqual(['checking', end]);
});

test('a cluster whose addresses others have taken is replaced at once, but not by a silent one', () => {
  expect(statusOfNew('gone', LEADS, {})).toBe('admitted');
  expect(statusOfNew('gone', 'silent', { missedForMs: 60_000 })).toBe('checking');
});

test('a new cluster that gives no report is asked twice', () => {
  const after = (isRepeated: boolean) => statusOfNew(LEADS, 'silent', { isRepeated });
  expect([after(false), after(true)]).toEqual(['checking', 'duplicate']);
});

test('a cluster that a later one has succeeded at its address is no duplicate', () => {
  const holder = { ...cluster('old', 3), check: { isDuplicate: false, atMs: 4 } };
  const record = { ...CLAIMED, clusters: [cluster('first', 1), cluster('new', 2), holder] };
  expect(statusOfNew(LEADS, 'gone', { isRepeated: true }, record)).toBe('replaced');
});
