import { booleanFlags, type FlagValues, valueFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import { writeFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { decodeBase64, readData, refuseReplaced, textOf } from '../../given-data.js';
import { letterCaseWarning, readKey, requireKey, rolloutNote, scopedKey } from './pair.js';

/** `kv put`. Source: Consul's command of that name. */
export const kvPut: CliCommand = {
  usage: '[options] KEY [DATA]',
  dataAt: 1,
  help: 'Writes a value. Give the value itself, @FILE to read it from a file, or - to read it from standard input.',
  flags: [
    ...writeFlags,
    ...booleanFlags({
      acquire: 'Take the lock of the key; needs -session.',
      base64: 'The data is given in base64.',
      cas: 'Write only if the key is still at -modify-index; 0 means absent.',
      global:
        'Write a global key, which every datacenter of the federation holds: KEY below global/.',
      release: 'Release the lock of the key; needs -session.',
    }),
    ...valueFlags({
      flags: 'A 64-bit number that is stored with the value.',
      'modify-index': 'Index for -cas. Default 0.',
      session: 'Session for -acquire and -release.',
    }),
  ],
  async run(context) {
    const { client, flags, positionals, host } = context;
    const given = readKey(positionals, 2);
    requireKey(given);
    const key = scopedKey(flags, given);
    const [keyFlags, index = 0] = [uint64Flag(flags, 'flags'), uint64Flag(flags, 'modify-index')];
    requireSession(flags);
    refuseReplaced('KEY', key);
    refuseReplaced('DATA', positionals[1] ?? '');
    const argument = positionals[1] ?? '';
    const data = await readData(argument, host);
    const body = flags.isOn('base64') ? decodeBase64(textOf(data, argument), 'The data') : data;
    const session = flags.text('session');
    const call = client.request('PUT /v1/kv/*key', {
      params: { key },
      query: {
        flags: keyFlags,
        cas: flags.isOn('cas') ? index : undefined,
        acquire: flags.isOn('acquire') ? session : undefined,
        release: flags.isOn('release') ? session : undefined,
      },
      body,
    });
    const response = await attempt('Error! Failed writing data', call);
    if (response.header('X-Konsul-Global-Write') === 'pending') {
      context.complain('It is written; this datacenter does not hold it yet.');
    }
    const note = rolloutNote(response) ?? letterCaseWarning([key]);
    if (note !== undefined) context.complain(note);
    return report(context, key, response.json());
  },
};

/** Reads a flag whose value has 64 bits. @throws AgentError `INVALID_USAGE` */
function uint64Flag(flags: FlagValues, name: string): bigint | undefined {
  const text = flags.text(name);
  if (text === undefined) return undefined;
  if (/^\d{1,20}$/.test(text)) return BigInt(text);
  throw new AgentError('INVALID_USAGE', `-${name} must be a whole number, got ${text}`);
}

function requireSession(flags: FlagValues): void {
  for (const name of ['acquire', 'release']) {
    if (flags.isOn(name) && flags.text('session') === undefined) {
      const detail = `Error! Missing -session (required with -${name})`;
      throw new AgentError('INVALID_USAGE', detail);
    }
  }
}

function report({ flags, say, complain }: CommandContext, key: string, isDone: boolean): number {
  const [done, failed] = flags.isOn('cas')
    ? [`Success! Data written to: ${key}`, `Error! Did not write to ${key}: CAS failed`]
    : flags.isOn('acquire')
      ? [`Success! Lock acquired on: ${key}`, 'Error! Did not acquire lock']
      : flags.isOn('release')
        ? [`Success! Lock released on: ${key}`, 'Error! Did not release lock']
        : [`Success! Data written to: ${key}`, `Error! Did not write to ${key}`];
  if (isDone) say(done);
  else complain(failed);
  return isDone ? 0 : 1;
}
