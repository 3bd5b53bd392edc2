import type * as api from '@konsul/client/api';
import { expect, test } from 'vitest';
import { DatacenterCalls, inFederation, type Scenario } from '../federation/simulated-calls.js';

type Rig = ReturnType<typeof rigOf>;

function rigOf({ federation, dc1, until }: Scenario, log: string[]) {
  const { world, sleep } = federation;
  const servers = federation.agents.filter(({ isServer }) => isServer);
  const at = (name: string) => new DatacenterCalls(federation, name);
  let isWriting = true;
  const writing = (async () => {
    for (; isWriting; await sleep(400)) void dc1.ask('PUT kv/load', 'x').catch(() => undefined);
  })();
  return {
    world,
    sleep,
    dc1,
    until,
    log,
    at,
    names: servers.map(({ name }) => name),
    stop: () => {
      isWriting = false;
      return writing;
    },
    async leader() {
      const address = await dc1.ok<string>('GET status/leader');
      return servers.find((one) => address.startsWith(`${one.address}:`))!.name;
    },
    async pause(names: string[], ms: number) {
      for (const name of names) world.pause(name);
      await sleep(ms);
      for (const name of names) world.resume(name);
    },
    async voters() {
      const { Servers } = await dc1.ok<api.RaftConfiguration>('GET operator/raft/configuration');
      return Servers.filter(({ Voter }) => Voter).map(({ Node }) => Node);
    },
    conditions: (event: string) =>
      log.flatMap((line) =>
        line.includes(event)
          ? /^\S+ (?=.*condition=(?:disk-slow|process-starved))/.test(line)
            ? [`${line.split(' ')[0]} ${/condition=(\S+)/.exec(line)?.[1]}`]
            : []
          : [],
      ),
  };
}

function onMachines(
  { serverCount = 3, syncMs = [0.5, 3], seed = 1, config = '' },
  play: (rig: Rig) => Promise<void>,
) {
  const log: string[] = [];
  const [minMs = 0, maxMs = 0] = syncMs;
  return inFederation(
    {
      seed,
      serverCount,
      datacenters: ['dc1'],
      clientCount: 1,
      world: { disk: { syncLatency: { type: 'uniform', minMs, maxMs } }, tracesNetwork: false },
      config: ({ isServer }) => (isServer ? config : ''),
      onLog: ({ name }, line) => log.push(`${name} ${line}`),
    },
    async (scenario) => {
      const rig = rigOf(scenario, log);
      await play(rig).finally(rig.stop);
    },
  );
}

test.each([3, 5])('%i servers with syncs of 1.5 s work, and name their disks', (serverCount) =>
  onMachines({ serverCount, syncMs: [1500, 1500] }, async (rig) => {
    await rig.sleep(30_000);
    expect(rig.conditions('WARN').sort()).toEqual(rig.names.map((name) => `${name} disk-slow`));
    expect(rig.log.join('\n')).toMatch(/Raft waits longer, because a write to the disk/);
    expect(rig.log.join('\n')).not.toContain('hears no quorum');
    const { Gauges } = await rig
      .at(rig.names[0]!)
      .ok<{ Gauges: { Name: string; Value: number }[] }>('GET agent/metrics');
    expect(
      Gauges.find(({ Name }) => Name.endsWith('raft.election_timeout'))?.Value,
    ).toBeGreaterThan(3000);
    rig.world.crash(await rig.leader(), { type: 'process' });
    await rig.until(async () => (await rig.dc1.ask('PUT kv/after', 'x')).status === 200);
  }),
);

test('ten pauses of the leader cost one election, and name its process until they end', () =>
  onMachines({}, async (rig) => {
    const elections = () => rig.log.filter((line) => /server1 .*leader was elected/.test(line));
    const before = elections().length;
    for (let count = 0; count < 10; count += 1) {
      await rig.pause([await rig.leader()], 700);
      await rig.sleep(5300);
    }
    expect(elections().length - before).toBe(1);
    const named = [`${await rig.leader()} process-starved`];
    expect(rig.conditions('WARN')).toEqual(named);
    await rig.sleep(60_000);
    expect(rig.conditions('has ended')).toEqual(named);
  }));

test('a server that joins a group with slow disks gets its vote', () =>
  onMachines({ serverCount: 4, syncMs: [1000, 1500] }, async (rig) => {
    const leader = await rig.leader();
    const name = rig.names.find((one) => one !== leader)!;
    rig.world.crash(name, { type: 'process' });
    rig.world.loseDisk(name);
    await rig.sleep(30_000);
    await rig.dc1.ok(`PUT agent/force-leave/${name}?prune`);
    await rig.until(async () => (await rig.voters()).length === 3);
    rig.world.restart(name);
    await rig.sleep(60_000);
    await rig.until(async () => (await rig.voters()).length === 4);
    const health = [];
    for (let count = 0; count < 20; count += 1) {
      await rig.sleep(1000);
      health.push((await rig.dc1.ask('GET operator/autopilot/health')).status);
    }
    expect(new Set(health)).toEqual(new Set([200]));
  }));

test('servers that all run only part of the time keep their votes, and a new one gets its own', () =>
  onMachines({ serverCount: 5, config: 'autopilot { min_quorum = 3 }' }, async (rig) => {
    const leader = await rig.leader();
    const name = rig.names.find((one) => one !== leader)!;
    rig.world.crash(name, { type: 'process' });
    rig.world.loseDisk(name);
    await rig.until(async () => (await rig.voters()).length === 4);
    let isStarved = true;
    const rng = rig.world.rng('pauses');
    const starve = async (one: string) => {
      for (; isStarved; await rig.sleep(100)) await rig.pause([one], 150 + (rng.uint32() % 100));
    };
    rig.world.restart(name);
    rig.log.length = 0;
    const starving = Promise.all(rig.names.map(starve));
    await rig.sleep(60_000);
    expect(rig.log.filter((line) => line.includes('removing dead server'))).toEqual([]);
    expect(await rig.voters()).toHaveLength(5);
    isStarved = false;
    await starving;
  }));
