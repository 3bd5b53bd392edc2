// The results of the bench, by side and row, and the tables that show them.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { WATCHES } from './watches.mjs';

const DATA = new URL('../reports/catalogue.json', import.meta.url);
const PAGE = new URL('../reports/catalogue.md', import.meta.url);

const START_FIGURES = {
  liveBytesPerInstance: 'live bytes for an instance with its check',
  liveMb: 'live heap, MB',
  residentMb: 'resident after the load, MB',
  peakResidentMb: 'resident at most, MB',
  heapLimitMb: 'limit of the heap, MB',
  livePercent: 'live share of the limit, %',
  isBelowGuard: 'below the guard',
  loadTurnMs: 'longest turn of the load, ms',
  startTurnMs: 'longest turn before the server listens, ms',
  restartCpuS: 'restart, CPU s',
  restartMainThreadS: 'restart, CPU s of the main thread',
  restartS: 'restart, elapsed s',
};
const CHANGE_FIGURES = {
  serverMs: 'server, CPU ms',
  mainThreadMs: 'of it the main thread',
  medianMs: 'server, median',
  sentKb: 'sent, KB',
  clientMs: 'client agent, CPU ms',
  answers: 'answers',
  changes: 'changes measured',
};

function shown(value) {
  if (typeof value === 'boolean') return value ? 'yes' : 'no';
  return value?.toLocaleString('en-US') ?? '';
}

function table(head, lines) {
  if (lines.length === 0) return [];
  const all = [head, head.map(() => '---'), ...lines];
  return [all.map((cells) => `| ${cells.join(' | ')} |`).join('\n')];
}

function startTable(sides, row) {
  const measured = sides.filter(({ rows }) => rows[row]?.figures);
  const lines = Object.entries(START_FIGURES)
    .map(([name, title]) => [title, ...measured.map(({ rows }) => shown(rows[row].figures[name]))])
    .filter(([, ...cells]) => cells.some(Boolean));
  const heads = measured.map(
    ({ name, rows }) => `${name}, ${shown(rows[row].instances)} instances`,
  );
  return table(['a server that starts from its snapshot', ...heads], lines);
}

function changeTable(sides) {
  const lines = Object.entries(WATCHES).flatMap(([row, { title }]) =>
    ['unaltered', 'altered'].flatMap((kind) =>
      sides.flatMap(({ name, rows }) => {
        const figures = rows[row]?.figures?.[kind];
        if (figures === undefined) return [];
        const cells = Object.keys(CHANGE_FIGURES).map((figure) => shown(figures[figure]));
        return [[title, kind, name, ...cells]];
      }),
    ),
  );
  return table(
    ['one change under a watch of', 'answer', 'side', ...Object.values(CHANGE_FIGURES)],
    lines,
  );
}

/** The tables of `results`, and the rows that have failed. */
export function tablesOf(results) {
  const sides = Object.values(results);
  const failures = sides.flatMap(({ name, rows }) =>
    Object.entries(rows)
      .filter(([, { failure }]) => failure !== undefined)
      .map(([row, { failure }]) => `${name} failed in the row \`${row}\`: ${failure}`),
  );
  const tables = [...startTable(sides, 'start'), ...startTable(sides, 'million')];
  return [...tables, ...changeTable(sides), ...failures].join('\n\n');
}

/** Replaces one row of one side in the report. All others keep their figures. */
export function saveRow(key, name, row, result) {
  const results = existsSync(DATA) ? JSON.parse(readFileSync(DATA, 'utf8')) : {};
  results[key] = { name, rows: { ...results[key]?.rows, [row]: result } };
  writeFileSync(DATA, `${JSON.stringify(results, undefined, 2)}\n`);
  const introduction =
    '`npm run bench -- catalogue` writes this page; its `--help` has the method.\n' +
    '[catalogue.json](catalogue.json) has the commit and the load of the machine for each row.';
  writeFileSync(PAGE, `# A large catalog\n\n${introduction}\n\n${tablesOf(results)}\n`);
}
