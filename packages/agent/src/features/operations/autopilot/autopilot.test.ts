import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { HttpHarness, parse } from '../../../../test/http/http-harness.js';
import { defaultSettings } from '../../../config/defaults.js';
import { formatOfEntry } from '../../../store/command-set.js';
import { type AutopilotReport, autopilotApply, type ServerReport } from './endpoints.js';
import { settingsInForce } from './settings.js';

let api: HttpHarness;

beforeEach(async () => {
  api = await new HttpHarness().start();
});

afterEach(() => api.stop());

const leader: ServerReport = {
  id: 'a',
  name: 's1',
  address: '10.0.0.1:8300',
  status: 'alive',
  version: '1.2.3',
  isLeader: true,
  isVoter: true,
  lastContactMs: 0,
  lastTerm: 2,
  lastIndex: 40,
  isHealthy: true,
  stableSince: '2030-01-01T00:00:00.000Z',
  meta: {},
  zone: '',
  upgradeVersion: '',
  isTargetVersion: true,
  isReadReplica: false,
  isStandby: false,
};
const learner: ServerReport = {
  ...leader,
  id: 'b',
  name: 's2',
  isLeader: false,
  isVoter: false,
  lastContactMs: 12.5,
};
const lost: ServerReport = { ...learner, id: 'c', status: 'failed', lastContactMs: undefined };

function serve(report: Partial<AutopilotReport>): void {
  const whole = {
    isHealthy: true,
    failureTolerance: 1,
    brokenLinks: [],
    servers: [leader],
    warnings: ['too many elections'],
    placementWarnings: [],
    upgradeStatus: '',
    targetVersion: '',
    ...report,
  };
  api.requester.served.set('Operator.AutopilotState', () => whole);
}

test('the HTTP status says whether all servers are healthy, and the body is the same in both cases', async () => {
  serve({ servers: [leader, learner, lost] });
  const well = await api.get('/v1/operator/autopilot/health');
  expect(well.status).toBe(200);
  expect(parse(well)).toMatchObject({
    Healthy: true,
    FailureTolerance: 1,
    Warnings: ['too many elections'],
    Servers: [
      {
        ID: 'a',
        Name: 's1',
        Address: '10.0.0.1:8300',
        SerfStatus: 'alive',
        Version: '1.2.3',
        Leader: true,
        LastContact: '0s',
        LastTerm: 2,
        LastIndex: 40,
        Healthy: true,
        Voter: true,
        StableSince: '2030-01-01T00:00:00.000Z',
      },
      { ID: 'b', LastContact: '12.5ms', Voter: false },
      { ID: 'c', LastContact: '-1ns', SerfStatus: 'failed' },
    ],
  });
  serve({ isHealthy: false });
  const unwell = await api.get('/v1/operator/autopilot/health');
  expect(unwell.status).toBe(429);
  expect(parse(unwell)).toMatchObject({ Healthy: false, Servers: [{ ID: 'a' }] });
});

test('the state lists the servers by their ids', async () => {
  serve({ servers: [leader, learner] });
  expect(parse(await api.get('/v1/operator/autopilot/state'))).toMatchObject({
    Warnings: ['too many elections'],
    Leader: 'a',
    Voters: ['a'],
    Servers: { a: { Status: 'leader', NodeStatus: 'alive' }, b: { Status: 'non-voter' } },
  });
});

describe('the settings', () => {
  const path = '/v1/operator/autopilot/configuration';
  const stored = (): unknown => {
    const { state } = api.requester.holderOf('dc1');
    return settingsInForce(state, defaultSettings.autopilot);
  };

  test('are shown in the format of the API', async () => {
    api.requester.served.set('Operator.AutopilotSettings', stored as () => unknown);
    expect(parse(await api.get(path))).toMatchObject({
      CleanupDeadServers: true,
      LastContactThreshold: '200ms',
      MaxTrailingLogs: 250,
      MinQuorum: 0,
      ServerStabilizationTime: '10s',
      CreateIndex: 1,
      ModifyIndex: 1,
    });
  });

  test('are changed for all servers, and fields that are left out get their defaults', async () => {
    expect((await api.put(path, { MinQuorum: 3, LastContactThreshold: '1s' })).body).toBe('true');
    expect(stored()).toEqual({
      ...defaultSettings.autopilot,
      minQuorum: 3,
      lastContactThresholdMs: 1000,
      createIndex: 1,
      modifyIndex: 1,
    });
  });

  test.each([
    [{}, 2],
    [{ redundancyZoneTag: 'zone' }, 4],
    [{ upgradeVersionTag: 'build' }, 4],
    [{ disableUpgradeMigration: true }, 4],
  ])('with %j need log format %i', (change, format) => {
    const settings = { ...defaultSettings.autopilot, ...change };
    const command = { ...settings, isConditional: false, expectedIndex: 0 };
    const entry = autopilotApply.request.encode({ type: 'autopilot-configure', ...command });
    expect(formatOfEntry(entry)).toBe(format);
  });

  test('are changed only if ?cas has the current index', async () => {
    // Write something first, because in a real log the entry at index 1 is never a command.
    await api.put('/v1/kv/x', '1');
    const change = async (cas: string, MinQuorum: number): Promise<string> =>
      (await api.put(`${path}?cas=${cas}`, { MinQuorum })).body;
    expect(await change('18446744073709551615', 2)).toBe('false');
    // 1 is the index that the API reports for settings which were never changed.
    expect(await change('0', 3)).toBe('false');
    expect(await change('1', 3)).toBe('true');
    expect(await change('1', 4)).toBe('false');
    expect(await change('0', 4)).toBe('false');
    expect(await change('4', 5)).toBe('true');
    expect(stored()).toMatchObject({ minQuorum: 5, createIndex: 4, modifyIndex: 7 });
  });

  test.each([
    ['', { MinQuorum: -1 }, 'MinQuorum'],
    ['', { ServerStabilizationTime: '-1s' }, 'ServerStabilizationTime'],
    ['', { UpgradeVersionTag: 'build=2' }, 'UpgradeVersionTag "build=2": must be a key'],
    ['?cas=soon', {}, 'soon'],
  ])('are refused with the reason: %s %j', async (query, body, reason) => {
    const { status, body: text } = await api.put(`${path}${query}`, body);
    expect(status).toBe(400);
    expect(text).toContain(reason);
  });
});
