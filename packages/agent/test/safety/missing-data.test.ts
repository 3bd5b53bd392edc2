import { expect, test } from 'vitest';
import { kvGet, kvList } from '../../src/features/data/kv/endpoints.js';
import { globalDataRule } from '../../src/features/global/federation/server/global-data-rule.js';
import type { MissingData } from '../../src/features/global/federation/server/missing-data.js';
import { callOf, Datacenter, kvSet, rights } from './datacenter.js';

const READS = {
  held: { endpoint: kvGet, request: { key: 'global/held' } },
  lacked: { endpoint: kvGet, request: { key: 'global/lacked' } },
  list: { endpoint: kvList, request: { prefix: 'global/' } },
  local: { endpoint: kvGet, request: { key: 'lacked' } },
};

/** The reads that a datacenter with the key `global/held` refuses. */
function refusedBy(missing: MissingData | undefined, isPermitted = true): readonly string[] {
  const holder = new Datacenter();
  holder.run(kvSet('global/held'));
  const dataLossGuard = { missingData: () => missing };
  const rule = globalDataRule({ holder, dataLossGuard, requests: {} } as never);
  const may = rights(() => isPermitted);
  return Object.entries(READS).flatMap(([name, { endpoint, request }]) => {
    try {
      rule.restrict?.(callOf(endpoint, request), may);
      return [];
    } catch (error) {
      expect(error).toMatchObject({ reason: 'GLOBAL_DATA_MISSING' });
      return [name];
    }
  });
}

test('only answers that could deny a global item are refused', () => {
  expect(refusedBy({ because: 'it is empty', showsLists: false })).toEqual(['lacked', 'list']);
  expect(refusedBy({ because: 'it is old', showsLists: true })).toEqual(['lacked']);
  expect(refusedBy(undefined)).toEqual([]);
});

test('a caller without the permission cannot tell a held item from a lacked one', () => {
  expect(refusedBy({ because: 'it is old', showsLists: true }, false)).toEqual([]);
});
