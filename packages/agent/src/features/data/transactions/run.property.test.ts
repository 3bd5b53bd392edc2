import { fc, test } from '@fast-check/vitest';
import type { RoleAction } from '@konsul/replicator/core';
import { describe, expect } from 'vitest';
import { kvCommand } from '../../../../test/command-arbitraries.js';
import { type Command, encodeCommand } from '../../../../test/support/commands.js';
import { fallbackWrites } from '../../../../test/support/global-requests.js';
import { entryOf } from '../../../store/command-set.js';
import { emptyState, type State, treeOf } from '../../../store/state.js';
import { planInputOf, planOf } from '../../global/federation/requests/plan.js';
import { versionTable } from '../../global/federation/table.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import { GLOBAL_PREFIX } from '../kv/global-keys.js';
import { type KvPair, kvTable } from '../kv/table.js';
import { txnCommand } from './commands.js';
import { txnApply } from './endpoints.js';
import { noRecord, type TxnItem, type TxnOperation } from './messages.js';
import { TREE_COUNT_MAX } from './run.js';

function operation(verb: string, key: string, parts: Partial<KvPair> = {}): TxnOperation {
  const indexes = { lockIndex: 0, createIndex: 0, modifyIndex: 0 };
  const kv = { key, value: new Uint8Array(0), flags: 0n, session: '', ...indexes, ...parts };
  return { ...noRecord, verb, kv, sessionId: undefined };
}

/** Converts a KV command into an operation of a transaction that makes the same change. */
function operationOf(command: Command): TxnOperation {
  const verb = command.type.replace(/^kv-/, '');
  const fields = command as { key?: string; prefix?: string; expectedIndex?: number };
  const key = fields.key ?? fields.prefix ?? '';
  return operation(verb, key, { ...command, key, modifyIndex: fields.expectedIndex ?? 0 });
}

function transact(
  state: State,
  operations: readonly TxnOperation[],
  at: number,
  datacenter = 'dc1',
): { readonly state: State; readonly items: readonly TxnItem[] } {
  const entry = entryOf(txnCommand, { operations, datacenter });
  const { state: after, result } = applyCommand(state, entry, at);
  if (result.type !== 'value') throw new Error(result.type);
  return { state: after, items: result.value as readonly TxnItem[] };
}

function pairsOf(state: State): readonly KvPair[] {
  return Array.from(treeOf(state, kvTable).entries(), ({ value }) => value);
}

function founded(...commands: readonly Command[]): State {
  const found: RoleAction = { type: 'found', secret: 'f' };
  const command = { action: found, random: 'a'.repeat(16), pool: [] };
  const federation = {
    type: 'federation',
    datacenter: 'dc1',
    command,
    forgetUpToIndex: 0,
  } as const;
  return [...commands, federation].reduce<State>(
    (state, one, at) => applyCommand(state, encodeCommand(one), at + 1).state,
    emptyState(stateSchema),
  );
}

const pair = { value: new Uint8Array([1]), flags: 7n };

describe('a transaction', () => {
  test.prop([fc.array(kvCommand, { maxLength: 5 }), fc.array(kvCommand, { maxLength: 6 })])(
    'has the same effect as its operations one by one, or no effect',
    (before, commands) => {
      const state = before.reduce(
        (last, command, at) => applyCommand(last, encodeCommand(command), at + 1).state,
        emptyState(stateSchema),
      );
      const index = before.length + 1;
      let expected = state;
      let isHeld = true;
      for (const command of commands) {
        const { state: next, result } = applyCommand(expected, encodeCommand(command), index);
        expected = next;
        // Expect a transaction with an empty key to fail. The plain command accepts an empty key,
        // because outside a transaction the HTTP route checks for it.
        isHeld &&= !('key' in command) || command.key !== '';
        isHeld &&= result.type === 'done' || (result.type === 'value' && result.value === true);
      }
      const { state: after, items } = transact(state, commands.map(operationOf), index);
      expect(items.every(({ error }) => error === undefined)).toBe(isHeld);
      expect(pairsOf(after)).toEqual(pairsOf(isHeld ? expected : state));
    },
  );

  test('that writes may read only as many keys as fit into one answer', () => {
    const keys = Array.from({ length: TREE_COUNT_MAX + 1 }, (_, at) => operation('set', `a${at}`));
    const { state } = transact(emptyState(stateSchema), keys, 1);
    const { items } = transact(state, [operation('get-tree', 'a')], 2);
    expect(items).toMatchObject([
      { error: { what: expect.stringMatching(/^4097 keys are more/) } },
    ]);
    expect(transact(state, [operation('get-tree', 'a1')], 2).items.length).toBeGreaterThan(1000);
    const trees = Array.from({ length: 9 }, () => operation('get-tree', 'a1'));
    expect(transact(state, trees, 2).items[0]?.error?.what).toMatch(
      / keys are more than the 4096 /,
    );
  });
});

describe('a transaction in a federation', () => {
  const { global: rule } = txnApply;
  const state = founded(
    { type: 'kv-set', key: 'global/a', ...pair },
    { type: 'kv-set', key: 'own', ...pair },
  );

  test('over global keys and other keys is refused', () => {
    const operations = [operation('set', 'own'), operation('set', 'global/a')];
    expect(rule.isGlobal?.({ operations, datacenter: '' }, state)).toBe(false);
    const { state: after, items } = transact(state, operations, 9);
    expect(pairsOf(after)).toEqual(pairsOf(state));
    const what = `keys below "${GLOBAL_PREFIX}" belong to the federation: change them in a transaction of their own`;
    expect(items).toMatchObject([{ error: { operationIndex: 1, what } }]);
  });

  test('that deletes everything leaves the global keys', () => {
    const { state: after } = transact(state, [operation('delete-tree', '')], 9);
    expect(pairsOf(after).map(({ key }) => key)).toEqual(['global/a']);
  });

  test('over global keys only is sent by the fallback with the data that it found here as conditions', () => {
    const operations = [
      operation('cas', 'global/a', { modifyIndex: 1 }),
      operation('get', 'global/a'),
      operation('check-not-exists', 'global/b'),
      operation('delete-tree', 'global/c/'),
    ];
    const request = { operations, datacenter: '' };
    expect(fallbackWrites(txnApply, request, state)).toMatchObject([
      { type: 'check', key: 'global/a', expected: { run: 'a'.repeat(16), index: 3 } },
      { type: 'check', key: 'global/b', expected: 'absent' },
      { type: 'delete-prefix', prefix: 'global/c/' },
      { type: 'set', key: 'global/a' },
    ]);
    const input = { ...planInputOf(rule, request, state), index: 9, nowMs: 0 };
    const written = { kv: { key: 'global/a', modifyIndex: 9 } };
    expect(planOf(rule, request, input).response).toMatchObject([written, written]);
  });

  test('whose condition fails writes nothing, and the answer names the condition', () => {
    const operations = [operation('set', 'global/b'), operation('get', 'global/none')];
    const request = { operations, datacenter: '' };
    expect(planOf(rule, request, { ...planInputOf(rule, request, state), nowMs: 0 })).toEqual({
      response: [{ error: { operationIndex: 1, what: 'key "global/none" doesn\'t exist' } }],
      operations: [],
    });
  });

  test('that locks keys must go to the primary, and all datacenters get its writes', () => {
    const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
    const checks = { nodeChecks: [], serviceChecks: [], olderChecks: [] };
    const rest = { name: '', node: 'a', lockDelayNs: 0, isDeletingKeys: false, ttl: '' };
    const primary = founded(
      {
        type: 'register',
        node: { ...node, taggedAddresses: {}, meta: {} },
        skipNodeUpdate: false,
        checks: [],
      },
      { type: 'session-create', id: 'one', ...checks, ...rest },
      { type: 'kv-set', key: 'global/old', ...pair },
    );
    const operations = [
      operation('lock', 'global/a', { session: 'one', value: new Uint8Array([2]) }),
      operation('check-session', 'global/a', { session: 'one' }),
      operation('set', 'global/b', pair),
      operation('delete', 'global/old'),
    ];
    expect(rule.isGlobal?.({ operations, datacenter: '' }, primary)).toBe(false);
    const { state: after, items } = transact(primary, operations, 9);
    expect(items.every(({ error }) => error === undefined)).toBe(true);
    expect(pairsOf(after)).toMatchObject([
      { key: 'global/a', session: 'one', lockIndex: 1, modifyIndex: 9 },
      { key: 'global/b', session: '' },
    ]);
    const versions = Array.from(treeOf(after, versionTable).entries(), ({ value }) => value);
    expect(versions).toMatchObject([
      { key: 'global/a', index: 9 },
      { key: 'global/b', index: 9 },
      { key: 'global/old', index: 9, isDeleted: true },
    ]);
    const given = transact(after, [operation('unlock', 'global/a', { session: 'one' })], 10);
    expect(pairsOf(given.state)).toMatchObject([{ session: '', lockIndex: 1 }, {}]);
    const elsewhere = transact(primary, operations, 9, 'dc2');
    expect(elsewhere.state).toBe(primary);
    const what = expect.stringContaining('use ?dc=dc1 and a session of it');
    expect(elsewhere.items).toMatchObject([{ error: { what } }]);
  });
});
