import { type CallOptions, defineMethod, RpcError } from '@konsul/rpc';
import { Cancellation, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test, vi } from 'vitest';
import { type CallPool, createFederationRouter } from '../index.js';

type Reply = (body: Uint8Array, options: CallOptions) => Promise<Uint8Array>;

const echo: Reply = async (body) => body;
const untilCancelled: Reply = (_, { signal }) =>
  new Promise((_resolve, reject) => {
    signal?.addEventListener('abort', () => reject(new RpcError('CANCELLED', 'cancelled')));
  });
const failsWith =
  (error: RpcError): Reply =>
  () =>
    Promise.reject(error);

/** A router in dc1, and a fake server for each reply. */
function createBench(replies: Readonly<Record<string, readonly Reply[]>>) {
  const sent: { readonly body: string; readonly timeoutMs: number | undefined }[] = [];
  const pool: CallPool = {
    async call({ datacenter = '', port }, method, body, options = {}) {
      if (method === 'ping') return body;
      sent.push({ body: Buffer.from(body).toString(), timeoutMs: options.timeoutMs });
      return await (replies[datacenter]?.[port - 1] ?? expect.unreachable())(body, options);
    },
  };
  const logger = { ...silentLogger, error: vi.fn() };
  const clock = new VirtualClock();
  const router = createFederationRouter({ localDatacenter: 'dc1', pool, clock, logger });
  router.addArea('wan');
  for (const [datacenter, { length }] of Object.entries(replies)) {
    for (let port = 1; port <= length; port += 1) {
      const endpoint = { host: '127.0.0.1', port };
      router.serverJoined('wan', { name: `s${port}.${datacenter}`, datacenter, endpoint });
    }
  }
  return { router, sent, logger };
}

const show = defineMethod({ name: 'show', isRepeatable: true });

test('a call sends a text as UTF-8, and honours each name of its time limit', async () => {
  const { router, sent } = createBench({ dc2: [echo] });
  for (const name of ['timeoutMs', 'timeout']) {
    await router.call('dc2', 'deploy', 'v1.2', { [name]: 400 });
  }
  expect(sent).toEqual(Array(2).fill({ body: 'v1.2', timeoutMs: 400 }));
  const refused = router.call('dc2', 'deploy', 'v1.2', { ['deadlineMs' as string]: 400 });
  await expect(refused).rejects.toThrow('give a duration as timeoutMs');
});

test('a typed method says whether it is repeated, unless the call does', async () => {
  const lost = failsWith(new RpcError('CONNECTION_CLOSED', 'ended', { mayHaveRun: true }));
  const call = (options = {}) =>
    createBench({ dc2: [lost, echo] }).router.call('dc2', show, [1], options);
  expect(await call()).toEqual([1]);
  await expect(call({ isRepeatable: false })).rejects.toThrow('CONNECTION_CLOSED');
});

test('a request that does not fit goes to no second server', async () => {
  const remote = { code: 'INVALID_BODY', message: 'no' };
  const refuses = failsWith(new RpcError('REMOTE', 'no', { mayHaveRun: false, remote }));
  const { router, sent } = createBench({ dc2: [refuses, echo] });
  await expect(router.call('dc2', show, 1)).rejects.toMatchObject({ remote });
  expect(sent).toHaveLength(1);
});

test('a cancellation ends a call', async () => {
  const cancellation = new Cancellation();
  const call = createBench({ dc2: [untilCancelled] }).router.call('dc2', show, 1, { cancellation });
  cancellation.abort();
  await expect(call).rejects.toThrow('CANCELLED');
});

test('callAll reports each datacenter at once, and ends at its signal', async () => {
  const { router, sent, logger } = createBench({ dc1: [echo], dc2: [untilCancelled], dc3: [echo] });
  const controller = new AbortController();
  const seen: string[] = [];
  const results = await router.callAll(show, 'v1', {
    signal: controller.signal,
    onResult({ datacenter }) {
      if (seen.push(datacenter) === 2) controller.abort();
      if (datacenter === 'dc1') throw new Error('a fault of the listener');
    },
  });
  expect(seen).toEqual(['dc1', 'dc3', 'dc2']);
  expect(results).toMatchObject([
    { datacenter: 'dc1', status: 'fulfilled', value: 'v1' },
    { datacenter: 'dc2', status: 'rejected', reason: { code: 'CANCELLED' } },
    { datacenter: 'dc3', status: 'fulfilled', value: 'v1' },
  ]);
  expect(sent.map(({ timeoutMs }) => timeoutMs)).toEqual([10_000, 10_000, 10_000]);
  expect(logger.error).toHaveBeenCalledOnce();
});

test('callAll calls each named datacenter once, and no other', async () => {
  const { router, sent } = createBench({ dc1: [echo], dc2: [echo] });
  expect(await router.callAll('deploy', '', { datacenters: ['dc2', 'dc9', 'dc2'] })).toMatchObject([
    { datacenter: 'dc2', status: 'fulfilled' },
    { datacenter: 'dc9', reason: { code: 'NO_PATH_TO_DATACENTER' } },
  ]);
  expect(await router.callAll('deploy', '', { datacenters: [] })).toEqual([]);
  expect(sent).toHaveLength(1);
});

test('an option that would send a call to the wrong datacenter is refused', async () => {
  const { router, sent } = createBench({ dc1: [echo], dc2: [echo] });
  const wrong = [{ dc: 'dc2' }, { datacentres: ['dc2'] }, { datacenters: 'dc2' }, ['dc2']];
  for (const options of wrong) {
    await expect(router.callAll('deploy', '', options as never)).rejects.toThrow('INVALID_CONFIG');
  }
  await expect(router.call('dc1', 'deploy', '', { dc: 'dc2' } as never)).rejects.toThrow(
    'contradicts',
  );
  expect(sent).toEqual([]);
});
