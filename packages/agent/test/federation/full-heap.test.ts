import { expect, it } from 'vitest';
import { tombstoneTable } from '../../src/features/data/kv/table.js';
import { treeOf } from '../../src/store/state.js';
import { SetHeap, setHeaps } from '../support/set-heap.js';
import { type DatacenterCalls, inFederation, WRITE_PATHS } from './simulated-calls.js';

async function refused(
  calls: DatacenterCalls,
  line: string,
  body?: string | object,
): Promise<string> {
  const { status, headers, text } = await calls.ask(line, body);
  expect([line, status, headers['x-konsul-error']]).toEqual([line, 500, 'HEAP_FULL']);
  return text;
}

const instance = (id: string, status = 'passing'): object => ({
  Node: 'outside',
  Address: '192.0.2.1',
  Service: { ID: id, Service: 'web', Tags: ['a'], Port: 80 },
  Check: { CheckID: id, Name: id, ServiceID: id, Status: status, Output: status.repeat(20) },
});

it('refuses growth by the tightest voter, and keeps deletes, health and the reserve working', async () => {
  const heapOf = setHeaps();
  const options = { serverCount: 3, heap: ({ name }: { name: string }) => heapOf(name) };
  await inFederation(options, async ({ federation, dc1, dc2, until, inSync }) => {
    type Peers = { Servers: { Node: string; Leader: boolean }[] };
    const { Servers } = await dc1.ok<Peers>('GET operator/raft/configuration');
    const follower = Servers.find(({ Leader }) => !Leader)?.Node ?? '';
    const fill = async (name: string, liveMib: number): Promise<void> => {
      heapOf(name).collectTo(liveMib);
      await federation.sleep(2000);
    };
    const explains = (text: string): Promise<void> =>
      until(async () => (await dc1.ask('GET internal/explain/')).text.includes(text));
    for (const key of ['a', 'b', 'c', 'global/a']) await dc1.ok(`PUT kv/${key}`, 'value');
    await dc1.ok('PUT catalog/register', instance('web-1'));
    const token = await dc1.ok<{ AccessorID: string }>('PUT acl/token', {});

    await fill(follower, 31);
    await explains('has a heap that is filling');
    await dc1.ok('PUT kv/d', 'value');

    await fill(follower, 41);
    await explains('has a full heap');
    expect(await refused(dc1, 'PUT kv/new', 'x')).toContain(
      `the heap of server ${follower} is full: 41 MiB of 100 MiB are live, and new data is refused from 40 MiB until less than 37 MiB are; delete data, or restart`,
    );
    await fill(follower, 38);
    await refused(dc1, 'PUT kv/a', 'a longer value');
    await refused(dc1, 'PUT txn', [
      { KV: { Verb: 'delete', Key: 'a' } },
      { KV: { Verb: 'set', Key: 'n' } },
    ]);
    await refused(dc1, 'PUT catalog/register', instance('web-2'));
    await refused(dc1, 'PUT config', { Kind: 'service-defaults', Name: 'web' });
    await refused(dc1, 'PUT acl/token', {});
    await refused(dc1, 'POST query', { Name: 'web', Service: { Service: 'web' } });
    await refused(dc2, 'PUT kv/global/new', 'x');
    await refused(dc2, 'PUT kv/new?dc=dc1', 'x');
    const { ID } = await dc1.ok<{ ID: string }>('PUT session/create', {});
    expect(await dc1.ok(`PUT kv/lock?acquire=${ID}`, 'holder')).toBe(true);
    await refused(dc1, `PUT kv/large?acquire=${ID}`, 'x'.repeat(20_000));
    await dc1.ok('PUT connect/intentions/exact?source=a&destination=b', { Action: 'deny' });

    await fill(follower, 46);
    expect(await refused(dc1, 'PUT session/create', {})).toContain('the reserve ends at 45 MiB');
    await dc1.ok('PUT kv/a', 'other');
    await dc1.ok('PUT catalog/register', instance('web-1', 'critical'));
    expect(await dc1.ok(`PUT kv/lock?release=${ID}`)).toBe(true);
    await dc1.ok(`PUT session/destroy/${ID}`);
    await dc1.ok('DELETE kv/a');
    await dc1.ok('PUT txn', [
      { KV: { Verb: 'get', Key: 'c' } },
      { KV: { Verb: 'delete', Key: 'b' } },
    ]);
    await dc1.ok('PUT catalog/deregister', { Node: 'outside' });
    await dc2.ok('DELETE kv/global/a');
    await dc2.ok(`DELETE acl/token/${token.AccessorID}`);
    await dc1.state();

    // Nothing but the server's own collection finds that the data is gone.
    Object.assign(heapOf(follower), { liveMib: 10, garbageMib: 36 });
    await until(async () => (await dc1.ask('PUT kv/new', 'x')).status === 200);

    await fill('dc2-server1', 41);
    await refused(dc2, 'PUT kv/new', 'x');
    await dc1.ok('PUT kv/global/copied', 'x');
    await inSync();
    expect((await dc2.key('global/copied'))?.value).toBe('x');
  });
});

it.each(WRITE_PATHS)('deletes and revokes global data in a full primary (%s)', async (path) => {
  const heapOf = setHeaps();
  const options = { path, serverCount: 1, heap: ({ name }: { name: string }) => heapOf(name) };
  await inFederation(options, async ({ federation, dc2 }) => {
    const intention = (source: string): string =>
      `connect/intentions/exact?source=${source}&destination=db`;
    for (const source of ['a', 'b']) await dc2.ok(`PUT ${intention(source)}`, { Action: 'allow' });
    await dc2.ok('PUT kv/global/a', 'value');
    const { ID } = await dc2.ok<{ ID: string }>('PUT acl/policy', { Name: 'some' });
    const token = await dc2.ok<{ AccessorID: string }>('PUT acl/token', { Policies: [{ ID }] });

    heapOf('dc1-server1').collectTo(41);
    await federation.sleep(2000);
    await refused(dc2, 'PUT kv/global/a', 'a longer value');
    await refused(dc2, 'PUT acl/token', {});
    await dc2.ok(`PUT acl/token/${token.AccessorID}`, { Policies: [] });
    await dc2.ok(`PUT ${intention('a')}`, { Action: 'deny' });
    await dc2.ok(`DELETE ${intention('b')}`);

    heapOf('dc1-server1').collectTo(46);
    await federation.sleep(2000);
    await dc2.ok('DELETE kv/global/a');
    await dc2.ok(`DELETE acl/token/${token.AccessorID}`);
  });
});

it('holds a fast writer back until its writes are measured, beside a server that reports nothing', async () => {
  const heapOf = setHeaps();
  const silent = new Set<string>();
  const heap = ({ name }: { name: string }): SetHeap | undefined =>
    silent.has(name) ? undefined : heapOf(name);
  await inFederation(
    { datacenters: ['dc1'], serverCount: 3, heap },
    async ({ federation, dc1 }) => {
      type Peers = { Servers: { Node: string; Leader: boolean }[] };
      const { Servers } = await dc1.ok<Peers>('GET operator/raft/configuration');
      const [tight = '', older = ''] = Servers.flatMap(({ Node, Leader }) => (Leader ? [] : Node));
      heapOf(older).collectTo(46);
      await federation.sleep(2000);
      silent.add(older);
      federation.world.crash(older, { type: 'process' });
      federation.world.restart(older);
      heapOf(tight).collectTo(39);
      Object.assign(heapOf(tight), { garbageMib: 30, isCollecting: false });
      await federation.sleep(8000);

      let doneCount = 0;
      const writes = Array.from({ length: 12 }, async (_, at) => {
        await dc1.ok(`PUT kv/${at}`, 'x'.repeat(32_768));
        doneCount += 1;
      });
      await federation.sleep(3000);
      // 3 MiB are left, and each write is estimated at half a MiB.
      expect(doneCount).toBe(6);
      heapOf(tight).isCollecting = true;
      heapOf(tight).collectTo(20);
      await Promise.all(writes);
    },
  );
});

it('takes a single high reading for requests in progress, but not lasting growth or writes', async () => {
  const heap = Object.assign(new SetHeap(), { keepsNewGarbage: true });
  const options = { datacenters: ['dc1'], serverCount: 1, heap: () => heap };
  await inFederation(options, async ({ federation, dc1 }) => {
    heap.collectTo(20);
    heap.collectTo(52);
    await dc1.ok('PUT kv/small', 'x');
    await federation.sleep(17_000);
    await refused(dc1, 'PUT kv/other', 'x');

    heap.collectTo(36);
    for (const key of ['a', 'b', 'c']) await dc1.ok(`PUT kv/${key}`, 'x'.repeat(500_000));
    heap.collectTo(40);
    await refused(dc1, 'PUT kv/other', 'x');
  });
});

it('refuses a backup that a voter has no room for, and reaps tombstones early', async () => {
  const heapOf = setHeaps();
  const options = { datacenters: ['dc1'], heap: ({ name }: { name: string }) => heapOf(name) };
  await inFederation({ ...options, serverCount: 1 }, async ({ federation, dc1 }) => {
    for (let batch = 0; batch < 16; batch += 1) {
      const keys = Array.from({ length: 64 }, (_, at) => `${batch}/${at}`);
      for (const Verb of ['set', 'delete'])
        await dc1.ok(
          'PUT txn',
          keys.map((Key) => ({ KV: { Verb, Key } })),
        );
    }
    const tombstoneCount = async (): Promise<number> =>
      treeOf(await dc1.state(), tombstoneTable).size;
    await federation.sleep(11_000);
    expect(await tombstoneCount()).toBe(1024);
    const { bytes } = await dc1.ask('GET snapshot');

    heapOf('dc1-server1').collectTo(91);
    await federation.sleep(11_000);
    expect(await tombstoneCount()).toBe(0);
    expect(await refused(dc1, 'PUT snapshot', bytes)).toContain(
      'server dc1-server1 has room for 0 MiB',
    );
    heapOf('dc1-server1').collectTo(41);
    await dc1.ok('PUT snapshot', bytes);
  });
});

it.each([41, 46])('takes bad news about health at %i percent of the heap', async (percent) => {
  const heapOf = setHeaps();
  const heap = ({ name }: { name: string }) => heapOf(name);
  await inFederation({ datacenters: ['dc1'], heap }, async ({ federation, dc1 }) => {
    const register = async (statuses: Record<string, string>): Promise<void> => {
      const Checks = Object.entries(statuses).map(([CheckID, Status]) => ({
        CheckID,
        Name: CheckID,
        Status,
        TTL: '1h',
      }));
      await dc1.ok('PUT agent/service/register?replace-existing-checks', { Name: 'web', Checks });
      await federation.sleep(2000);
    };
    const isListed = async (): Promise<boolean> =>
      (await federation.agent('dc1').resolve('web.service.consul')).answers.length > 0;
    await register({ a: 'passing' });
    heapOf('dc1-server1').collectTo(percent);
    await federation.sleep(2000);
    expect(await isListed()).toBe(true);
    for (let round = 1; round <= 10; round += 1) {
      await register({ [`b${round}`]: 'critical', [`c${round}`]: 'critical' });
      expect(await isListed()).toBe(false);
      await register({ [`d${round}`]: 'critical' });
      expect(await isListed()).toBe(false);
      await dc1.ok(`PUT agent/check/pass/d${round}`);
      await federation.sleep(2000);
      expect(await isListed()).toBe(true);
    }
    await dc1.ok('PUT agent/maintenance?enable=true');
    await federation.sleep(2000);
    expect(await isListed()).toBe(false);
    // A check that changes no health is data, so a loop that adds checks ends.
    const Check = { CheckID: 'more', Name: 'more', Status: 'critical' };
    const node = { Node: 'dc1-server1', Address: '10.1.0.1', SkipNodeUpdate: true };
    await refused(dc1, 'PUT catalog/register', { ...node, Check });
  });
});
