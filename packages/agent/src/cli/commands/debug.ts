import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { booleanFlags, type FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { AgentError } from '../../errors.js';
import { writeTar } from '../../features/operations/snapshots/tar.js';
import { PROFILE_HINT } from '../../surfaces/profile-hint.js';
import { refuseMore } from '../attempt.js';
import { clientFlags } from '../client-flags.js';
import type { CliCommand, CommandContext } from '../command.js';
import { Capture } from './debug/capture.js';
import { CAPTURE_TARGETS, type CaptureTarget } from './debug/capture-targets.js';

const DURATION_MS_MIN = 10_000;
const INTERVAL_MS_MIN = 5000;

/** `debug`. Source: Consul's command of that name. */
export const debug: CliCommand = {
  usage: '[options]',
  help: 'Collects diagnostic data of an agent, for 5 minutes by default, and writes it to an archive. The archive holds node names, addresses, settings and the log, so look through it before you share it.',
  flags: [
    ...clientFlags,
    ...valueFlags({
      capture: `Data to collect: ${CAPTURE_TARGETS.join(', ')}. Repeatable. Default: all.`,
      duration: 'How long to collect, at least 10s. Default: 5m.',
      interval: 'How often measurements are taken, at least 5s. Default: 30s.',
      output: 'Name of the archive, without .tar.gz. Default: konsul-debug- and the time.',
    }),
    ...booleanFlags({ archive: 'Write one archive instead of a directory. Default true.' }),
  ],
  async run(context) {
    const { flags, positionals, host, say } = context;
    refuseMore(positionals, 0);
    const durationMs = durationOf(flags, 'duration', {
      defaultMs: 300_000,
      minMs: DURATION_MS_MIN,
    });
    const intervalMs = durationOf(flags, 'interval', { defaultMs: 30_000, minMs: INTERVAL_MS_MIN });
    const targets = targetsOf(flags);
    const output = flags.text('output') ?? `konsul-debug-${Math.floor(host.wallMs() / 1000)}`;
    say(`Gathering ${targets.join(', ')} for ${durationMs / 1000} s; Ctrl-C ends it earlier`);
    const capture = new Capture(context, { targets, durationMs, intervalMs });
    const files = await capture.run();
    const path = await write(context, output, files);
    say(`Saved debug archive: ${path}`);
    return 0;
  },
};

function durationOf(
  flags: FlagValues,
  name: string,
  { defaultMs, minMs }: { readonly defaultMs: number; readonly minMs: number },
): number {
  const given = flags.text(name);
  if (given === undefined) return defaultMs;
  const durationMs = parseGoDurationMs(given);
  if (durationMs !== undefined && durationMs >= minMs) return durationMs;
  const detail = `-${name} must be a duration of at least ${minMs / 1000}s, got ${given}`;
  throw new AgentError('INVALID_USAGE', detail);
}

function targetsOf(flags: FlagValues): readonly CaptureTarget[] {
  const wanted = flags
    .list('capture')
    .flatMap((text) => text.split(','))
    // Older releases of Consul call the members `cluster`.
    .map((name) => (name === 'cluster' ? 'members' : name));
  const unknown = wanted.find((name) => !CAPTURE_TARGETS.some((target) => target === name));
  if (unknown === 'pprof') {
    throw new AgentError('INVALID_USAGE', PROFILE_HINT);
  }
  if (unknown !== undefined) {
    const detail = `-capture must be one of ${CAPTURE_TARGETS.join(', ')}, got ${unknown}`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  return CAPTURE_TARGETS.filter((target) => wanted.length === 0 || wanted.includes(target));
}

async function write(
  { flags, host }: CommandContext,
  output: string,
  files: ReadonlyMap<string, string>,
): Promise<string> {
  const isArchive = flags.text('archive') !== 'false';
  const path = isArchive ? `${output}.tar.gz` : output;
  try {
    if (isArchive) {
      const folder = output.split('/').at(-1);
      const packed = [...files].map(([name, content]) => ({
        name: `${folder}/${name}`,
        bytes: Buffer.from(content),
      }));
      await host.writeFile(path, await promisify(gzip)(writeTar(packed)));
    } else {
      await host.makeFolder(output);
      for (const [name, content] of files) await host.writeFile(`${output}/${name}`, content);
    }
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    throw new AgentError('INVALID_USAGE', `${path} cannot be written: ${reason}`);
  }
  return path;
}
