import { suggestion } from '@konsul/runtime/internal';
import { AgentError } from '../../../../errors.js';
import { oneLine } from '../../../printable.js';
import { policies, roles, tokens } from './access-kinds.js';
import { configEntries, keys, queries, rolloutPrefixes } from './data-kinds.js';
import type { Compared, EntryKind, SavedEntry } from './saved-entry.js';

/**
 * In the order of writing. Links need their targets, and a region must exist before its keys. Rollout
 * prefixes come last, since they would turn the writes of keys into rollouts.
 */
const KINDS: readonly EntryKind[] = [
  policies,
  roles,
  tokens,
  configEntries,
  queries,
  keys,
  rolloutPrefixes,
];
const ALL = 'all';

/** The chosen entries of a backup, by what happens to them. */
export interface Choice {
  /** The entries to write, in one list for each kind. */
  readonly writes: readonly (readonly SavedEntry[])[];
  readonly sameCount: number;
  /** Entries that were changed since the backup, and stay. */
  readonly kept: readonly SavedEntry[];
  /** Deleted tokens that the user has not named. */
  readonly unnamed: readonly SavedEntry[];
  /** Entries that the user wants, and that have an `obstacle`. */
  readonly blocked: readonly SavedEntry[];
}

/** Reads the values of `-global`. @throws AgentError `INVALID_USAGE` for an unknown kind. */
export function readNames(texts: readonly string[]): readonly string[] {
  return texts.map((text) => {
    const name = text.trim();
    if (name === ALL || KINDS.some(({ word }) => word === name.split('/')[0])) return name;
    // The text is not repeated, since it may be the secret of a token.
    const words = KINDS.map(({ word }) => word);
    const hint =
      suggestion(name.split('/')[0] ?? '', [ALL, ...words]) ||
      `. It needs a value before the file, as in -global=${ALL} FILE`;
    const detail = `-global takes ${ALL}, or begins with one of ${words.join(', ')}${hint}`;
    throw new AgentError('INVALID_USAGE', detail);
  });
}

/** The entries of the backup that these names choose, in one list for each kind. */
export function chosenEntries(compared: Compared, names: readonly string[]): SavedEntry[][] {
  const wanted = new Set(names.map(folded));
  return KINDS.filter(({ word }) =>
    names.some((one) => [ALL, word].includes(one.split('/')[0] ?? '')),
  ).map((kind) =>
    [...kind.entries(compared)].filter((entry) => namesOf(entry).some((one) => wanted.has(one))),
  );
}

/** @throws AgentError `INVALID_USAGE` if a name chooses nothing in the backup. */
export function choose(compared: Compared, names: readonly string[], overwrites: boolean): Choice {
  const chosen = chosenEntries(compared, names);
  requireMatches(compared, chosen.flat(), names);
  const named = new Set(names.map(folded));
  const kept: SavedEntry[] = [];
  const unnamed: SavedEntry[] = [];
  const blocked: SavedEntry[] = [];
  const written = new Set<string>();
  const isWritten = (entry: SavedEntry): boolean => {
    const missing = entry.needs?.filter((name) => !written.has(name)) ?? [];
    const obstacle =
      entry.obstacle ??
      (missing.length > 0
        ? `it links the deleted ${missing.join(', ')}; add that to -global, too`
        : undefined);
    if (entry.status === 'same') return false;
    if (entry.status === 'changed' && !overwrites) kept.push(entry);
    else if (entry.mustBeNamed === true && !named.has(folded(entry.name))) unnamed.push(entry);
    else if (obstacle !== undefined) blocked.push({ ...entry, obstacle });
    else written.add(entry.name);
    return written.has(entry.name);
  };
  const writes = chosen
    .map((entries) => entries.filter(isWritten))
    .map((entries) =>
      entries.map((one) => (one.effectAmong ? { ...one, effect: one.effectAmong(written) } : one)),
    );
  const sameCount = chosen.flat().filter(({ status }) => status === 'same').length;
  return { writes, sameCount, kept, unnamed, blocked };
}

function requireMatches(
  compared: Compared,
  entries: readonly SavedEntry[],
  names: readonly string[],
): void {
  const unmatched = new Set(names.filter((name) => name.includes('/')).map(folded));
  for (const entry of entries) for (const one of namesOf(entry)) unmatched.delete(one);
  const [name] = unmatched;
  if (name === undefined) return;
  const kind = name.slice(0, name.indexOf('/'));
  const withoutKind = (one: string): string => one.slice(kind.length + 1);
  const known = chosenEntries(compared, [kind]).flat().flatMap(namesOf);
  const below = new Set(known.filter((one) => one.startsWith(`${kind}/`)).map(withoutKind));
  below.delete('');
  const hint = suggestion(withoutKind(name), below, (one) => oneLine(`${kind}/${one}`));
  // A token is named by its position, since the text may be its secret.
  const position = names.map(folded).indexOf(name) + 1;
  const what =
    kind === tokens.word
      ? `no global token with the accessor ID in -global number ${position}`
      : `no "${name}"`;
  throw new AgentError('INVALID_USAGE', `The backup holds ${what}${hint}`);
}

/** The names that choose an entry: its own, each part of it that ends at a slash, and its alias. */
function namesOf({ name, alias = name }: SavedEntry): readonly string[] {
  const parts = folded(name).split('/');
  const above = parts.slice(1).map((_, at) => parts.slice(0, at + 1).join('/'));
  return [ALL, folded(name), folded(alias), ...above, ...above.map((one) => `${one}/`)];
}

/** Only the names of keys and their prefixes depend on letter case. */
function folded(name: string): string {
  const hasCase = [keys, rolloutPrefixes].some(({ word }) => name.startsWith(`${word}/`));
  return hasCase ? name : name.toLowerCase();
}
