import type { FederationRecord, RoleAction, WriteOperation } from '@konsul/replicator/core';
import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../../../../test/support/commands.js';
import type { CommandResult } from '../../../store/command-failure.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { globalValue } from '../../data/kv/global-keys.js';
import { kvTable } from '../../data/kv/table.js';
import { globalKinds } from '../../registry.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { GlobalItems, stateReader } from './global-items.js';
import { isFederated, roleOf, setAsideTable, versionTable } from './table.js';

/** The log of one datacenter. */
class Log {
  state: State = emptyState(stateSchema);
  #index = 0;

  act(action: RoleAction): CommandResult {
    const random = (this.#index + 1).toString(16).padStart(16, '0');
    const command = { action, random, pool: [] };
    return this.#apply({ type: 'federation', datacenter: 'dc1', command });
  }

  write(...operations: WriteOperation[]): CommandResult {
    return this.act({ type: 'write', claim: undefined, id: undefined, operations });
  }

  /** Writes a key through the datacenter's own log. */
  put(key: string, text: string): CommandResult {
    return this.#apply({ type: 'kv-set', key, value: Buffer.from(text), flags: 0n });
  }

  text(key: string): string | undefined {
    const pair = treeOf(this.state, kvTable).get(key);
    return pair && Buffer.from(pair.value).toString();
  }

  #apply(command: Parameters<typeof encodeCommand>[0]): CommandResult {
    this.#index += 1;
    const { state, result } = applyCommand(this.state, encodeCommand(command), this.#index);
    this.state = state;
    return result;
  }
}

function set(key: string, text: string): WriteOperation {
  const value = globalValue(0n, Buffer.from(text));
  return { type: 'set', key, kind: 0, value, expected: undefined };
}

const founded: RoleAction = { type: 'found', secret: 'f' };

/** Builds the action in which dc1 hears from dc2 that dc1 was removed from the federation. */
function removal(state: State): RoleAction {
  const record: FederationRecord = {
    id: roleOf(state).record?.id ?? '',
    secrets: [],
    members: ['dc2'],
    gone: ['dc1'],
    cuts: 1,
    epoch: 9,
    primary: 'dc2',
  };
  const message = { type: 'beat', record, last: undefined, seen: [], question: undefined } as const;
  return { type: 'hear', from: 'dc2', message };
}

describe('a datacenter that was removed from its federation', () => {
  function removed(): Log {
    const log = new Log();
    log.act(founded);
    log.write(set('global/kept', 'old'), set('global/deleted', 'old'));
    log.write({ type: 'delete', key: 'global/deleted' });
    log.act(removal(log.state));
    expect(isFederated(log.state)).toBe(false);
    return log;
  }

  it('keeps its later writes when it founds another federation', () => {
    const log = removed();
    log.put('global/deleted', 'written again');
    log.act({ type: 'found', secret: 'g' });
    expect(log.text('global/deleted')).toBe('written again');
    expect(log.text('global/kept')).toBe('old');
  });

  it("forgets the federation's version of a key that it changes", () => {
    const log = removed();
    const item = (): unknown =>
      new GlobalItems(globalKinds, stateReader(log.state)).get('global/kept');
    log.put('global/kept', 'new');
    expect(item()).toMatchObject({ version: { run: '' } });
    expect([...treeOf(log.state, versionTable).entries()]).toEqual([]);
  });
});

describe('a global write that this release cannot store', () => {
  it.each([
    ['without the flags of a key', { ...set('global/a', ''), value: new Uint8Array(3) }],
    ['of a key that is not made of bytes', set('global/Ł', 'x')],
    ['of data of no known kind', set('elsewhere', 'x')],
  ] as [string, WriteOperation][])('%s is refused', (_, operation) => {
    const log = new Log();
    log.act(founded);
    expect(log.write(operation)).toMatchObject({ value: { refusal: 'unfit' } });
    expect([...treeOf(log.state, versionTable).entries()]).toEqual([]);
  });
});

describe('deleting keys below a prefix', () => {
  it('finds the keys that begin with the prefix, and no others', () => {
    const log = new Log();
    log.act(founded);
    log.write(set('global/a/1', 'x'), set('global/a/2', 'x'), set('global/b', 'x'));
    log.write({ type: 'delete-prefix', prefix: 'global/a/' });
    const keys = Array.from(treeOf(log.state, kvTable).entries(), ({ key }) => key);
    expect(keys).toEqual(['global/b']);
    expect(treeOf(log.state, setAsideTable).size).toBe(0);
  });
});
