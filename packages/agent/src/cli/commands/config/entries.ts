import type * as api from '@konsul/client/api';
import { booleanFlags, type FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { kindNamed, kindNames } from '../../../features/mesh/config-entries/kinds.js';
import { REGION_KIND } from '../../../features/mesh/config-entries/region-entry.js';
import { attempt, refuseMore, unchecked } from '../../attempt.js';
import { serverFlags, writeFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { formatFlag, jsonText, sayJson, wantsJson } from '../../json-output.js';
import { entryNames } from '../../name-lists.js';
import { oneLine } from '../../printable.js';
import type { NameList } from '../../suggestions.js';
import { readEntryFile } from './entry-text.js';
import { warnOfStoppedMirrors } from './stopped-mirrors.js';

const kindFlag = valueFlags({ kind: 'Kind of the entry, such as service-defaults.' });
const nameFlag = valueFlags({ name: 'Name of the entry.' });

const kinds: NameList = { word: 'kind', read: async () => kindNames() };

function required(flags: FlagValues, name: string): string {
  const text = flags.text(name) ?? '';
  if (text !== '') return text;
  throw new AgentError('INVALID_USAGE', `Must specify the -${name} parameter`);
}

function conditionOf(flags: FlagValues): { readonly cas?: api.Uint64 } {
  return flags.isOn('cas') ? { cas: unchecked(flags.text('modify-index') ?? '0') } : {};
}

/** `config read`. Source: Consul's command of that name. */
export const configRead: CliCommand = {
  usage: '-kind=KIND -name=NAME [options]',
  help: 'Prints a config entry.',
  flags: [...serverFlags, ...kindFlag, ...nameFlag],
  async run({ client, flags, positionals, suggestions, say }) {
    refuseMore(positionals, 0);
    const params = { kind: required(flags, 'kind'), name: required(flags, 'name') };
    suggestions.ifFailed(kinds, params.kind);
    suggestions.ifFailed(entryNames(params.kind), params.name);
    const words = `Error reading config entry ${Object.values(params).map(encodeURIComponent).join('/')}`;
    const call = client.call('GET /v1/config/:kind/:name', { params });
    say(jsonText(await attempt(words, call), 4));
    return 0;
  },
};

/** `config list`. Source: Consul's command of that name. */
export const configList: CliCommand = {
  usage: '-kind=KIND [options]',
  help: 'Lists the names of all entries of a kind.',
  flags: [
    ...serverFlags,
    ...kindFlag,
    ...valueFlags({ filter: 'Expression that the entries must match.' }),
    ...formatFlag,
  ],
  async run({ client, flags, positionals, suggestions, say }) {
    refuseMore(positionals, 0);
    const isJson = wantsJson(flags);
    const kind = required(flags, 'kind');
    suggestions.ifFailed(kinds, kind);
    const call = client.call('GET /v1/config/:kind', {
      params: { kind },
      query: { filter: flags.text('filter') },
    });
    const entries = await attempt(`Error listing config entries for kind "${kind}"`, call);
    if (isJson) return sayJson(say, entries);
    for (const entry of entries) say(oneLine(entry.Name));
    return 0;
  },
};

/** `config write`. Source: Consul's command of that name. */
export const configWrite: CliCommand = {
  usage: '[options] FILE',
  help: 'Writes a config entry from a file in HCL or JSON, or from standard input for "-". After writing a region, it warns of the mirrors that stop.',
  flags: [
    ...writeFlags,
    ...booleanFlags({ cas: 'Write it only if it was not changed since -modify-index.' }),
    ...valueFlags({
      'modify-index': 'Index that -cas compares with; 0: the entry must not exist.',
    }),
  ],
  async run({ client, flags, host, positionals, suggestions, say, complain }) {
    const [path, ...more] = positionals;
    if (path === undefined || more.length > 0) {
      throw new AgentError(
        'INVALID_USAGE',
        'Must provide exactly one positional argument to specify the config entry to write',
      );
    }
    const entry = await readEntryFile(path, host);
    const kind = String(entry['Kind'] ?? entry['kind']);
    suggestions.ifFailed(kinds, kind);
    const query = conditionOf(flags);
    const call = client.request('PUT /v1/config', {
      query,
      body: unchecked<api.ConfigEntryDefinition>(entry),
    });
    const answer = await attempt('Error writing config entry', call);
    const name = `${kind}/${String(entry['Name'] ?? entry['name'] ?? '')}`.replace(/\/$/, '');
    if (answer.json() === false) {
      complain(
        `Config entry not updated: ${name} was changed meanwhile. Read it again, and retry with its new index`,
      );
      return 1;
    }
    say(`Config entry written: ${name}`);
    const effect = answer.header('X-Konsul-No-Effect');
    if (effect !== undefined) say(`Note: ${effect}`);
    if (kind.toLowerCase() !== REGION_KIND) return 0;
    const warnings = await warnOfStoppedMirrors(client, name.slice(kind.length + 1));
    for (const warning of warnings) complain(oneLine(warning));
    return 0;
  },
};

/** `config delete`. Source: Consul's command of that name. */
export const configDelete: CliCommand = {
  usage: '-kind=KIND -name=NAME [options] | -filename=FILE [options]',
  help: 'Deletes a config entry.',
  flags: [
    ...writeFlags,
    ...kindFlag,
    ...nameFlag,
    ...booleanFlags({ cas: 'Delete it only if it was not changed since -modify-index.' }),
    ...valueFlags({
      filename: 'File that defines the entry to delete; an alternative to -kind and -name.',
      'modify-index': 'Index that -cas compares with.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals, say, complain } = context;
    refuseMore(positionals, 0);
    const params = await entryToDelete(context);
    context.suggestions.ifFailed(kinds, params.kind);
    const name = `${params.kind}/${params.name}`;
    const query = conditionOf(flags);
    const call = client.call('DELETE /v1/config/:kind/:name', { params, query });
    if ((await attempt(`Error deleting config entry ${name}`, call)) === false) {
      complain(
        `Config entry not deleted: ${name} was changed meanwhile. Read it again, and retry with its new index`,
      );
      return 1;
    }
    say(`Config entry deleted: ${name}`);
    return 0;
  },
};

/** The kind and name of the entry to delete, from the flags or a file. */
async function entryToDelete({
  flags,
  host,
}: CommandContext): Promise<{ readonly kind: string; readonly name: string }> {
  const path = flags.text('filename');
  if (path === undefined) return { kind: required(flags, 'kind'), name: required(flags, 'name') };
  if (flags.text('kind') !== undefined || flags.text('name') !== undefined) {
    throw new AgentError('INVALID_USAGE', '-filename cannot be combined with -kind or -name');
  }
  const entry = await readEntryFile(path, host);
  const kind = entry['Kind'] ?? entry['kind'];
  if (typeof kind !== 'string') throw new AgentError('INVALID_USAGE', `${path}: must have Kind`);
  // The name is optional for kinds of entries that allow only one name.
  const name = entry['Name'] ?? entry['name'] ?? kindNamed(kind.toLowerCase())?.onlyName;
  if (typeof name === 'string') return { kind, name };
  throw new AgentError('INVALID_USAGE', `${path}: must have Name`);
}
