// Measures the agent beside etcd, unbound and bare Node, and writes the figures into
// bench/reports/agent.md; see ../README.md.
import { readOptions } from '../../test/support/load/options.mjs';
import { ROWS } from './speed/rows.mjs';
import { runRows } from './speed/run-rows.mjs';

const options = readOptions(
  {
    rows: Object.keys(ROWS),
    rounds: 3,
    secs: 1,
    watches: 7500,
    port: 27_700,
    dry: false,
  },
  {
    dry: 'Only print the figures, and leave the page as it is.',
    rows: 'The rows to measure.',
  },
);

await runRows('agent', ROWS, options);
