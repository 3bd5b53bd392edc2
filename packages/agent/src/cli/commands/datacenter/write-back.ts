import type * as api from '@konsul/client/api';
import { attempt } from '../../attempt.js';
import type { CommandContext } from '../../command.js';

/** Maximum number of items in one request. */
const ITEMS_PER_REQUEST = 200;

/** Keys, grouped by what happened to them. */
export interface Fates {
  readonly written: readonly string[];
  readonly same: readonly string[];
  readonly changed: readonly string[];
}

/**
 * Keeps only the newest set-aside item of each key. The items of a key must be sorted oldest first.
 */
export function newestOf(items: readonly api.SetAsideItem[]): readonly api.SetAsideItem[] {
  return [...new Map(items.map((item) => [item.Key, item])).values()];
}

/** Predicts the result of {@link writeBack}. Changes nothing. */
export function previewWriteBack(
  context: CommandContext,
  items: readonly api.SetAsideItem[],
): Promise<Fates> {
  return ask(context, items, true);
}

/**
 * Writes set-aside items again, with the values that they had. Without `-overwrite`, skips keys
 * that somebody else has written or deleted.
 */
export function writeBack(
  context: CommandContext,
  items: readonly api.SetAsideItem[],
): Promise<Fates> {
  return ask(context, items, false);
}

async function ask(
  { client, flags }: CommandContext,
  items: readonly api.SetAsideItem[],
  isPlan: boolean,
): Promise<Fates> {
  const keys: Record<api.WriteBackResult, string[]> = {
    written: [],
    same: [],
    changed: [],
    unknown: [],
  };
  const query = { plan: isPlan, overwrite: flags.isOn('overwrite') };
  for (let at = 0; at < items.length; at += ITEMS_PER_REQUEST) {
    const body = items.slice(at, at + ITEMS_PER_REQUEST).map(({ Index, Key }) => ({ Index, Key }));
    const doneCount = isPlan ? 0 : keys.written.length;
    const words = `Error writing back what was set aside${doneCount === 0 ? '' : `, after ${doneCount} items`}`;
    const call = client.call('PUT /v1/operator/federation/set-aside', { query, body });
    const results = await attempt(words, call);
    // A later release may answer with a word that this one does not know.
    for (const [place, result] of results.entries()) keys[result]?.push(body[place]?.Key ?? '');
  }
  return keys;
}
