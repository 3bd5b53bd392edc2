import { fc, test } from '@fast-check/vitest';
import { describe, expect } from 'vitest';
import { anyCommand, lockCommand, sessionCommand } from '../../../../test/command-arbitraries.js';
import { encodeCommand } from '../../../../test/support/commands.js';
import { tableKey } from '../../../store/byte-string.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { checkTable, nodeTable } from '../catalog/table.js';
import { kvTable, lockTable } from '../kv/table.js';
import { checksOfSession, sessionTable } from './table.js';

/** Commands that register two nodes at the start of each test, since a session needs a node. */
const beginning = ['alpha', 'beta'].map((node) =>
  encodeCommand({
    type: 'register',
    node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    checks: [],
  }),
);

const commands = fc.array(
  fc.oneof(
    anyCommand,
    { weight: 2, arbitrary: sessionCommand },
    { weight: 2, arbitrary: lockCommand },
  ),
  { maxLength: 40 },
);

function expectSound(state: State): void {
  for (const { value: session } of treeOf(state, sessionTable).entries('')) {
    expect(treeOf(state, nodeTable).get(tableKey(session.node))).toBeDefined();
    for (const id of checksOfSession(session)) {
      const check = treeOf(state, checkTable).get(tableKey(session.node, id));
      expect(['passing', 'warning']).toContain(check?.status);
    }
  }
  const held = [...treeOf(state, kvTable).entries('')].filter(({ value }) => value.session !== '');
  for (const { value } of held) {
    expect(treeOf(state, sessionTable).get(tableKey(value.session))?.id).toBe(value.session);
  }
  const locks = [...treeOf(state, lockTable).entries('')].map(({ value }) => value);
  expect(locks).toEqual(held.map(({ value: { key, session } }) => ({ key, session })));
}

describe('after any sequence of commands', () => {
  test.prop([commands], { numRuns: 300 })(
    'sessions have a node and healthy checks, locks have a session, and both tables agree',
    (later) => {
      let state = emptyState(stateSchema);
      [...beginning, ...later.map(encodeCommand)].forEach((bytes, at) => {
        ({ state } = applyCommand(state, bytes, at + 1));
        expectSound(state);
      });
    },
  );
});
