// Runs the simulation of rollouts with many seeds, then checks that it detects every injected bug:
//   npm run sim:rollouts -- [--seeds 1000] [--from 1] [--no-mistakes]
// The sources are bundled first, and each core of the machine runs one thread. A failing seed
// prints its steps. Exits with 1 if a rule is broken or an injected bug goes undetected.
import { once } from 'node:events';
import { mkdir } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Worker } from 'node:worker_threads';
import { build } from 'esbuild';

const PROGRESS_SEEDS = 100;
const pathOf = (relative) => fileURLToPath(new URL(relative, import.meta.url));

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '1000' },
    from: { type: 'string', default: '1' },
    'no-mistakes': { type: 'boolean' },
  },
});
const [seedCount, firstSeed] = ['seeds', 'from'].map((name) => {
  if (/^\d{1,9}$/.test(values[name])) return Number(values[name]);
  throw new Error(`--${name} must be a whole number, not ${values[name]}`);
});

const cache = pathOf('../../../../node_modules/.cache');
const program = `${cache}/rollout-worker.cjs`;
await mkdir(cache, { recursive: true });
await build({
  entryPoints: [pathOf('rollout-worker.ts')],
  outfile: program,
  tsconfig: pathOf('../../../../tsconfig.json'),
  bundle: true,
  platform: 'node',
  target: 'node20',
  logLevel: 'error',
});

const workers = Array.from({ length: availableParallelism() }, () => new Worker(program));
const [[{ mistakeCount }]] = await Promise.all(workers.map((worker) => once(worker, 'message')));
const seconds = () => `${Math.round(performance.now() / 1000)} s`.padStart(6);
let failureCount = 0;

/** Gives each job to the next free thread. */
async function runAll(jobs, onResult) {
  const queue = jobs.values();
  const work = async (worker) => {
    for (const job of queue) {
      worker.postMessage(job);
      onResult((await once(worker, 'message'))[0], job);
    }
  };
  await Promise.all(workers.map(work));
}

const totals = {};
let doneCount = 0;
const seeds = Array.from({ length: seedCount }, (_, at) => ({ seed: firstSeed + at }));
await runAll(seeds, ({ violations, counts, trace }, { seed }) => {
  for (const [name, count] of Object.entries(counts)) totals[name] = (totals[name] ?? 0) + count;
  doneCount += 1;
  if (doneCount % PROGRESS_SEEDS === 0) console.log(`${seconds()}  ${doneCount} seeds`);
  if (violations.length === 0) return;
  failureCount += 1;
  console.log(`DOES NOT HOLD with --from ${seed} --seeds 1: ${violations[0]}`);
  if (failureCount === 1) console.log(trace.join('\n'));
});
for (const name of Object.keys(totals).sort()) {
  console.log(`${String(totals[name]).padStart(6)}  ${name}`);
}
console.log(`${seconds()}  ${seedCount - failureCount} of ${seedCount} seeds keep all rules`);

const hunts = Array.from({ length: mistakeCount }, (_, mistake) => ({ mistake }));
await runAll(values['no-mistakes'] ? [] : hunts, ({ name, found }) => {
  if (found === undefined) failureCount += 1;
  console.log(
    `${seconds()}  ${found === undefined ? `NOT FOUND: ${name}` : `found: ${name}: ${found}`}`,
  );
});
process.exit(failureCount === 0 ? 0 : 1);
