import { describe, expect, test } from 'vitest';
import { FakeHost } from './testing/fake-host.js';

const server = {
  Name: 'node-1',
  Address: '127.0.0.1:8300',
  Version: '1.0.0',
  Status: 'leader',
  NodeType: 'voter',
  NodeStatus: 'alive',
  Healthy: true,
  LastContact: '0s',
  LastTerm: 2,
  LastIndex: 40,
};
const state = {
  Healthy: true,
  FailureTolerance: 1,
  OptimisticFailureTolerance: 1,
  Leader: 'i1',
  Voters: ['i1', 'i2'],
  Servers: { i1: server },
};
const host = (): FakeHost => new FakeHost({ 'GET /v1/operator/autopilot/state': state });

test('operator autopilot state shows the voters, and each server with its health', async () => {
  const { code, stdout } = await host().run('operator', 'autopilot', 'state');
  expect(code).toBe(0);
  expect(stdout.split('\n')).toEqual([
    'Healthy:                      true',
    'Failure Tolerance:            1',
    'Optimistic Failure Tolerance: 1',
    'Leader:                       i1',
    'Voters:',
    '   i1',
    '   i2',
    'Servers:',
    '   i1',
    '      Name:            node-1',
    '      Address:         127.0.0.1:8300',
    '      Version:         1.0.0',
    '      Status:          leader',
    '      Node Type:       voter',
    '      Node Status:     alive',
    '      Healthy:         true',
    '      Last Contact:    0s',
    '      Last Term:       2',
    '      Last Index:      40',
    '',
  ]);
});

test('operator autopilot state shows zones, an upgrade and the labels of a server', async () => {
  const labels = { RedundancyZone: 'a', UpgradeVersion: '2.0', Meta: { zone: 'a' } };
  const answer = {
    ...state,
    Servers: { i1: { ...server, ...labels } },
    ReadReplicas: ['i4'],
    RedundancyZones: { a: { Servers: ['i1', 'i3'], Voters: ['i1'], FailureTolerance: 1 } },
    Upgrade: { Status: 'demoting', TargetVersion: '2.0', OtherVersionVoters: ['i2'] },
  };
  const agent = new FakeHost({ 'GET /v1/operator/autopilot/state': answer });
  const lines = (await agent.run('operator', 'autopilot', 'state')).stdout.split('\n');
  expect([...lines.slice(7, lines.indexOf('Servers:')), ...lines.slice(-5, -1)]).toEqual([
    'Read Replicas:',
    '   i4',
    'Redundancy Zones:',
    '   a:',
    '      Failure Tolerance: 1',
    '      Voters:',
    '         i1',
    '      Servers:',
    '         i1',
    '         i3',
    'Upgrade:',
    '   Status:         demoting',
    '   Target Version: 2.0',
    '   Other Version Voters:',
    '      i2',
    '      Redundancy Zone: a',
    '      Upgrade Version: 2.0',
    '      Meta',
    '         "zone": "a"',
  ]);
});

test("operator autopilot state prints the API's answer with -format=json, and refuses other formats", async () => {
  const { stdout } = await host().run('operator', 'autopilot', 'state', '-format=json');
  expect(JSON.parse(stdout)).toEqual(state);
  const refused = await host().run('operator', 'autopilot', 'state', '-format=xml');
  expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining('"xml"') });
});

describe('the settings of autopilot', () => {
  const settings = {
    CleanupDeadServers: true,
    LastContactThreshold: '200ms',
    MaxTrailingLogs: 250,
    MinQuorum: 0,
    ServerStabilizationTime: '10s',
    RedundancyZoneTag: '',
    DisableUpgradeMigration: false,
    UpgradeVersionTag: '',
    CreateIndex: 0,
    ModifyIndex: 12,
  };
  const path = '/v1/operator/autopilot/configuration';
  const run = (isDone: boolean, ...words: string[]): ReturnType<FakeHost['run']> => {
    const host = new FakeHost({ [`GET ${path}`]: settings, [`PUT ${path}?cas=12`]: isDone });
    return host.run('operator', 'autopilot', ...words);
  };

  test('are shown', async () => {
    expect((await run(true, 'get-config')).stdout.split('\n').slice(0, 6)).toEqual([
      'CleanupDeadServers = true',
      'LastContactThreshold = 200ms',
      'MaxTrailingLogs = 250',
      'MinQuorum = 0',
      'ServerStabilizationTime = 10s',
      'RedundancyZoneTag = ""',
    ]);
  });

  test('are changed one by one, unless another caller changed them first', async () => {
    const done = await run(true, 'set-config', '-min-quorum=3', '-cleanup-dead-servers=false');
    expect(done).toMatchObject({ code: 0, stdout: 'Configuration updated!\n' });
    const expected = { ...settings, MinQuorum: 3, CleanupDeadServers: false };
    expect(JSON.parse(String(done.sent.at(-1)?.body))).toEqual(expected);
    const late = await run(false, 'set-config', '-server-stabilization-time=20s');
    expect(late).toMatchObject({ code: 1, stdout: expect.stringContaining('try again') });
  });

  test('include the tags, and an empty tag is sent too', async () => {
    const flags = [
      '-redundancy-zone-tag=az',
      '-upgrade-version-tag=',
      '-disable-upgrade-migration=true',
    ];
    const body = JSON.parse(String((await run(true, 'set-config', ...flags)).sent.at(-1)?.body));
    expect(body).toEqual({ ...settings, RedundancyZoneTag: 'az', DisableUpgradeMigration: true });
    expect((await run(true, 'set-config', '-redundancy-zone-tag=')).code).toBe(0);
  });

  test.each([
    [['-min-quorum=many'], '-min-quorum must be a whole number, not "many"'],
    [['-cleanup-dead-servers=perhaps'], 'must be true or false'],
    [['-server-stabilization-time=5'], '-server-stabilization-time must be a duration'],
    [[], 'Must name a setting'],
  ])('are refused for the invalid arguments %j', async (words, reason) => {
    const refused = await run(true, 'set-config', ...words);
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringContaining(reason) });
  });
});
