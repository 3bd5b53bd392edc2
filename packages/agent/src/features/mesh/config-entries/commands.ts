import { type Command, defineCommand } from '../../../store/command.js';
import { count, flag, messageCodec, nested, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { isSame } from '../../../store/structural-equality.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { configTable, type EntryDefinition, entryDefinitionCodec, entryKey } from './table.js';

const NUMBER = 53;

/** The condition of a change: the entry must not have changed since the caller read it. */
export interface Condition {
  readonly isConditional: boolean;
  /** The expected index of the entry; 0: the entry must not exist. */
  readonly expectedIndex: number;
}

/** The request to write an entry. */
export interface EntryChange extends Condition {
  readonly entry: EntryDefinition;
}

/** The request to delete an entry. */
export interface EntryRemoval extends Condition {
  readonly kind: string;
  readonly name: string;
}

/** Creates or replaces a config entry. Answers false if the condition was not met. */
export const setEntry: Command<'config-set', EntryChange, boolean> = defineCommand({
  type: 'config-set',
  number: NUMBER,
  operation: 1,
  format: () => 2,
  body: sharedBody(
    1,
    messageCodec<EntryChange>({
      entry: nested(1, entryDefinitionCodec),
      isConditional: flag(2),
      expectedIndex: count(3),
    }),
  ),
  reduce: (transaction, change) => refuseMember(transaction) ?? applyChange(transaction, change),
});

/** Deletes a config entry. Answers false if the condition was not met. */
export const deleteEntry: Command<'config-delete', EntryRemoval, boolean> = defineCommand({
  type: 'config-delete',
  number: NUMBER,
  operation: 2,
  growth: 'none',
  format: () => 2,
  body: sharedBody(
    2,
    messageCodec<EntryRemoval>({
      kind: text(1),
      name: text(2),
      isConditional: flag(3),
      expectedIndex: count(4),
    }),
  ),
  reduce: (transaction, removal) => refuseMember(transaction) ?? applyRemoval(transaction, removal),
});

/**
 * Writes an entry, either by a command of the datacenter's own log or by a global write of its
 * federation.
 */
export function applyChange(
  transaction: StateTransaction,
  { entry, ...condition }: EntryChange,
): boolean {
  if (!holds(transaction, entry, condition)) return false;
  putEntry(transaction, entry);
  return true;
}

/**
 * Deletes an entry, either by a command of the datacenter's own log or by a global write of its
 * federation.
 */
export function applyRemoval(
  transaction: StateTransaction,
  { kind, name, ...condition }: EntryRemoval,
): boolean {
  if (!holds(transaction, { kind, name }, condition)) return false;
  transaction.table(configTable).delete(entryKey(kind, name));
  return true;
}

function holds(
  transaction: StateTransaction,
  { kind, name }: Pick<EntryDefinition, 'kind' | 'name'>,
  { isConditional, expectedIndex }: Condition,
): boolean {
  const existing = transaction.table(configTable).get(entryKey(kind, name));
  return !isConditional || (existing?.modifyIndex ?? 0) === expectedIndex;
}

/** Writes an entry. Writing the same content again changes nothing. */
export function putEntry(transaction: StateTransaction, entry: EntryDefinition): void {
  const entries = transaction.table(configTable);
  const existing = entries.get(entryKey(entry.kind, entry.name));
  const { index } = transaction;
  if (existing !== undefined && isSame(existing.content, entry.content)) return;
  entries.put({ ...entry, createIndex: existing?.createIndex ?? index, modifyIndex: index });
}
