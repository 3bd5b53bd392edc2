import { plainRecord } from '../../../kit/plain-records.js';
import { type Command, defineCommand, type Tagged } from '../../../store/command.js';
import { type Fields, messageCodec, nested, text } from '../../../store/message.js';
import { sharedBody } from '../../../store/shared-body.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { refuseMember } from '../../global/federation/member-refusal.js';
import { putEntry } from '../config-entries/commands.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { configTable, entryKey, jsonObjectCodec } from '../config-entries/table.js';
import {
  INTENTIONS_KIND,
  type IntentionDefinition,
  withIntention,
  withoutIntention,
} from './model.js';

const NUMBER = 54;

/** The source and destination service of an intention, which identify it. */
export interface Ends {
  readonly source: string;
  readonly destination: string;
}

/**
 * An intention as it is stored in a log entry. The list of permissions is wrapped in an object,
 * since the log's JSON codec supports only objects.
 */
type Logged = Omit<IntentionDefinition, 'permissions'> & {
  readonly permissions: Readonly<Record<string, unknown>>;
};

const ends: Fields<Ends> = { source: text(1), destination: text(2) };
const logged = messageCodec<Logged>({
  ...ends,
  action: text(3),
  permissions: nested(4, jsonObjectCodec),
  ...plainRecord(intentionFields),
  id: text(6),
  meta: nested(7, jsonObjectCodec),
});

/** Creates an intention, or replaces the one with the same source and destination. */
export const setIntention: Command<'intention-set', Logged, boolean> = defineCommand({
  type: 'intention-set',
  number: NUMBER,
  operation: 1,
  growth: ({ action }) => (action === 'deny' ? 'reserve' : 'data'),
  format: () => 2,
  body: sharedBody(1, logged),
  reduce: (transaction, input) => refuseMember(transaction) ?? applySetting(transaction, input),
});

/** Deletes an intention. A missing intention is no error. */
export const deleteIntention: Command<'intention-delete', Ends, boolean> = defineCommand({
  type: 'intention-delete',
  number: NUMBER,
  operation: 2,
  growth: 'none',
  format: () => 2,
  body: sharedBody(2, messageCodec<Ends>(ends)),
  reduce: (transaction, ends) => refuseMember(transaction) ?? applyDeletion(transaction, ends),
});

function applySetting(transaction: StateTransaction, input: Logged): boolean {
  const key = entryKey(INTENTIONS_KIND, input.destination);
  const entry = transaction.table(configTable).get(key);
  putEntry(transaction, withIntention(entry, definitionOf(input)));
  return true;
}

function applyDeletion(transaction: StateTransaction, { source, destination }: Ends): boolean {
  const entries = transaction.table(configTable);
  const key = entryKey(INTENTIONS_KIND, destination);
  const entry = entries.get(key);
  if (entry === undefined) return true;
  const rest = withoutIntention(entry, source);
  if (rest === undefined) entries.delete(key);
  else putEntry(transaction, rest);
  return true;
}

/**
 * Creates or deletes an intention, either by a command of the datacenter's own log or by a global
 * write of its federation.
 */
export function applyIntention(transaction: StateTransaction, command: IntentionCommand): boolean {
  return command.type === 'intention-set'
    ? applySetting(transaction, command)
    : applyDeletion(transaction, command);
}

/** A command that creates, replaces or deletes one intention. */
export type IntentionCommand = Tagged<typeof setIntention | typeof deleteIntention>;

/** The command that creates or replaces an intention. */
export function settingOf({ permissions, ...others }: IntentionDefinition): IntentionCommand {
  return { type: 'intention-set', ...others, permissions: { all: permissions } };
}

/** The intention in a command. */
export function definitionOf({ permissions, ...others }: Logged): IntentionDefinition {
  const { all } = permissions;
  return { ...others, permissions: Array.isArray(all) ? all : [] };
}
