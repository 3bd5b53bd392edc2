import type * as api from '@konsul/client/api';
import {
  booleanFlags,
  type FlagValues,
  formatTable,
  listFlags,
} from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, refuseMore } from '../../attempt.js';
import { serverFlags, writeFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { intentionEnds } from '../../name-lists.js';
import { oneLine } from '../../printable.js';
import { sortedEntries } from '../../sorted-entries.js';
import { readEntryFile } from '../config/entry-text.js';

/** The two services of an intention, or its id, as the arguments give them. */
function placeOf(positionals: readonly string[]): api.IntentionQuery | { readonly id: string } {
  const [first = '', destination, ...more] = positionals;
  if (first === '' || more.length > 0) {
    throw new AgentError('INVALID_USAGE', 'command requires exactly 1 or 2 arguments');
  }
  return destination === undefined ? { id: first } : { source: first, destination };
}

function endsOf(positionals: readonly string[]): api.IntentionQuery {
  const [source, destination, ...more] = positionals;
  if (source !== undefined && destination !== undefined && more.length === 0) {
    return { source, destination };
  }
  throw new AgentError(
    'INVALID_USAGE',
    'command requires exactly two arguments: source and destination',
  );
}

function lineOf(intention: api.IntentionDefinition): string {
  return `${intention.SourceName} => ${intention.DestinationName} (${actionOf(intention)})`;
}

function actionOf(intention: api.IntentionDefinition): string {
  return intention.Action || 'permissions';
}

function metaOf(flags: FlagValues): Readonly<Record<string, string>> {
  return Object.fromEntries(
    flags.list('meta').map((pair) => {
      const at = pair.indexOf('=');
      if (at > 0) return [pair.slice(0, at), pair.slice(at + 1)];
      throw new AgentError(
        'INVALID_USAGE',
        `-meta must be name=value, got ${JSON.stringify(pair)}`,
      );
    }),
  );
}

/** `intention create`. Source: Consul's command of that name. */
export const intentionCreate: CliCommand = {
  usage: '[options] SRC DST | -file FILE...',
  help: 'Creates an intention, which allows or denies connections from one service to another; "*" stands for all services.',
  flags: [
    ...writeFlags,
    ...booleanFlags({
      allow: 'Allow the connections. Default.',
      deny: 'Deny the connections.',
      file: 'Read the intentions from files in JSON or HCL, or from standard input for "-".',
      replace: 'Replace the existing intention for these services.',
    }),
    ...listFlags({ meta: 'Metadata to store with the intention, as name=value.' }),
  ],
  async run(context) {
    const { client, flags, say } = context;
    for (const { name, ends, body } of await readWanted(context)) {
      if (!flags.isOn('replace') && (await exists(client, ends))) {
        throw new AgentError(
          'INVALID_USAGE',
          `Error creating intention "${name}": there is one already; -replace changes it`,
        );
      }
      const call = client.call('PUT /v1/connect/intentions/exact', { query: ends, body });
      await attempt(`Error creating intention "${name}"`, call);
      say(`Created: ${name}`);
    }
    return 0;
  },
};

/** An intention to create. */
interface WantedIntention {
  /** The intention's name in messages. */
  readonly name: string;
  readonly ends: api.IntentionQuery;
  readonly body: api.IntentionDefinition;
}

async function readWanted({
  flags,
  host,
  positionals,
}: CommandContext): Promise<readonly WantedIntention[]> {
  if (flags.isOn('allow') && flags.isOn('deny')) {
    throw new AgentError('INVALID_USAGE', 'Only one of -allow or -deny may be specified.');
  }
  if (!flags.isOn('file')) {
    const ends = endsOf(positionals);
    return [wantedOf(ends, { Action: flags.isOn('deny') ? 'deny' : 'allow', Meta: metaOf(flags) })];
  }
  const other = ['allow', 'deny', 'meta'].find((name) => flags.text(name) !== undefined);
  if (other !== undefined) {
    throw new AgentError(
      'INVALID_USAGE',
      `-${other} cannot be combined with -file; set it in the files`,
    );
  }
  if (positionals.length === 0) throw new AgentError('INVALID_USAGE', '-file needs a FILE');
  const wanted: WantedIntention[] = [];
  for (const path of positionals) {
    const { SourceName, DestinationName, ...body } = await readEntryFile(path, host);
    if (typeof SourceName !== 'string' || typeof DestinationName !== 'string') {
      const detail = `${path}: must have SourceName and DestinationName`;
      throw new AgentError('INVALID_USAGE', detail);
    }
    wanted.push(wantedOf({ source: SourceName, destination: DestinationName }, body));
  }
  return wanted;
}

function wantedOf(ends: WantedIntention['ends'], body: WantedIntention['body']): WantedIntention {
  const action = actionOf(body);
  return { name: `${ends.source} => ${ends.destination} (${action})`, ends, body };
}

async function exists(client: CommandClient, query: api.IntentionQuery): Promise<boolean> {
  const call = client.request('GET /v1/connect/intentions/exact', { query, accepts: [404] });
  return (await attempt('Error looking up the intention', call)).status === 200;
}

/** `intention delete`. Source: Consul's command of that name. */
export const intentionDelete: CliCommand = {
  usage: '[options] SRC DST | ID',
  help: 'Deletes the intention for two services.',
  flags: writeFlags,
  async run({ client, positionals, suggestions, say }) {
    const place = placeOf(positionals);
    if (!('id' in place)) suggestions.ifFailed(intentionEnds, ...positionals);
    const call =
      'id' in place
        ? client.call('DELETE /v1/connect/intentions/:id', { params: place })
        : client.call('DELETE /v1/connect/intentions/exact', { query: place });
    await attempt('Error deleting the intention', call);
    say('Intention deleted.');
    return 0;
  },
};

/** `intention get`. Source: Consul's command of that name. */
export const intentionGet: CliCommand = {
  usage: '[options] SRC DST | ID',
  help: 'Shows the intention for two services.',
  flags: serverFlags,
  async run({ client, positionals, suggestions, say }) {
    const place = placeOf(positionals);
    if (!('id' in place)) suggestions.ifFailed(intentionEnds, ...positionals);
    const call =
      'id' in place
        ? client.call('GET /v1/connect/intentions/:id', { params: place })
        : client.call('GET /v1/connect/intentions/exact', { query: place });
    const found = await attempt('Error reading the intention', call);
    const rows = [
      ['Source:', found.SourceName],
      ['Destination:', found.DestinationName],
      ['Action:', actionOf(found)],
      ['ID:', found.ID ?? ''],
      ['Description:', found.Description ?? ''],
      ...sortedEntries(found.Meta).map(([name, value]) => [`Meta[${name}]:`, value]),
    ];
    say(formatTable(rows.filter(([, text]) => text !== '')));
    return 0;
  },
};

/** `intention list`. Source: Consul's command of that name. */
export const intentionList: CliCommand = {
  usage: '[options]',
  help: 'Lists the intentions in their order of precedence.',
  flags: [...serverFlags, ...formatFlag],
  async run({ client, flags, positionals, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const call = client.call('GET /v1/connect/intentions');
    const all = await attempt('Failed to retrieve the intentions list', call);
    if (isJson) return sayJson(say, all);
    if (all.length === 0) {
      say('There are no intentions.');
      return 0;
    }
    const rows = all.map((one) => [
      one.ID ?? '',
      one.SourceName,
      actionOf(one),
      one.DestinationName,
      String(one.Precedence),
    ]);
    say(formatTable([['ID', 'Source', 'Action', 'Destination', 'Precedence'], ...rows]));
    return 0;
  },
};

/** `intention match`. Source: Consul's command of that name. */
export const intentionMatch: CliCommand = {
  usage: '[options] SRC|DST',
  help: 'Shows the intentions with a service as destination, or as source.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({
      destination: 'Match the service as destination. Default.',
      source: 'Match the service as source.',
    }),
  ],
  async run({ client, flags, positionals, suggestions, say }) {
    const isJson = wantsJson(flags);
    const [name = ''] = positionals;
    refuseMore(positionals, 1);
    if (name === '') {
      throw new AgentError('INVALID_USAGE', 'command requires exactly one argument: src or dst');
    }
    if (flags.isOn('source') && flags.isOn('destination')) {
      throw new AgentError(
        'INVALID_USAGE',
        'Only one of -source or -destination may be specified.',
      );
    }
    const by = flags.isOn('source') ? 'source' : 'destination';
    const call = client.call('GET /v1/connect/intentions/match', { query: { by, name } });
    const found = await attempt('Error matching the intention', call);
    const matches = Object.values(found).flatMap((list) => list ?? []);
    if (matches.length === 0) suggestions.notFound(intentionEnds, name);
    if (isJson) return sayJson(say, matches);
    for (const one of matches) say(oneLine(lineOf(one)));
    return 0;
  },
};

/** `intention check`. Source: Consul's command of that name. */
export const intentionCheck: CliCommand = {
  usage: '[options] SRC DST',
  help: 'Tells whether the intentions allow the service SRC to connect to the service DST. The exit code is 0 if they do, 1 if they do not, and 2 after an error.',
  flags: serverFlags,
  errorCode: 2,
  async run({ client, positionals, say }) {
    const call = client.call('GET /v1/connect/intentions/check', { query: endsOf(positionals) });
    const { Allowed: isAllowed } = await attempt('Error checking the connection', call);
    say(isAllowed ? 'Allowed' : 'Denied');
    return isAllowed ? 0 : 1;
  },
};
