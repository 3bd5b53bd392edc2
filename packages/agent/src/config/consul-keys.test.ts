import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readFragment } from './fragment.js';
import { agentKeys } from './schema/agent-keys.js';
import type { KeyList } from './schema/key-list.js';

/** A block without keys of its own, such as an ignored one, takes any key. */
function isKnown([name = '', ...rest]: readonly string[], keys: KeyList): boolean {
  const key = keys.find(name);
  if (key === undefined) return false;
  return rest.length === 0 || key.kind?.keys === undefined || isKnown(rest, key.kind.keys);
}

test('every key of Consul is known', () => {
  const list = readFileSync(
    new URL('../../test/fixtures/consul-keys.txt', import.meta.url),
    'utf8',
  );
  const paths = [...list.matchAll(/^\[(.*)\]\n([^[]+)/gm)].flatMap(([, block = '', names = '']) =>
    names
      .trim()
      .split(/\s+/)
      .map((name) => (block === '' ? [name] : [...block.split('.'), name])),
  );
  expect(paths.length).toBeGreaterThan(400);
  expect(paths.filter((path) => !isKnown(path, agentKeys))).toEqual([]);
});

test('a key without effect gives a warning', () => {
  expect(readFragment('a.hcl', { performance: { enable_xds_load_balancing: true } })).toMatchObject(
    {
      problems: [],
      warnings: [expect.stringContaining('performance.enable_xds_load_balancing has no effect')],
    },
  );
});

test.each([
  [{ raft_trailing_logs: 5e9 }, { raftTrailingLogCount: 1e9 }, 'acts as 1000000000'],
  [{ raft_snapshot_threshold: 0 }, { raftSnapshotThreshold: 16_384 }, 'acts as 16384'],
  [
    { limits: { http_max_conns_per_client: -1 } },
    { limits: { httpMaxConnectionsPerClient: 0 } },
    'acts as 0',
  ],
  [
    { limits: { rpc_max_conns_per_client: '-1' } },
    { limits: { rpcMaxConnectionsPerClient: 0 } },
    'acts as 0',
  ],
  [{ http_config: { max_header_bytes: -1 } }, expect.anything(), 'acts as 1048576'],
  [{ retry_interval: '500ms' }, { retryIntervalMs: 1000 }, 'retry_interval acts as 1s'],
  [{ reconnect_timeout: '87600h' }, { reconnectTimeoutMs: 31_536_000_000 }, 'acts as 8760h'],
])('%j is taken with a warning, since Consul takes it', (document, fragment, warning) => {
  expect(readFragment('a.hcl', document)).toEqual({
    fragment,
    problems: [],
    warnings: [expect.stringContaining(warning)],
  });
});

test.each([-1, 1.5, 'many'])('%j is no number of trailing entries', (value) => {
  expect(readFragment('a.hcl', { raft_trailing_logs: value }).problems).toHaveLength(1);
});
