import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  CLUSTER_COUNT_MAX,
  type Cluster,
  emptyRecord,
  holderOf,
  mergeRecords,
  type NameRecord,
  statusesOf,
  withClusters,
  withDuplicates,
} from './record.js';
import { withDecisions } from './told-records.js';

const cluster = (id: string, firstSeenMs: number, check?: Cluster['check']): Cluster => ({
  id,
  firstSeenMs,
  servers: [],
  check,
  returnedMs: 0,
});
const recordOf = (...clusters: Cluster[]): NameRecord => withClusters(emptyRecord('dc2'), clusters);
const claimed = (isDuplicate: boolean, atMs: number): NameRecord =>
  recordOf(cluster('a', 1), cluster('b', 2, { isDuplicate, atMs }));
const statuses = (record: NameRecord | undefined) =>
  record && Object.fromEntries(statusesOf(record));
const DUPLICATE = { a: 'admitted', b: 'duplicate' };
const RECOVERED = { a: 'replaced', b: 'admitted' };

test('the earlier of two checks counts', () => {
  expect(statuses(mergeRecords(claimed(false, 9), claimed(true, 3)))).toEqual(DUPLICATE);
  expect(statuses(mergeRecords(claimed(true, 9), claimed(false, 3)))).toEqual(RECOVERED);
});

test('a return outlasts the record of a server that has missed it', () => {
  const stale = claimed(false, 3);
  const returned = withDuplicates(stale, stale.clusters.slice(1));
  expect(statuses(mergeRecords(stale, returned))).toEqual(DUPLICATE);
});

test('a new server that meets the copy first does not turn the others against the original', () => {
  const fresh = recordOf(cluster('b', 90), cluster('a', 91, { isDuplicate: true, atMs: 92 }));
  expect(statuses(mergeRecords(recordOf(cluster('a', 1)), fresh))).toEqual({
    a: 'admitted',
    b: 'checking',
  });
});

test('a choice from a datacenter with a slow clock overrides a later admission', () => {
  const theirs = { ...claimed(true, 3), choice: { clusterId: 'a', atMs: 4, rejected: ['b'] } };
  const mine = recordOf(
    cluster('a', 100),
    cluster('c', 101, { isDuplicate: false, atMs: 102 }),
    cluster('b', 103, { isDuplicate: false, atMs: 104 }),
  );
  const taken = withDecisions(mine, theirs, { holderId: 'b', isAdmitted: true });
  expect(statuses(taken)).toEqual({ a: 'admitted', b: 'rejected', c: 'duplicate' });
});

test('a removal frees the name, also against old records', () => {
  const freed = withClusters({ ...emptyRecord('dc2'), freedMs: 5 }, [cluster('b', 6)]);
  expect(statuses(mergeRecords(freed, claimed(true, 3)))).toEqual({ b: 'admitted' });
});

test('many drills do not push the holder out of the record', () => {
  const check = { isDuplicate: true, atMs: 50 };
  const copies = Array.from({ length: 20 }, (_, at) => cluster(`copy${at}`, 10 + at, check));
  const record = withClusters(claimed(false, 3), copies);
  expect(record.clusters).toHaveLength(CLUSTER_COUNT_MAX);
  expect(statuses(record)).toMatchObject({ ...RECOVERED, copy19: 'duplicate' });
});

test('records merge alike in any order, and admit one cluster at most', async () => {
  const time = fc.integer({ min: 1, max: 30 });
  const id = fc.constantFrom('a', 'b', 'c');
  const maybe = <Value>(value: fc.Arbitrary<Value>) => fc.option(value, { nil: undefined });
  const facts = fc.record({
    id,
    firstSeenMs: time,
    servers: fc.constant([]),
    check: maybe(fc.record({ isDuplicate: fc.boolean(), atMs: time })),
    returnedMs: fc.nat(2),
    admittedMs: maybe(time),
    besideMs: maybe(time),
    isMet: fc.boolean(),
  });
  const choice = maybe(fc.record({ clusterId: id, atMs: time, rejected: fc.uniqueArray(id) }));
  const record = fc
    .record({ clusters: fc.array(facts, { minLength: 1, maxLength: 4 }), choice })
    .map((parts) => mergeRecords(emptyRecord('dc2'), { ...emptyRecord('dc2'), ...parts }));
  await fc.assert(
    fc.property(record, record, record, (x, y, z) => {
      const all = mergeRecords(mergeRecords(x, y), z);
      expect(mergeRecords(mergeRecords(z, y), x)).toEqual(all);
      expect(mergeRecords(all, y)).toEqual(all);
      const admitted = [...statusesOf(all)].filter(([, status]) => status === 'admitted');
      expect(admitted.map(([one]) => one)).toEqual([holderOf(all)?.id ?? []].flat());
    }),
    { numRuns: 50 },
  );
});
