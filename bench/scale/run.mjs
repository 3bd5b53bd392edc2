// Measures by what factor time and memory grow when a table gets ten times the rows; see ../README.md.
import { cpus } from 'node:os';
import { readOptions } from '../../test/support/load/options.mjs';
import { median } from '../../test/support/load/statistics.mjs';
import { replaceOnPage, table, wrapped } from '../agent/speed/page.mjs';
import { measureRestart } from '../agent/start.mjs';
import { commitOf } from '../harness/commit.mjs';
import { report } from '../harness/pairs.mjs';
import { measureMemory, measureTimes } from './measure-table.mjs';
import { TABLES } from './tables.mjs';

const FACTOR = 10;
const WARM_COUNT = 4;
const RESTART = 'restart';
const COLUMNS = ['write', 'list', 'find', 'snapshot', 'restore', 'delete'];
const NAMES = [...Object.keys(TABLES), RESTART];

const options = readOptions(
  {
    rows: 5000,
    instances: 10_000,
    rounds: 3,
    tables: NAMES,
    port: 27_800,
    dry: false,
  },
  {
    dry: 'Only print the figures, and leave the page as it is. A run of some tables does so, too.',
    rows: 'The rows of a table, which is measured again with ten times as many.',
    instances: 'The same for the instances of a server that restarts.',
    tables: 'The tables to measure, or restart.',
  },
);
const unknown = options.tables.find((name) => !NAMES.includes(name));
if (unknown !== undefined)
  throw new Error(`--tables has no "${unknown}"; there are ${NAMES.join(', ')}`);
for (const name of ['rows', 'instances']) {
  if (options[name] < 100 || options[name] % 10 !== 0)
    throw new Error(`--${name} must be a multiple of 10, from 100 on`);
}

const shown = (value) => Number(value.toPrecision(3)).toLocaleString('en');
const meanOf = (values) => values.reduce((sum, value) => sum + value) / values.length;

/** The medians of the large size's figure, and of its factor against the small size in the same round. */
function cellOf(rounds, column) {
  if (rounds[0].large[column] === undefined) return '';
  const figure = median(rounds.map(({ large }) => large[column]));
  const factors = rounds.map(
    ({ small, large }) => large[column] / meanOf(small.map((one) => one[column])),
  );
  return `${shown(figure)} (${median(factors).toFixed(1)})`;
}

/**
 * The small table is measured ten times, so that both sizes do the same work. Half of these runs
 * come after the large one, which evens out a change in the machine's speed.
 */
function measureRound(requests) {
  const half = () => Array.from({ length: FACTOR / 2 }, () => measureTimes(requests, options.rows));
  const before = half();
  const large = measureTimes(requests, FACTOR * options.rows);
  return { small: [...before, ...half()], large };
}

function tableCells(name) {
  const requests = TABLES[name];
  // Let Node compile the code first, which would otherwise count against the small table.
  for (let run = 0; run < WARM_COUNT; run += 1) measureTimes(requests, options.rows);
  const rounds = Array.from({ length: options.rounds }, () => measureRound(requests));
  const small = [measureMemory(requests, options.rows, FACTOR)];
  const large = measureMemory(requests, FACTOR * options.rows, 1);
  const times = COLUMNS.map((column) => cellOf(rounds, column));
  const cells = [`\`${name}\``, ...times, cellOf([{ small, large }], 'memory')];
  report(cells.join(' | '));
  return cells;
}

async function restartTable() {
  const { instances, port } = options;
  const small = await measureRestart({ instanceCount: instances, port });
  const large = await measureRestart({ instanceCount: FACTOR * instances, port });
  const cellsOf = (stop) =>
    ['rightReadS', 'cpuS', 'rssMb'].map((column) =>
      cellOf([{ small: [small[stop]], large: large[stop] }], column),
    );
  const title = `restart with ${shown(FACTOR * instances)} instances`;
  return table(
    [title, 'seconds until a read is right', 'seconds of CPU time', 'resident MB'],
    [
      ['after a clean stop', ...cellsOf('afterStop')],
      ['after SIGKILL', ...cellsOf('afterKill')],
    ],
  );
}

const chosen = NAMES.filter((name) => options.tables.includes(name));
const commit = commitOf('agent');
// The restart comes first, while this process is small and has no garbage to collect beside it.
const restart = chosen.includes(RESTART) ? [await restartTable()] : [];
const rows = chosen.filter((name) => name !== RESTART).map(tableCells);
const heads = [`${shown(FACTOR * options.rows)} rows`, ...COLUMNS, 'memory'];
const date = new Date().toISOString().slice(0, 10);
const machine = `${cpus().length} × ${cpus()[0]?.model} with Node ${process.version}`;
const paragraphs = [
  ...(rows.length > 0 ? [table(heads, rows)] : []),
  ...restart,
  wrapped(`Measured on ${date} at commit ${commit}, in ${options.rounds} rounds, on ${machine}.`),
];
console.log(paragraphs.join('\n\n'));
if (!options.dry && chosen.length === NAMES.length) replaceOnPage('scale', paragraphs);
