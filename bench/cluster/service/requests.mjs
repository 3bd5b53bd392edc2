// The rate, the latency and the CPU time of requests on the store, on Redis, and without either.
import { withProfiles } from '../../agent/speed/profiles.mjs';
import { report } from '../../harness/pairs.mjs';
import { isInstalled, sideOf, startOurs, startScript, startServer, withSide } from '../sides.mjs';
import { totalCpuS } from '../usage.mjs';
import { CALLER_COUNTS } from './callers.mjs';
import { measureLoad } from './load.mjs';
import { spreadOf } from './spread.mjs';

/** A rate is steady when two further runs have not passed the best one by this factor. */
const STEADY_FACTOR = 1.05;
const WARM_UP_SECS = 1;
/** Node compiles code by its count of calls, so an even rate proves nothing before this many requests. */
const WARM_UP_COUNT = 12_000;
const PROFILE_SECS = 5;

export const REQUEST_ROWS = ['all', 'session', 'cache', 'limit'].flatMap((adapter) =>
  CALLER_COUNTS.flatMap((callerCount) =>
    ['busy', 'light'].map((load) => {
      return { name: `${adapter}-${callerCount}-${load}`, adapter, callerCount, load };
    }),
  ),
);

const startThree = (script, argument = {}) => [0, 1, 2].map(() => startScript(script, argument));

function startOnRedis({ port, directory }) {
  if (!isInstalled('redis-server')) return undefined;
  const place = { bind: '127.0.0.1', port: port + 70, dir: directory };
  const disk = { save: '', appendonly: 'yes', appendfsync: 'everysec' };
  const server = startServer('redis-server', { ...place, ...disk });
  return sideOf(startThree('./service/on-redis.mjs', place), [server]);
}

/** Signs the callers in, fills the cache, and gives the sides that these processes serve. */
async function prepare(started, names, rows) {
  if (started === undefined) return [];
  const { processes } = started;
  const fill = { cmd: 'fill', callerCount: Math.max(...rows.map((row) => row.callerCount)) };
  for (const one of names.includes('floor') ? processes : processes.slice(0, 1))
    await one.ask(fill, { timeoutMs: 600_000 });
  const answers = await Promise.all(processes.map((one) => one.ask({ cmd: 'address' })));
  const ports = answers.map(({ address }) => address.port);
  return names.map((name) => ({ name, ports, cpuS: () => totalCpuS(started.pids()) }));
}

/** Sessions have no option to tune. */
const sidesOf = (row, sides) =>
  sides.filter(({ name }) => name !== 'tuned' || row.adapter !== 'session');

/** Runs each route once, since a new one makes Node compile again, and then the first until it is steady. */
async function warmUp(side, rows, { warm }) {
  const rateOf = async (row, secs) =>
    (await measureLoad(side, { ...row, load: 'busy' }, secs)).rate;
  for (const row of rows) await rateOf(row, 0);
  const endMs = performance.now() + warm * 1000;
  let [best, steadyCount, count] = [0, 0, 0];
  while (steadyCount < 2 && performance.now() < endMs) {
    const rate = await rateOf(rows[0], WARM_UP_SECS);
    count += rate * WARM_UP_SECS;
    steadyCount = count < WARM_UP_COUNT || rate > STEADY_FACTOR * best ? 0 : steadyCount + 1;
    best = Math.max(best, rate);
  }
  report(`${side.name}: ${steadyCount < 2 ? 'not yet steady; raise --warm' : 'steady'}`);
}

async function measureRounds(rows, sides, { runs, secs }) {
  const results = [];
  for (let round = 0; round < runs; round += 1) {
    report(`round ${round + 1} of ${runs}`);
    for (const row of rows) {
      const ownSecs = secs * (row.adapter === 'all' ? 2 : 1) * (row.load === 'busy' ? 1 : 0.5);
      for (const side of sidesOf(row, round % 2 === 0 ? sides : [...sides].reverse()))
        results.push({ row, side: side.name, ...(await measureLoad(side, row, ownSecs)) });
    }
  }
  return results;
}

/** A ratio compares the runs of one round, which have met the same machine. */
function lineOf(row, side, results) {
  const of = (name, figure) =>
    results.filter((one) => one.row === row && one.side === name).map((one) => one[figure]);
  const compared = row.load === 'busy' ? 'rate' : 'medianMs';
  const redis = side === 'redis' ? [] : of('redis', compared);
  return {
    row: row.name,
    side,
    rate: row.load === 'busy' ? spreadOf(of(side, 'rate')) : '',
    medianMs: spreadOf(of(side, 'medianMs')),
    cpuUs: spreadOf(of(side, 'cpuUs')),
    toRedis: spreadOf(of(side, compared).map((value, round) => value / redis[round])),
  };
}

/** Profiles get runs of their own, since the profiler slows a process. */
async function profileRows(rows, sides, store, folder) {
  for (const one of store.processes) await one.ask({ cmd: 'startProfiler' });
  // An election may follow that start.
  await measureLoad(sides[0], rows[0], PROFILE_SECS);
  const pids = store.pids();
  const members = { numbers: [...pids.keys()], pid: (number) => pids[number] };
  for (const row of rows)
    for (const side of sidesOf(row, sides))
      await withProfiles(members, folder, `${row.name}-${side.name}`, () =>
        measureLoad(side, row, PROFILE_SECS),
      );
}

export function measureRequests(rows, options) {
  const starting = startOurs({ ...options, profile: '' }, './service/on-store.mjs');
  return withSide(starting, (store) =>
    withSide(startOnRedis(options), (redis) =>
      withSide(sideOf(startThree('./service/on-memory.mjs')), async (floor) => {
        const ours = await prepare(store, ['default', 'tuned'], rows);
        const others = [
          ...(await prepare(redis, ['redis'], rows)),
          ...(await prepare(floor, ['floor'], rows)),
        ];
        const sides = [...ours, ...others];
        // The store's processes serve two sides, so the others warm up twice, too.
        for (const side of [...sides, ...others]) await warmUp(side, rows, options);
        const results = await measureRounds(rows, sides, options);
        if (options.profile !== '') await profileRows(rows, ours, store, options.profile);
        return rows.flatMap((row) =>
          sidesOf(row, sides).map(({ name }) => lineOf(row, name, results)),
        );
      }),
    ),
  );
}
