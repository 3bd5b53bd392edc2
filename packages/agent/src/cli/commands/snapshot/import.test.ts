import { Buffer } from 'node:buffer';
import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { fc, test } from '@fast-check/vitest';
import { describe, expect, it } from 'vitest';
import { inFederation, type Scenario } from '../../../../test/federation/simulated-calls.js';
import { withElections } from '../../../../test/promotion/elected-federation.js';
import { hostAt } from '../../../../test/support/agent-commands.js';
import {
  type ConsulValue,
  consulArchive,
  consulSnapshot,
  packConsul,
} from '../../../../test/support/consul-snapshot.js';
import { configTable } from '../../../features/mesh/config-entries/table.js';
import { consulRecords } from '../../../features/operations/snapshots/consul/consul-records.js';
import { convertSnapshot } from '../../../features/operations/snapshots/consul/convert-snapshot.js';
import { importBatchCodec } from '../../../features/operations/snapshots/import/batch.js';
import { FakeHost } from '../../testing/fake-host.js';

type Json = Record<string, unknown>;
type Result = ReturnType<FakeHost['run']>;

const fixture = (version: string): Buffer =>
  readFileSync(new URL(`../../../../test/fixtures/consul-${version}.snap`, import.meta.url));
const uuidOf = (digit: string): string =>
  '00000000-0000-4000-8000-000000000000'.replaceAll('0', digit);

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
  ID: uuidOf(Name === 'known' ? '1' : '2'),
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

/** A config entry as Consul stores it. */
function entry(Kind: string, fields: Record<string, ConsulValue>): readonly [number, ConsulValue] {
  const request = { Op: '', Entry: { Kind, ...fields } };
  return [22, Buffer.concat([packConsul(Kind), packConsul(request)])];
}

function runImport(host: FakeHost, file: Buffer, flags: readonly string[]): Result {
  host.files['c.snap'] = file;
  return host.run('snapshot', 'import', ...flags, 'c.snap');
}

function offline(file: Buffer, ...flags: string[]): Result {
  return runImport(new FakeHost(), file, flags);
}

function hostOf({ federation }: Scenario, agent: string = 'dc1'): FakeHost {
  return hostAt(federation.agent(agent), federation.world.clock.wallMs());
}

function importing(scenario: Scenario, file: Buffer, ...flags: string[]): Result {
  return runImport(hostOf(scenario), file, flags);
}

const WITH_MESH = { config: () => 'connect { enabled = true }' };
const ALONE = { ...WITH_MESH, datacenters: ['dc1'] };
const SESSION = '342c4870-6a93-3bfc-182d-1d03b6bb6020';

describe('importing a snapshot of Consul 1.7.3', () => {
  it.each([
    ['a lone datacenter', ALONE],
    ['the primary of a federation', WITH_MESH],
  ])('into %s keeps ids, indexes, locks, health and denials', (_, options) =>
    inFederation(options, async (scenario) => {
      const { dc1, federation } = scenario;
      const { code, stdout, stderr } = await importing(scenario, fixture('1.7.3'));
      expect([code, stderr]).toEqual([0, '']);
      expect(stdout.split('\n')).toEqual([
        expect.stringMatching(/^Left out token "3c7a6d1e-.*": it is a legacy token/),
        'Imported keys: 3, nodes: 4, services: 5, prepared queries: 2',
        'Imported policies: 1, roles: 1, tokens: 2',
        'Imported checks: 9, sessions: 1, locks: 1, intentions: 2, config entries: 5, root certificates: 1, settings of autopilot: 1',
        'Nodes whose agents do not join within 15m0s are removed, with their sessions.',
        '',
      ]);
      expect(await dc1.ok('GET kv/app/leader')).toMatchObject([
        { Session: SESSION, LockIndex: 1, CreateIndex: 34, ModifyIndex: 34 },
      ]);
      expect((await dc1.ask('GET kv/app/flags')).text).toContain('18446744073709551615');
      expect((await dc1.ask('GET kv/app/?recurse')).headers['x-consul-index']).toBe('37');
      expect(await dc1.ok('GET kv/global/motd')).toMatchObject([{ ModifyIndex: 38 }]);
      expect(await dc1.ok(`GET session/info/${SESSION}`)).toMatchObject([
        { Node: 'app', Behavior: 'delete', TTL: '1h', LockDelay: 7e9, CreateIndex: 33 },
      ]);
      expect(await dc1.ok('GET health/node/dead')).toMatchObject([{ Status: 'critical' }]);
      expect(await dc1.ok('GET health/service/web?passing')).toMatchObject([
        { Node: { ID: 'caa67f5f-ac6a-4df7-375c-4938cdff6a1c' }, Service: { CreateIndex: 19 } },
      ]);
      expect(await dc1.ok('GET query/4149cbdf-8190-95b5-4cca-af71098e8a8d')).toMatchObject([
        { Name: 'nearest-web', Token: '00000000-0000-4000-8000-00000000a11c', ModifyIndex: 40 },
      ]);
      const denial = 'GET connect/intentions/6b6f92fa-8de2-b5d8-7d27-87df4b17fc75';
      expect(await dc1.ok(denial)).toMatchObject({ Action: 'deny', Meta: { why: 'audit' } });
      const resolver = { ConnectTimeout: '15s', Subsets: { all: {} }, ModifyIndex: 46 };
      expect(await dc1.ok('GET config/service-resolver/web')).toMatchObject(resolver);
      expect(await dc1.ok('GET config/service-splitter/web')).toMatchObject({
        Splits: [{ Weight: 33.3 }, { Weight: 66.7 }],
      });
      expect(await dc1.ok('GET config/proxy-defaults/global')).toMatchObject({
        Config: { local_connect_timeout_ms: 1000, x: { y: false } },
      });
      expect(await dc1.ok('GET operator/autopilot/configuration')).toMatchObject({
        MaxTrailingLogs: 300,
      });
      expect(await dc1.ok('GET connect/ca/roots')).toMatchObject({
        TrustDomain: 'a39f733a-51d3-7fcb-9296-6e401df5600e.consul',
        Roots: [{ ID: expect.stringMatching(/^9e:8a:02:f5/), Active: true }],
      });

      const watch = dc1.ask('GET kv/app/?recurse&index=54');
      await dc1.ok('PUT kv/app/next', '1');
      expect((await watch).text).toContain('app/next');
      expect((await dc1.key('app/next'))?.index).toBeGreaterThan(1_000_054);
      if (!federation.datacenters.includes('dc2')) return;
      await federation.sleep(5000);
      expect(await scenario.dc2.intentions('db')).toEqual({ web: 'deny', '*': 'allow' });
      expect((await scenario.dc2.key('global/motd'))?.value).toBe('hello');
      await scenario.dc2.as('00000000-0000-4000-8000-00000000c0de').ok('GET acl/tokens');
    }),
  );

  it('signs with the key of the imported root, and replaces another authority only on request', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      const own = await dc1.ok<Json>('GET connect/ca/roots');
      const { stderr } = await importing(scenario, fixture('1.7.3'));
      expect(stderr).toMatch(/^Left out root certificate .*-replace-authority replaces it/);
      expect(await dc1.ok('GET connect/ca/roots')).toEqual(own);
      await importing(scenario, fixture('1.7.3'), '-again', '-replace-authority');
      const { Roots } = await dc1.ok<{ Roots: Json[] }>('GET connect/ca/roots');
      const root = new X509Certificate(String(Roots.find(({ Active }) => Active)?.['RootCert']));
      const { CertPEM } = await dc1.ok<Json>('GET agent/connect/ca/leaf/web');
      const leaf = new X509Certificate(String(CertPEM));
      expect([leaf.checkIssued(root), leaf.verify(root.publicKey)]).toEqual([true, true]);
      expect(leaf.subjectAltName).toContain('//a39f733a-51d3-7fcb-9296-6e401df5600e.consul/');
    }));

  it('into a secondary sends global data to the primary, and keeps the rest', () =>
    inFederation({}, async (scenario) => {
      const { dc1, dc2, federation } = scenario;
      const result = await runImport(hostOf(scenario, 'dc2'), fixture('1.7.3'), []);
      expect([result.code, result.stderr]).toEqual([0, '']);
      expect(result.stdout).toContain('the federation uses the CA of dc1');
      await federation.sleep(5000);
      expect(await dc1.key('app/leader')).toBeUndefined();
      expect(await dc2.key('app/leader')).toEqual({ value: 'app', index: 34 });
      expect(await dc1.intentions('db')).toEqual({ web: 'deny', '*': 'allow' });
      expect((await dc2.key('global/motd'))?.value).toBe('hello');
    }));
});

describe('imported nodes', () => {
  const CLIENT = 'dc1-client1';
  const withLock = (ID: string, Node: string): (readonly [number, ConsulValue])[] => [
    [0, { ID, Node, Address: '10.1.1.1', Check: { CheckID: 'serfHealth', Status: 'passing' } }],
    [0, { ID, Node, Address: '10.1.1.1', Service: { ID: 'web', Service: 'web' } }],
    [3, { ID: SESSION, Node, TTL: '10s', NodeChecks: ['serfHealth'], Behavior: 'delete' }],
    [2, { Key: 'leader', Session: SESSION, LockIndex: 7, CreateIndex: 5, ModifyIndex: 9 }],
  ];

  it('stay with their sessions for the stated time, and no longer', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1, federation } = scenario;
      await importing(scenario, consulSnapshot(withLock('', 'old')), '-keep-nodes=3m');
      await federation.sleep(170_000);
      expect(await dc1.ok('GET kv/leader')).toMatchObject([{ Session: SESSION }]);
      const explained = await hostOf(scenario).run('explain', 'old');
      expect(explained.stdout).toContain('its agent has not joined');
      await federation.sleep(80_000);
      expect(await dc1.key('leader')).toBeUndefined();
      expect(await dc1.ok('GET health/node/old')).toEqual([]);
    }));

  it("count their sessions' TTL from the moment when the agent joins", () => {
    const ID = uuidOf('c');
    const config = ({ name }: { name: string }) => (name === CLIENT ? `node_id = "${ID}"` : '');
    return inFederation({ ...ALONE, clientCount: 1, config }, async (scenario) => {
      const { federation } = scenario;
      const server = federation.agent('dc1-server1');
      const status = async () => (await server.request('GET', '/v1/kv/leader')).status;
      await federation.agent(CLIENT).running?.leave();
      await server.request('PUT', `/v1/agent/force-leave/${CLIENT}?prune`);
      await federation.sleep(10_000);
      await runImport(hostOf(scenario, server.name), consulSnapshot(withLock(ID, CLIENT)), []);
      await federation.sleep(70_000);
      expect(await status()).toBe(200);
      federation.world.restart(CLIENT);
      await federation.sleep(15_000);
      expect(await status()).toBe(200);
      await federation.sleep(20_000);
      expect(await status()).toBe(404);
    });
  });

  it('do not disturb a server that has their name, and leave their locks behind', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      const token = [17, { AccessorID: uuidOf('a'), SecretID: 'kept' }] as const;
      const file = consulSnapshot([...withLock(uuidOf('d'), 'dc1-server1'), token]);
      const before = await dc1.ok('GET catalog/nodes');
      const dry = await importing(scenario, file, '-dry-run');
      expect(await dc1.ok('GET catalog/service/web')).toEqual([]);
      const { stdout, stderr } = await importing(scenario, file);
      expect(stderr).toBe(
        `Left out session "${SESSION}": its node has another id here\n` +
          'Left out key "leader": it ends with its session, which is not here\n',
      );
      expect(dry.stderr).toBe(stderr);
      expect(stdout).toContain(dry.stdout.replaceAll('Would import', 'Imported'));
      expect(await dc1.ok('GET catalog/nodes')).toEqual(before);
      await dc1.as('kept').ok('GET acl/token/self');
    }));
});

describe('importing a snapshot of Consul', () => {
  it('imports all data that this agent supports, and names the rest', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      await dc1.ok('POST query', { Name: 'known', Service: { Service: 'other' } });
      const file = consulSnapshot([
        ...records,
        [7, { Name: 'odd', Service: { Service: 'web', Peer: 'eu' } }],
        [2, { Key: new Uint8Array([0x61, 0xff]), Value: 'no text' }],
        [0, { ...web, PeerName: 'eu', Service: service }],
      ]);
      const { code, stdout, stderr } = await importing(scenario, file);
      expect(stdout).toMatch(/^Left out node "web-1": it belongs to peer "eu"\n/);
      expect(stdout).toContain('Left out 1 record of "type 99": this release does not know them');
      expect(stdout).toMatch(/Changed prepared query "known": it replaces query /);
      expect(stdout).toContain('Imported keys: 4, nodes: 2, services: 1, prepared queries: 2\n');
      expect(stderr).toMatch(/^Left out node "odd": Invalid node address/);
      expect(stderr).toMatch(/\nLeft out prepared query "odd": .*Peer is not supported/);
      expect(code).toBe(1);
      expect((await dc1.key('a%FF'))?.value).toBe('no text');
      expect(await dc1.ok('GET health/service/web')).toMatchObject([
        {
          Service: { Port: 80, Weights: { Passing: 5, Warning: 2 } },
          Checks: [
            {},
            { CheckID: 'service:web', Definition: { H2PING: 'a:443', Interval: '10s' } },
          ],
        },
      ]);
    }));

  it('continues after an interruption, and undoes no write that came in between', () =>
    inFederation(ALONE, async (scenario) => {
      const sizes = [1, 129, 1, 300, 1, 600, ...Array.from({ length: 300 }, () => 0)];
      const file = consulSnapshot(
        sizes.map((size, at) => [
          2,
          { Key: `k${at}`, Value: 'x'.repeat(size * 1024), ModifyIndex: 1 },
        ]),
      );
      const host = hostOf(scenario);
      const { http } = host;
      let writeCount = 0;
      host.http = async (request) => {
        if (request.method === 'PUT') writeCount += 1;
        if (writeCount < 3) return await http(request);
        return { status: 500, headers: {}, body: Buffer.from('No cluster leader') };
      };
      const { stderr } = await runImport(host, file, []);
      expect(stderr).toMatch(/run the command again to continue: .*No cluster leader/);
      await scenario.dc1.ok('PUT kv/k0', 'newer');
      const { code, stdout } = await importing(scenario, file);
      expect([code, stdout.split('\n')[0]]).toEqual([0, expect.stringMatching(/is continued/)]);
      expect(await scenario.dc1.ok('GET kv/?keys')).toHaveLength(sizes.length);
      expect((await scenario.dc1.key('k0'))?.value).toBe('newer');
      expect(await scenario.dc1.key('k5')).toEqual({ value: 'x'.repeat(600 * 1024), index: 1 });
    }));

  it('wakes a reader of a cluster that had keys before', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      await dc1.ok('PUT kv/app/own', '1');
      const watch = dc1.ask(`GET kv/app/?recurse&index=${(await dc1.key('app/own'))?.index}`);
      await importing(scenario, consulSnapshot([[2, { Key: 'app/old', ModifyIndex: 1 }]]));
      const startMs = scenario.federation.world.clock.nowMs();
      expect((await watch).text).toContain('app/old');
      expect(scenario.federation.world.clock.nowMs() - startMs).toBeLessThan(1000);
    }));

  it('asks before it drops a denial, and keeps the denials of the cluster', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      const zeros = { Permissions: null, LegacyCreateTime: null, Peer: '', Unused: '' };
      const source = (Name: string, Action: string): ConsulValue => ({ Name, Action, ...zeros });
      const Sources = [
        { Name: 'a', Action: 'deny' },
        { Name: 'own', Action: 'allow' },
      ];
      await dc1.ok('PUT config', { Kind: 'service-intentions', Name: 'db', Sources });
      const file = consulSnapshot([
        entry('service-intentions', {
          Name: 'db',
          Sources: [source('a', 'allow'), source('b', 'deny')],
        }),
        entry('service-intentions', { Name: 'api', Sources: [source('a', 'deny')], Novel: 'x' }),
      ]);
      const asked = await importing(scenario, file);
      expect(asked.stdout).toMatch(
        /drops denials.*\n {2}service-intentions "api"\nNothing was changed/,
      );
      expect(await dc1.intentions('db')).toEqual({ a: 'deny', own: 'allow' });
      await importing(scenario, file, '-yes');
      expect(await dc1.intentions('db')).toEqual({ a: 'deny', b: 'deny', own: 'allow' });
    }));

  it('imports a snapshot of Consul 1.16.1', () =>
    inFederation(ALONE, async (scenario) => {
      const { dc1 } = scenario;
      const { code, stdout } = await importing(scenario, fixture('1.16.1'));
      expect(code).toBe(0);
      expect(stdout).toContain(
        'Imported keys: 5, nodes: 3, services: 3, prepared queries: 2\nImported policies: 1, tokens: 1\n',
      );
      const { text } = await dc1.ask('GET kv/app/binary');
      for (const part of ['3304740253564472344', 'AAH+/4A=']) expect(text).toContain(part);
      expect(await dc1.ok('GET health/service/web')).toMatchObject([
        {
          Node: { TaggedAddresses: { wan: '203.0.113.1' }, Meta: { rack: 'r1' } },
          Service: { Meta: { release: 'é7' }, Weights: { Passing: 5, Warning: 2 } },
          Checks: [{}, { Status: 'warning', Definition: { Header: { Accept: ['text/plain'] } } }],
        },
      ]);
      expect(await dc1.ok('GET catalog/node/external')).toMatchObject({ Node: { CreateIndex: 6 } });
      expect(await dc1.ok('GET catalog/service/web-sidecar-proxy')).toMatchObject([
        { ServiceProxy: { Config: { protocol: 'http', limit: 7 } } },
      ]);
      expect(await dc1.ok('GET query')).toMatchObject([
        { Name: 'web-near', Service: { Near: '_agent', IgnoreCheckIDs: ['slow'] } },
        { Name: 'geo-', Template: { Type: 'name_prefix_match', RemoveEmptyTags: true } },
      ]);
      expect(await dc1.ok('GET config/service-defaults/web')).toMatchObject({ Protocol: 'http' });
      const holder = dc1.as('88888888-0000-4000-8000-0000000000ff');
      expect(await holder.ok('GET acl/token/self')).toMatchObject({
        Policies: [{ Name: 'reader' }],
        CreateTime: '2023-11-14T22:13:20.000Z',
      });
    }));

  it('with -dry-run and no agent, assumes an empty cluster', async () => {
    const { stdout, stderr, requests } = await offline(consulSnapshot(records), '-dry-run');
    expect(stdout).toContain('\nWould import keys: 3, nodes: 2, ');
    expect(stderr).toContain('assumes an empty cluster');
    expect(requests).toEqual(['GET /v1/snapshot']);
  });

  it.each([
    ['a later version', consulSnapshot([], { Version: 2 }), /is of version 2, which is not known/],
    [
      'one of ours',
      consulSnapshot([], { Program: 'konsul' }),
      /a snapshot of Konsul: restore it with "konsul snapshot restore"/,
    ],
    ['another size', consulSnapshot([], { Size: 1 }), /size of state\.bin differs/],
    [
      'half a record',
      consulArchive(packConsul({ a: 'text' }).subarray(0, 7)),
      /breaks off at byte/,
    ],
    ['no header', consulArchive(Buffer.from([1, 2])), /does not begin with a header/],
    ['junk', Buffer.from('junk'), /failed to decompress snapshot/],
  ])('refuses %s, and writes nothing', async (_what, file, reason) => {
    const { code, stderr, requests } = await offline(file);
    expect([code, requests]).toEqual([1, []]);
    expect(stderr).toMatch(reason);
  });

  test.prop([fc.uint8Array({ maxLength: 60 })])(
    'ends with a clear error on any wrong bytes',
    (bytes) => {
      const state = Buffer.concat([packConsul({ LastIndex: 1 }), bytes]);
      try {
        convertSnapshot(consulRecords(state), 0);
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

describe('a batch that no command has converted', () => {
  const batchOf = (content: Json, kind = 'service-intentions'): Uint8Array => {
    const bytes = configTable.record.encode({
      kind,
      name: 'db',
      content,
      createIndex: 0,
      modifyIndex: 0,
    });
    return importBatchCodec.encode({
      ...{ id: 'x', datacenter: '', indexFloor: 0, nowMs: 0, waitMs: 0 },
      ...{ replacesAuthority: false, isRestart: true, isLast: true },
      rows: [{ position: 1, table: configTable.number, bytes, nodeId: '', isEphemeral: false }],
    });
  };

  it('is refused if a row is invalid, and the servers keep running', () =>
    inFederation(ALONE, async ({ dc1 }) => {
      await dc1.ok('PUT connect/intentions/exact?source=web&destination=db', { Action: 'deny' });
      for (const batch of [
        batchOf({ Sources: [null] }),
        batchOf({ Datacenters: ['dc1'] }, 'region'),
      ]) {
        expect((await dc1.ask('PUT snapshot/import', batch)).text).toMatch(
          /^row 1: |cannot be stored/,
        );
      }
      expect(await dc1.intentions('db')).toEqual({ web: 'deny' });
    }));

  it('is refused by an elected primary that has lost its majority', () =>
    withElections({}, async ({ dc1, cutOff, primaryOf }) => {
      cutOff('dc1');
      await primaryOf('dc2', 'dc3');
      const batch = batchOf({ Sources: [{ Name: 'web', Action: 'deny' }] });
      expect((await dc1.ask('PUT snapshot/import', batch)).text).toContain('needs a majority');
    }));
});
