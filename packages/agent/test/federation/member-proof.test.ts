import { beforeAll, expect, test } from 'vitest';
import {
  isByMember,
  proveMember,
} from '../../src/features/global/federation/server/member-proof.js';
import { stateSchema } from '../../src/features/state-machine.js';
import { emptyState, type State } from '../../src/store/state.js';
import { inFederation } from './simulated-calls.js';

let first: State;
let second: State;

beforeAll(() =>
  inFederation({ acl: false }, async ({ dc1, dc2 }) => {
    [first, second] = [await dc1.state(), await dc2.state()];
  }),
);

const request = { from: 'dc2', to: 'dc1', subject: 'summary' };

test('a member proves itself to another one, for one request between these two', () => {
  const seals = proveMember(second, request);
  expect(isByMember(first, request, seals)).toBe(true);
  for (const other of [{ subject: 'x' }, { from: 'dc3' }, { to: 'dc3' }]) {
    expect(isByMember(first, { ...request, ...other }, seals)).toBe(false);
  }
  expect(isByMember(first, request, [new Uint8Array(32)])).toBe(false);
});

test('there is no proof for strangers', () => {
  expect(proveMember(second, { ...request, to: 'dc9' })).toEqual([]);
  expect(proveMember(emptyState(stateSchema), request)).toEqual([]);
  expect(isByMember(emptyState(stateSchema), request, [])).toBe(false);
});
