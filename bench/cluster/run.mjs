// Three members of @konsul/cluster with TLS, beside Redis, etcd and bare Node; see ../README.md.
import { readOptions } from '../../test-support/load/options.mjs';
import { withDirectory } from '../../test-support/load/paths.mjs';
import { measureOperations, OPERATION_ROWS } from './operations.mjs';
import { measurePauses } from './pauses.mjs';
import { measureStarts } from './start.mjs';
import { measureTurns } from './turns.mjs';

const options = readOptions({
  rows: ['messages', 'calls', 'commands', 'reads', 'turns', 'start', 'pauses'],
  runs: 3,
  secs: 1,
  lone: 100,
  messages: 32_000,
  ids: 200_000,
  starts: 3,
  kills: 10,
  port: 24_700,
  profile: '',
});

const OTHER_ROWS = {
  'turns-memory': (settings) => measureTurns('memory', settings),
  'turns-sqlite': (settings) => measureTurns('sqlite', settings),
  start: measureStarts,
  pauses: measurePauses,
};
const names = [...OPERATION_ROWS.map(({ name }) => name), ...Object.keys(OTHER_ROWS)];
const selects = (word, name) => name === word || name.startsWith(`${word}-`);
const isSelected = (name) => options.rows.some((word) => selects(word, name));
for (const word of options.rows)
  if (!names.some((name) => selects(word, name)))
    throw new Error(`there is no row "${word}"; there are ${names.join(', ')}`);

const tables = {};

/** Prints each table at once, so that a later failure does not lose it. */
async function print(name, measure) {
  const startMs = performance.now();
  tables[name] = await withDirectory((directory) => measure({ ...options, directory }));
  console.log(`${name}, measured in ${Math.round((performance.now() - startMs) / 1000)} s`);
  console.table(tables[name]);
}

const operationRows = OPERATION_ROWS.filter(({ name }) => isSelected(name));
if (operationRows.length > 0)
  await print('operations', (settings) => measureOperations(operationRows, settings));
for (const [name, measure] of Object.entries(OTHER_ROWS))
  if (isSelected(name)) await print(name, measure);
console.log(JSON.stringify({ node: process.version, ...tables }));
