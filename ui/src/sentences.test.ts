import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { reasonsOf, workingText } from './catalog/service';
import { troubledFirst } from './catalog/services';
import { sentenceOf } from './cluster/changes';
import { globalSentence } from './cluster/global-data';
import { extentOf } from './cluster/troubles';

const change = { Time: '', Service: '', Node: '', Before: '', Detail: '' };
const cause = {
  Status: 'critical',
  Service: '',
  CheckID: 'serfHealth',
  CheckName: 'Serf Health Status',
  Output: '',
  Nodes: ['a'],
  Services: ['web', 'api'],
  InstanceCount: 3,
  Since: null,
  JustBefore: null,
};

test('changes are told in words', () => {
  const check = { ...change, Kind: 'check', Subject: 'HTTP', Service: 'web', Node: 'a' };
  expect(sentenceOf({ ...check, Before: 'passing', After: 'critical' })).toBe(
    'web on a: HTTP is critical, was passing',
  );
  expect(sentenceOf({ ...change, Kind: 'leader', Subject: 's1', After: 'elected' })).toBe(
    's1 became the leader',
  );
  expect(sentenceOf({ ...change, Kind: 'member', Subject: 'a', After: 'failed' })).toBe('a failed');
});

test('a cause says what callers lose', () => {
  expect(extentOf(cause)).toBe(
    'Its agent does not answer. Callers are not sent to its 3 instances of web, api.',
  );
  expect(extentOf({ ...cause, Service: 'web', InstanceCount: 1 })).toBe(
    'Serf Health Status: 1 instance on a.',
  );
});

test('the state of global data names the primary', () => {
  const far = { Primary: 'dc1', LagSeconds: 7.2 };
  expect(globalSentence('dc2', { ...far, State: 'catching-up' })).toBe(
    'Global data is 7 s behind the primary, dc1.',
  );
  expect(globalSentence('dc1', { ...far, State: 'open' })).toContain('takes all changes');
});

test('the number of working instances is told in words', () => {
  expect(workingText(0, 1)).toBe('The only instance fails.');
  expect(workingText(3, 3)).toBe('All 3 instances work.');
  expect(workingText(1, 3)).toBe('1 of 3 instances works.');
});

test('instances that fail alike share a reason', () => {
  const failing = (node: string, changes: Partial<api.UiInstance> = {}): api.UiInstance => ({
    Service: 'web',
    Node: node,
    ID: 'web',
    Address: '10.0.0.1',
    Port: 80,
    Status: 'critical',
    CheckName: 'HTTP',
    Output: '',
    IsOfNode: false,
    ...changes,
  });
  const all = [failing('a'), failing('b'), failing('c', { IsOfNode: true }), failing('d')];
  expect(reasonsOf([...all, failing('e', { Status: 'passing' })])).toMatchObject([
    { count: 3, nodes: ['a', 'b', 'd'] },
    { count: 1, nodes: ['c'] },
  ]);
});

test('services in trouble come first', () => {
  const service = (name: string, critical: number): api.UiService => ({
    Name: name,
    InstanceCount: 3,
    InstancesPassing: 3 - critical,
    InstancesWarning: 0,
    InstancesCritical: critical,
  });
  const all = [service('api', 0), service('web', 2), service('db', 0)];
  expect(all.sort(troubledFirst).map(({ Name }) => Name)).toEqual(['web', 'api', 'db']);
});
