import { describe, expect, it } from 'vitest';
import type { Command } from '../../../../test/support/commands.js';
import { encodeCommand } from '../../../../test/support/commands.js';
import { Hooks } from '../../../store/hooks.js';
import { writtenFormat } from '../../../store/log-format.js';
import { readValues } from '../../../store/read-table.js';
import { emptyState } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { membersHook } from '../../federation-members.js';
import { applyCommand, stateSchema } from '../../state-machine.js';
import type { AreaCommand } from './commands.js';
import { areaTable } from './table.js';
import { tenantRefusal } from './tenant-refusal.js';
import { isTenant } from './trust.js';

function create(id: string, peerDatacenter: string): Command {
  return {
    type: 'area-create',
    id,
    datacenter: 'dc1',
    peerDatacenter,
    retryJoin: ['10.1.2.3'],
    useTls: false,
  };
}

describe('network areas', () => {
  const { state } = applyCommand(emptyState(stateSchema), encodeCommand(create('one', 'dc2')), 5);
  const apply = (command: Command): ReturnType<typeof applyCommand> =>
    applyCommand(state, encodeCommand(command), 6);

  it.each([
    ['a second one with the same peer', create('two', 'DC2'), 'AREA_CONFLICT', 'dc2'],
    ['one with the id of another', create('one', 'dc3'), 'AREA_CONFLICT', 'one'],
    ['one with the own datacenter', create('two', 'dc1'), 'AREA_INVALID', 'own datacenter "dc1"'],
    ['one without a peer', create('two', ''), 'AREA_INVALID', 'peer datacenter'],
    ['one without an id', create('', 'dc3'), 'AREA_INVALID', 'ID'],
  ])('refuse %s', (_case, command, code, text) => {
    const { result, state: after } = apply(command);
    expect(result).toMatchObject({ type: 'failure', code });
    expect(JSON.stringify(result).toLowerCase()).toContain(
      JSON.stringify(text).slice(1, -1).toLowerCase(),
    );
    expect(after).toBe(state);
  });

  it('are updated only in their use of TLS, and only if it differs', () => {
    expect(apply({ type: 'area-update', id: 'one', useTls: false }).state).toBe(state);
    const updated = apply({ type: 'area-update', id: 'one', useTls: true }).state;
    expect(readValues(updated, areaTable, ignoredWatches)).toEqual({
      index: 6,
      value: [
        {
          id: 'one',
          peerDatacenter: 'dc2',
          retryJoin: ['10.1.2.3'],
          useTls: true,
          createIndex: 5,
          modifyIndex: 6,
        },
      ],
    });
    expect(apply({ type: 'area-update', id: 'none', useTls: true }).result).toMatchObject({
      code: 'AREA_MISSING',
    });
  });

  it('keep the datacenters to which they relay', () => {
    const relayTo = ['dc3', 'dc4'];
    const change = { type: 'area-change', id: 'one', useTls: false, retryJoin: [] } as const;
    const areasOf = (after: typeof state): readonly unknown[] =>
      readValues(after, areaTable, ignoredWatches).value;
    const changed = apply({ ...change, relayTo }).state;
    expect(areasOf(changed)).toMatchObject([{ relayTo }]);
    expect(writtenFormat(changed)).toBe(3);
    const closed = applyCommand(changed, encodeCommand({ ...change, relayTo: [] }), 7).state;
    expect(areasOf(closed)).not.toHaveProperty('0.relayTo');
    const created = apply({ ...create('two', 'dc3'), relayTo } as Command).state;
    expect(areasOf(created)).toMatchObject([{ id: 'one' }, { id: 'two', relayTo }]);
    expect(writtenFormat(created)).toBe(3);
    expect(writtenFormat(apply(create('two', 'dc3')).state)).toBe(1);
  });

  it('need log format 6 only with a setting of trust, which older commands keep', () => {
    const tenant = {
      ...create('two', 'a'),
      type: 'area-create-with-trust',
      useTls: true,
      isTenant: true,
    };
    const created = apply(tenant as Command).state;
    expect(writtenFormat(created)).toBe(6);
    const change = { type: 'area-change', id: 'two', useTls: true, retryJoin: [] } as const;
    const changed = applyCommand(created, encodeCommand(change), 7).state;
    expect([isTenant(changed, 'A'), isTenant(changed, 'dc2')]).toEqual([true, false]);
    const relayed = applyCommand(created, encodeCommand({ ...change, relayTo: ['*'] }), 7);
    expect(relayed.result).toMatchObject({ code: 'AREA_INVALID' });
  });

  it('refuse a tenant that is a member, or while callers without a rule are allowed', () => {
    const command = {
      ...create('two', 'a'),
      type: 'area-create-with-trust',
      isTenant: true,
    } as AreaCommand;
    const facts = {
      hasTls: true,
      isTlsRequired: true,
      isTlsVerified: true,
      sessionTtlMinMs: 0,
      datacenter: 'dc1',
    };
    const closed = { ...facts, isDenyingByDefault: true };
    const federated = { ...state, hooks: new Hooks([membersHook.handle(() => ['dc1', 'a'])]) };
    expect(tenantRefusal(command, closed, state)).toBeUndefined();
    expect(JSON.stringify(tenantRefusal(command, facts, state))).toContain('default_policy');
    expect(JSON.stringify(tenantRefusal(command, closed, federated))).toContain(
      'member of the federation',
    );
  });

  it('make room for another area with the same peer when they are deleted', () => {
    const deleted = apply({ type: 'area-delete', id: 'one' });
    expect(readValues(deleted.state, areaTable, ignoredWatches).value).toEqual([]);
    const again = applyCommand(deleted.state, encodeCommand(create('two', 'dc2')), 7);
    expect(again.result).toEqual({ type: 'done' });
    const absent = applyCommand(again.state, encodeCommand({ type: 'area-delete', id: 'x' }), 8);
    expect(absent.state).toBe(again.state);
    expect(absent.result).toMatchObject({ code: 'AREA_MISSING' });
  });
});
