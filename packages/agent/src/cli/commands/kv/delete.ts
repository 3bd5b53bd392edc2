import { booleanFlags, valueFlags } from '@konsul/runtime/command-line';
import { AgentError } from '../../../errors.js';
import { attempt, unchecked } from '../../attempt.js';
import { writeFlags } from '../../client-flags.js';
import type { CliCommand } from '../../command.js';
import { readKey, requireKey, rolloutNote } from './pair.js';

/** `kv delete`. Source: Consul's command of that name. */
export const kvDelete: CliCommand = {
  usage: '[options] KEY_OR_PREFIX',
  help: 'Removes a key or, with -recurse, all keys that begin with a prefix.',
  flags: [
    ...writeFlags,
    ...booleanFlags({
      cas: 'Remove only if the key is still at -modify-index.',
      recurse: 'Remove everything below the prefix.',
    }),
    ...valueFlags({ 'modify-index': 'Index for -cas.' }),
  ],
  async run({ client, flags, positionals, say, complain }) {
    const key = readKey(positionals);
    const isRecursive = flags.isOn('recurse');
    const isCas = flags.isOn('cas');
    const index = flags.text('modify-index');
    if (!isRecursive) requireKey(key);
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
    return 0;
  },
};
