import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import {
  badgeOf,
  lagText,
  sentencesOnce,
  withoutOutdated,
  withoutSentences,
} from './datacenter-facts';

test('a datacenter that is not reached has an unknown lag, whatever it said last', () => {
  const Value = { Primary: 'dc1', State: 'level', Reason: '', LagSeconds: 0 };
  const states = ['dc2', 'dc3'].map(
    (Datacenter) => ({ Datacenter, GlobalData: { Value } }) as api.UiDatacenter,
  );
  const others = [
    { Datacenter: 'dc2', Route: [] },
    { Datacenter: 'dc3', Route: ['dc3'] },
  ];
  expect(withoutOutdated(states, others).map(lagText)).toEqual(['lag unknown', 'in sync']);
});

test.each([
  ['level', 0.962, 'in sync'],
  ['level', 8, 'lag 8.0 s'],
  ['catching-up', 0.962, 'lag 962 ms'],
])('a secondary in the state %s with a lag of %d s shows "%s"', (State, LagSeconds, shown) => {
  const Value = { Primary: 'dc1', State, Reason: '', LagSeconds };
  expect(lagText({ Datacenter: 'dc2', GlobalData: { Value } } as api.UiDatacenter)).toBe(shown);
});

test('the map marks the home while another datacenter is the primary', () => {
  const badges = (Primary: string) => {
    const states = [{ GlobalData: { Value: { Primary, Home: 'dc1' } } } as api.UiDatacenter];
    return ['dc1', 'dc2'].map((name) => badgeOf(name, states));
  };
  expect(badges('dc1')).toEqual(['primary', undefined]);
  expect(badges('dc2')).toEqual(['home', 'primary']);
});

test('a sentence about failover stands once on the page', () => {
  expect(sentencesOnce([[], ['A.', 'B.'], ['A.', 'C.']], 'It works. B.')).toEqual([
    [],
    ['A.'],
    ['C.'],
  ]);
  const verdict = { Kind: '', Status: '', Title: '', Detail: 'It works. A. B.', Steps: [] };
  expect(withoutSentences(verdict, ['A.', 'B.']).Detail).toBe('It works.');
});
