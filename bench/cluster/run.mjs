// Three members of @konsul/cluster with TLS, beside Redis and etcd: topics, calls, commands and pauses.
import { setTimeout as sleep } from 'node:timers/promises';
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { median, rounded } from '../../test-support/load/statistics.mjs';
import { startEtcd, startOurs, startRedis } from './sides.mjs';
import { VALUE_BYTES } from './workload.mjs';

const options = readOptions({
  rows: ['topic', 'calls', 'commands', 'pauses'],
  runs: 5,
  secs: 2,
  kills: 10,
  port: 24_700,
  profile: '',
});
const CALLER_COUNT = 64;

/** Each process receives every message. */
function publishing(command) {
  return async (side) => {
    side.published = (side.published ?? 0) + command.count;
    await side.processes[0].ask({ cmd: 'publish', ...command });
    const heard = side.processes.map((one) => one.ask({ cmd: 'heard', total: side.published }));
    if ((await Promise.all(heard)).some(({ gapCount }) => gapCount > 0)) throw new Error('a gap');
    return command.count;
  };
}

async function load(process, command) {
  const all = { cmd: 'load', secs: options.secs, size: VALUE_BYTES, ...command };
  const result = await process.ask(all);
  if (result.errs > 0) throw new Error(`${result.errs} operations have failed`);
  return result;
}

const calling = (conc) => async (side) =>
  (await load(side.processes[0], { op: 'increment', conc })).count;
const submitting = (conc) => async (side) =>
  (await load((await side.roles()).follower, { op: 'put', conc })).count;

const MEASURES = [
  [
    'topic',
    'messages in bursts of 64',
    'redis',
    publishing({ count: 128_000, burst: 64, pauseMs: 0 }),
  ],
  ['topic', 'lone messages', 'redis', publishing({ count: 1_000, burst: 1, pauseMs: 1 })],
  ['calls', `callOwner or INCR, ${CALLER_COUNT} open`, 'redis', calling(CALLER_COUNT)],
  ['calls', 'callOwner or INCR, one by one', 'redis', calling(1)],
  ['commands', `commands at a follower, ${CALLER_COUNT} open`, 'etcd', submitting(CALLER_COUNT)],
  ['commands', 'commands at a follower, one by one', 'etcd', submitting(1)],
].filter(([row]) => options.rows.includes(row));

async function measureOnce(side, work) {
  const [cpuS, startMs] = [await side.cpuS(), performance.now()];
  const count = await work(side);
  const rate = (count * 1000) / (performance.now() - startMs);
  return { rate, cpuUs: (((await side.cpuS()) - cpuS) * 1e6) / count };
}

/** The sides take turns. The first run of each only warms it up. */
async function compare(ours, peer, work) {
  const runs = new Map(
    [ours, peer].filter(Boolean).map((side) => [side, /** @type {any[]} */ ([])]),
  );
  for (let run = 0; run <= options.runs; run += 1)
    for (const [side, results] of runs) results.push(await measureOnce(side, work));
  const of = (side, figure) =>
    rounded(
      median(
        runs
          .get(side)
          ?.slice(1)
          .map((one) => one[figure]) ?? [],
      ),
    );
  return {
    rate: of(ours, 'rate'),
    peerRate: of(peer, 'rate'),
    cpuUs: of(ours, 'cpuUs'),
    peerCpuUs: of(peer, 'cpuUs'),
  };
}

/** The longest wait of a caller at a follower while the leader ends. */
async function measurePause(ours, how) {
  const pausesMs = [];
  for (let round = 0; round < options.kills; round += 1) {
    const { leaderId, follower } = await ours.roles();
    const loaded = load(follower, { op: 'put', conc: 1, secs: 2 });
    await sleep(500);
    const leader = ours.processes[leaderId];
    await (how === 'killed' ? leader.kill() : leader.ask({ cmd: 'close' }));
    pausesMs.push((await loaded).max);
    await ours.restart(leaderId);
  }
  return {
    leader: how,
    medianMs: rounded(median(pausesMs)),
    longestMs: rounded(Math.max(...pausesMs)),
  };
}

await withDirectory(async (directory) => {
  const ours = await startOurs(options, directory);
  const speeds = [];
  const pauses = [];
  try {
    for (const [name, start] of Object.entries({ redis: startRedis, etcd: startEtcd })) {
      const measures = MEASURES.filter((measure) => measure[2] === name);
      const peer = measures.length === 0 ? undefined : await start(options, directory);
      try {
        for (const [, measure, , work] of measures)
          speeds.push({ measure, peer: name, ...(await compare(ours, peer, work)) });
      } finally {
        await peer?.stop();
      }
    }
    if (options.rows.includes('pauses'))
      for (const how of ['killed', 'closed']) pauses.push(await measurePause(ours, how));
  } finally {
    await ours.stop();
  }
  for (const table of [speeds, pauses]) if (table.length > 0) console.table(table);
  console.log(JSON.stringify({ node: process.version, speeds, pauses }));
});
