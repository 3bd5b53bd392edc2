// Measures by what factor time and memory grow when a table gets ten times the rows; see ../README.md.
import { measureRestart } from '../agent/start.mjs';
import { readOptions } from '../harness/options.mjs';
import { median } from '../harness/statistics.mjs';
import { measureMemory, measureTimes } from './measure-table.mjs';
import { TABLES } from './tables.mjs';

const FACTOR = 10;
const WARM_COUNT = 4;
const RESTART = 'restart';
const COLUMNS = ['write', 'list', 'find', 'snapshot', 'restore', 'delete'];
const NAMES = [...Object.keys(TABLES), RESTART];

const options = readOptions({
  rows: 5000,
  instances: 10_000,
  rounds: 3,
  tables: NAMES,
  port: 27_800,
});
const unknown = options.tables.find((name) => !NAMES.includes(name));
if (unknown !== undefined)
  throw new Error(`--tables has no "${unknown}"; there are ${NAMES.join(', ')}`);
for (const name of ['rows', 'instances']) {
  if (options[name] < 100 || options[name] % 10 !== 0)
    throw new Error(`--${name} must be a multiple of 10, from 100 on`);
}

const line = (cells) => console.log(`| ${cells.join(' | ')} |`);
const shown = (value) => Number(value.toPrecision(3)).toLocaleString('en');
const meanOf = (values) => values.reduce((sum, value) => sum + value) / values.length;

/** The small table is measured ten times, so that both sizes do the same work and collect as much garbage. */
function measureRound(table) {
  const small = Array.from({ length: FACTOR }, () => measureTimes(table, options.rows));
  return { small, large: measureTimes(table, FACTOR * options.rows) };
}

function cellOf(rounds, column) {
  if (rounds[0].large[column] === undefined) return '';
  const figure = median(rounds.map(({ large }) => large[column]));
  const base = median(rounds.map(({ small }) => meanOf(small.map((one) => one[column]))));
  return `${shown(figure)} (${(figure / base).toFixed(1)})`;
}

console.log(
  `${shown(FACTOR * options.rows)} rows: ms of CPU time, or MB (the factor against ${shown(options.rows)} rows)\n`,
);
const heads = ['table', ...COLUMNS, 'memory'];
line(heads);
line(heads.map(() => '---'));
for (const [name, table] of Object.entries(TABLES)) {
  if (!options.tables.includes(name)) continue;
  // Let Node compile the code first, which would otherwise count against the small table.
  for (let run = 0; run < WARM_COUNT; run += 1) measureTimes(table, options.rows);
  const rounds = Array.from({ length: options.rounds }, () => measureRound(table));
  // The first measurement includes the compiled code that its collection discards.
  const small = [measureMemory(table, options.rows), measureMemory(table, options.rows)].slice(1);
  const memory = cellOf([{ small, large: measureMemory(table, FACTOR * options.rows) }], 'memory');
  line([`\`${name}\``, ...COLUMNS.map((column) => cellOf(rounds, column)), memory]);
}

if (options.tables.includes(RESTART)) {
  const small = await measureRestart({ instanceCount: options.instances, port: options.port });
  const large = await measureRestart({
    instanceCount: FACTOR * options.instances,
    port: options.port,
  });
  console.log();
  line([RESTART, 'seconds until a read is right', 'seconds of CPU time', 'resident MB']);
  line(Array(4).fill('---'));
  for (const [name, key] of /** @type {const} */ ([
    ['after a clean stop', 'afterStop'],
    ['after SIGKILL', 'afterKill'],
  ])) {
    const cells = ['rightReadS', 'cpuS', 'rssMb'].map((column) =>
      cellOf([{ small: [small[key]], large: large[key] }], column),
    );
    line([name, ...cells]);
  }
}
