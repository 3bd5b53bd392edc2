// Measures a server with a large catalogue, and the watchers of real tools on it, beside Consul;
// see ../README.md.
import { execFileSync } from 'node:child_process';
import { loadavg } from 'node:os';
import { resolve } from 'node:path';
import {
  CatalogueAgent,
  consulProgram,
  konsulProgram,
} from '../../test/support/load/catalogue/agent.mjs';
import { createToken } from '../../test/support/load/catalogue/api.mjs';
import { copyFilledData, fillingProgram } from '../../test/support/load/catalogue/filled-data.mjs';
import { nodeCountOf, READ_ALL } from '../../test/support/load/catalogue/rows.mjs';
import { readOptions } from '../../test/support/load/options.mjs';
import { withDirectory } from '../../test/support/load/paths.mjs';
import { rounded } from '../../test/support/load/statistics.mjs';
import { ownCheckout } from '../../test/support/processes/agent-process.mjs';
import { findPrograms } from '../../test/support/processes/programs.mjs';
import { ip, isInOwnNetwork } from '../../test/support/processes/separate-network.mjs';
import { commitOf } from '../harness/commit.mjs';
import { report } from '../harness/pairs.mjs';
import { withStartedServer } from './measure-start.mjs';
import { measureWatch } from './measure-watch.mjs';
import { Model } from './model.mjs';
import { saveRow, tablesOf } from './report.mjs';
import { WATCHES } from './watches.mjs';

const ROWS = ['start', ...Object.keys(WATCHES), 'million'];
const SIDES = ['ours', 'before', 'consul'];
const CLIENT = { name: 'client', host: '127.0.67.100' };
const PROFILER = new URL('../../test/support/load/profiler.mjs', import.meta.url).href;
/** The report shows only runs with these sizes. */
const SIZES = {
  instances: 300_000,
  keys: 50_000,
  /** The instances of the row `million`. */
  million: 1_000_000,
  /** The heap of the row `million` in MiB: that of a machine with 4 GiB. */
  heap: 2_048,
};

const options = readOptions(
  {
    rows: ROWS,
    sides: ['ours', 'consul'],
    before: '',
    ...SIZES,
    changes: 60,
    secs: 4,
    profile: '',
    dry: false,
    /** Set by `isInOwnNetwork`. */
    'in-own-network': false,
  },
  {
    before: 'The built checkout of the side before.',
    changes: 'The most changes of a measurement, and of its warm-up.',
    secs: [
      'The seconds after which a measurement begins no further change, once it has four. Its',
      'warm-up gets half the time.',
    ],
    profile: [
      "A folder for CPU profiles of Konsul's server (0) and client agent (1) for each watch.",
      'The most expensive functions are printed. The profiler inflates the figures, so this',
      'implies --dry.',
    ],
    dry: 'Only print the figures, and leave the report as it is.',
    rows: [
      'The report keeps the figures of all other rows and sides.',
      'start: A restart from a snapshot, until the leader answers with the last node. Live',
      '  bytes are those after a full collection, less those of an empty server. A turn is the',
      '  CPU time of the main thread between two ticks of a timer, until 3 s after the load.',
      'million: The same for --million instances in a heap of --heap MiB; 2,048 is the heap of',
      '  a machine with 4 GiB. The server is below the heap guard if it reports room and',
      '  accepts a new key. Konsul only.',
      'write: A change without a watcher. The figures of the following rows include this cost.',
      'services, services-meta, services-filter: A watch of /v1/catalog/services: whole, by',
      '  node-meta and by filter. Consul 1.7.3 has no filter there.',
      'checks-filter, checks: A watch of /v1/health/state: the passing checks of one service by',
      '  filter, and all checks.',
      'service: A watch of the passing instances of a service with 2,000.',
      'many: One watch for each of 300 services.',
      'keys: A watch of a prefix with --keys keys of 256 bytes.',
      'The rows of watches give the cost of one change that leaves the answer unaltered, and of',
      '  one that alters it. A change begins when both agents are quiet. CPU time counts all',
      '  threads, and is the mean less the use of idle agents. The median leaves out rare work,',
      '  such as a full collection, and includes the idle use. Sent bytes are those on the',
      '  server port. Each altered answer must show its change, and the last answers must equal',
      '  the written catalog, or the bench ends with 1.',
    ],
    sides: 'ours, consul or before. The sides run one after the other.',
    instances: [
      'The size of the catalog. Each size is filled through the API once, which takes minutes,',
      'and is kept in ~/.cache/konsul/catalogues. All checkouts share that data, so let the',
      'oldest one fill it. Other sizes than the default ones imply --dry.',
    ],
    keys: 'Row keys: the number of keys.',
    million: 'Row million: the number of instances.',
    heap: 'Row million: the heap in MiB.',
  },
);

function checkOptions() {
  for (const [name, known] of Object.entries({ rows: ROWS, sides: SIDES })) {
    const unknown = options[name].find((one) => !known.includes(one));
    if (unknown !== undefined) throw new Error(`--${name} ${unknown} is none of ${known}`);
  }
  if (options.sides.includes('before') !== (options.before !== '')) {
    throw new Error('--before CHECKOUT and the side `before` in --sides need each other');
  }
  nodeCountOf(options.instances);
  nodeCountOf(options.million);
}

const firstLine = (program, ...words) =>
  execFileSync(program, words, { encoding: 'utf8' }).split('\n')[0];

function konsulSide(checkout, name, commit) {
  const profiler = options.profile ? ['--import', PROFILER] : [];
  const program = (nodeFlags) => konsulProgram(checkout, [...nodeFlags, ...profiler]);
  return { kind: 'konsul', name, commit, program, filler: fillingProgram(checkout) };
}

function sideOf(key, consul) {
  if (key === 'ours') return konsulSide(ownCheckout, 'Konsul', commitOf('agent'));
  if (key === 'before') {
    const commit = firstLine('git', '-C', options.before, 'rev-parse', '--short', 'HEAD');
    return konsulSide(resolve(options.before), `Konsul ${commit}`, commit);
  }
  const program = consulProgram(consul);
  return {
    kind: 'consul',
    name: firstLine(consul, 'version'),
    program: () => program,
    filler: program,
  };
}

/** Runs `use` with a server that has loaded `instanceCount` instances. */
function withCatalogue(side, instanceCount, nodeFlags, use) {
  return withDirectory(async (directory) => {
    await copyFilledData({ program: side.filler, instanceCount, directory, log: report });
    return await withStartedServer(
      { side, directory, instanceCount, nodeFlags },
      (server, figures) => use({ directory, server, figures }),
    );
  });
}

async function measureWatches(side, rows, { directory, server }, record) {
  const client = new CatalogueAgent({ program: side.program([]), directory, ...CLIENT });
  try {
    await client.untilKnown();
    const token = await createToken(server.host, 'watcher', READ_ALL);
    const profile = side.kind === 'konsul' && options.profile ? resolve(options.profile) : '';
    const site = { server, client, token, kind: side.kind, profile, options };
    const model = new Model(server.host, nodeCountOf(options.instances));
    await model.warmUp();
    for (const row of rows) {
      await record(row, async () =>
        measureWatch(site, row, await WATCHES[row].make(model, options)),
      );
    }
  } finally {
    await client.stop();
  }
}

/** Measures the chosen rows. A row that fails is recorded with its error, and the others go on. */
async function measureSide(key, side) {
  const isFullSize = Object.entries(SIZES).every(([name, size]) => options[name] === size);
  const isSaved = isFullSize && !options.dry && !options.profile;
  const rows = {};
  const record = async (row, measure) => {
    const instances = row === 'million' ? options.million : options.instances;
    const outcome = await measure().then(
      (figures) => ({ figures }),
      (error) => ({ failure: error.message }),
    );
    if ('failure' in outcome) process.exitCode = 1;
    const text = JSON.stringify(
      { instances, commit: side.commit, load: loadavg()[0], ...outcome },
      (_, value) => (typeof value === 'number' && value !== instances ? rounded(value) : value),
    );
    report(`${side.name}, ${row}: ${text}`);
    rows[row] = JSON.parse(text);
    if (isSaved) saveRow(key, side.name, row, rows[row]);
  };
  const isChosen = (row) => options.rows.includes(row);
  const watches = Object.keys(WATCHES).filter(
    (row) => isChosen(row) && !(side.kind === 'consul' && WATCHES[row].isKonsulOnly),
  );
  if (isChosen('start') || watches.length > 0) {
    // The same heap on every machine and release of Node, with room for older releases of Konsul.
    await withCatalogue(side, options.instances, ['--max-old-space-size=6144'], async (site) => {
      if (isChosen('start')) await record('start', async () => site.figures);
      if (watches.length > 0) await measureWatches(side, watches, site, record);
    });
  }
  if (isChosen('million') && side.kind === 'konsul') {
    const nodeFlags = [`--max-old-space-size=${options.heap}`];
    await record('million', () =>
      withCatalogue(side, options.million, nodeFlags, ({ figures }) => figures),
    );
  }
  return { name: side.name, rows };
}

// The variables of Consul would change its agents.
for (const name of Object.keys(process.env)) {
  if (name.startsWith('CONSUL_')) delete process.env[name];
}
process.env['CHECKPOINT_DISABLE'] = '1';

checkOptions();
const consul = options.sides.includes('consul') ? findPrograms('consul')?.['consul'] : '';
if (consul === undefined) process.exit(1);

// Consul runs only in a network without a route, so that it cannot call out.
if (isInOwnNetwork()) {
  ip('link set lo up');
  const results = {};
  for (const key of options.sides) results[key] = await measureSide(key, sideOf(key, consul));
  console.log(tablesOf(results));
} else process.exitCode ??= 1;
