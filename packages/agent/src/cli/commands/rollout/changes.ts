import { Buffer } from 'node:buffer';
import type * as api from '@konsul/client/api';
import { type FlagSpec, listFlags } from '@konsul/runtime/command-line/internal';
import { AgentError } from '../../../errors.js';
import { attempt, unchecked } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { readData, readDataText, refuseReplaced } from '../../given-data.js';
import { readEntryFile } from '../config/entry-text.js';
import { isGlobalKey } from '../kv/pair.js';

type Change = api.RolloutChangeDefinition;

/** The flags that add changes other than keys and intentions. */
export const changeFlags: readonly FlagSpec[] = listFlags({
  config: 'File with a config entry to write, in HCL or JSON. Repeatable.',
  'delete-config': 'Config entry to delete, as KIND/NAME. Repeatable.',
  'delete-policy': 'Name of a policy to delete. Repeatable.',
  'delete-role': 'Name of a role to delete. Repeatable.',
  'delete-tree': 'Prefix of global keys to delete. Repeatable.',
  policy: 'Rules of a new or existing policy, as NAME=RULES or NAME=@FILE. Repeatable.',
  role: 'Policies of a new or existing role, as NAME=POLICY,POLICY. Repeatable.',
});

/** All changes of a command line. Policies come before the roles that may use them. */
export async function changesOf(context: CommandContext): Promise<readonly Change[]> {
  const { flags, positionals, host } = context;
  const changes: Change[] = flags
    .list('delete-tree')
    .map((prefix) => ({ Key: prefix, Delete: true, Recurse: true }));
  for (const word of positionals) changes.push(await changeOf(word, context));
  for (const path of flags.list('config'))
    changes.push({ ConfigEntry: unchecked(await readEntryFile(path, host)) });
  for (const word of flags.list('delete-config')) {
    const [kind, name] = split(word, '/');
    changes.push({ ConfigEntry: unchecked({ Kind: kind, Name: name }), Delete: true });
  }
  for (const word of flags.list('policy')) {
    const { fields, data } = await namedObject('policy', word, context);
    changes.push({ Policy: { ...fields, Rules: data } });
  }
  for (const word of flags.list('role')) {
    const { fields, data } = await namedObject('role', word, context);
    const names = data.split(/[\s,;]+/).filter(Boolean);
    changes.push({ Role: { ...fields, Policies: names.map((name) => ({ Name: name })) } });
  }
  return [
    ...changes,
    ...flags.list('delete-role').map((name) => ({ Role: { Name: name }, Delete: true })),
    ...flags.list('delete-policy').map((name) => ({ Policy: { Name: name }, Delete: true })),
  ];
}

/**
 * Parses one argument into a change: `global/KEY=DATA` sets a global key, and
 * `SOURCE:DESTINATION=ACTION` sets an intention. Without `=`, the key or intention is deleted.
 */
async function changeOf(word: string, { host }: CommandContext): Promise<Change> {
  refuseReplaced('A change', word);
  const [name, data] = split(word.replace(/^\/+/, ''), '=');
  if (isGlobalKey(name)) {
    if (data === undefined) return { Key: name, Delete: true };
    return { Key: name, Value: Buffer.from(await readData(data, host)).toString('base64') };
  }
  const [source, destination] = split(name, name.includes('>') ? '>' : ':');
  if (destination === undefined) {
    const detail = `${JSON.stringify(name)} is neither a key below global/ nor an intention. Write global/KEY=DATA or SOURCE:DESTINATION=allow`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  const ends = { SourceName: source, DestinationName: destination };
  return data === undefined
    ? { Intention: ends, Delete: true }
    : { Intention: { ...ends, Action: data.trim() } };
}

/**
 * Parses `NAME=DATA`, and fetches the current fields of that policy or role, so that the change
 * preserves them.
 */
async function namedObject(
  kind: 'policy' | 'role',
  word: string,
  { client, host }: CommandContext,
): Promise<{ readonly fields: Pick<api.AclPolicy | api.AclRole, 'Name'>; readonly data: string }> {
  const [name, data] = split(word, '=');
  if (name === '' || data === undefined) {
    throw new AgentError('INVALID_USAGE', `-${kind} needs NAME=..., got ${JSON.stringify(word)}`);
  }
  const call = client.find(`GET /v1/acl/${kind}/name/*name`, { params: { name } });
  const fields = (await attempt(`Error reading the ${kind} ${name}`, call)) ?? { Name: name };
  return { fields, data: await readDataText(data, host) };
}

function split(word: string, separator: string): readonly [string, string | undefined] {
  const at = word.indexOf(separator);
  return at < 0 ? [word, undefined] : [word.slice(0, at), word.slice(at + 1)];
}
