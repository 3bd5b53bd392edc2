import { Buffer } from 'node:buffer';
import { describe, expect, test } from 'vitest';
import { inFederation, type Scenario } from '../../../../test/federation/simulated-calls.js';
import { hostAt } from '../../../../test/support/agent-commands.js';
import { type ConsulValue, consulSnapshot } from '../../../../test/support/consul-snapshot.js';

type Records = readonly (readonly [number, ConsulValue])[];

const uuid = (digit: string): string => '00000000-0000-4000-8000-000000000000'.replace(/0/g, digit);
const [APP, OLD, SESSION] = [uuid('1'), uuid('2'), uuid('5')];
const ALL_KEYS = 'key_prefix "" { policy = "read" }';
const BOOTSTRAPPED = [16, { Key: 'acl-token-bootstrap', Value: 5 }] as const;

const token = (digit: string, Local: boolean, ...ids: string[]) =>
  [
    17,
    {
      AccessorID: uuid(digit),
      SecretID: `secret-${digit}`,
      Local,
      Policies: ids.map((ID) => ({ ID })),
    },
  ] as const;
const key = (Key: string, Value: string, Session = '') => [2, { Key, Value, Session }] as const;
const copies = (oldRules: string = 'node_prefix "" { policy = "read" }'): Records => [
  token('a', false, APP),
  token('b', false, APP),
  [19, { ID: APP, Name: 'app', Rules: ALL_KEYS }],
  [19, { ID: OLD, Name: 'old', Rules: oldRules }],
  [12, { ID: uuid('3'), SourceName: 'web', DestinationName: 'db', Action: 'allow' }],
];
const holder: Records = [
  [0, { Node: 'job-1', Address: '10.1.1.1' }],
  [3, { ID: SESSION, Node: 'job-1' }],
];

function importing(
  { federation }: Scenario,
  datacenter: string,
  records: Records,
  ...flags: string[]
) {
  const host = hostAt(federation.agent(datacenter), federation.world.clock.wallMs());
  host.files['c.snap'] = consulSnapshot(records);
  return host.run('snapshot', 'import', ...flags, 'c.snap');
}

describe('the snapshot of a secondary whose primary was imported', () => {
  const ofDc2: Records = [...copies(), token('c', true, APP, OLD), key('own', 'dc2')];
  const revoke = async (scenario: Scenario, records: Records = copies()): Promise<void> => {
    const { dc1 } = scenario;
    expect((await importing(scenario, 'dc1', [...records, BOOTSTRAPPED])).code).toBe(0);
    await dc1.ok(`DELETE acl/token/${uuid('a')}`);
    await dc1.ok(`DELETE acl/policy/${OLD}`);
    await dc1.ok(`PUT acl/policy/${APP}`, { Name: 'app', Rules: 'key "own" { policy = "read" }' });
    await dc1.ok('DELETE connect/intentions/exact?source=web&destination=db');
    await scenario.inSync();
  };
  const expectRevoked = async ({ dc1, dc2, inSync }: Scenario): Promise<void> => {
    await inSync();
    expect((await dc2.as('secret-a').ask('GET acl/token/self')).status).toBe(403);
    expect((await dc2.as('secret-b').ask('GET kv/other')).status).toBe(403);
    expect(await dc1.ok('GET connect/intentions')).toEqual([]);
  };

  test('brings only local data, also the next times, and names the rest', () =>
    inFederation({}, async (scenario) => {
      await revoke(scenario);
      const { code, stdout, stderr } = await importing(scenario, 'dc2', ofDc2);
      expect([code, stderr]).toEqual([0, '']);
      expect(stdout.split('\n').slice(1, -1)).toEqual([
        'Skipped service-intentions "db": dc1 does not have it',
        'Skipped policy "app": dc1 has another version',
        'Skipped policy "old": dc1 does not have it',
        `Skipped token "${uuid('a')}": dc1 does not have it`,
        'Skipped objects that are equal in dc1: 1',
        `Changed token "${uuid('c')}": it loses policy "old", which the federation does not have`,
        'Imported keys: 1, nodes: 0, services: 0, prepared queries: 0',
        'Imported tokens: 1',
      ]);
      expect((await scenario.dc2.as('secret-c').key('own'))?.value).toBe('dc2');
      await expectRevoked(scenario);
      expect((await importing(scenario, 'dc2', ofDc2)).stdout).toContain('imported before');
      expect((await importing(scenario, 'dc2', ofDc2, '-again')).code).toBe(0);
      expect((await importing(scenario, 'dc2', [...ofDc2, key('later', 'x')])).code).toBe(0);
      await expectRevoked(scenario);
    }));

  test('brings only local data after its datacenter has become the primary', () =>
    inFederation({}, async (scenario) => {
      await revoke(scenario);
      const promote = hostAt(scenario.federation.agent('dc2'));
      expect(await promote.run('datacenter', 'promote', '-yes', 'dc2')).toMatchObject({ code: 0 });
      await scenario.inSync();
      expect((await importing(scenario, 'dc2', ofDc2)).stdout).toContain('Skipped token');
      await expectRevoked(scenario);
    }));

  test('asks before a local token loses a denial', () =>
    inFederation({}, async (scenario) => {
      const denying = copies('key "own" { policy = "deny" }');
      await revoke(scenario, denying);
      const { code, stdout } = await importing(scenario, 'dc2', [
        ...denying,
        token('c', true, APP, OLD),
      ]);
      expect(code).toBe(1);
      expect(stdout).toContain(`than in Consul:\n  token "${uuid('c')}"\nNothing was changed`);
    }));

  test.each([
    ['that of a former primary', 'dc2', [...ofDc2, BOOTSTRAPPED]],
    ['sent to the primary', 'dc1', ofDc2],
  ])('asks before it undoes a revocation, if it is %s', (_, datacenter, records) =>
    inFederation({}, async (scenario) => {
      await revoke(scenario);
      const { code, stdout } = await importing(scenario, datacenter, records);
      expect(code).toBe(1);
      expect(stdout).toContain(`Changed token "${uuid('a')}": dc1 does not have it, so this may`);
      await expectRevoked(scenario);
    }),
  );

  test.each([
    ['on request', ofDc2, ['-global-data=import']],
    ['if it is a primary of its own', [...ofDc2, BOOTSTRAPPED], ['-yes']],
  ])('brings global data %s', (_, records, flags) =>
    inFederation({}, async (scenario) => {
      await revoke(scenario);
      expect((await importing(scenario, 'dc2', records, ...flags)).code).toBe(0);
      await scenario.dc1.as('secret-a').ok('GET acl/token/self');
    }),
  );
});

test("a primary's snapshot asks before it undoes a revocation, if it comes after a secondary's", () =>
  inFederation({}, async (scenario) => {
    expect((await importing(scenario, 'dc2', copies())).code).toBe(0);
    await scenario.dc1.ok(`DELETE acl/token/${uuid('a')}`);
    expect((await importing(scenario, 'dc1', [...copies(), BOOTSTRAPPED])).code).toBe(1);
    expect((await scenario.dc1.as('secret-a').ask('GET acl/token/self')).status).toBe(403);
  }));

describe('keys below global/ that two datacenters have', () => {
  const ofDc2: Records = [
    ...holder,
    key('global/db_host', 'db2'),
    key('global/leader', 'job-1', SESSION),
    key('global/same', 'x'),
    key('own', 'dc2'),
  ];
  const afterDc1 = (play: (scenario: Scenario) => Promise<void>) =>
    inFederation({}, async (scenario) => {
      await importing(scenario, 'dc1', [key('global/db_host', 'db1'), key('global/same', 'x')]);
      await play(scenario);
    });

  test('stop the import before its first write', () =>
    afterDc1(async (scenario) => {
      const { code, stderr } = await importing(scenario, 'dc2', ofDc2, '-yes');
      expect([code, await scenario.dc2.key('own')]).toEqual([1, undefined]);
      expect(stderr).toContain(
        ':\n  "global/db_host": dc1 has another value\n  "global/leader": its lock would be released\nRun',
      );
      expect((await scenario.dc1.key('global/db_host'))?.value).toBe('db1');
    }));

  test.each([
    ['keep', 'db1'],
    ['Replace', 'db2'],
  ])('with -global-keys=%s have the value %s', (word, value) =>
    afterDc1(async (scenario) => {
      const { code, stdout } = await importing(scenario, 'dc2', ofDc2, `-global-keys=${word}`);
      expect([code, (await scenario.dc1.key('global/db_host'))?.value]).toEqual([0, value]);
      expect(stdout).toContain('Changed key "global/leader": its lock is released');
    }),
  );

  test('stop an interrupted import that is continued without its choice', () =>
    afterDc1(async (scenario) => {
      const agent = scenario.federation.agent('dc2');
      let batchCount = 0;
      const host = hostAt({
        request(method, path, options) {
          if (path.startsWith('/v1/snapshot/import') && batchCount++ > 0) throw new Error('cut');
          return agent.request(method, path, options);
        },
      });
      host.files['c.snap'] = consulSnapshot(ofDc2);
      await host.run('snapshot', 'import', '-rename-global=site', 'c.snap').catch(String);
      expect(batchCount).toBe(2);
      expect((await importing(scenario, 'dc2', ofDc2)).stderr).toContain('has another value');
      expect((await scenario.dc1.key('global/db_host'))?.value).toBe('db1');
    }));

  test('stay in their datacenter below another prefix, with their locks', () =>
    afterDc1(async (scenario) => {
      const { dc1, dc2 } = scenario;
      const policy = { Name: 'closed', Rules: 'key "global/db_host" { policy = "deny" }' };
      await dc1.ok('PUT acl/policy', policy);
      const asked = await importing(scenario, 'dc2', ofDc2, '-rename-global=site');
      expect(asked.stdout).toContain(
        'than in Consul:\n  keys below "global/"\nNothing was changed',
      );
      expect((await importing(scenario, 'dc2', ofDc2, '-rename-global=site', '-yes')).code).toBe(0);
      expect(await dc2.ok('GET kv/site/leader')).toMatchObject([{ Session: SESSION }]);
      expect(await dc2.ok('GET kv/site/db_host')).toMatchObject([
        { Value: Buffer.from('db2').toString('base64') },
      ]);
      expect([(await dc1.key('global/db_host'))?.value, await dc1.key('global/leader')]).toEqual([
        'db1',
        undefined,
      ]);
    }));
});
