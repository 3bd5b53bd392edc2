import { RouterError } from '@konsul/federation-router';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { kvGet } from '../features/data/kv/endpoints.js';
import { keyringOperate } from '../features/operations/keyring/endpoints.js';
import { statusLeader } from '../features/operations/operator/endpoints.js';
import type { State } from '../store/state.js';
import { openAuthorizer } from './authorizer.js';
import { Answer, Call } from './call.js';
import type { Endpoint } from './endpoint.js';
import { ExitRule } from './exit-rule.js';
import { FarCalls } from './far-calls.js';
import type { Relays } from './relays.js';
import { RequestError } from './request-error.js';
import type { ReadOptions } from './requester.js';
import { type AreaTrust, areaWithHook } from './tenants.js';

const relays: Relays = {
  relaysTo: () => [],
  mayRelay: () => false,
  isExpected: () => true,
  isStopped: () => false,
  wasRelayed: () => false,
  failuresOf: () => [],
  onChanged: () => () => undefined,
  noteCall: () => undefined,
};

/** Sends a read at a server that learns of its area and its tokens only while the read waits. */
async function readDuringReplay(area: AreaTrust, options: ReadOptions) {
  const clock = new VirtualClock();
  let isReplayed = false;
  const tokens: string[] = [];
  const only = (hook: unknown) => (hook === areaWithHook && isReplayed ? () => area : undefined);
  const rule = new ExitRule({
    datacenter: 'hub',
    state: () => ({ hooks: { only } }) as unknown as State,
    authorizer: {
      ...openAuthorizer,
      tokenAbroad: (token) => (isReplayed && token === 'local' ? '' : token),
      mayBeOwn: (token) => token !== 'foreign',
    },
    router: { datacenters: () => [] },
    endpoints: new Map(),
    clock,
    isCurrent: async () => true,
  });
  const calls = new FarCalls({
    relays,
    clock,
    async toServers({ endpoint, options: { token } }) {
      if (!isReplayed) throw new RouterError('NO_PATH_TO_DATACENTER', 'no area');
      tokens.push(token);
      const metadata = { index: 1, lastContactMs: 0, isLeaderKnown: true };
      return Answer.ofValue(endpoint, [], { ...metadata, consistency: 'default' });
    },
  });
  const body = new Uint8Array();
  const { options: fields } = Call.ofRequest(
    kvGet as Endpoint,
    {},
    { datacenter: 'a', ...options },
  );
  const envelope = { ...fields, endpoint: kvGet.name, body };
  const caller = { signal: undefined, longAnswerUse: 'whole' } as const;
  const outcome = rule
    .send(Call.ofEnvelope(kvGet as Endpoint, envelope, caller), (sent, recheck) =>
      calls.send(sent, 'a', recheck),
    )
    .then(
      () => 'answered',
      ({ reason }) => reason,
    );
  for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
  isReplayed = true;
  clock.runNext();
  return [await outcome, ...tokens];
}

describe('a call that waits for a restarted server to read its areas', () => {
  const tenant = { isTenant: true };
  const named = { namedDatacenter: 'a' };

  test.each([
    ['names a tenant', tenant, { token: 'global', ...named }, ['TENANT']],
    ['has a token of the tenant', tenant, { token: 'foreign', ...named }, ['answered', 'foreign']],
    ['is a lookup at a tenant', tenant, { token: 'global' }, ['answered', '']],
    ['is an overview', {}, { token: 'global', isOverview: true }, ['LEFT_OUT']],
    ['has a local token', {}, { token: 'local', ...named }, ['answered', '']],
    ['names an ordinary peer', {}, { token: 'global', ...named }, ['answered', 'global']],
  ])('is judged by them if it %s', async (_, area, options, expected) => {
    expect(await readDuringReplay(area, options)).toEqual(expected);
  });
});

test('a gossip key stays here if the peer of an area does not say whether it is a hub', async () => {
  const only = (hook: unknown) => (hook === areaWithHook ? () => ({}) : undefined);
  const rule = new ExitRule({
    datacenter: 'acme',
    state: () => ({ hooks: { only } }) as unknown as State,
    authorizer: openAuthorizer,
    router: { datacenters: () => [] },
    endpoints: new Map([[statusLeader.name, statusLeader as Endpoint]]),
    clock: new VirtualClock(),
    isCurrent: async () => true,
  });
  const sent: string[][] = [];
  const request = { operation: 'install', key: 'key', isWan: false, relayFactor: 0 };
  const call = Call.ofRequest(keyringOperate as Endpoint, request, {
    datacenter: 'hub',
    token: 'secret',
  });
  const answer = rule.send(call, async ({ endpoint, options }) => {
    sent.push([endpoint.name, options.token]);
    throw new RequestError('DATACENTER_UNREACHABLE', 'no answer');
  });
  await expect(answer).rejects.toThrow('no answer');
  expect(sent).toEqual([[statusLeader.name, '']]);
});
