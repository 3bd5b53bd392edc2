// `npm run mutate -- BASE [PATH...]` mutates the lines that differ from BASE; see docs/long-tests.md.
import { execFileSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { useTemporaryFolder } from '../../../tools/temporary-folder.mjs';
import { changedLinesOf, isSource } from './changed-lines.mjs';
import { mutatedSource, mutationsOf, probedSource, sample } from './mutations.mjs';
import { outcomeOf } from './outcome.mjs';
import { importsOf, relatedTests, testsFor } from './related-tests.mjs';
import { listTests, ROOT, runTests } from './run-tests.mjs';

const USAGE = `usage: npm run mutate -- BASE [PATH...] [options]
  --count 40     the number of mutations
  --seed 1       chooses the sample, which stays the same while the sources and the arguments do
  --only 3,17    the numbers of the mutations to repeat, for example after you have added a test
  --files 30     the number of nearest test files for each source
  --seconds 15   the most test time for one mutation, as measured without it
  --jobs N       the runs at one time; default: one for each core`;
const DEFAULTS = { count: 40, seed: 1, files: 30, seconds: 15, jobs: availableParallelism() };
/** The time for Vitest to start and to load the sources, on a busy machine. */
const START_MS = 60_000;
const PROBE_MS_MAX = 600_000;
const TEST_TIMEOUT_MS_MIN = 10_000;
/** A run may be this much slower than the one without a mutation. */
const SLOWDOWN_MAX = 4;

function fail(message) {
  console.error(message);
  process.exit(2);
}

function readSettings() {
  if (process.argv.includes('--help')) {
    console.log(USAGE);
    process.exit(0);
  }
  const names = [...Object.keys(DEFAULTS), 'only'];
  const options = Object.fromEntries(names.map((name) => [name, { type: 'string' }]));
  const { values, positionals } = parseArgs({ options, allowPositionals: true });
  const numberOf = (name, text) => {
    if (/^[1-9]\d*$/.test(text)) return Number(text);
    throw new Error(`--${name} must be a whole number above 0, but is "${text}"`);
  };
  const [base, ...paths] = positionals;
  if (base === undefined) throw new Error('the base commit is missing');
  const { only, ...given } = values;
  const numbers = Object.entries(given).map(([name, text]) => [name, numberOf(name, text)]);
  const chosen = only?.split(',').map((text) => numberOf('only', text));
  return { base, paths, only: chosen, ...DEFAULTS, ...Object.fromEntries(numbers) };
}

function git(...words) {
  try {
    return execFileSync('git', words, { cwd: ROOT, encoding: 'utf8', maxBuffer: 2 ** 30 });
  } catch {
    return fail(`git ${words.join(' ')} has failed`);
  }
}

const listFiles = (...words) =>
  git('ls-files', '--exclude-standard', '-z', ...words)
    .split('\0')
    .filter((path) => path !== '' && existsSync(ROOT + path));

const texts = new Map();
/** Reads each file once, so that a mutation's offsets stay valid while the checkout is edited. */
function textOf(path) {
  if (!texts.has(path)) texts.set(path, readFileSync(ROOT + path, 'utf8'));
  return texts.get(path);
}

function changedMutations({ base, paths }) {
  const flags = ['-U0', '--no-color', '--no-ext-diff', '--src-prefix=a/', '--dst-prefix=b/'];
  const changed = changedLinesOf(git('diff', ...flags, base, '--', ...paths));
  const inChanged = [...changed].flatMap(([path, lines]) =>
    mutationsOf(path, textOf(path)).filter(({ line, lastLine }) =>
      [...lines].some((one) => one >= line && one <= lastLine),
    ),
  );
  const untracked = listFiles('-o', '--', ...paths).filter(isSource);
  return [...inChanged, ...untracked.flatMap((path) => mutationsOf(path, textOf(path)))];
}

/** Runs the files once with probes in place of the mutations. Returns the results of those that pass. */
async function probe(tests, mutations, jobs) {
  const sources = new Map(
    [...new Set(mutations.map(({ path }) => path))].map((path) => {
      const own = mutations.filter((one) => one.path === path);
      return [path, probedSource(textOf(path), own)];
    }),
  );
  const shares = Array.from({ length: Math.min(jobs, tests.length) }, (_, job) =>
    tests.filter((_test, at) => at % jobs === job),
  );
  const limits = { limitMs: PROBE_MS_MAX, testTimeout: START_MS, bail: 0 };
  const runs = await Promise.all(shares.map((share) => runTests(share, sources, limits)));
  for (const { results, stderr } of runs)
    if (results.length === 0) fail(`no test has run without a mutation:\n${stderr}`);
  const results = runs.flatMap((run) => run.results);
  // An error outside of any file would count as the detection of each mutation.
  const stray = results.find(({ test }) => test === undefined);
  if (stray !== undefined) fail(`the tests fail without a mutation, by ${stray.failure}`);
  const passed = results.filter(({ failure }) => failure === undefined);
  const probes = new Map(passed.map((result) => [result.test, { reached: [], ...result }]));
  for (const test of tests.filter((one) => !probes.has(one)))
    console.log(`left out, since it does not pass without a mutation: ${test}`);
  return probes;
}

async function judge(mutation, related, probes, limitMs) {
  const { number, path } = mutation;
  const { chosen, reachingCount } = testsFor(number, related, probes, limitMs);
  if (reachingCount === 0)
    return { kind: 'SURVIVED', detail: `none of the ${related.length} nearest files reaches it` };
  const durations = chosen.map((test) => SLOWDOWN_MAX * probes.get(test).durationMs);
  const run = await runTests(chosen, [[path, mutatedSource(textOf(path), mutation)]], {
    limitMs: durations.reduce((sum, one) => sum + one, START_MS),
    testTimeout: Math.ceil(Math.max(TEST_TIMEOUT_MS_MIN, ...durations)),
    bail: 1,
  });
  return outcomeOf(run, chosen.length, reachingCount);
}

function print({ number, path, line, text, replacement }, { kind, detail }) {
  const oneLine = (code) => code.replace(/\s+/g, ' ').slice(0, 200);
  const lines = [`- ${oneLine(text)}`, `+ ${oneLine(replacement)}`, detail];
  console.log([`${kind.padEnd(8)} #${number} ${path}:${line}`, ...lines].join('\n         '));
}

let settings;
try {
  settings = readSettings();
} catch (error) {
  fail(`${error.message}\n${USAGE}`);
}
const { count, seed, only, files, seconds, jobs } = settings;
const all = changedMutations(settings);
const mutations = sample(all, only ? Math.max(...only) : count, seed)
  .map((mutation, at) => ({ number: at + 1, ...mutation }))
  .filter(({ number }) => only?.includes(number) ?? true);
if (mutations.length === 0)
  fail(`nothing to mutate: the changed lines have ${all.length} mutations`);

useTemporaryFolder();
// The default action of a signal would leave the runs behind, since they have process groups of their own.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));
const code = listFiles('-co').filter((path) => /\.(ts|mjs)$/.test(path));
const imports = new Map(code.map((path) => [path, importsOf(path, textOf(path))]));
const tests = listTests();
const related = new Map(
  mutations.map(({ path }) => [path, relatedTests(path, tests, imports).slice(0, files)]),
);
const probed = [...new Set([...related.values()].flat())];
console.log(`${mutations.length} of ${all.length} mutations; probing ${probed.length} test files`);
const probes = await probe(probed, mutations, jobs);

const outcomes = new Map();
const waiting = mutations.values();
const work = async () => {
  for (const mutation of waiting) {
    const outcome = await judge(mutation, related.get(mutation.path), probes, seconds * 1000);
    outcomes.set(mutation, outcome);
    print(mutation, outcome);
  }
};
await Promise.all(Array.from({ length: jobs }, work));

const ofKind = (kind) => mutations.filter((one) => outcomes.get(one).kind === kind);
const [found, timedOut, survivors, errors] = ['found', 'timeout', 'SURVIVED', 'ERROR'].map(ofKind);
console.log(
  `\n${found.length} found, ${timedOut.length} timed out, ${errors.length} not run, ` +
    `${survivors.length} survived, in ${Math.round(process.uptime())} s`,
);
for (const mutation of survivors) print(mutation, outcomes.get(mutation));
process.exitCode = survivors.length + errors.length === 0 ? 0 : 1;
