import { createHash } from 'node:crypto';
import { booleanFlags, FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { backoffMs } from '@konsul/runtime/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { CommandClient } from '../../http-client.js';
import { Mirror, type MirrorRound } from './mirror/mirror.js';
import { STATUS_ROOT, StatusStore } from './mirror/mirror-status.js';
import { scopedKey } from './pair.js';

const BACKOFF = { minMs: 1000, maxMs: 30_000 };

/** `kv mirror`. */
export const kvMirror: CliCommand = {
  usage: '[options] PREFIX...',
  help: 'Copies the keys below the prefixes from another datacenter, or from any Consul-compatible API, and keeps copying their changes until it is stopped. It stores its progress in the KV store of the destination, so it can be restarted at any time. A key that is missing at the source is deleted at the destination only if the mirror wrote it and nobody has changed it since. Copies of keys that the source hides, or seems to have lost, are kept. A key of a region is copied only to a name that stays in the region. Between Konsul datacenters, prefer "konsul mirror create": the servers then keep a read-only copy, and no command has to run.',
  flags: [
    ...clientFlags,
    ...valueFlags({
      datacenter: 'Datacenter that is written to.',
      from: 'The source: a datacenter, or an address such as http://10.0.0.1:8500.',
      'from-token': 'ACL token for the source, if -from is an address.',
      status: `Key below which the mirror keeps its records. Default: one below ${STATUS_ROOT}.`,
      to: 'Destination prefix, if only one PREFIX is given. It replaces PREFIX as it is, so end both with / or neither. Default: the source prefix.',
    }),
    ...booleanFlags({
      'allow-empty':
        'Delete the copies of missing keys, even if the source seems to have lost its data.',
      global: 'Write the keys below global/.',
      once: 'Synchronise once and exit; the exit code is 1 if that failed.',
    }),
  ],
  async run(context) {
    const { flags } = context;
    const from = flags.text('from') ?? '';
    if (from === '') throw new AgentError('INVALID_USAGE', 'Missing -from: where to mirror from');
    const pairs = prefixesOf(context);
    const source = sourceOf(context, from);
    await refuseItself(context, source, pairs);
    const mirrors = pairs.map((pair) => ({
      name: pair.toPrefix,
      mirror: createMirror(context, source, pair),
    }));
    if (!flags.isOn('once')) {
      await Promise.all(mirrors.map(({ name, mirror }) => goOn(context, name, mirror)));
      return 0;
    }
    let exitCode = 0;
    for (const { name, mirror } of mirrors) {
      const round = await attempt(`Error mirroring "${name}"`, mirror.round());
      report(context, name, round);
      if (round.doubt !== undefined || round.lostCount > 0) exitCode = 1;
    }
    return exitCode;
  },
};

interface Source {
  readonly name: string;
  readonly client: CommandClient;
  readonly datacenter: string | undefined;
}

interface PrefixPair {
  readonly fromPrefix: string;
  readonly toPrefix: string;
}

function prefixesOf({ flags, positionals }: CommandContext): readonly PrefixPair[] {
  if (positionals.length === 0) {
    throw new AgentError('INVALID_USAGE', 'Missing PREFIX; "/" stands for all keys');
  }
  const to = flags.text('to');
  if (to !== undefined && positionals.length > 1) {
    throw new AgentError('INVALID_USAGE', '-to needs exactly one PREFIX');
  }
  return [...new Set(positionals)].map((positional) => {
    const fromPrefix = positional.replace(/^\//, '');
    return { fromPrefix, toPrefix: scopedKey(flags, to?.replace(/^\//, '') ?? fromPrefix) };
  });
}

function sourceOf({ client, flags, host }: CommandContext, from: string): Source {
  if (!/[:/.]/.test(from)) {
    const datacenter = from.toLowerCase();
    return { name: datacenter, client, datacenter };
  }
  // Build a separate client for the source, which must not get the target's address or token. Only
  // TLS settings are shared.
  const given = new Map([['http-addr', [from]]]);
  const token = flags.text('from-token');
  if (token !== undefined) given.set('token', [token]);
  for (const name of ['ca-file', 'ca-path', 'client-cert', 'client-key']) {
    const text = flags.text(name);
    if (text !== undefined) given.set(name, [text]);
  }
  const env = Object.fromEntries(
    Object.entries(host.env).filter(([name]) => /_(CACERT|CAPATH|HTTP_SSL_VERIFY)$/.test(name)),
  );
  const { readFile, http } = host;
  return {
    name: from.replace(/^https?:\/\//i, '').toLowerCase(),
    client: new CommandClient(new FlagValues(given), { env, readFile, http }),
    datacenter: undefined,
  };
}

/**
 * Refuses a mirror whose source and target prefixes overlap in the same datacenter, because it
 * would copy its own writes endlessly.
 */
async function refuseItself(
  { client, flags }: CommandContext,
  source: Source,
  pairs: readonly PrefixPair[],
): Promise<void> {
  const isOverlapping = pairs.some(
    ({ fromPrefix, toPrefix }) =>
      fromPrefix.startsWith(toPrefix) || toPrefix.startsWith(fromPrefix),
  );
  if (!isOverlapping) return;
  if (flags.isOn('global') && source.datacenter !== undefined) {
    const detail =
      'With -global, PREFIX must not overlap its destination, since the datacenters of a federation share the keys below global/';
    throw new AgentError('INVALID_USAGE', detail);
  }
  const query = { dc: source.datacenter };
  const leaders = await Promise.all([
    client.call('GET /v1/status/leader'),
    source.client.call('GET /v1/status/leader', { query }),
  ]).catch(() => []);
  if (leaders[0] === undefined || leaders[0] === '' || leaders[0] !== leaders[1]) return;
  throw new AgentError('INVALID_USAGE', `${source.name} is the datacenter that is written to`);
}

function createMirror(context: CommandContext, source: Source, pair: PrefixPair): Mirror {
  const { client, flags, host, complain } = context;
  const { fromPrefix, toPrefix } = pair;
  const root = flags.text('status')?.replace(/^\/|\/+$/g, '');
  const identity = [root === undefined ? source.name : '', fromPrefix, toPrefix].join('\n');
  const id = createHash('sha256').update(identity).digest('hex').slice(0, 16);
  return new Mirror({
    source: source.client,
    datacenter: source.datacenter,
    sourceName: source.name,
    target: client,
    fromPrefix,
    toPrefix,
    status: new StatusStore(client, `${root ?? STATUS_ROOT.slice(0, -1)}/${id}`),
    allowsEmpty: flags.isOn('allow-empty'),
    warn: (text) => complain(`${toPrefix}: ${text}`),
    pause: (durationMs) => host.pause(durationMs),
  });
}

/**
 * Copies changes in an endless loop of rounds. It pauses only after a round that failed or did not
 * trust the source, and the pause doubles with each such round in a row.
 */
async function goOn(context: CommandContext, name: string, mirror: Mirror): Promise<never> {
  context.host.progress?.end();
  for (let failureCount = 1; ; failureCount += 1) {
    try {
      for (;;) {
        const round = await mirror.round();
        report(context, name, round);
        if (round.doubt !== undefined) break;
        failureCount = 1;
      }
    } catch (error) {
      if (!(error instanceof AgentError)) throw error;
      context.complain(`${name}: ${error.detail}`);
    }
    await context.host.pause(backoffMs(failureCount, BACKOFF));
  }
}

function report({ flags, say, complain }: CommandContext, name: string, round: MirrorRound): void {
  const { doubt, putCount, deleteCount, kept, lostCount } = round;
  if (doubt !== undefined) {
    complain(`${name}: nothing was changed, because ${doubt}`);
    return;
  }
  if (lostCount > 0) {
    complain(
      `${name}: ${lostCount} left whose originals the source seems to have lost (-allow-empty deletes them)`,
    );
  }
  if (!flags.isOn('once') && putCount + deleteCount === 0) return;
  const left = kept.length === 0 ? '' : `, ${kept.length} left that others changed`;
  say(`${name}: ${putCount} written, ${deleteCount} deleted${left}`);
}
