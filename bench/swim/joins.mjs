import { report, takePairs } from '../harness/pairs.mjs';
import { Cluster } from './cluster.mjs';
import { mapSides } from './life.mjs';

/**
 * The time limit of a join. A join that is still incomplete then is recorded with this duration.
 */
const GIVEN_UP_MS = 15_000;

/** Measures how long clusters of several sizes take until all members know each other. */
export async function measureJoins({ sides, settings }) {
  const { port: basePort } = settings;
  const rows = [];
  for (const n of settings.joinMembers) {
    const { ours, peer } = await takePairs({
      name: `join of ${n}`,
      runCount: settings.joinRuns,
      sides: mapSides(sides, (command, side) => async () => ({
        joinMs: await joinOnce(command, { n, basePort }),
        // Measure a warmed-up process only for Konsul: the peer is a Go program, compiled in
        // advance.
        ...(side === 'ours' && {
          warmJoinMs: await joinOnce(command, { n, basePort, isWarm: true }),
        }),
      })),
    });
    const row = (measure, samples = []) => ({
      measure,
      ours: samples,
      peer: peer.joinMs ?? [],
    });
    rows.push(
      row(`${n} members, ms`, ours.joinMs),
      row(`${n} members, ms, ours once it is warm`, ours.warmJoinMs),
    );
  }
  return {
    id: 'joins',
    title: 'Joins, 16 at a time',
    text:
      "The time runs until all members know each other. Each cluster runs in one process. Our time depends on the CPU, and memberlist's on its " +
      'timers, so the ratio is larger on slower machines. In a new process Node compiles our code ' +
      'during the joins. A warm process has already formed one such cluster before the measurement.',
    rows,
  };
}

/** Measures the slowest of many joins. */
export async function measureSlowJoins({ sides, settings }) {
  const n = settings.slowJoinMembers;
  const samples = {};
  for (const [side, command] of Object.entries(sides)) {
    if (command === undefined) continue;
    samples[side] = [];
    const count = side === 'ours' ? settings.slowJoins : settings.slowJoinsOfPeer;
    for (let i = 0; i < count; i += 1) {
      samples[side].push(await joinOnce(command, { n, basePort: settings.port }));
      if ((i + 1) % 10 === 0) report(`many joins of ${n}: ${side}, ${i + 1} of ${count}`);
    }
  }
  const { ours = [], peer = [] } = samples;
  const slow = (values) => values.filter((value) => value > 5_000).length;
  return {
    id: 'slow-joins',
    title: `${ours.length} joins of ${n} members`,
    text:
      `Of our joins ${slow(ours)} of ${ours.length} took longer than 5 s, and of memberlist's ${slow(peer)} ` +
      `of ${peer.length}. A join lasts until all members know each other; the bench stops waiting after ${GIVEN_UP_MS / 1_000} s.`,
    rows: [{ measure: 'join, ms', ours, peer }],
  };
}

/**
 * @returns milliseconds until all members know each other; `GIVEN_UP_MS` if the join fails or takes
 * longer.
 */
async function joinOnce(command, options) {
  const cluster = new Cluster(command, options);
  try {
    return await cluster.join(GIVEN_UP_MS).catch(() => GIVEN_UP_MS);
  } finally {
    await cluster.stop();
  }
}
