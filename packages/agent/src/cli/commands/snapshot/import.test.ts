import { Buffer } from 'node:buffer';
import { readFile } from 'node:fs/promises';
import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import {
  type ConsulValue,
  consulArchive,
  consulSnapshot,
  packConsul,
} from '../../../../test/support/consul-snapshot.js';
import { consulRecords } from '../../../features/operations/snapshots/consul/consul-records.js';
import { takeoverOf } from '../../../features/operations/snapshots/consul/takeover.js';
import { FakeHost } from '../../testing/fake-host.js';

const done = { status: 200, text: 'true' };
const answers = {
  'PUT /v1/txn': done,
  'PUT /v1/catalog/register': done,
  'GET /v1/query': [{ ID: 'q-1', Name: 'known' }],
  'POST /v1/query': done,
  'PUT /v1/query/q-1': done,
  'PUT /v1/acl/import/policy': {},
  'PUT /v1/acl/import/token': {},
};

const web = { ID: 'id-1', Node: 'web-1', Address: '10.0.0.1', NodeMeta: { rack: 'r1' } };
const service = {
  Kind: '',
  ID: 'web',
  Service: 'web',
  Tags: ['v1'],
  Port: 80,
  Weights: { Passing: 5, Warning: 2 },
  LocallyRegisteredAsSidecar: false,
  Proxy: { DestinationServiceName: '', Upstreams: null, MutualTLSMode: '' },
  Connect: { Native: false },
};
const check = (CheckID: string, ServiceID: string): ConsulValue => ({
  Node: 'web-1',
  CheckID,
  Name: CheckID,
  Status: 'passing',
  ServiceID,
  Definition: { H2PING: 'a:443', Interval: 10_000_000_000, TTL: 0 },
});
const query = (Name: string): ConsulValue => ({
  ID: 'old',
  Name,
  Service: { Service: 'web', Tags: ['v1'], Failover: { NearestN: 2, Datacenters: null } },
  DNS: { TTL: '10s' },
});
const records: readonly (readonly [number, ConsulValue])[] = [
  [0, { ...web, Service: null, Check: null }],
  [0, { ...web, Service: service, Check: null }],
  [0, { ...web, Service: null, Check: check('serfHealth', '') }],
  [0, { ...web, Service: null, Check: check('service:web', 'web') }],
  [0, { Node: 'old-server', Address: '10.0.0.9', Service: { ID: 'consul', Service: 'consul' } }],
  [0, { Node: 'odd', Address: 'http://odd', Service: null }],
  [3, { ID: 's-1', Node: 'web-1' }],
  [2, { Key: 'a/../b', Value: new Uint8Array([0, 255]), Flags: 3304740253564472344n }],
  [2, { Key: 'held', Value: null, Flags: 0, Session: 's-1' }],
  [2, { Key: 'global/x', Value: 'x', Flags: 1 }],
  [5, { Key: 'gone' }],
  [7, query('known')],
  [7, query('unknown')],
  [99, { What: 'a later release wrote' }],
];

async function importing(
  file: Buffer,
  ...flags: string[]
): Promise<Awaited<ReturnType<FakeHost['run']>>> {
  return await importingFrom(new FakeHost(answers), file, ...flags);
}

async function importingFrom(
  host: FakeHost,
  file: Buffer,
  ...flags: string[]
): Promise<Awaited<ReturnType<FakeHost['run']>>> {
  host.files['c.snap'] = file;
  return await host.run('snapshot', 'import', ...flags, 'c.snap');
}

describe('importing a snapshot of Consul', () => {
  it('imports all data that this agent supports, and lists the rest', async () => {
    const { code, stdout, stderr, requests, sent } = await importing(consulSnapshot(records));
    expect(stdout).toBe(
      'Imported keys: 3, nodes: 1, services: 1, prepared queries: 2\n' +
        'Left out sessions: 1, locks: 1, records of type 99: 1\n',
    );
    expect(stderr).toMatch(/^Left out node "odd": Invalid node address/);
    expect(code).toBe(1);
    expect(requests).toEqual([
      'PUT /v1/txn',
      'PUT /v1/txn',
      'PUT /v1/catalog/register',
      'PUT /v1/catalog/register',
      'GET /v1/query',
      'PUT /v1/query/q-1',
      'POST /v1/query',
    ]);
    expect(String(sent[0]?.body)).toBe(
      '[{"KV":{"Verb":"set","Key":"a/../b","Value":"AP8=","Flags":3304740253564472344}},' +
        '{"KV":{"Verb":"set","Key":"held","Value":"","Flags":0}}]',
    );
    expect(JSON.parse(String(sent[3]?.body))).toMatchObject({
      Node: 'web-1',
      Datacenter: '',
      Service: { ID: 'web', Port: 80, Weights: { Passing: 5, Warning: 2 } },
      Checks: [{ CheckID: 'service:web', Definition: { H2PING: 'a:443', Interval: 1e10 } }],
    });
    expect(JSON.parse(String(sent[6]?.body))).toMatchObject({
      Name: 'unknown',
      Service: { Service: 'web', Failover: { NearestN: 2 } },
      DNS: { TTL: '10s' },
    });
  });

  it.each([
    [500, 'rpc error making call: Invalid prepared query: Bad Regexp: unsupported escape \\p'],
    [400, 'Bad Regexp: unsupported escape \\p'],
  ])('continues after a query that the agent refuses with %i', async (status, text) => {
    const host = new FakeHost({ ...answers, 'POST /v1/query': { status, text } });
    const token = [17, { AccessorID: 'a', SecretID: 's', Policies: null }] as const;
    const { code, stdout, stderr, requests } = await importingFrom(
      host,
      consulSnapshot([...records, token]),
    );
    expect(stdout).toContain('prepared queries: 1\n');
    expect(stderr).toContain(
      'Left out prepared query "unknown": Bad Regexp: unsupported escape \\p\n',
    );
    expect([code, requests.at(-1)]).toEqual([1, 'PUT /v1/acl/import/token']);
  });

  it.each([100, 129, 150, 191, 300])('writes the keys around a value of %i KiB', async (size) => {
    const keys = ['a', 'b', 'c', 'd'];
    const file = consulSnapshot(
      keys.map((Key, at) => [2, { Key, Value: 'x'.repeat(at % 2 === 0 ? size * 1024 : 1) }]),
    );
    const host = new FakeHost({
      ...answers,
      'PUT /v1/kv/a?flags=0': done,
      'PUT /v1/kv/c?flags=0': done,
    });
    const { code, sent } = await importingFrom(host, file);
    const written = sent.flatMap(({ url, body }) =>
      url.pathname === '/v1/txn'
        ? (JSON.parse(String(body)) as { KV: { Key: string } }[]).map(({ KV }) => KV.Key)
        : (/^\/v1\/kv\/(.+)/.exec(url.pathname)?.[1] ?? []),
    );
    expect({ code, written }).toEqual({ code: 0, written: keys });
  });

  it('stops at a query that could be written later, and names the reason', async () => {
    const busy = { status: 500, text: 'No cluster leader' };
    const host = new FakeHost({ ...answers, 'POST /v1/query': busy });
    const { stderr } = await importingFrom(host, consulSnapshot(records));
    expect(stderr).toMatch(/importing again goes on: Unexpected response code: 500 \(No cluster/);
  });

  it('imports a snapshot of Consul 1.16.1', async () => {
    const file = new URL('../../../../test/fixtures/consul-1.16.1.snap', import.meta.url);
    const { code, stdout, sent } = await importing(await readFile(file));
    expect([code, stdout.split('\n').slice(0, 2)]).toEqual([
      0,
      [
        'Imported keys: 5, nodes: 2, services: 3, prepared queries: 2',
        'Imported policies: 1, tokens: 1',
      ],
    ]);
    expect(String(sent[0]?.body)).toContain(
      '{"KV":{"Verb":"set","Key":"app/binary","Value":"AAH+/4A=","Flags":3304740253564472344}}',
    );
    const bodies = sent.map(({ body }) => String(body ?? 'null'));
    expect(bodies.slice(1).map((body) => JSON.parse(body))).toMatchObject([
      { Node: 'external', Address: 'db.example.com', Checks: [] },
      { Service: { ID: 'db', Port: 5432 } },
      { Node: 'web-1', TaggedAddresses: { wan: '203.0.113.1' }, NodeMeta: { rack: 'r1' } },
      {
        Service: { ID: 'web', Meta: { release: 'é7' }, Weights: { Passing: 5, Warning: 2 } },
        Checks: [{ Status: 'warning', Definition: { Header: { Accept: ['text/plain'] } } }],
      },
      { Service: { Kind: 'connect-proxy', Proxy: { Config: { protocol: 'http', limit: 7 } } } },
      null,
      { Name: 'web-near', Service: { Near: '_agent', IgnoreCheckIDs: ['slow'] } },
      { Name: 'geo-', Template: { Type: 'name_prefix_match', RemoveEmptyTags: true } },
      { Name: 'reader', Rules: 'key_prefix "" { policy = "read" }' },
      {
        SecretID: '88888888-0000-4000-8000-0000000000ff',
        Policies: [{ ID: '77777777-0000-4000-8000-000000000001' }],
        CreateTime: '2023-11-14T22:13:20.000Z',
      },
    ]);
  });

  it('with -dry-run only lists what it would import', async () => {
    const { stdout, requests } = await importing(consulSnapshot(records), '-dry-run');
    expect(stdout).toMatch(/^Would import keys: 3, nodes: 1, /);
    expect(requests).toEqual([]);
  });

  it.each([
    ['a later version', consulSnapshot([], { Version: 2 }), /is of version 2, which is not known/],
    ['one of ours', consulSnapshot([], { Program: 'konsul' }), /a snapshot of Konsul: restore it/],
    ['another size', consulSnapshot([], { Size: 1 }), /another size/],
    [
      'half a record',
      consulArchive(packConsul({ a: 'text' }).subarray(0, 7)),
      /breaks off at byte/,
    ],
    ['no header', consulArchive(Buffer.from([1, 2])), /does not begin with a header/],
    ['junk', Buffer.from('junk'), /failed to decompress snapshot/],
  ])('refuses %s, and writes nothing', async (_what, file, reason) => {
    const { code, stderr, requests } = await importing(file);
    expect([code, requests]).toEqual([1, []]);
    expect(stderr).toMatch(reason);
  });

  test.prop([fc.uint8Array({ maxLength: 60 })])(
    'ends with a clear error on any wrong bytes',
    (bytes) => {
      const state = Buffer.concat([packConsul({ LastIndex: 1 }), bytes]);
      try {
        takeoverOf(consulRecords(state), 0);
      } catch (error) {
        expect(error).toBeInstanceOf(RangeError);
      }
    },
  );
});

it('snapshot inspect can read a snapshot of Consul', async () => {
  const host = new FakeHost();
  host.files['c.snap'] = consulSnapshot(records);
  const { stdout } = await host.run('snapshot', 'inspect', 'c.snap');
  expect(stdout).toMatch(/^Program {2}Consul\nID {7}2-42-1700000000000\nIndex {4}42\n/);
  expect(stdout).toMatch(/\nRegister +6 +/);
  expect(stdout).toMatch(/\ntype 99 +1 +/);
});
