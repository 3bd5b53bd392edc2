import type { WriteOperation } from '@konsul/replicator/core';
import type { Indexed } from '../../../../store/indexed.js';
import { count, flag, messageCodec } from '../../../../store/message.js';
import { type State, treeOf } from '../../../../store/state.js';
import { defineTable, type Table } from '../../../../store/table.js';
import type { GlobalKind } from '../../../global-kind.js';
import { recordKind } from '../record-kind.js';
import { REQUEST_FORMAT } from '../replace-items.js';
import { unreadTable } from '../table.js';

interface Mark {
  readonly isSet: boolean;
}

/** The key of the mark in the federation's data. */
const MARK_KEY = 'primary-executes';

const markCodec = messageCodec<Mark>({ isSet: flag(1) });

/** Holds one row while the federation's primary executes requests. */
export const markTable: Table<Mark & Indexed> = defineTable({
  name: 'globalExecution',
  number: 90,
  isIndexed: false,
  record: messageCodec({ isSet: flag(1), createIndex: count(14), modifyIndex: count(15) }),
  key: () => MARK_KEY,
  keys: {},
});

/**
 * The mark of a federation whose primary executes requests. It is global data, so it survives a
 * change of the primary, and tells each secondary which path to take. Without it, a datacenter
 * plans its writes on its own copy.
 */
export const executionMark: GlobalKind<Mark & Indexed> = {
  ...recordKind<Mark, never>({
    number: 72,
    place: 12,
    format: REQUEST_FORMAT,
    prefix: MARK_KEY,
    table: markTable,
    content: markCodec,
    view: (mark) => mark,
  }),
  isIncidental: true,
};

/** The operation that sets the mark. */
export const setMark: Extract<WriteOperation, { type: 'set' }> = {
  type: 'set',
  key: MARK_KEY,
  kind: executionMark.number,
  value: markCodec.encode({ isSet: true }),
};

/** Whether this datacenter has decoded the mark, which raises its log format to that of requests. */
export function canExecute(state: State): boolean {
  return treeOf(state, markTable).size > 0;
}

/** Whether the federation has the mark, even if this datacenter has yet to decode it. */
export function isMarked(state: State): boolean {
  return canExecute(state) || treeOf(state, unreadTable).get(MARK_KEY) !== undefined;
}
