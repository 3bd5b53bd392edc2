import { view } from '../../attempt.js';
import type { CommandContext } from '../../command.js';
import type { JsonView } from '../../json-view.js';

/** The API path of the list of set-aside items. */
export const SET_ASIDE_PATH = 'operator/federation/set-aside';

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
export function newestOf(items: readonly JsonView[]): readonly JsonView[] {
  return [...new Map(items.map((item) => [item.field('Key').text(), item])).values()];
}

/** Predicts the result of {@link writeBack}. Changes nothing. */
export function previewWriteBack(
  context: CommandContext,
  items: readonly JsonView[],
): Promise<Fates> {
  return ask(context, items, { plan: true });
}

/**
 * Writes set-aside items again, with the values that they had. Without `-overwrite`, skips keys
 * that somebody else has written or deleted.
 */
export function writeBack(context: CommandContext, items: readonly JsonView[]): Promise<Fates> {
  return ask(context, items, {});
}

async function ask(
  { client, flags }: CommandContext,
  items: readonly JsonView[],
  more: { readonly plan?: true },
): Promise<Fates> {
  const keys: Record<string, string[]> = { written: [], same: [], changed: [] };
  const query = { ...more, ...(flags.isOn('overwrite') ? { overwrite: true as const } : {}) };
  for (let at = 0; at < items.length; at += ITEMS_PER_REQUEST) {
    const names = items.slice(at, at + ITEMS_PER_REQUEST).map((item) => ({
      Index: item.field('Index').raw(),
      Key: item.field('Key').text(),
    }));
    const call = {
      method: 'PUT',
      path: SET_ASIDE_PATH,
      query,
      body: JSON.stringify(names),
    } as const;
    const doneCount = more.plan ? 0 : (keys['written']?.length ?? 0);
    const words = `Error writing back what was set aside${doneCount === 0 ? '' : `, after ${doneCount} items`}`;
    const answer = await view(words, client, call);
    for (const [place, fate] of answer.items().entries()) {
      keys[fate.text()]?.push(names[place]?.Key ?? '');
    }
  }
  return { written: [], same: [], changed: [], ...keys };
}
