import { describe, expect, it } from 'vitest';
import { stateSchema } from '../features/state-machine.js';
import { applyEntry, UnknownCommandError } from './apply-entry.js';
import { type Command, defineCommand } from './command.js';
import { entryOf } from './command-set.js';
import { writtenFormat } from './log-format.js';
import { count, messageCodec } from './message.js';
import { encodeSnapshot } from './snapshot.js';
import { SnapshotReader } from './snapshot-reader.js';
import { emptyState, type State } from './state.js';
import { StateSchema } from './state-schema.js';
import { defineTable, type Table } from './table.js';

interface Mark {
  readonly height: number;
}

const record = messageCodec<Mark>({ height: count(1) });
const marks: Table<Mark> = defineTable({
  name: 'marks',
  number: 40,
  record,
  key: () => 'only',
  keys: {},
});
const setMark: Command<'mark', Mark> = defineCommand({
  type: 'mark',
  number: 40,
  body: record,
  format: ({ height }) => (height > 9 ? 2 : 1),
  reduce(transaction, mark) {
    transaction.table(marks).put(mark);
    return undefined;
  },
});
const schemaOf = (logFormat: number): StateSchema =>
  new StateSchema({ tables: [marks], commands: [setMark], logFormat });
const [first, second] = [schemaOf(1), schemaOf(2)];

function after(schema: StateSchema, ...heights: readonly number[]): State {
  return heights.reduce(
    (state, height, at) =>
      applyEntry(schema, { state, bytes: entryOf(setMark, { height }), raftIndex: at + 1 }).state,
    emptyState(stateSchema),
  );
}

function restore(schema: StateSchema, state: State): ReturnType<SnapshotReader['finish']> {
  const reader = new SnapshotReader(schema);
  for (const chunk of encodeSnapshot(second, state)) reader.push(chunk);
  return reader.finish();
}

describe('the log format of a state', () => {
  it('is the format that is needed to read it, also after a snapshot', () => {
    expect(writtenFormat(after(second, 1, 2))).toBe(1);
    const state = after(second, 1, 20, 3);
    expect(writtenFormat(state)).toBe(2);
    expect(restore(second, state)).toEqual(state);
  });

  it('is not stored until a newer one is used, so that the previous release can restore the state', () => {
    expect(restore(first, after(second, 5))).toEqual(after(first, 5));
  });

  it('does not change through an entry that this release cannot read', () => {
    expect(() => after(first, 20)).toThrow(UnknownCommandError);
  });
});
