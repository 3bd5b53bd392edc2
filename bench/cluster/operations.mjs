// The CPU time and the packets of each kind of operation, beside the peer and the floor.
import { median, rounded } from '../../test/support/load/statistics.mjs';
import { report } from '../harness/pairs.mjs';
import { startEtcd, startFloor, startOurs, startRedis, withSide } from './sides.mjs';
import { writeTlsFiles } from './tls-files.mjs';
import { segmentsBetween, segmentsBySocket } from './usage.mjs';

const PEERS = { redis: startRedis, etcd: startEtcd };

// A row's `work` runs at the process `caller`, and returns the number of operations.
const publishing = (burst, sizeOption) => async (caller, options, side) => {
  const count = options[sizeOption];
  side.published = (side.published ?? 0) + count;
  await caller.ask({ cmd: 'publish', count, burst }, { timeoutMs: 600_000 });
  const heard = side.processes.map((one) => one.ask({ cmd: 'heard', total: side.published }));
  if ((await Promise.all(heard)).some(({ gapCount }) => gapCount > 0))
    throw new Error('a subscriber has missed messages');
  return count;
};

export const looping =
  (op, conc) =>
  async (caller, { secs }) => {
    const { count, errs } = await caller.ask(
      { cmd: 'load', op, conc, secs },
      { timeoutMs: 600_000 },
    );
    if (errs > 0) throw new Error(`${errs} operations have failed`);
    return count;
  };

async function loneCommands(caller, { lone }) {
  await caller.ask({ cmd: 'lone', op: 'put', count: lone }, { timeoutMs: 600_000 });
  return lone;
}

/** Rows with many operations come first, so that Node has compiled the code for the others. */
export const OPERATION_ROWS = [
  { name: 'messages-bursts', peer: 'redis', work: publishing(64, 'messages') },
  { name: 'messages-lone', peer: 'redis', work: publishing(1, 'lone') },
  { name: 'calls-64', peer: 'redis', work: looping('increment', 64) },
  { name: 'calls-serial', peer: 'redis', work: looping('increment', 1) },
  { name: 'commands-64', peer: 'etcd', work: looping('put', 64) },
  { name: 'commands-serial', peer: 'etcd', work: looping('put', 1) },
  { name: 'commands-lone', peer: 'etcd', work: loneCommands },
  { name: 'reads-64', peer: 'etcd', work: looping('get', 64) },
  { name: 'reads-serial', peer: 'etcd', work: looping('get', 1) },
];

export async function measureOnce(side, { peer, isAtFollower = peer === 'etcd', work }, options) {
  const caller = isAtFollower ? (await side.roles()).follower : side.processes[0];
  const segments = segmentsBySocket(side.pids());
  const [cpuS, startMs] = [await side.cpuS(), performance.now()];
  const count = await work(caller, options, side);
  const rate = (count * 1000) / (performance.now() - startMs);
  const cpuUs = (((await side.cpuS()) - cpuS) * 1e6) / count;
  return {
    count,
    rate,
    cpuUs,
    packets: segmentsBetween(segments, segmentsBySocket(side.pids())) / count,
  };
}

/**
 * Node compiles code by its count of calls, so equal times would leave the slower side colder.
 * @returns the figures of the first run.
 */
async function warmUp(side, row, options) {
  const cold = await measureOnce(side, row, options);
  // A lone operation runs the code of the row before it, and would take minutes.
  const wanted = row.name.endsWith('-lone') ? 0 : options.warm;
  for (let { count } = cold; count < wanted;)
    count += (await measureOnce(side, row, options)).count;
  return cold;
}

/** The sides warm up, and then take turns. */
export async function compare(row, { ours, peer, floor }, options) {
  report(row.name);
  const sides = [ours, peer, floor].filter(Boolean);
  const coldUs = new Map();
  for (const side of sides) coldUs.set(side, (await warmUp(side, row, options)).cpuUs);
  const results = [];
  for (let run = 0; run < options.runs; run += 1)
    for (const side of run % 2 === 0 ? sides : [...sides].reverse())
      results.push({ side, ...(await measureOnce(side, row, options)) });
  const of = (side, figure) =>
    side === undefined
      ? Number.NaN
      : median(results.filter((one) => one.side === side).map((one) => one[figure]));
  const figures = {
    cpuUs: of(ours, 'cpuUs'),
    peerUs: of(peer, 'cpuUs'),
    floorUs: of(floor, 'cpuUs'),
    toPeer: of(ours, 'cpuUs') / of(peer, 'cpuUs'),
    toFloor: of(ours, 'cpuUs') / of(floor, 'cpuUs'),
    coldUs: coldUs.get(ours),
    peerColdUs: coldUs.get(peer) ?? Number.NaN,
    packets: of(ours, 'packets'),
    peerPackets: of(peer, 'packets'),
    floorPackets: of(floor, 'packets'),
    rate: of(ours, 'rate'),
    peerRate: of(peer, 'rate'),
  };
  const cells = Object.entries(figures).filter(([, value]) => !Number.isNaN(value));
  const shown = Object.fromEntries(cells.map(([name, value]) => [name, rounded(value)]));
  return { row: row.name, peer: row.peer, ...shown };
}

async function measureRows(rows, sides, options) {
  if (rows.some(({ name }) => name.startsWith('reads')))
    for (const side of Object.values(sides)) await side?.processes[0].ask({ cmd: 'fill' });
  const table = [];
  for (const row of rows) table.push(await compare(row, sides, options));
  return table;
}

export async function measureOperations(rows, options) {
  const settings = { ...options, tls: await writeTlsFiles(options.directory) };
  const table = [];
  await withSide(startOurs(settings), (ours) =>
    withSide(startFloor(settings), async (floor) => {
      for (const [name, start] of Object.entries(PEERS)) {
        const own = rows.filter((row) => row.peer === name);
        const measure = (peer) => measureRows(own, { ours, peer, floor }, options);
        if (own.length > 0) table.push(...(await withSide(start(settings), measure)));
      }
    }),
  );
  return table;
}
