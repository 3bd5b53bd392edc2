import { expect, test } from 'vitest';
import { datacenterVerdict, type RaftGroup } from './datacenter-verdict.js';
import { explainDatacenter } from './explain-datacenter.js';
import { explainNode } from './explain-node.js';
import { explanationOf, explanationView } from './explanation.js';
import { NO_INSTANCES, serviceVerdict } from './service-verdict.js';
import { finalVerdict } from './verdict.js';

/** Voters named by one letter each: lower case if healthy, upper case if failed. */
function groupOf(names: string, ...warnings: readonly string[]): RaftGroup {
  const servers = [...names].map((letter) => {
    const name = letter.toLowerCase();
    const isHealthy = letter === name;
    return { name, address: '', status: isHealthy ? 'alive' : 'failed', isVoter: true, isHealthy };
  });
  return { servers, warnings };
}

/** The explanation of a datacenter whose only probed server answers and knows a leader. */
function explained(group: RaftGroup, aheadMs = 0): readonly string[] {
  const condition = {
    ...{ node: 'a', datacenter: 'dc2', version: '', wallMs: 0, leader: 'a', voterCount: 3 },
    ...{ isDiskFull: false, backCause: '', backDetail: '' },
  };
  const servers = [{ name: 'a.dc2', address: '', condition, aheadMs }];
  const diagnosis = explainDatacenter({ datacenter: 'dc2', servers, joins: [] }, group);
  const { verdicts, causes } = explanationOf('dc2', ['datacenter'], [diagnosis]);
  return [
    ...verdicts.map(({ status, title }) => `${status}: ${title}`),
    ...causes.map(({ cause }) => cause),
  ];
}

test('three healthy servers can lose one', () => {
  expect(datacenterVerdict(true, groupOf('abc'))).toMatchObject({
    status: 'passing',
    detail: 'The datacenter survives the loss of 1 server.',
    steps: [],
  });
});

test('after the loss of one of three, none may fail, and the verdict names the lost one', () => {
  expect(datacenterVerdict(true, groupOf('abC'))).toMatchObject({
    status: 'warning',
    title: 'The next server failure stops all writes',
    steps: [{ text: 'Start c again.' }],
  });
});

test('a leader without a healthy majority is not said to take writes', () => {
  expect(datacenterVerdict(true, groupOf('aB'))).toMatchObject({
    status: 'warning',
    title: 'Writes may have stopped',
    detail: 'A leader is still known, but only 1 of 2 servers are healthy, and 2 are needed.',
    steps: [{ text: 'Start b again.' }],
  });
});

test('without a majority nothing can be written, and the verdict says what to do', () => {
  expect(datacenterVerdict(false, groupOf('aCB'))).toMatchObject({
    status: 'critical',
    title: 'Nothing can be written',
    steps: [{ text: 'Start these servers again: b, c.' }, { command: 'konsul cluster recover' }],
  });
});

test('a majority without a leader is about to choose one', () => {
  expect(datacenterVerdict(false, groupOf('abC')).detail).toContain('choosing a leader');
});

test('callers who may not see the servers still learn whether there is a leader', () => {
  expect(datacenterVerdict(true)).toMatchObject({ status: 'passing', title: 'There is a leader' });
  expect(datacenterVerdict(undefined)).toMatchObject({
    status: 'critical',
    title: 'No server answers',
  });
});

test('standbys and problems of zones are part of the verdict', () => {
  const withStandbys = (names: string): RaftGroup => {
    const standbys = groupOf(names).servers.map((one) => ({
      ...one,
      isVoter: false,
      isStandby: true,
    }));
    return { servers: [...groupOf('abc').servers, ...standbys], warnings: [] };
  };
  expect(datacenterVerdict(true, withStandbys('de')).detail).toBe(
    'The datacenter survives the loss of 1 server. 2 standby servers can replace failed voters.',
  );
  expect(explained(withStandbys('dE'))).toEqual(['warning: There is a leader', 'server-unhealthy']);
  expect(explained({ ...groupOf('abc'), placementWarnings: ['zone a has 2 of 3 voters'] })).toEqual(
    ['warning: There is a leader, but zones or versions need attention', 'server-placement'],
  );
});

test('every warning about a datacenter has a cause, and every cause gives a warning', () => {
  expect(explained(groupOf('abc'))).toEqual(['passing: There is a leader']);
  expect(explained(groupOf('ab'))).toEqual([
    'warning: The next server failure stops all writes',
    'no-spare-server',
  ]);
  expect(explained(groupOf('abcdE'))).toEqual(['warning: There is a leader', 'server-unhealthy']);
  expect(explained(groupOf('abc', '7 elections'))).toEqual([
    'warning: There is a leader, but the leader changes often',
    'frequent-elections',
  ]);
  expect(explained(groupOf('abc'), 60_000)).toEqual([
    expect.stringMatching(/^warning: There is a leader, but \S+ has a clock/),
    'clock',
  ]);
});

test.each([
  [[0, 0, 1], [0, 0, 0], 'critical: The only instance fails. '],
  [[3, 0, 0], [3, 0, 0], 'passing: All 3 instances count as healthy. '],
  [[1, 0, 2], [1, 0, 2], 'warning: 1 of 3 instances counts as healthy. '],
  [[1, 1, 0], [0, 0, 0], 'warning: Both instances count as healthy. 1 instance has a warning.'],
  [
    [2, 0, 0],
    [1, 0, 1],
    'warning: Both instances count as healthy. The service mesh reaches 1 of 2 instances.',
  ],
  [
    [1, 0, 0],
    [0, 0, 1],
    'critical: Calls through the service mesh fail. The only instance counts as healthy, but its proxy fails.',
  ],
])('instances %j with proxies %j (passing, warning, critical) give "%s"', (own, mesh, expected) => {
  const countsOf = ([passing = 0, warning = 0, critical = 0]: readonly number[]) => ({
    passing,
    warning,
    critical,
  });
  const { status, title, detail } = serviceVerdict(countsOf(own), countsOf(mesh));
  expect(`${status}: ${title}. ${detail}`).toBe(expected);
});

test('a service and a node of one name each have their own verdict', () => {
  const verdict = serviceVerdict({ ...NO_INSTANCES, passing: 2 }, NO_INSTANCES);
  const node = explainNode({ name: 'web', status: 'failed', isDiskFull: false, checks: [] });
  const both = explanationOf(
    'web',
    ['service', 'node'],
    [{ isWorking: true, causes: [], verdict }, node],
  );
  expect(both.verdicts).toMatchObject([
    { kind: 'service', status: 'passing' },
    { kind: 'node', status: 'critical', title: 'This node does not answer' },
  ]);
});

test('the answer of a server that sends no verdict still has one', () => {
  const old = {
    name: 'web',
    kinds: ['service'],
    isWorking: false,
    causes: [],
    verdicts: [],
    suggestion: '',
    checked: [],
    unchecked: [],
    notes: [],
  };
  expect(explanationView(old).Verdicts).toMatchObject([
    { Kind: 'service', Status: 'critical', Title: 'web does not work' },
  ]);
});

test.each([
  ['passing', 'There is a leader, but a has a full disk'],
  ['warning', 'There is a leader'],
])('a fault gives a %s verdict the title "%s"', (status, title) => {
  const sent = { kind: 'datacenter', status, steps: [], title: 'There is a leader', detail: '' };
  const causes = ['a', 'b'].map((name) => ({
    cause: 'disk-full',
    text: `${name} has a full disk`,
  }));
  const shown = finalVerdict('dc1', sent, { isWorking: true, causes });
  expect(shown).toMatchObject({ status: 'warning', title });
});
