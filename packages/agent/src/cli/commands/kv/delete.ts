import { booleanFlags, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError, isAgentError } from '../../../errors.js';
import { attempt, unchecked } from '../../attempt.js';
import { writeFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import type { CommandClient } from '../../http-client.js';
import { globalKey, isGlobalKey, readKey, requireKey, rolloutNote, scopedKey } from './pair.js';

const LOOKUP_MS = 5000;

/** `kv delete`. Source: Consul's command of that name. */
export const kvDelete: CliCommand = {
  usage: '[options] KEY_OR_PREFIX',
  help: 'Removes a key or, with -recurse, all keys that begin with a prefix. The prefix must not be empty; / stands for all keys. It warns if a global key of that name stays.',
  flags: [
    ...writeFlags,
    ...booleanFlags({
      cas: 'Remove only if the key is still at -modify-index.',
      global: 'Remove KEY_OR_PREFIX below global/, in every datacenter of the federation.',
      recurse: 'Remove everything below the prefix.',
    }),
    ...valueFlags({ 'modify-index': 'Index for -cas.' }),
  ],
  async run({ client, flags, positionals, say, complain }) {
    const given = readKey(positionals);
    const key = scopedKey(flags, given);
    const isRecursive = flags.isOn('recurse');
    const isCas = flags.isOn('cas');
    const index = flags.text('modify-index');
    if (!isRecursive) requireKey(given);
    // An unset variable must not delete the keys of a whole federation or datacenter.
    if (given === '' && flags.isOn('global')) {
      const detail = 'Error! Missing PREFIX argument; the prefix of all global keys is global/';
      throw new AgentError('INVALID_USAGE', detail);
    }
    if (isRecursive && (positionals[0] ?? '') === '') {
      const detail = 'Error! Missing PREFIX argument; "/" stands for all keys';
      throw new AgentError('INVALID_USAGE', detail);
    }
    if (isRecursive && isCas) {
      throw new AgentError('INVALID_USAGE', 'Error! Cannot specify -cas with -recurse!');
    }
    if (isCas !== (index !== undefined)) {
      const detail = isCas
        ? 'Error! Must specify -modify-index with -cas!'
        : 'Error! Cannot specify -modify-index without -cas!';
      throw new AgentError('INVALID_USAGE', detail);
    }
    const query = { recurse: isRecursive, cas: unchecked<number | undefined>(index) };
    const call = client.request('DELETE /v1/kv/*key', { params: { key }, query });
    const response = await attempt(`Error! Did not delete key ${key}`, call);
    const isDone = response.json();
    const note = rolloutNote(response);
    if (note !== undefined) complain(note);
    if (isCas && !isDone) {
      complain(`Error! Did not delete key ${key}: CAS failed`);
      return 1;
    }
    say(`Success! Deleted ${isRecursive ? 'keys with prefix' : 'key'}: ${key}`);
    if (!isGlobalKey(key) && (await exists(client, globalKey(key), isRecursive))) {
      complain(
        isRecursive
          ? `Warning: the keys with prefix ${globalKey(key)} stay; -global deletes them in all datacenters`
          : `Warning: ${globalKey(key)} stays, and "kv get" prints it; -global deletes it in all datacenters`,
      );
    }
    return 0;
  },
};

/** False also if the read is refused or fails, since the delete itself has succeeded. */
async function exists(client: CommandClient, key: string, isPrefix: boolean): Promise<boolean> {
  const params = { key };
  const quiet = client.forLookups({ timeoutMs: LOOKUP_MS, isLocal: false });
  try {
    const found = await (isPrefix
      ? quiet.find('GET /v1/kv/*key?keys', { params, query: { separator: '/' } })
      : quiet.find('GET /v1/kv/*key', { params }));
    return (found ?? []).length > 0;
  } catch (error) {
    if (isAgentError(error)) return false;
    throw error;
  }
}
