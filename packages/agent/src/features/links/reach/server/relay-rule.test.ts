import { routeProblem } from '@konsul/federation-router/core/internal';
import { expect, test } from 'vitest';
import { routeTo } from '../../../../request/inbound-calls.js';
import { refuseRelay } from './relay-rule.js';

const everything = (): boolean => true;

test('a call of a neighbour passes only if its area allows it for the target', () => {
  const mayRelay = (neighbour: string, datacenter: string): boolean =>
    neighbour === 'dc1' && datacenter === 'dc3';
  const judge = (datacenter: string, route: readonly string[]): string | undefined =>
    refuseRelay('hub', { datacenter, route }, mayRelay)?.refusal;
  expect(judge('dc3', ['dc1'])).toBeUndefined();
  expect(judge('dc4', ['dc1'])).toBe('denied');
  expect(judge('dc1', ['dc3'])).toBe('denied');
  // Only the last datacenter of the route is authenticated by its certificate. The earlier entries
  // are merely claimed by that datacenter.
  expect(judge('dc3', ['dc1', 'tenant'])).toBe('denied');
  expect(judge('dc3', [])).toBeUndefined();
  expect(judge('hub', ['tenant'])).toBeUndefined();
});

test('a call that has been here does not pass again', () => {
  const call = { datacenter: 'dc3', route: ['hub', 'dc1'] };
  expect(refuseRelay('hub', call, everything)?.refusal).toBe('loop');
});

test('the nearest datacenter is the one that the connection comes from', () => {
  const route = ['dc1'];
  expect(routeTo('hub', { route }, { datacenter: 'dc2' })).toEqual(['dc1', 'dc2']);
  expect(routeTo('hub', { route }, { datacenter: 'hub' })).toEqual(['dc1']);
});

test.each<[string, readonly string[]]>([
  ['is too long', Array.from({ length: 17 }, (_, at) => `dc${at}`)],
  ['passes a datacenter twice', ['dc1', 'dc2', 'dc1']],
  ['has an invalid name', ['dc1', 'dc 2']],
  ['has an empty name', ['']],
])('a list of datacenters that %s is none of a call', (_name, route) => {
  expect(routeProblem(route)).toBeDefined();
});
