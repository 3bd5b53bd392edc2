import { Buffer } from 'node:buffer';
import { describe, expect, test } from 'vitest';
import { type ConsulValue, packConsul } from '../../../../../test/support/consul-snapshot.js';
import type { Table } from '../../../../store/table.js';
import { readRules } from '../../../access/acl/rules/read-rules.js';
import { policyTable } from '../../../access/acl/table.js';
import { configTable } from '../../../mesh/config-entries/table.js';
import { autopilotTable } from '../../autopilot/settings.js';
import { consulRecords } from './consul-records.js';
import { convertSnapshot } from './convert-snapshot.js';

type ConsulRecord = readonly [number, ConsulValue];

const DEFAULT_NAMESPACE: ConsulRecord = [65, { Name: 'default', Partition: 'default', ACLs: null }];

function convert(...records: ConsulRecord[]) {
  const parts = records.flatMap(([type, value]) => [Buffer.from([type]), packConsul(value)]);
  const converted = convertSnapshot(consulRecords(Buffer.concat([packConsul({}), ...parts])), 0);
  const rowOf = <Value, Further extends string>(table: Table<Value, Further>): Value =>
    table.record.decode(
      converted.rows.find((row) => row.table === table.number)?.bytes ?? Buffer.of(),
    ) as Value;
  return { ...converted, rowOf };
}

function entry(Kind: string, fields: Record<string, ConsulValue>): ConsulRecord {
  return [22, Buffer.concat([packConsul(Kind), packConsul({ Entry: { Kind, ...fields } })])];
}

describe('rules in blocks for namespaces', () => {
  const imported = (Rules: string, ...more: ConsulRecord[]) => {
    const { rowOf, findings } = convert([19, { ID: '1'.repeat(32), Name: 'p', Rules }], ...more);
    const read = readRules(rowOf(policyTable).rules);
    if (read.type !== 'rules') throw new Error(read.reason);
    const rules = read.rules.map(({ word, name, level }) => `${word} ${name} ${level}`);
    return {
      rules,
      asks: findings.some(({ denies }) => denies),
      text: findings.map(({ text }) => text).join(),
    };
  };
  const OPEN = 'key_prefix "" { policy = "read" }\n';
  const DENIAL = 'key_prefix "secret/" { policy = "deny" }';
  const GRANT = 'service "web" { policy = "write" }';

  test.each([
    `${OPEN}namespace "default" { ${DENIAL} }`,
    `${OPEN}Namespace_Prefix "" { ${DENIAL} }`,
    `${OPEN}partition "default" { namespace_prefix "def" { ${DENIAL} } }`,
    '{"key_prefix":{"":{"policy":"read"}},"namespace":{"default":{"key_prefix":{"secret/":{"policy":"deny"}}}}}',
  ])('keep their denial: %s', (rules) => {
    expect(imported(rules)).toMatchObject({
      rules: ['key  read', 'key secret/ deny'],
      asks: false,
    });
  });

  test('keep their grants only if Consul has applied them', () => {
    const rules = `namespace "default" { ${GRANT} }`;
    expect(imported(rules, DEFAULT_NAMESPACE).rules).toEqual(['service web write']);
    expect(imported(rules)).toMatchObject({
      rules: [],
      text: expect.stringContaining('no effect'),
    });
  });

  test('of other namespaces are named, and stay without effect', () => {
    expect(imported(`namespace "team" { ${GRANT} }`, DEFAULT_NAMESPACE)).toEqual({
      rules: [],
      asks: false,
      text: 'these parts have no effect: namespace "team"',
    });
  });

  test.each([
    [
      'a lower level that is ignored',
      'key_prefix "" { policy = "write" }\nnamespace "default" { key "a" { policy = "read" } }',
      [],
    ],
    [
      'a fallback that would beat a denial',
      `${DENIAL}\nnamespace_prefix "" { key "secret/a" { policy = "read" } }`,
      [DEFAULT_NAMESPACE],
    ],
    [
      'a denial of the namespace',
      `${OPEN}namespace "default" { policy = "deny" }`,
      [DEFAULT_NAMESPACE],
    ],
  ])('need a confirmation for %s', (_, rules, more) => {
    expect(imported(rules, ...more).asks).toBe(true);
  });
});

test('only the default namespace and partition of Enterprise are no finding', () => {
  expect(convert(DEFAULT_NAMESPACE, [69, { Name: 'default' }]).findings).toEqual([]);
  const withDefaults = { Name: 'default', ACLs: { PolicyDefaults: [{ Name: 'closed' }] } };
  expect(convert([65, { Name: 'team' }], [65, withDefaults]).findings).toMatchObject([
    { kind: 'namespace', name: 'team', type: 'unsupported' },
    { kind: 'namespace', name: 'default', denies: true },
  ]);
});

test.each(['DestinationNamespace', 'DestinationPartition'])(
  'an upstream keeps its %s, or its proxy is refused',
  (field) => {
    const findingsOf = (name: string) => {
      const Upstreams = [{ DestinationName: 'db', LocalBindPort: 1, [field]: name }];
      const proxy = { DestinationServiceName: 'web', Upstreams };
      const Service = { Kind: 'connect-proxy', ID: 'p', Service: 'p', Port: 2, Proxy: proxy };
      return convert([0, { Node: 'n', Address: '10.0.0.1', Service }]).findings;
    };
    expect(findingsOf('default')).toEqual([]);
    expect(findingsOf('team')).toMatchObject([
      { type: 'refused', text: expect.stringContaining(field) },
    ]);
  },
);

test('autopilot keeps its tags', () => {
  const tags = {
    RedundancyZoneTag: 'zone',
    UpgradeVersionTag: 'build',
    DisableUpgradeMigration: true,
  };
  expect(
    convert([9, { ...tags, CreateIndex: 1, ModifyIndex: 2 }]).rowOf(autopilotTable),
  ).toMatchObject({
    redundancyZoneTag: 'zone',
    upgradeVersionTag: 'build',
    disableUpgradeMigration: true,
  });
});

test('a zero that was set stays, and other zeros are dropped', () => {
  const PassiveHealthCheck = { Interval: 0, EnforcingConsecutive5xx: 0, MaxEjectionPercent: null };
  const Defaults = {
    ConnectTimeoutMs: 0,
    PassiveHealthCheck,
    Limits: { MaxConnections: 0, MaxPendingRequests: null },
  };
  const { rowOf } = convert(
    entry('service-defaults', { Name: 'web', UpstreamConfig: { Defaults } }),
  );
  expect(rowOf(configTable).content).toEqual({
    UpstreamConfig: {
      Defaults: {
        PassiveHealthCheck: { EnforcingConsecutive5xx: 0 },
        Limits: { MaxConnections: 0 },
      },
    },
  });
});

test('proxy-defaults lose the protocol that Consul derives and never shows', () => {
  const fields = { Name: 'global', Protocol: 'http', Config: { protocol: 'http' } };
  expect(convert(entry('proxy-defaults', fields)).rowOf(configTable).content).toEqual({
    Config: { protocol: 'http' },
  });
});

test("a peer's source is no duplicate of the local one", () => {
  const Sources = [
    { Name: 'api', Action: 'deny' },
    { Name: 'api', Peer: 'east', Action: 'allow' },
  ];
  const { rowOf, findings } = convert(entry('service-intentions', { Name: 'db', Sources }));
  expect([findings, rowOf(configTable).content]).toEqual([[], { Sources }]);
});
