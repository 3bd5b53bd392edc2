import { booleanFlags, formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import {
  type Image,
  imageOf,
  isOurs,
  type OpenArchive,
} from '../../../features/operations/snapshots/archive.js';
import { countConsulRecords } from '../../../features/operations/snapshots/consul/consul-records.js';
import { stateSchema } from '../../../features/state-machine.js';
import { countRecords } from '../../../store/snapshot-contents.js';
import type { CliCommand } from '../../command.js';
import { keysOfConsuls, keysOfOurs, readUsageOptions, usageOfKeys } from './key-usage.js';
import { onlyFile, opened, readArchive, restorableState, sourceName } from './read-image.js';

/** `snapshot inspect`. Source: Consul's command of that name. */
export const snapshotInspect: CliCommand = {
  usage: '[options] FILE',
  help: 'Shows the origin, the time and the contents of a saved state. Fails if the state cannot be read to its end, as a restore reads it. The file - is standard input.',
  flags: [
    ...valueFlags({
      format: 'pretty, or json for tools.',
      kvdepth: 'Number of leading path segments by which keys are grouped. Default 2.',
      kvfilter: 'Only keys that begin with this.',
    }),
    ...booleanFlags({ kvdetails: 'Show the size of the keys in the KV store, by prefix.' }),
  ],
  async run({ host, flags, positionals, say }) {
    const path = onlyFile(positionals);
    const options = readUsageOptions(flags);
    const archive = await readArchive(host, path);
    const { origin, contents, rows } = isOurs(archive)
      ? describeOurs(path, await opened(path, Promise.resolve(archive).then(imageOf)))
      : describeConsuls(path, archive);
    const sizeBytes = archive.state.length;
    const keysOf = isOurs(archive) ? keysOfOurs : keysOfConsuls;
    const keys = options && usageOfKeys(keysOf(archive.state), options);
    if (flags.text('format') === 'json') {
      say(JSON.stringify({ ...origin, sizeBytes, contents, keys }, undefined, 2));
      return 0;
    }
    say(
      [
        formatTable([...rows, ['Size', String(sizeBytes)]]),
        '',
        sizeTable(
          'Type',
          contents.map(({ table, ...size }) => ({ name: table, ...size })),
        ),
        ...(keys === undefined
          ? []
          : [
              '',
              sizeTable(
                'Key Name',
                keys.map(({ prefix, ...size }) => ({ name: prefix, ...size })),
              ),
            ]),
      ].join('\n'),
    );
    return 0;
  },
};

/** The origin of a snapshot, described once for each of the two output formats. */
interface Description {
  /** For the JSON output. */
  readonly origin: object;
  /** For the printed table: titles and values. */
  readonly rows: readonly (readonly [string, string])[];
  readonly contents: readonly {
    readonly table: string;
    readonly count: number;
    readonly bytes: number;
  }[];
}

function describeOurs(path: string, image: Image): Description {
  const { origin, state } = image;
  restorableState(image, path, { isOnlyChecking: true });
  return {
    origin,
    contents: countRecords(stateSchema, state),
    rows: [
      ['Datacenter', origin.datacenter],
      ['Cluster', origin.clusterId || '-'],
      ['Made', origin.madeAt],
      ['Index', String(origin.index)],
      ['Term', String(origin.term)],
    ],
  };
}

function describeConsuls(path: string, { meta, state }: OpenArchive): Description {
  const fields = ['ID', 'Index', 'Term', 'Version'];
  return {
    origin: { program: 'consul', ...Object.fromEntries(fields.map((name) => [name, meta[name]])) },
    contents: contentsOf(path, state),
    rows: [
      ['Program', 'Consul'],
      ...fields.map((name) => [name, String(meta[name] ?? '-')] as const),
    ],
  };
}

function contentsOf(path: string, state: Uint8Array): Description['contents'] {
  try {
    return countConsulRecords(state);
  } catch (cause) {
    if (!(cause instanceof RangeError)) throw cause;
    const detail = `${sourceName(path)}: state.bin is damaged: ${cause.message}`;
    throw new AgentError('INVALID_USAGE', detail, { cause });
  }
}

interface Sized {
  readonly name: string;
  readonly count: number;
  readonly bytes: number;
}

function sizeTable(head: string, things: readonly Sized[]): string {
  const total = things.reduce((sum, { bytes }) => sum + bytes, 0);
  return formatTable([
    [head, 'Count', 'Size'],
    ...things.map(({ name, count, bytes }) => [name, String(count), sizeOf(bytes)]),
    ['Total', '', sizeOf(total)],
  ]);
}

const UNITS = ['B', 'KB', 'MB', 'GB'] as const;

function sizeOf(bytes: number): string {
  const step = bytes < 1024 ? 0 : Math.min(3, Math.floor(Math.log2(bytes) / 10));
  return `${(bytes / 1024 ** step).toFixed(1).replace(/\.0$/, '')}${UNITS[step]}`;
}
