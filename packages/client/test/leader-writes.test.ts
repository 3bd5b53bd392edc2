import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { expect, onTestFinished, test } from 'vitest';
import { type Client, createClient, type LeadOptions, type Term } from '../src/index.js';

const LOCK_FLAGS = '3304740253564472344';

/** A client of an agent that grants every free lock. The test decides when `held` writes arrive. */
function startClient() {
  const holders = new Map<string, string>([['/v1/kv/taken', 'another']]);
  const written: string[] = [];
  const link = Promise.withResolvers<void>();
  const changed = Promise.withResolvers<void>();
  let sessionCount = 0;
  const client = createClient({
    logger: silentLogger,
    clock: new VirtualClock(),
    transport: async ({ method, target, signal }) => {
      const { pathname: path, searchParams: query } = new URL(target, 'http://agent');
      const answer = (body: string, status = 200) => {
        return { status, headers: { 'x-consul-index': '7' }, body: Buffer.from(body) };
      };
      const waitFor = (event: Promise<void>) =>
        new Promise((resolve, reject) => {
          signal?.addEventListener('abort', () => reject(signal.reason));
          void event.then(resolve);
        });
      if (path === '/v1/session/create') return answer(`{"ID":"s${++sessionCount}"}`);
      if (query.has('acquire')) holders.set(path, query.get('acquire') ?? '');
      else if (query.has('release')) holders.delete(path);
      else if (method !== 'GET') {
        if (path.endsWith('/held')) await waitFor(link.promise);
        if (!path.startsWith('/v1/session/')) written.push(path);
      }
      if (method !== 'GET') return answer('true');
      if (query.has('index') && query.get('wait') !== '1ms')
        await waitFor(path === '/v1/kv/leader' ? changed.promise : new Promise(() => undefined));
      const session = holders.get(path);
      if (session === undefined) return answer('', 404);
      return answer(`[{"Session":"${session}","ModifyIndex":7,"Flags":${LOCK_FLAGS}}]`);
    },
  });
  onTestFinished(() => client.close());
  const loseLock = async ({ signal }: Term): Promise<void> => {
    holders.delete('/v1/kv/leader');
    changed.resolve();
    await new Promise((resolve) => signal.addEventListener('abort', resolve));
  };
  /** Runs one term, and gives the result of its work although the lock may be lost. */
  const leadOnce = async <Result>(work: (term: Term) => Promise<Result>, options?: LeadOptions) => {
    const campaign = new AbortController();
    let result: Result | undefined;
    const once = async (term: Term): Promise<void> => {
      result = await work(term).finally(() => campaign.abort());
    };
    await client.lead('leader', once, { ...options, signal: campaign.signal });
    return result;
  };
  return { client, written, healLink: link.resolve, loseLock, leadOnce };
}

const outcomeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => 'done',
    (error: { code: string }) => error.code,
  );

const WRITES: Record<string, (client: Client) => Promise<unknown>> = {
  put: ({ kv }) => kv.put('k', '1'),
  'put with a signal of its own': ({ kv }) => kv.put('k', '1', { signal: AbortSignal.any([]) }),
  delete: ({ kv }) => kv.delete('k'),
  deleteTree: ({ kv }) => kv.deleteTree('k'),
  transaction: (client) =>
    client.call('PUT /v1/txn', { body: [{ KV: { Verb: 'delete', Key: 'k' } }] }),
  lock: (client) => client.lock('other'),
  lead: (client) => client.lead('other', () => 1),
};

test.each(Object.entries(WRITES))('a former leader is refused: %s', async (_, write) => {
  const { client, written, loseLock, leadOnce } = startClient();
  const outcome = await leadOnce((term) => loseLock(term).then(() => outcomeOf(write(client))));
  expect([outcome, written]).toEqual(['LOCK_LOST', []]);
});

test('the loss of the lock aborts a write that is under way, and the wait for another lock', async () => {
  const { client, written, healLink, loseLock, leadOnce } = startClient();
  const outcomes = await leadOnce(async (term) => {
    const calls = [client.kv.put('held', '1'), client.lock('taken')].map(outcomeOf);
    await loseLock(term);
    healLink();
    return await Promise.all(calls);
  });
  expect([outcomes, written]).toEqual([['LOCK_LOST', 'LOCK_LOST'], []]);
});

test('a refused write ends the work, and is no error of lead', async () => {
  const { client, loseLock, leadOnce } = startClient();
  const leading = leadOnce((term) => loseLock(term).then(() => client.kv.put('k', '1')));
  await expect(leading).resolves.toBeUndefined();
});

test('a former leader still reads, releases its locks, and deregisters its service', async () => {
  const { client, written, loseLock, leadOnce } = startClient();
  const outcomes = await leadOnce(async (term) => {
    const other = await client.lock('other');
    await loseLock(term);
    await client.call('PUT /v1/agent/service/deregister/*id', { params: { id: 'web' } });
    return [await client.kv.get('k'), await other.release()];
  });
  expect([outcomes, written]).toEqual([[undefined, true], ['/v1/agent/service/deregister/web']]);
});

test('with fencesWrites: false, a former leader writes', async () => {
  const { client, loseLock, leadOnce } = startClient();
  const work = (term: Term) => loseLock(term).then(() => client.kv.put('k', '1'));
  expect(await leadOnce(work, { fencesWrites: false })).toBe(true);
});

test('the timers of a former leader write once its work has settled', async () => {
  const { client, loseLock, leadOnce } = startClient();
  const ended = Promise.withResolvers<void>();
  const started = await leadOnce(async (term) => {
    await loseLock(term);
    return [ended.promise.then(() => client.kv.put('k', '1'))];
  });
  ended.resolve();
  expect(await started?.[0]).toBe(true);
});

test('a leader writes for a last time while the client closes', async () => {
  const { client, leadOnce } = startClient();
  const result = await leadOnce(async ({ signal }) => {
    void client.close();
    return [signal.aborted, await client.kv.put('k', '1')];
  });
  expect(result).toEqual([true, true]);
});

test('writes that outlast the work, and those of other callers, do not end with the lock', async () => {
  const { client, healLink, loseLock, leadOnce } = startClient();
  const [lost, ended] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const others = lost.promise.then(() => client.kv.put('k', '1'));
  const writes = await leadOnce(async () => [
    client.kv.put('held', '1'),
    ended.promise.then(() => client.kv.put('k', '1')),
  ]);
  await leadOnce(async (term) => {
    await loseLock(term);
    lost.resolve();
    await others;
  });
  ended.resolve();
  healLink();
  expect(await Promise.all([others, ...(writes ?? [])])).toEqual([true, true, true]);
});
