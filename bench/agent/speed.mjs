// Measures the agent beside its peers, and writes docs/speed.md; see ../README.md.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { loadavg } from 'node:os';
import { commitOf } from '../harness/commit.mjs';
import { machineReport, machineTimes } from '../harness/machine.mjs';
import { readOptions } from '../harness/options.mjs';
import { report } from '../harness/pairs.mjs';
import { figuresTable, pageOf } from './speed/page.mjs';
import { ROWS } from './speed/rows.mjs';

const RESULTS = new URL('../reports/agent.json', import.meta.url);
const PAGE = new URL('../../docs/speed.md', import.meta.url);

const names = Object.keys(ROWS);
const options = readOptions({
  rows: names,
  rounds: 3,
  secs: 1,
  watches: 7500,
  port: 27_700,
  /** Only print the figures, and leave the page as it is. */
  dry: false,
});

const unknown = options.rows.find((name) => !names.includes(name));
if (unknown !== undefined) {
  console.error(`there is no row "${unknown}"; there are ${names.join(', ')}`);
  process.exit(1);
}

const { rounds, secs } = options;
const date = new Date().toISOString().slice(0, 10);
const run = { date, commit: commitOf('agent'), rounds, secs, loadBefore: loadavg()[0] };
const measured = {};
for (const name of options.rows) {
  report(`measuring ${name}`);
  const before = machineTimes();
  try {
    const lines = await ROWS[name].measure(options);
    measured[name] = { ...run, peer: ROWS[name].peer(), lines, machine: machineReport(before) };
  } catch (error) {
    // Report the failure and go on with the other rows. For the failed row, the page keeps the
    // earlier result and its date.
    console.error(`${name} was not measured: ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  }
}

console.log(figuresTable(Object.entries(measured)));
if (!options.dry) {
  const known = existsSync(RESULTS) ? JSON.parse(readFileSync(RESULTS, 'utf8')) : {};
  const results = names.flatMap((name) => {
    const result = measured[name] ?? known[name];
    return result === undefined ? [] : [[name, result]];
  });
  writeFileSync(RESULTS, `${JSON.stringify(Object.fromEntries(results), null, 2)}\n`);
  writeFileSync(PAGE, pageOf(results));
}
