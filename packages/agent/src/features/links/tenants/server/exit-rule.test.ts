import { RouterError } from '@konsul/federation-router';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { noRelays } from '../../../../../test/support/datacenter-rules.js';
import { Answer } from '../../../../request/answer.js';
import { openAuthorizer } from '../../../../request/authorizer.js';
import { Call } from '../../../../request/call.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import { RequestError } from '../../../../request/request-error.js';
import type { ReadOptions } from '../../../../request/requester.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { kvGet } from '../../../data/kv/endpoints.js';
import { keyringOperate } from '../../../operations/keyring/endpoints.js';
import { statusLeader } from '../../../operations/operator/endpoints.js';
import { stateSchema } from '../../../state-machine.js';
import type { AreaTrust } from '../../areas/table.js';
import { FarCalls } from '../../reach/server/far-calls.js';
import type { Relays } from '../../reach/server/relays.js';
import { ExitRule } from './exit-rule.js';

const relays: Relays = { ...noRelays, isExpected: () => true };

function createArea(holder: StateHolder, own: string, peerDatacenter: string, trust: AreaTrust) {
  const id = 'aaaaaaaa-0000-4000-8000-000000000000';
  const area = { id, peerDatacenter, datacenter: own, retryJoin: [], useTls: true, ...trust };
  holder.apply(encodeCommand({ type: 'area-create-with-trust', ...area }), 1);
}

/** Sends a read at a server that learns of its area and its tokens only while the read waits. */
async function readDuringReplay(area: AreaTrust, options: ReadOptions) {
  const clock = new VirtualClock();
  let isReplayed = false;
  const tokens: string[] = [];
  const holder = new StateHolder(stateSchema);
  const rule = new ExitRule({
    datacenter: 'hub',
    state: () => holder.state,
    relays,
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
  createArea(holder, 'hub', 'a', area);
  clock.runNext();
  return [await outcome, ...tokens];
}

describe('a call that waits for a restarted server to read its areas', () => {
  const tenant = { isTenant: true };
  const trusted = { hasTokenInOverviews: true };
  const named = { namedDatacenter: 'a' };

  test.each([
    ['names a tenant', tenant, { token: 'global', ...named }, ['TENANT']],
    ['has a token of the tenant', tenant, { token: 'foreign', ...named }, ['answered', 'foreign']],
    ['is a lookup at a tenant', tenant, { token: 'global' }, ['answered', '']],
    ['is an overview', {}, { token: 'global', isOverview: true }, ['LEFT_OUT']],
    ['has a local token', {}, { token: 'local', ...named }, ['answered', '']],
    ['names an ordinary peer', {}, { token: 'global', ...named }, ['answered', '<hidden>']],
    ['has a token of that peer', {}, { token: 'foreign', ...named }, ['answered', 'foreign']],
    ['names a trusted peer', trusted, { token: 'global', ...named }, ['answered', 'global']],
  ])('is judged by them if it %s', async (_, area, options, expected) => {
    expect(await readDuringReplay(area, options)).toEqual(expected);
  });
});

test('a gossip key stays here if the peer of an area does not say whether it is a hub', async () => {
  const holder = new StateHolder(stateSchema);
  createArea(holder, 'acme', 'hub', {});
  const rule = new ExitRule({
    datacenter: 'acme',
    state: () => holder.state,
    relays,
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

test('a follower that lags keeps a token that it has yet to learn of', async () => {
  const holder = new StateHolder(stateSchema);
  createArea(holder, 'home', 'a', {});
  let hasCaughtUp = false;
  const rule = new ExitRule({
    datacenter: 'home',
    state: () => holder.state,
    relays,
    authorizer: { ...openAuthorizer, mayBeOwn: () => hasCaughtUp },
    router: { datacenters: () => [] },
    endpoints: new Map(),
    clock: new VirtualClock(),
    async isCurrent() {
      hasCaughtUp = true;
      return true;
    },
  });
  const call = Call.ofRequest(statusLeader as Endpoint, {}, { datacenter: 'a', token: 'new' });
  const answer = rule.send(call, async ({ options }) => {
    throw new RequestError('DATACENTER_UNREACHABLE', `got ${options.token}`);
  });
  await expect(answer).rejects.toThrow('got <hidden>');
});

test.each([
  ['an ordinary peer', {}, 'got <hidden>'],
  ['a tenant', { isTenant: true }, 'gets none of its tokens'],
])('a secondary waits for a token of its primary before it calls %s', async (_, area, outcome) => {
  const holder = new StateHolder(stateSchema);
  createArea(holder, 'hub', 'a', area);
  let hasArrived = false;
  const awaitToken = async (): Promise<void> => {
    await Promise.resolve();
    hasArrived = true;
  };
  const rule = new ExitRule({
    datacenter: 'hub',
    state: () => holder.state,
    relays,
    authorizer: { ...openAuthorizer, mayBeOwn: () => hasArrived, awaitToken },
    router: { datacenters: () => [] },
    endpoints: new Map(),
    clock: new VirtualClock(),
    isCurrent: async () => true,
  });
  const options = { datacenter: 'a', token: 'new', isNamed: true };
  const answer = rule.send(Call.ofRequest(statusLeader as Endpoint, {}, options), async (sent) => {
    throw new RequestError('DATACENTER_UNREACHABLE', `got ${sent.options.token}`);
  });
  await expect(answer).rejects.toThrow(outcome);
});
