import type { ConfigEntry, EntryDefinition } from '../config-entries/table.js';
import { definitionOf, type IntentionCommand } from './commands.js';
import { intentionsOf, withIntention, withoutIntention } from './model.js';

/** A change of one intention that depends on the present intentions of its destination. */
export interface IntentionEdit {
  readonly command: IntentionCommand;
  /**
   * - `index`: the intention must have `expectedIndex`; 0 means that it must not exist.
   * - `new`: no intention may have the same source.
   * - `id`: the command replaces or deletes the intention that has `id`, whatever its source is.
   * - `none`: the caller's datacenter has already checked the condition.
   */
  readonly condition: 'index' | 'new' | 'id' | 'none';
  readonly expectedIndex: number;
  readonly id: string;
  /** Whether the command gives the intention with `id` another source. */
  readonly isMoved: boolean;
}

/** The result of an edit: `unchanged` if its condition did not hold. */
export type EditOutcome = 'done' | 'unchanged' | 'duplicate';

/** The config entry of a destination after an edit, or the reason why there is none. */
export function editedEntry(
  entry: ConfigEntry | undefined,
  { command, condition, expectedIndex, id }: IntentionEdit,
): EntryDefinition | 'deleted' | 'unchanged' | 'duplicate' {
  const known = entry === undefined ? [] : intentionsOf(entry);
  const sameSource = known.filter(({ source }) => source === command.source);
  const former = condition === 'id' ? known.find((one) => one.id === id) : sameSource[0];
  if (condition === 'id' && former === undefined) return 'unchanged';
  if (condition === 'index' && (former?.modifyIndex ?? 0) !== expectedIndex) return 'unchanged';
  const formerSource = former?.source ?? command.source;
  if (command.type === 'intention-delete') {
    return (entry && withoutIntention(entry, formerSource)) ?? 'deleted';
  }
  const mayReplace = condition === 'index' || condition === 'none';
  if (!mayReplace && sameSource.some((one) => one.id !== command.id)) return 'duplicate';
  return withIntention(entry, definitionOf(command), formerSource);
}
