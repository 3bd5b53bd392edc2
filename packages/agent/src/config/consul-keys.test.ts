import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readFragment } from './fragment.js';
import { loadConfig } from './load-config.js';
import { agentKeys } from './schema/agent-keys.js';
import type { KeyList } from './schema/key-list.js';
import { FakeConfigHost } from './testing/fake-config-host.js';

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

test.each([
  [{ acl_enable_key_list_policy: true }, { acl: { enableKeyListPolicy: true } }],
  [{ acl_ttl: '5s' }, { acl: { tokenTtlMs: 5000 } }],
  [{ acl_ttl: '5s', acl: { token_ttl: '7s' } }, { acl: { tokenTtlMs: 7000 } }],
  [{ tls_cipher_suites: 'A' }, { tls: { defaults: { cipherSuites: 'A' } } }],
  [{ http_config: { use_cache: false } }, { http: { useCache: false } }],
])('%j has an effect', (document, fragment) => {
  expect(readFragment('a.hcl', document)).toEqual({ fragment, problems: [], warnings: [] });
});

test.each([
  { acl_enable_key_list_policy: 'yes' },
  { acl_ttl: 30 },
  { acl: { msp_disable_bootstrap: 1 } },
  { enable_agent_tls_for_checks: 'on' },
  { http_config: { use_cache: 'no' } },
  { http_config: { read_timeout: 30 } },
  { http_config: { read_header_timeout: 'soon' } },
  { http_config: { idle_timeout: '-1s' } },
  { tagged_addresses: { wan: { address: '10.0.0.1' } } },
  { tls_cipher_suites: ['A'] },
  { tls: { https: { tls_cipher_suites: ['A'] } } },
])('%j still loads, since earlier releases ignored its value', (document) => {
  expect(readFragment('a.hcl', document)).toMatchObject({
    problems: [],
    warnings: [expect.stringContaining('is ignored, because it must be')],
  });
});

test.each([
  'enable_acl_replication',
  'enable_central_service_config',
  'disable_kv_key_validation',
  'disable_http_unprintable_char_filter',
])('%s gives a warning when it is false, since Konsul acts as if it were true', (key) => {
  const counts = [true, 'true', false].map(
    (value) => readFragment('a.hcl', { [key]: value }).warnings.length,
  );
  expect(counts).toEqual([0, 0, 1]);
});

test('tagged_addresses adds to the advertised addresses, and replaces none', async () => {
  const hcl = ['tagged_addresses { public = "203.0.113.7" wan = "203.0.113.8" }'];
  const config = await loadConfig({ hcl, isDev: true }, { host: new FakeConfigHost({}) });
  expect(config.taggedAddresses).toMatchObject({ public: '203.0.113.7', wan: '127.0.0.1' });
  expect(config.warnings).toEqual([expect.stringContaining('tagged_addresses.wan: has no effect')]);
});

const SUITE = 'TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256';

test.each([
  [`https { tls_cipher_suites = "${SUITE}" tls_ecdh_curves = "P-256, X25519" }`, []],
  [`https { tls_cipher_suites = "${SUITE},RC4" }`, ['leaves out RC4']],
  ['https { tls_cipher_suites = "RC4" }', ['all those of Node.js stay allowed']],
  ['defaults { tls_ecdh_curves = "P-384" }', ['applies only to HTTPS and xDS']],
  [`internal_rpc { tls_cipher_suites = "${SUITE}" }`, ['the server port accepts all']],
])('tls { %s } says what stays allowed', async (block, texts) => {
  const sources = { hcl: [`tls { ${block} }`], isDev: true };
  const { warnings } = await loadConfig(sources, { host: new FakeConfigHost({}) });
  expect(warnings).toEqual(texts.map((text) => expect.stringContaining(text)));
});
