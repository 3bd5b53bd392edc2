import { expect, test } from 'vitest';
import { eraseDisk } from '../support/erase-disk.js';
import { DatacenterCalls, inFederation } from './simulated-calls.js';

const OWNER = '11111111-1111-4111-8111-111111111111';
const ALONE = { datacenters: ['dc1'], serverCount: 3, config: () => 'primary_datacenter = ""' };

test("a federation that begins while a server stays down after a restart has locks, history and the primary's write path", () =>
  inFederation(ALONE, async ({ federation, until }) => {
    const names = federation.namesIn('dc1');
    const [first = '', second = ''] = names;
    const calls = new DatacenterCalls(federation, first);
    const restart = async (started: readonly string[]): Promise<void> => {
      for (const name of started) federation.world.restart(name);
      await federation.sleep(30_000);
      await until(async () => (await calls.ask('PUT kv/local', 'v')).status === 200);
    };
    // The simulation has federated the datacenter, so it begins again with empty disks.
    for (const name of names) federation.world.crash(name);
    for (const name of names) await eraseDisk(federation.world.disk(name));
    await restart(names);
    for (const name of names) federation.world.crash(name);
    await restart([first, second]);
    await calls.ok('PUT operator/federation/found');
    const usage = await calls.ok<{ PrimaryExecutes: boolean }>('GET global/usage');
    const lock = await calls.ask(`PUT global/lock/global/job?ttl=1h&acquire=${OWNER}`);
    await calls.ok('PUT kv/global/k', 'v');
    const history = await calls.ask('GET global/history/global/k');
    expect([usage.PrimaryExecutes, lock.status, history.json()]).toMatchObject([
      true,
      200,
      [{ Revision: 1, Recording: true }, { State: 'absent' }],
    ]);
  }));
