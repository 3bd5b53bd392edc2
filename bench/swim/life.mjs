import { setTimeout as sleep } from 'node:timers/promises';
import { takePairs } from '../harness/pairs.mjs';
import { Cluster } from './cluster.mjs';

const SETTLE_MS = 5_000;
/** The duration of the idle phase: long enough to count the datagrams of probes. */
const QUIET_MS = 5_000;

/**
 * Measures the life of a cluster: its start, joins, broadcasts, and the first failures of members.
 */
export async function measureLife({ sides, n, settings }) {
  const samples = await takePairs({
    name: `life of ${n} members`,
    runCount: settings.runs,
    sides: mapSides(sides, (command) => async () => ({
      floorMb: await measureFloor(command, settings),
      ...(await live(command, n, settings)),
    })),
  });
  return {
    id: `life-${n}`,
    title: `A cluster of ${n} in one process`,
    text:
      'Several members are killed at the same moment, and the time to detect each death is one sample. Datagrams are those of ' +
      'all members from the start of a broadcast until no member passes it on, without the datagrams of ' +
      'probes. Memory beyond the first member is the memory of this process minus that of a process ' +
      'with one member, divided by the number of further members. This leaves out the fixed memory of ' +
      'each runtime; an empty Node process needs more memory than memberlist with all its members. ' +
      'CPU time and memory are measured ' +
      'after the broadcasts, half a minute after the joins, when there is no news left to send. Our ' +
      "side runs with `--max-semi-space-size=1 --optimize-for-size`, memberlist with Go's defaults.",
    rows: lifeRows(samples, n),
  };
}

function lifeRows({ ours, peer }, n) {
  const row = (measure, metric, label = measure) => ({
    measure,
    ours: ours[metric] ?? [],
    peer: peer[metric] ?? [],
    label,
  });
  const derived = (measure, of, label = measure) => ({
    measure,
    ours: of(ours),
    peer: of(peer),
    label,
  });
  const perMember = ({ rssMb = [] }) => rssMb.map((value) => value / n);
  const beyondFirst = ({ rssMb = [], floorMb = [] }) =>
    rssMb.map((value, index) => (value - floorMb[index]) / (n - 1));
  return [
    row('broadcast heard by half, ms', 'halfMs', 'half'),
    row('broadcast heard by all, ms', 'allMs', 'all'),
    row('datagrams per broadcast', 'packets', 'datagrams'),
    row('members that missed a broadcast', 'missed'),
    row('killed until first suspected, ms', 'suspectedMs', 'suspected'),
    row('killed until known to all, ms', 'knownToAllMs', 'known'),
    row('false suspicions, nothing injected', 'falseSuspicions'),
    row('CPU ms per member and minute', 'cpuMs', 'CPU'),
    derived('MB per member beyond the first', beyondFirst, 'memory'),
    derived('MB per member, runtime included', perMember, 'all memory'),
  ];
}

async function measureFloor(command, { port }) {
  const cluster = new Cluster(command, { n: 1, basePort: port });
  try {
    return await cluster.createAndMeasure();
  } finally {
    await cluster.stop();
  }
}

async function live(command, n, { broadcasts, kills, steadyMs, port }) {
  const cluster = new Cluster(command, { n, basePort: port });
  try {
    await cluster.join();
    await sleep(SETTLE_MS);
    const before = cluster.accusations.suspicions;
    const { packetsPerMs } = await cluster.use(QUIET_MS);
    const heard = [];
    for (let i = 0; i < broadcasts; i += 1) heard.push(await cluster.broadcast(i, packetsPerMs));
    const { cpuMs, rssMb } = await cluster.use(steadyMs);
    const falseSuspicions = cluster.accusations.suspicions - before;
    const victims = Array.from({ length: kills }, (_, index) => n - 1 - index);
    const deaths = await cluster.kill(victims);
    return {
      cpuMs,
      rssMb,
      falseSuspicions,
      halfMs: heard.map(({ halfMs }) => halfMs),
      allMs: heard.map(({ allMs }) => allMs),
      packets: heard.map(({ packets }) => packets),
      missed: heard.reduce((sum, { missedCount }) => sum + missedCount, 0),
      suspectedMs: deaths.map(({ suspectedMs }) => suspectedMs),
      knownToAllMs: deaths.map(({ knownToAllMs }) => knownToAllMs),
    };
  } finally {
    await cluster.stop();
  }
}

/**
 * Calls `measure` for each implementation ("side") that has a command. Returns the results by side.
 */
export function mapSides(sides, measure) {
  return Object.fromEntries(
    Object.entries(sides)
      .filter(([, command]) => command !== undefined)
      .map(([side, command]) => [side, measure(command, side)]),
  );
}
