import { AgentError } from '../../../errors.js';
import { view } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import type { JsonView } from '../../json-view.js';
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

/** The API's path for an action on an entry. */
export function entryPath(action: 'history' | 'undo', entry: string): string {
  return `global/${action}/${entry.split('/').map(encodeURIComponent).join('/')}`;
}

/** The revisions of an entry, newest first. */
export function readHistory({ client }: CommandContext, entry: string): Promise<JsonView> {
  return view('Error reading the history', client, { path: entryPath('history', entry) });
}

/** Reads a revision number from a flag. Returns undefined if the flag is not given. */
export function revisionFlag({ flags }: CommandContext, name: string): number | undefined {
  const text = flags.text(name)?.trim();
  if (text === undefined) return undefined;
  if (/^\d{1,15}$/.test(text)) return Number(text);
  throw new AgentError('INVALID_USAGE', `-${name} must be the number of a revision, got "${text}"`);
}

/** Finds the revision with this number. Returns undefined if the history does not contain it. */
export function findRevision(history: JsonView, number: number): JsonView | undefined {
  return history.items().find((revision) => revision.field('Revision').number() === number);
}

/**
 * Names the writer of a revision for the output: the accessor id of the token, and the rollout if
 * the write was part of one.
 */
export function writerOf(revision: JsonView): string {
  if (!revision.field('WrittenAt').isPresent()) return '(not recorded)';
  const accessor = revision.field('AccessorID').text() || '(no token)';
  const rollout = revision.field('Rollout').text();
  return rollout === '' ? accessor : `${accessor} by rollout ${rollout}`;
}

/**
 * Formats the value of a revision as one line. If the entry has fields, only those that differ from
 * `other` are shown. Values are quoted, so that their control characters cannot reach the terminal.
 */
export function valueLine(revision: JsonView, other?: JsonView): string {
  const state = revision.field('State').text();
  if (state !== 'present') return state === 'absent' ? '(does not exist)' : '(not kept)';
  const text = revision.field('Entry').isPresent()
    ? JSON.stringify(fieldsUnlike(revision.field('Entry'), other?.field('Entry')))
    : JSON.stringify(Buffer.from(revision.field('Value').text(), 'base64').toString());
  return text.length > CHARACTERS_MAX ? `${text.slice(0, CHARACTERS_MAX)}...` : text;
}

function fieldsUnlike(entry: JsonView, other: JsonView | undefined): object {
  const names = new Set([entry, other].flatMap((one) => Object.keys(one?.raw() ?? {})));
  const changed = [...names].filter(
    (name) => JSON.stringify(entry.field(name).raw()) !== JSON.stringify(other?.field(name).raw()),
  );
  return Object.fromEntries(changed.map((name) => [name, entry.field(name).raw() ?? null]));
}
