import { describe, expect, test } from 'vitest';
import { assumedHome, compareHomes, type Home } from '../home.js';
import { type FederationRecord, homeOf } from '../record.js';
import type { RoleAction } from '../role-command.js';
import { emptyRoleState, type RoleState } from '../role-state.js';
import { isChange, reduceRole } from './reduce-role.js';

const GROUP = { generation: 1, id: 'group' };
const first: FederationRecord = {
  ...{ id: 'federation', secrets: ['secret'], members: ['dc1', 'dc2', 'dc3'], gone: [] },
  ...{ cuts: 0, epoch: 1, primary: 'dc1' },
};
const home = assumedHome(first);

function named(datacenter: string, epoch: number): Home {
  return { datacenter, source: 'named', cuts: 0, epoch, revision: 0 };
}

function outcomeAt(datacenter: string, state: RoleState, action: RoleAction) {
  const items = { get: () => undefined, items: () => [] };
  const context = { datacenter, index: 9, items, isKnownWrite: () => false };
  return reduceRole(state, { action, random: '00000000000000aa', pool: [] }, context);
}

function hearing(record: FederationRecord): RoleAction {
  const message = { type: 'beat', record, last: undefined, seen: [], question: undefined } as const;
  return { type: 'hear', from: record.primary, message };
}

function homeAfter(datacenter: string, own: Partial<RoleState>, ...actions: RoleAction[]) {
  const { record } = actions.reduce<RoleState>(
    (state, action) => outcomeAt(datacenter, state, action).state,
    { ...emptyRoleState, ...own },
  );
  return record && homeOf(record);
}

describe('a new primary in an old log, which names no home,', () => {
  const moved = { ...first, primary: 'dc2', epoch: 2 };
  const electing = { ...first, group: GROUP, home };

  test('does not become the home by an election', () => {
    expect(homeAfter('dc3', { record: electing }, hearing({ ...moved, group: GROUP }))).toBe('dc1');
  });

  test('does not become the home by elections that have begun and ended unnoticed', () => {
    const heard = { ...moved, group: { generation: 2, id: '' } };
    expect(homeAfter('dc3', { record: { ...first, home } }, hearing(heard))).toBe('dc1');
  });

  test('becomes the home by a promotion', () => {
    expect(homeAfter('dc3', { record: { ...first, home } }, hearing(moved))).toBe('dc2');
  });

  test('becomes the home by a switch', () => {
    const own = { record: electing, freeze: { to: 'dc2', token: 'token' } };
    expect(homeAfter('dc1', own, hearing({ ...moved, group: GROUP }))).toBe('dc2');
  });

  test('stands in for a home that it has removed', () => {
    const heard = { ...moved, group: GROUP, cuts: 1, members: ['dc2', 'dc3'], gone: ['dc1'] };
    expect(homeAfter('dc3', { record: electing }, hearing(heard))).toBe('dc2');
  });
});

test('the commands of an old log make no home', () => {
  const found = outcomeAt('dc1', emptyRoleState, { type: 'found', secret: 'secret' }).state;
  const heard = hearing({ ...first, primary: 'dc2', epoch: 2 });
  const moved = outcomeAt('dc3', { ...emptyRoleState, record: first }, heard).state;
  expect([found.record?.home, moved.record?.home]).toEqual([undefined, undefined]);
});

test('a heartbeat with the known home costs no log entry', () => {
  const state = { ...emptyRoleState, record: { ...first, home } };
  expect(isChange(outcomeAt('dc3', state, hearing({ ...first, home: { ...home } })), state)).toBe(
    false,
  );
});

test('a primary that is upgraded after an election gives way to the earlier home', () => {
  const elected = { ...first, group: GROUP, primary: 'dc2', epoch: 2 };
  const own = { record: { ...elected, home: assumedHome(elected) } };
  expect(homeAfter('dc2', own, hearing({ ...elected, home }))).toBe('dc1');
});

test('the home of a promotion ends with it, if a removal on the other side wins', () => {
  const action = { type: 'remove', datacenter: 'dc3', epoch: 1, secret: 'new' } as const;
  const { record } = outcomeAt(
    'dc1',
    { ...emptyRoleState, record: { ...first, home } },
    action,
  ).state;
  const promoted = { ...first, primary: 'dc2', epoch: 5, home: named('dc2', 5) };
  expect(homeAfter('dc2', { record: promoted }, hearing(record ?? first))).toBe('dc1');
});

test("a restore keeps the running home, not the backup's", () => {
  const backup = { record: { ...first, id: 'other', home: named('dc2', 7) } };
  const action = { type: 'restore', record: { ...first, home }, revision: 1 } as const;
  expect(homeAfter('dc3', backup, action)).toBe('dc1');
});

test('homes have one order, whichever arrives first', () => {
  const rising: readonly Home[] = [
    { ...home, datacenter: 'dc2', epoch: 2 },
    home,
    { ...home, defaultPolicy: 'deny', revision: 1 },
    named('dc3', 1),
    { ...named('dc3', 2), source: 'kept' },
    named('dc2', 2),
    { ...named('dc1', 1), cuts: 1 },
  ];
  expect([...rising].reverse().sort(compareHomes)).toEqual(rising);
});
