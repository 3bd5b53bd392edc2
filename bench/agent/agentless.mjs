// Measures the servers' cost for services without a local agent, and kills the leader among them.
import { setTimeout as sleep } from 'node:timers/promises';
import { ownAgentCommand, withCluster } from '../../test/support/load/agent-cluster.mjs';
import { requestJson } from '../../test/support/load/http-connection.mjs';
import { machineReport, machineTimes, useOf } from '../../test/support/load/machine.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { rounded } from '../../test/support/load/statistics.mjs';
import { BEAT_MS, EXPIRY_MS, Instances } from './agentless/instances.mjs';
import { WITH_ACCESS_CONTROL } from './consul/access-control.mjs';
import { until } from './datacenter.mjs';

const options = readOptions(
  { instances: [1000, 10_000], secs: 20, idle: 15, port: 23_400 },
  {
    instances: 'The numbers of instances, in ascending order. The leader is killed at the last.',
    secs: 'Seconds of each measurement, after a round of heartbeats that warms the servers up.',
    idle: 'Seconds of the measurement without instances.',
  },
);
/** Servers are busy for a while after their start, which must not count as idle. */
const START_MS = 25_000;
const SETTLE_MS = 5000;
const LOOK_MS = 500;

/** The share of a core and the peak of resident memory, of the leader and of the busier follower. */
async function measure(cluster, instances, secs) {
  const leader = await cluster.leader(0);
  const look = () => cluster.numbers.map((number) => useOf(cluster.pid(number)));
  const indexOf = async () =>
    Number(
      (await requestJson(cluster.http(leader), 'GET', '/v1/agent/self')).Stats.raft.last_log_index,
    );
  const firstIndex = await indexOf();
  const [startedAtMs, looks, firstCount] = [performance.now(), [look()], instances.answeredCount];
  while (performance.now() < startedAtMs + secs * 1000) {
    await sleep(LOOK_MS);
    looks.push(look());
  }
  const seconds = (performance.now() - startedAtMs) / 1000;
  const beatCount = instances.answeredCount - firstCount;
  if (leader !== (await cluster.leader(0))) throw new Error('the leader changed by itself');
  const shareOf = (at) => (looks[looks.length - 1][at].cpuS - looks[0][at].cpuS) / seconds;
  const megabytesOf = (at) => Math.max(...looks.map((uses) => uses[at].rssMb));
  const followers = cluster.numbers.filter((number) => number !== leader);
  return {
    instances: instances.count,
    beatsPerSecond: rounded(beatCount / seconds),
    leaderCpuPercent: rounded(100 * shareOf(leader)),
    leaderMb: rounded(megabytesOf(leader)),
    followerCpuPercent: rounded(100 * Math.max(...followers.map(shareOf))),
    followerMb: rounded(Math.max(...followers.map(megabytesOf))),
    logEntries: (await indexOf()) - firstIndex,
  };
}

/** Kills the leader, and waits until the next one would have expired an instance that it missed. */
async function changeLeader(cluster, instances) {
  const killed = await cluster.leader(0);
  const other = (killed + 1) % cluster.numbers.length;
  const killedAtMs = performance.now();
  await cluster.kill(killed);
  instances.avoid(killed);
  await until(
    'another server leads',
    async () => ((await cluster.leader(other)) ?? killed) !== killed,
  );
  const electionS = rounded((performance.now() - killedAtMs) / 1000);
  await sleep(EXPIRY_MS + SETTLE_MS);
  const { rssMb } = useOf(cluster.pid(await cluster.leader(other)));
  const checks = await requestJson(cluster.http(other), 'GET', '/v1/health/state/passing');
  // A check that was critical in between has been modified since its registration.
  const untouched = checks.filter((it) => it.ServiceID !== '' && it.ModifyIndex === it.CreateIndex);
  return {
    electionS,
    newLeaderMb: rounded(rssMb),
    turnedCritical: instances.count - untouched.length,
  };
}

async function run(cluster) {
  const before = machineTimes();
  const instances = new Instances(cluster);
  try {
    await sleep(START_MS);
    const rows = [await measure(cluster, instances, options.idle)];
    for (const count of options.instances) {
      await instances.growTo(count);
      console.error(`${count} instances are registered after ${Math.round(process.uptime())} s`);
      await sleep(BEAT_MS);
      rows.push(await measure(cluster, instances, options.secs));
    }
    console.table(rows);
    const failedBeats = instances.failedCount;
    const change = await changeLeader(cluster, instances);
    const leaderChange = { ...change, failedBeats: instances.failedCount - failedBeats };
    console.table([leaderChange]);
    return { rows, failedBeats, leaderChange, machine: machineReport(before) };
  } finally {
    instances.stop();
  }
}

const { token, settings } = WITH_ACCESS_CONTROL;
const result = await withDirectory((directory) =>
  withCluster(
    {
      command: ownAgentCommand(),
      directory,
      basePort: options.port,
      size: 3,
      token,
      // The timeouts of Raft are longer than in other benches, since all servers share this machine.
      settings: {
        ...settings,
        agentless: { callers: ['127.0.0.1/32'] },
        performance: { raft_multiplier: 3 },
      },
    },
    run,
  ),
);
console.log(JSON.stringify(result));
if (result.leaderChange.turnedCritical > 0) process.exitCode = 1;
