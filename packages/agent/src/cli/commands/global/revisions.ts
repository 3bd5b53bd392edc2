import type * as api from '@konsul/client/api';
import { AgentError } from '../../../errors.js';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import { jsonText } from '../../json-output.js';
import { readKey, requireKey } from '../kv/pair.js';

/** The forms of the argument KEY, for help texts. */
export const KEY_FORMS =
  'KEY is global/NAME (or only NAME), config-entry/KIND/NAME, acl-policy/NAME, acl-role/NAME, acl-token/ACCESSOR, query/NAME or authority-root/ID. The intentions for a service are config-entry/service-intentions/NAME.';

/** The most characters of a value that fit into a line. */
const CHARACTERS_MAX = 60;

/** The entry that the command's argument names. */
export function entryArgument({ positionals }: CommandContext): string {
  const entry = readKey(positionals);
  requireKey(entry);
  return entry;
}

/** The revisions of an entry, newest first. */
export function readHistory(
  { client }: CommandContext,
  entry: string,
): Promise<readonly api.GlobalRevision[]> {
  return attempt(
    'Error reading the history',
    client.call('GET /v1/global/history/*entry', { params: { entry } }),
  );
}

/** Reads a revision number from a flag. Returns undefined if the flag is not given. */
export function revisionFlag({ flags }: CommandContext, name: string): number | undefined {
  const text = flags.text(name)?.trim();
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new AgentError('INVALID_USAGE', `-${name} must be the number of a revision, got "${text}"`);
}

/** Finds the revision with this number. Returns undefined if the history does not contain it. */
export function findRevision(
  history: readonly api.GlobalRevision[],
  number: number,
): api.GlobalRevision | undefined {
  return history.find((revision) => revision.Revision === number);
}

/**
 * Names the writer of a revision for the output: the accessor id of the token, and the rollout if
 * the write was part of one.
 */
export function writerOf(revision: api.GlobalRevision): string {
  if (revision.WrittenAt === null) return '(not recorded)';
  const accessor = revision.AccessorID || '(no token)';
  const rollout = revision.Rollout;
  return rollout === undefined ? accessor : `${accessor} by rollout ${rollout}`;
}

/**
 * Formats the value of a revision as one line. If the entry has fields, only those that differ from
 * `other` are shown. Values are quoted, so that their control characters cannot reach the terminal.
 */
export function valueLine(revision: api.GlobalRevision, other?: api.GlobalRevision): string {
  const state = revision.State;
  if (state !== 'present') return state === 'absent' ? '(does not exist)' : '(not kept)';
  const text = revision.Entry
    ? jsonText(fieldsUnlike(revision.Entry, other?.Entry))
    : JSON.stringify(Buffer.from(revision.Value ?? '', 'base64').toString());
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX)}...` : text;
}

type Entry = NonNullable<api.GlobalRevision['Entry']>;

function fieldsUnlike(entry: Entry, other: Entry = {}): object {
  const names = new Set([...Object.keys(entry), ...Object.keys(other)]);
  const changed = [...names].filter((name) => jsonText(entry[name]) !== jsonText(other[name]));
  return Object.fromEntries(changed.map((name) => [name, entry[name] ?? null]));
}
