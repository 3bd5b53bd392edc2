import { Cancellation } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { Site } from '../../../../../test/support/mirrored-pair.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import { RequestError, unknownEndpoint } from '../../../../request/request-error.js';
import type { ReadOptions } from '../../../../request/requester.js';
import { createAreaWithTrust } from '../../../links/areas/commands.js';
import { askSource, failureOf, sourcesOf } from './ask-source.js';

const mirror = { id: 'm', from: 'shop-*', prefix: 'out/', to: 'in/', token: 'secret', bytesMax: 1 };

function hubWithTenant() {
  const site = new Site();
  const area = { id: 'a', datacenter: 'shop-hub', peerDatacenter: 'shop-t', retryJoin: [] };
  site.run(createAreaWithTrust, { ...area, useTls: true, isTenant: true });
  const sent: ReadOptions[] = [];
  const read = async (_endpoint: unknown, _request: unknown, options: ReadOptions) => {
    sent.push(options);
    return { value: [{ summary: {} }] };
  };
  const server = {
    holder: site.holder,
    context: { config: { datacenter: 'shop-hub' } },
    use: () => ({ datacenters: () => ['shop-hub', 'shop-t', 'shop-1', 'depot'] }),
    requester: () => ({ read }),
  } as unknown as ServerParts;
  const ask = (from: string, datacenter: string, held: { keyCount?: number } = {}) => {
    const call = { datacenter, since: 7, signal: new Cancellation(), ...held };
    return askSource(server, { ...mirror, from }, call);
  };
  return { server, sent, ask };
}

test('a pattern matches neither a tenant nor its own datacenter, and a tenant is never asked', async () => {
  const { server, sent, ask } = hubWithTenant();
  expect(sourcesOf(server, mirror)).toEqual(['shop-1']);
  await expect(ask('shop-t', 'shop-t')).rejects.toMatchObject({ reason: 'TENANT' });
  expect(sent).toEqual([]);
});

test('reads are consistent, and those of a pattern are marked as overviews', async () => {
  const { sent, ask } = hubWithTenant();
  for (const from of ['shop-*', 'shop-1']) await ask(from, 'shop-1');
  const common = { consistency: 'consistent', token: 'secret' };
  expect(sent).toMatchObject([true, false].map((isOverview) => ({ ...common, isOverview })));
});

test('a call for changes waits at the source, and a first one does not', async () => {
  const { sent, ask } = hubWithTenant();
  await ask('shop-1', 'shop-1');
  await ask('shop-1', 'shop-1', { keyCount: 0 });
  expect(sent).toMatchObject([{ minIndex: 0 }, { minIndex: 7 }]);
});

test('an answer is dropped if the link to its source was deleted meanwhile', async () => {
  await expect(hubWithTenant().ask('gone', 'gone')).rejects.toThrow('No path to datacenter "gone"');
});

test.each([
  [unknownEndpoint('KVS.Changes'), 'unsupported'],
  [new RequestError('DENIED', 'ACL not found', { reason: 'UNKNOWN_TOKEN' }), 'denied'],
  [new RequestError('INVALID', 'left out', { reason: 'LEFT_OUT' }), 'denied'],
  [new RequestError('DATACENTER_UNREACHABLE', 'down', { reason: 'LEFT_OUT' }), undefined],
  [new RequestError('DENIED', 'unknown', { reason: 'RIGHTS_UNKNOWN' }), undefined],
  [new RequestError('NO_LEADER', 'No cluster leader'), undefined],
])('%s stops a copy as %s', (error, state) => {
  expect(failureOf(error, mirror)).toMatchObject(state ? { state } : { type: 'failed' });
});

test('a reason never shows the token, even if the source does', () => {
  const error = new RequestError('DENIED', 'rpc error making call: no token secret');
  expect(failureOf(error, mirror).reason).toMatch(/^no token <hidden>\./);
});
