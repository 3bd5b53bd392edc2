import { randomBelow } from '@konsul/runtime/internal';
import { z } from 'zod';

const commands = z.object({ add: z.string(), tree: z.unknown().optional() });

/**
 * The versions of the program. Each puts an item at the same place, so the history of places can be
 * checked across deployments. They differ in the value that they store for it.
 */
export const FIRST = { name: 'the first program', commands, compute: () => 1 };
export const MENDED = { ...FIRST, name: 'a mended apply', compute: () => 2 };
export const RANDOM = {
  ...FIRST,
  name: 'a random apply',
  compute: (_, rng) => randomBelow(rng, 1_000),
};
export const NEW_FIELD = {
  name: 'a new field',
  commands: commands.extend({ amount: z.number().optional() }),
  compute: ({ amount = 1 }) => amount,
  sentAmount: 7,
};
/** On disk it changes as many rows as the first program, so only an audit sees the difference. */
export const SAME_OUTCOMES = { ...MENDED, name: 'other values in the same rows', changedCount: 1 };
/** It creates a new table with the column, and adds that to an old table by the command `migrate`. */
export const NEW_COLUMN = { ...FIRST, name: 'a new column', hasColumn: true };

/** It renames the lists in its snapshot, and reads both forms. The others read neither of its names. */
export const NEW_FORM = {
  ...FIRST,
  name: 'a new form of the snapshot',
  save: ({ items, values, ...rest }) => ({ entries: items, amounts: values, ...rest }),
  load: ({ entries, amounts, ...rest }) => ({ items: entries, values: amounts, ...rest }),
};
export const MENDED_NEW_FORM = {
  ...NEW_FORM,
  name: 'a mended apply and a new form',
  compute: () => 2,
};
export const TIMED = {
  ...FIRST,
  name: 'a snapshot with the time',
  save: (state, clock) => ({ ...state, savedAtMs: clock.wallMs() }),
};

/** Filler has its own list, which keeps it out of the history. */
export const emptyState = ({ hasColumn }) => ({
  items: [],
  values: [],
  filler: [],
  column: hasColumn ? [] : null,
  tree: null,
});

/** @returns the place of the item, and its value. */
export function applyCommand(state, command, program, rng) {
  const { add } = command;
  if (add.startsWith('#')) return [state.filler.push(add) - 1];
  if (add === 'migrate') return migrate(state, program);
  if (add === 'tree') {
    state.tree = command.tree ?? {};
    if (command.tree === undefined) state.tree.child = { parent: state.tree };
    return [];
  }
  const value = program.compute(command, rng);
  state.values.push(value);
  state.column?.push('default');
  return [state.items.push(add) - 1, value];
}

/** @returns the number of filled rows. */
function migrate(state, { hasColumn }) {
  if (!hasColumn) throw new Error('unknown migration');
  if (state.column !== null) throw new Error('duplicate column');
  state.column = state.items.map(() => 'filled');
  return [state.column.length];
}
