import { noteFormat } from '../../../store/log-format.js';
import { flag, messageCodec } from '../../../store/message.js';
import { type State, treeOf } from '../../../store/state.js';
import type { StateTransaction } from '../../../store/state-transaction.js';
import { defineTable, type Table } from '../../../store/table.js';

/** The log format of an isolated state. */
const ISOLATION_FORMAT = 8;

/** Has one row in a cluster that was restored with `-isolated`, and otherwise none. */
export const isolationTable: Table<{ readonly isIsolated: boolean }> = defineTable({
  name: 'isolation',
  number: 140,
  isIndexed: false,
  record: messageCodec({ isIsolated: flag(1) }),
  key: () => '',
  keys: {},
});

/** Whether this cluster must have no contact with other datacenters. Once true, it stays true. */
export function isIsolated(state: State): boolean {
  return treeOf(state, isolationTable).size > 0;
}

/** Only for the state of a backup, before it is installed. */
export function setIsolated(transaction: StateTransaction, isIsolated: boolean): void {
  const table = transaction.table(isolationTable);
  if (!isIsolated) return void table.delete('');
  table.put({ isIsolated });
  noteFormat(transaction, ISOLATION_FORMAT);
}

/** The reason for every refusal of a link. */
export function isolationText(datacenter: string): string {
  return `this "${datacenter}" is a copy that was restored with -isolated, and links with no other datacenter`;
}
