import { fc, test } from '@fast-check/vitest';
import { expect, vi } from 'vitest';
import { catalogCommand } from '../../../../test/command-arbitraries.js';
import { checkWith, serviceWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { encodeSnapshot } from '../../../store/snapshot.js';
import { SnapshotReader } from '../../../store/snapshot-reader.js';
import { type State, treeOf } from '../../../store/state.js';
import type { AnyTable } from '../../../store/table.js';
import { stateSchema } from '../../state-machine.js';
import { checkTable, serviceTable } from './table.js';

const TABLES = [serviceTable, checkTable] as readonly AnyTable[];

function frozen<Value>(value: Value): Value {
  if (typeof value === 'object' && value !== null)
    Object.values(Object.freeze(value)).forEach(frozen);
  return value;
}

function restored(state: State): State {
  const reader = new SnapshotReader(stateSchema);
  for (const chunk of encodeSnapshot(stateSchema, state)) reader.push(chunk);
  return reader.finish() as State;
}

test.prop([fc.array(catalogCommand, { maxLength: 30, size: 'max' })], { numRuns: 40 })(
  'a packed row equals the given one, and no command changes a stored part',
  (commands) => {
    const spies = TABLES.map((table) => {
      const { pack } = table;
      return vi.spyOn(table, 'pack').mockImplementation((row, rows) => {
        const packed = frozen(pack(row, rows));
        expect(packed).toEqual(row);
        expect(table.record.encode(packed)).toEqual(table.record.encode(row));
        return packed;
      });
    });
    try {
      const log = new StateLog();
      for (const command of commands) log.apply(command);
    } finally {
      for (const spy of spies) spy.mockRestore();
    }
  },
);

test('instances and checks share their equal parts, after writes and after a snapshot', () => {
  const log = new StateLog();
  const weights = { passing: 3, warning: 1 };
  const locality = { region: 'west', zone: 'a' };
  for (const node of ['a', 'b']) {
    log.apply({
      type: 'register',
      node: { node, id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
      skipNodeUpdate: false,
      service: serviceWith({
        service: 'web',
        tags: ['v1'],
        meta: { env: 'prod' },
        weights,
        locality,
      }),
      checks: [checkWith({ node, checkId: 'alive', serviceId: 'web' })],
    });
  }
  for (const state of [log.state, restored(log.state)]) {
    const [one, two] = Array.from(treeOf(state, serviceTable).entries(), ({ value }) => value);
    const checks = Array.from(treeOf(state, checkTable).entries(), ({ value }) => value);
    expect(one).toMatchObject({ tags: ['v1'], meta: { env: 'prod' }, weights, locality });
    for (const name of ['tags', 'meta', 'weights', 'locality'] as const) {
      expect(two?.[name]).toBe(one?.[name]);
    }
    expect(checks[1]?.serviceTags).toBe(one?.tags);
    expect(checks[1]?.probe).toBe(checks[0]?.probe);
  }
});
