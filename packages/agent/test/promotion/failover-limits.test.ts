import { basename, dirname } from 'node:path/posix';
import type * as api from '@konsul/client/api';
import { writeFileAtomically } from '@konsul/runtime';
import type { VirtualDisk } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { VOTER, WITNESS, withElections } from './elected-federation.js';

const withWitness = {
  config: ({ datacenter }: { datacenter: string }) => (datacenter === 'dc3' ? WITNESS : VOTER),
};

test('a consistent read of global data is current in every datacenter, or fails', () =>
  withElections({}, async ({ federation, dc1, dc2, dc3, at, cutOff, primaryOf, whileDc2Lags }) => {
    const valueAt = async (calls: typeof dc1) =>
      (await calls.ask('GET kv/global/a?consistent&raw')).text;
    const { reading } = await whileDc2Lags(async () => {
      await dc1.ok('PUT kv/global/a?durable', 'first');
      return { reading: valueAt(dc2) };
    });
    expect(await reading).toBe('first');

    const commitIndex = async () =>
      (await dc1.ok<api.AgentSelf>('GET agent/self')).Stats['raft']?.['commit_index'];
    await federation.sleep(2000);
    const before = Number(await commitIndex());
    for (let count = 0; count < 10; count += 1) expect(await valueAt(dc3)).toBe('first');
    expect(Number(await commitIndex()) - before).toBeLessThan(5);

    await dc1.ok('PUT kv/local', 'x');
    cutOff('dc1');
    await at(await primaryOf('dc2', 'dc3')).ok('PUT kv/global/a?durable', 'second');
    const reads = ['kv/global/a?', 'kv/global/?recurse&', 'kv/global/?keys&', 'acl/policies?'];
    const answers = await Promise.all([
      ...[...reads, 'connect/intentions?'].map((path) => dc1.ask(`GET ${path}consistent`)),
      dc1.ask('PUT txn?consistent', [{ KV: { Verb: 'get', Key: 'global/a' } }]),
    ]);
    for (const { text } of answers) expect(text).toContain('cannot be read consistently');
    expect((await dc1.key('global/a'))?.value).toBe('first');
    await dc1.ok('GET kv/local?consistent');
    expect([await valueAt(dc2), await valueAt(dc3)]).toEqual(['second', 'second']);
  }));

test('consistent blocking queries that begin during a failover see the first write after it', () =>
  withElections(withWitness, async ({ federation, dc1, dc2, crash, primaryOf }) => {
    await dc1.ok('PUT kv/global/a?durable', 'first');
    await federation.sleep(1000);
    const index = (await dc2.ask('GET kv/global/a')).headers['x-consul-index'];
    crash('dc1');
    const seen: string[] = [];
    const queries = Array.from({ length: 5 }, async () => {
      seen.push((await dc2.ask(`GET kv/global/a?consistent&raw&index=${index}&wait=10m`)).text);
    });
    await primaryOf('dc2');
    await dc2.ok('PUT kv/global/a?durable', 'second');
    await federation.sleep(2000);
    expect(seen).toEqual(queries.map(() => 'second'));
  }));

test('a restore that would take the decisive vote is refused, unless it is forced', () =>
  withElections(withWitness, async ({ federation, dc1, dc2, crash, status, until }) => {
    const { bytes } = await dc2.ask('GET snapshot');
    crash('dc3');
    await federation.sleep(6000);
    const refused = await dc2.ask('PUT snapshot', bytes);
    expect(refused.text).toContain(
      'dc2 cannot vote for a primary after a restore, and there is no answer from dc3, so global writes would stop',
    );
    await federation.sleep(10_000);
    await dc1.ok('PUT kv/global/a?durable', 'x');
    await dc2.ok('PUT snapshot?force', bytes);
    await until(async () => (await status('dc1'))?.Reason === 'no-majority');
  }));

test('a restore is taken again when the missing voter is back', () =>
  withElections(withWitness, async ({ federation, dc1, dc2, cutOff, until }) => {
    const { bytes } = await dc2.ask('GET snapshot');
    const heal = cutOff('dc3');
    await federation.sleep(6000);
    expect((await dc2.ask('PUT snapshot', bytes)).status).toBe(400);
    heal();
    await until(async () => (await dc2.ask('PUT snapshot', bytes)).status === 200);
    await dc1.ok('PUT kv/global/a?durable', 'x');
  }));

test('the failure tolerance counts the loss of a hub', () =>
  withElections({ topology: 'hub' }, async ({ federation, dc1, status }) => {
    await federation.sleep(5000);
    expect((await status('dc1'))?.Election).toMatchObject({ FailureTolerance: 0, Hubs: ['dc1'] });
    expect((await dc1.ask('GET internal/explain/')).text).toContain('only through dc1');
  }));

test('a primary that is elected again applies the revocations that it had lost', () =>
  withElections(withWitness, async ({ dc1, dc2, dc3, crash, cutOff, primaryOf, until }) => {
    const token = await dc1.ok<api.AclToken>('PUT acl/token?durable', {});
    const heal = cutOff('dc1');
    await dc1.ask(`DELETE acl/token/${token.AccessorID}`);
    await primaryOf('dc2');
    await dc2.ok('PUT kv/global/a?durable', 'x');
    await dc2.ok(`GET acl/token/${token.AccessorID}`);
    crash('dc2');
    heal();
    await primaryOf('dc1');
    expect((await dc1.key('global/a'))?.value).toBe('x');
    for (const calls of [dc1, dc3].map((one) => one.as(token.SecretID))) {
      await until(async () => (await calls.ask('GET acl/token/self')).status === 403);
    }
  }));

/** The files below a directory of a disk. */
async function filesOf(disk: VirtualDisk, path: string): Promise<[string, Uint8Array][]> {
  const bytes = await disk.readFile(path).catch(() => undefined);
  if (bytes !== undefined) return [[path, bytes]];
  const below = (await disk.list(path)).map((name) => filesOf(disk, `${path}/${name}`));
  return (await Promise.all(below)).flat();
}

test('a voter that returns with an older copy of its data elects no primary that lacks writes', () =>
  withElections({}, async (scenario) => {
    const { federation, dc1, dc3, crash, status, primaryOf, untilVoters, until } = scenario;
    const disk = federation.world.disk('dc2-server1');
    let restart = crash('dc2');
    const copy = await filesOf(disk, '/data');
    restart();
    await federation.sleep(10_000);
    await untilVoters('dc1', 'dc2', 'dc3');

    // dc3 still hears dc2, but gets nothing from the primary.
    const heal = federation.world.partition([['dc1-server1'], ['dc3-server1']]);
    await dc1.ok('PUT kv/global/a?durable', 'x');
    const restartPrimary = crash('dc1');
    await federation.sleep(2500);
    restart = crash('dc2');
    for (const [path] of await filesOf(disk, '/data')) await disk.remove(path);
    for (const [path, bytes] of copy) {
      await writeFileAtomically(disk, dirname(path), basename(path), bytes);
    }
    restart();
    heal();
    await federation.sleep(30_000);
    expect(await dc3.key('global/a')).toBeUndefined();
    for (const name of ['dc2', 'dc3']) expect((await status(name))?.State).not.toBe('open');

    restartPrimary();
    await primaryOf('dc1', 'dc3');
    await untilVoters('dc1', 'dc2', 'dc3');
    await until(async () => (await dc3.key('global/a'))?.value === 'x');
  }));
