import ipaddr from 'ipaddr.js';
import { expect, onTestFinished, test, vi } from 'vitest';
import { serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { State } from '../../../store/state.js';
import { DIGEST_COUNT_MAX } from '../../../store/subtree-digests.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { type AddressOwner, catalogAddressOwner } from './address-owner.js';

const COUNT = 4 * DIGEST_COUNT_MAX;

function register(log: StateLog, at: number, service: string, address: string): void {
  const taggedAddresses = { lan_ipv6: `fd00:0::A:${at}` };
  const node = { node: `n${at}`, id: '', address: '10.0.0.1', datacenter: '', meta: {} };
  log.apply({
    ...{ type: 'register', skipNodeUpdate: false, checks: [] },
    node: { ...node, taggedAddresses },
    service: serviceWith({ id: service, service, address }),
  });
}

function filled(): StateLog {
  const log = new StateLog();
  for (let at = 0; at < COUNT; at += 1) register(log, at, `s${at}`, `fd00:0::B:${at}`);
  return log;
}

function ownerOf(state: State, name: string): AddressOwner | undefined {
  return catalogAddressOwner.read(state, { name }, ignoredWatches).value;
}

test('an address belongs to its first node, or else to its first instance, in each state', () => {
  const log = filled();
  const first = log.state;
  expect(ownerOf(first, 'fd00::a:300')).toEqual({ kind: 'node', name: 'n300' });
  expect(ownerOf(first, 'fd00::b:300')).toEqual({ kind: 'service', name: 's300' });
  expect(ownerOf(first, '10.0.0.2')).toBeUndefined();
  register(log, 1, 'web', 'fd00::a:300');
  register(log, 300, 's300', '::ffff:10.0.0.2');
  register(log, 301, 'web', '10.0.0.2');
  register(log, 400, 'web', '10.0.0.2');
  expect(ownerOf(log.state, 'fd00::a:300')).toEqual({ kind: 'node', name: 'n300' });
  expect(ownerOf(log.state, 'fd00::b:300')).toBeUndefined();
  expect(ownerOf(log.state, '10.0.0.2')).toEqual({ kind: 'service', name: 's300' });
  expect(ownerOf(first, '10.0.0.2')).toBeUndefined();
});

test('the search for an unknown address after a write parses only the rows near the write', () => {
  const log = filled();
  ownerOf(log.state, '10.0.0.2');
  register(log, 7, 'web', 'fd00::c');
  const parse = vi.spyOn(ipaddr, 'process');
  onTestFinished(() => parse.mockRestore());
  expect(ownerOf(log.state, '10.0.0.3')).toBeUndefined();
  expect(parse.mock.calls.length).toBeGreaterThan(1);
  expect(parse.mock.calls.length).toBeLessThan(DIGEST_COUNT_MAX);
});
