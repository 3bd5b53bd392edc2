import { afterAll, beforeAll, expect, test } from 'vitest';
import { isByMember, proveMember } from '../../src/features/federation/server/member-proof.js';
import { emptyState } from '../../src/store/state.js';
import { FederatedDatacenters } from '../support/federated-datacenters.js';

let both: FederatedDatacenters;

beforeAll(async () => {
  both = await new FederatedDatacenters({ dc1: undefined, dc2: undefined }).start();
});
afterAll(() => both.stop());

const request = { from: 'dc2', to: 'dc1', subject: 'summary' };

test('a member proves itself to another one, for one request between these two', () => {
  const [first, second] = [both.of('dc1').holder.state, both.of('dc2').holder.state];
  const seals = proveMember(second, request);
  expect(isByMember(first, request, seals)).toBe(true);
  for (const other of [{ subject: 'x' }, { from: 'dc3' }, { to: 'dc3' }]) {
    expect(isByMember(first, { ...request, ...other }, seals)).toBe(false);
  }
  expect(isByMember(first, request, [new Uint8Array(32)])).toBe(false);
});

test('there is no proof for strangers', () => {
  expect(proveMember(both.of('dc2').holder.state, { ...request, to: 'dc9' })).toEqual([]);
  expect(proveMember(emptyState(), request)).toEqual([]);
  expect(isByMember(emptyState(), request, [])).toBe(false);
});
