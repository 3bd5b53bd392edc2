import type { Requester, RequestOptions } from '../../../request/requester.js';
import { isSame } from '../../../store/structural-equality.js';
import { configGet } from './endpoints.js';
import { isShownAsStored, shownContent } from './shown-content.js';
import type { EntryDefinition } from './table.js';

/**
 * Returns the stored form of an entry that is written back as it was read, and any other entry
 * unchanged. The API shows fields that are not stored, and writing them would raise the entry's
 * index. The command cannot make this comparison, since servers of all releases must apply it alike.
 */
export async function storedFormOf(
  entry: EntryDefinition,
  requester: Requester,
  options: RequestOptions,
): Promise<EntryDefinition> {
  const { kind, name } = entry;
  if (isShownAsStored(kind) || !isSame(shownContent(entry), entry.content)) return entry;
  // Both forms mean the same, so an outdated answer or a failed read does no harm.
  const read = await requester
    .read(configGet, { kind, name }, { ...options, consistency: 'stale' })
    .catch(() => undefined);
  const [present] = read?.value ?? [];
  const isWrittenBack = present !== undefined && isSame(shownContent(present), entry.content);
  return isWrittenBack ? { kind, name, content: present.content } : entry;
}
