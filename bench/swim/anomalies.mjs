// Runs memberlist through the Lifeguard experiment in real time, and stores the results where the
// experiment's report reads them; see ../README.md.
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { goPeer } from '../../test/support/load/go-peer.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { report } from '../harness/pairs.mjs';

/**
 * A grid with 27 of the 36 settings of the experiment's quick grid. Each is run only once, since
 * the runs take real time.
 */
const GRID = {
  configurations: ['SWIM', 'Lifeguard'],
  concurrentCounts: [4, 16, 32],
  durationsMs: [2_048, 8_192, 32_768],
  intervalsMs: [64, 1_024, 16_384],
};
const RUN = { alpha: 5, beta: 6, seed: 1, memberCount: 128, settleMs: 15_000, testMs: 120_000 };
const COLUMNS = [
  'configuration',
  'concurrentCount',
  'durationMs',
  'intervalMs',
  'falsePositiveCount',
  'healthyFalsePositiveCount',
  'messageCount',
  'byteCount',
  'testMs',
];
const SETTING_COLUMN_COUNT = 4;

const file = fileURLToPath(
  new URL('../experiments/data/lifeguard-memberlist.csv', import.meta.url),
);

const run = promisify(execFile);
const { jobs } = readOptions(
  { jobs: 3 },
  {
    jobs: [
      'The runs at one time; each needs a third of a core. Only the settings that',
      'bench/experiments/data/lifeguard-memberlist.csv lacks are run, and their results are',
      'appended.',
    ],
  },
);
const program = goPeer(new URL('../peers/memberlist-anomaly', import.meta.url)) ?? process.exit(1);

if (!existsSync(file)) writeFileSync(file, `${COLUMNS.join(',')}\n`);
const known = new Set(readFileSync(file, 'utf8').split('\n').map(settingOf));
const missing = GRID.intervalsMs
  .flatMap((intervalMs) =>
    GRID.concurrentCounts.flatMap((concurrentCount) =>
      GRID.durationsMs.flatMap((durationMs) =>
        GRID.configurations.map((configuration) => ({
          configuration,
          concurrentCount,
          durationMs,
          intervalMs,
        })),
      ),
    ),
  )
  .filter((setting) => !known.has(settingOf(rowOf(setting))));
report(`${missing.length} runs of more than two minutes each, ${jobs} at a time`);
await Promise.all(Array.from({ length: jobs }, work));

async function work() {
  for (let setting = missing.shift(); setting !== undefined; setting = missing.shift()) {
    try {
      const { stdout } = await run(program, [JSON.stringify({ ...RUN, ...setting })]);
      const row = rowOf({ ...setting, ...JSON.parse(stdout) });
      appendFileSync(file, `${row}\n`);
      report(`${row}; ${missing.length} to begin`);
    } catch (error) {
      report(`${settingOf(rowOf(setting))}: ${String(error)}`);
    }
  }
}

function rowOf(outcome) {
  return COLUMNS.map((column) => outcome[column]).join(',');
}

function settingOf(row) {
  return row.split(',').slice(0, SETTING_COLUMN_COUNT).join(',');
}
