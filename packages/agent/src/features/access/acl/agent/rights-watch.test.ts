import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { CachedRights } from '../../../../kit/http/cached-rights.js';
import { RequestError } from '../../../../request/request-error.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { catalogListNodes } from '../../../data/catalog/endpoints.js';
import { stateSchema } from '../../../state-machine.js';
import { remoteRights } from '../remote-rights.js';
import { rightsSource } from './rights-watch.js';

const UNKNOWN = new RequestError('DENIED', 'no', { reason: 'UNKNOWN_TOKEN' });
const DOWN = new RequestError('NO_SERVERS', 'none');
const [A, B, C] = [...'abc'].map((name) => `node "${name}" { policy = "read" }`);

test.each([
  ['loses a right for its first part', [[A, B], [B]], true],
  ['loses a right for a later part', [[A, B], [A]], true],
  ['gains a right and loses it', [[], [A], []], true],
  ['is deleted', [[A], UNKNOWN], true],
  [
    'loses another right',
    [
      [A, B, C],
      [A, B],
    ],
    false,
  ],
  ['never had the right here', [[C], []], false],
  ['was never known here', [UNKNOWN], false],
  ['cannot be checked', [[A], DOWN], false],
])('a cached list whose token %s', async (_, replies, isRevoked) => {
  const clock = new VirtualClock();
  let callCount = 0;
  const read = async (): Promise<unknown> => {
    const rules = replies[callCount++];
    if (rules instanceof RequestError) throw rules;
    return { index: 1, value: [{ datacenters: ['dc2'], rules, allowsByDefault: false }] };
  };
  const rights = new CachedRights(
    rightsSource({ requester: { read } as never, clock, datacenter: 'dc1' }),
  );
  const entry = {
    token: { caller: { token: 'secret', datacenter: 'dc2' }, rule: catalogListNodes.rule },
    answer: { value: [{ node: 'a' }], rest: [[{ node: 'b' }]] },
  } as never;
  const pass = (): Promise<void> => {
    clock.advanceBy(30_000);
    return new Promise((resolve) => setImmediate(resolve));
  };
  rights.watch(entry);
  for (const _reply of replies) await pass();
  expect(rights.isRevoked(entry)).toBe(isRevoked);
  rights.forget(entry);
  await pass();
  expect(callCount).toBe(replies.length);
});

test('the servers say nothing of the rights at a tenant', () => {
  const holder = new StateHolder(stateSchema);
  const id = 'aaaaaaaa-0000-4000-8000-000000000000';
  const area = { id, peerDatacenter: 'guest', datacenter: 'dc1', retryJoin: [], useTls: true };
  holder.apply(encodeCommand({ type: 'area-create-with-trust', isTenant: true, ...area }), 1);
  const request = { secretId: '', own: 'dc1', datacenters: ['dc1', 'guest', 'dc2'] };
  const { value } = remoteRights.read(holder.state, request, ignoredWatches);
  expect(value.map(({ datacenters }) => datacenters)).toEqual([['dc1', 'dc2']]);
});

test('a part of a cached list that was allowed after one loss of rights is judged again at the next', async () => {
  const clock = new VirtualClock();
  const replies = [[A, B, C], [A, B], [A]];
  const read = async (): Promise<unknown> => {
    const rights = { datacenters: ['dc2'], rules: replies.shift(), allowsByDefault: false };
    return { index: 1, value: [rights] };
  };
  const rights = new CachedRights(
    rightsSource({ requester: { read } as never, clock, datacenter: 'dc1' }),
  );
  const entry = {
    token: { caller: { token: 'secret', datacenter: 'dc2' }, rule: catalogListNodes.rule },
    answer: { value: [{ node: 'a' }], rest: [[{ node: 'b' }]] },
  } as never;
  rights.watch(entry);
  const revoked: boolean[] = [];
  while (revoked.length < 3) {
    clock.advanceBy(30_000);
    await new Promise((resolve) => setImmediate(resolve));
    revoked.push(rights.isRevoked(entry));
  }
  rights.forget(entry);
  expect(revoked).toEqual([false, false, true]);
});
