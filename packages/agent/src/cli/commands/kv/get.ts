import { booleanFlags, formatTable, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { serverFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { type CommandClient, unexpected } from '../../http-client.js';
import { formatFlag, sayJson, wantsJson } from '../../json-output.js';
import { keysBeside } from '../../name-lists.js';
import { dataFor, oneLine } from '../../printable.js';
import {
  type ApiKvPair,
  encoded,
  globalKey,
  pairsOf,
  readKey,
  requireKey,
  scopedKey,
} from './pair.js';

const WORDS = 'Error querying Konsul agent';
const DETAIL_GAP_WIDTH = 6;

/** `kv get`. Source: Consul's command of that name. */
export const kvGet: CliCommand = {
  usage: '[options] [KEY_OR_PREFIX]',
  help: 'Prints the value of a key or, with -recurse, all keys below a prefix with their values. If a single KEY does not exist, the command prints global/KEY instead, if that exists; -recurse and -keys have no such fallback.',
  flags: [
    ...serverFlags,
    ...formatFlag,
    ...booleanFlags({
      base64: 'Print the value in base64.',
      detailed: 'Also print the flags, the indexes and the session of the key.',
      global: 'Read KEY_OR_PREFIX below global/, and no key of this datacenter.',
      keys: 'Print keys below the prefix without values.',
      recurse: 'Print everything below the prefix.',
    }),
    ...valueFlags({
      separator: 'With -keys: list keys only up to this separator, like directories. Default "/".',
    }),
  ],
  async run(context) {
    const { flags, positionals } = context;
    const given = readKey(positionals);
    const key = scopedKey(flags, given);
    if (flags.isOn('keys')) return listKeys(context, key);
    if (flags.isOn('recurse')) return listPairs(context, key);
    requireKey(given);
    return getPair(context, key);
  },
};

async function getPair(
  { client, flags, host, suggestions, say, complain }: CommandContext,
  key: string,
): Promise<number> {
  const isJson = wantsJson(flags);
  // First look for a key of this datacenter: it wins over a global key with the same name.
  const own = await lookUp(client, key);
  const { pair } = own.pair === undefined ? await lookUp(client, globalKey(key)) : own;
  // A key that may not be read can exist, so the global value could be the wrong one. A refusal for
  // the global key alone is expected if the token only covers the requested key.
  if (own.refusal !== undefined) {
    const advice = pair === undefined ? '' : `; -global reads ${pair.key}`;
    throw new AgentError(own.refusal.code, own.refusal.detail + advice);
  }
  if (pair === undefined) {
    // Scripts poll for missing keys, and a folder may be large, so only a terminal gets a suggestion.
    if (host.progress !== undefined) suggestions.notFound(keysBeside(key), key);
    complain(`Error! No key exists at: ${key}`);
    return 1;
  }
  if (isJson) return sayJson(say, encoded(pair));
  if (flags.isOn('detailed')) host.stdout(dataFor(host, detailed(pair, flags.isOn('base64'))));
  else if (flags.isOn('base64')) say(pair.value.toString('base64'));
  else {
    host.stdout(dataFor(host, pair.value));
    say('');
  }
  return 0;
}

interface Found {
  readonly pair?: ApiKvPair | undefined;
  readonly refusal?: AgentError;
}

async function lookUp(client: CommandClient, key: string): Promise<Found> {
  const call = client.request('GET /v1/kv/*key', { params: { key }, accepts: [403, 404] });
  const response = await attempt(WORDS, call);
  if (response.status === 403) {
    const { code, detail } = unexpected(response);
    return { refusal: new AgentError(code, `${WORDS}: ${detail}`) };
  }
  return { pair: pairsOf(response)[0] };
}

async function listKeys({ client, flags, say }: CommandContext, prefix: string): Promise<number> {
  const isJson = wantsJson(flags);
  const query = { separator: flags.text('separator') ?? '/' };
  const call = client.find('GET /v1/kv/*key?keys', { params: { key: prefix }, query });
  const keys = (await attempt(WORDS, call)) ?? [];
  if (isJson) return sayJson(say, keys);
  for (const key of keys) say(oneLine(key));
  return 0;
}

async function listPairs(context: CommandContext, prefix: string): Promise<number> {
  const { client, flags, host, say } = context;
  const isJson = wantsJson(flags);
  const call = client.request('GET /v1/kv/*key', {
    params: { key: prefix },
    query: { recurse: true },
    accepts: [404],
  });
  const pairs = pairsOf(await attempt(WORDS, call));
  if (isJson) return sayJson(say, pairs.map(encoded));
  const isBase64 = flags.isOn('base64');
  if (flags.isOn('detailed')) {
    host.stdout(dataFor(host, pairs.map((pair) => detailed(pair, isBase64)).join('\n')));
    return 0;
  }
  for (const { key, value } of pairs) {
    const line = `${oneLine(key)}:${value.toString(isBase64 ? 'base64' : 'utf8')}\n`;
    host.stdout(dataFor(host, line));
  }
  return 0;
}

function detailed(pair: ApiKvPair, isBase64: boolean): string {
  const rows = [
    ['CreateIndex', pair.createIndex],
    ['Flags', pair.flags],
    ['Key', pair.key],
    ['LockIndex', pair.lockIndex],
    ['ModifyIndex', pair.modifyIndex],
    ['Session', pair.session === '' ? '-' : pair.session],
    ['Value', ''],
  ];
  const table = formatTable(
    rows.map((row) => row.map(String)),
    DETAIL_GAP_WIDTH,
  );
  return `${table}${pair.value.toString(isBase64 ? 'base64' : 'utf8')}\n`;
}
