import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { momentOf } from '../data/words';
import { ageText } from './check-output';
import { reasonsOf } from './service';

test('an output has the time of the change that brought it, and no other', () => {
  const report = { Node: 'a', Name: 'HTTP', Status: 'critical', Output: 'refused' };
  const Time = '2026-01-02T03:04:05Z';
  const change = {
    Time,
    Kind: 'check',
    Subject: 'HTTP',
    Service: 'web',
    Node: 'a',
    Before: 'passing',
    After: 'critical',
    Detail: 'refused',
  };
  expect(ageText(report, [change])).toContain(`on a at ${momentOf(Time)}.`);
  for (const other of [{ Node: 'b' }, { Detail: 'timeout' }, { After: 'warning' }]) {
    expect(ageText(report, [{ ...change, ...other }])).toContain('at an unknown time');
  }
});

test('instances share a reason if their outputs differ only in names, addresses and numbers', () => {
  const instances = Object.entries({
    alpha: 'HTTP GET http://alpha:81/health: 503 Service Unavailable Output: 12 ms',
    beta: 'HTTP GET http://10.0.0.2:82/health: 503 Service Unavailable Output: 340 ms',
    gamma: 'HTTP GET http://10.0.0.3:80/health: 500 Service Unavailable Output: 1 ms',
    delta: 'no space left on delta',
    omega: 'no space left on omega',
  }).map(
    ([Node, Output]): api.UiInstance => ({
      Service: 'web',
      Node,
      ID: 'web',
      Address: '',
      Port: 80,
      Status: 'critical',
      CheckName: 'health',
      Output,
      IsOfNode: false,
    }),
  );
  expect(reasonsOf(instances).map(({ nodes }) => nodes.join())).toEqual([
    'alpha,beta',
    'delta,omega',
    'gamma',
  ]);
});
