import type { WriteOperation } from '@konsul/replicator/core';
import { describe, expect, test, vi } from 'vitest';
import { held, nextTurn, pass } from '../../../../test/support/steps.js';
import { lockOn, removalOf } from '../../src/features/data/global-locks/lock-items.js';
import { LockTimers } from '../../src/features/data/global-locks/lock-timers.js';
import { LockKeeper } from '../../src/features/data/global-locks/server/lock-keeper.js';
import { FORMER_SESSION_MS } from '../../src/features/data/global-locks/session-holders.js';
import {
  ALL_GLOBAL_KEYS,
  delayLocksAfterFailover,
} from '../../src/features/data/kv/global-locks.js';
import { LeaseWatch } from '../../src/features/data/kv/server/lease-watch.js';
import { lockTable } from '../../src/features/data/kv/table.js';
import { lockDelayTable } from '../../src/features/data/sessions/lock-delays.js';
import { treeOf } from '../../src/store/state.js';
import { keyWrite } from '../support/primary-log.js';
import { Datacenter, ELECTED } from './datacenter.js';

const KEY = 'global/lock';
const A = 'aaaaaaaa-0000-4000-8000-000000000000';
const B = 'bbbbbbbb-0000-4000-8000-000000000000';
const TTL_MS = 2_000;

function primary(holder = new Datacenter({})) {
  const beforeWrite = vi.fn(async () => {});
  const confirmHere = vi.fn(async (): Promise<object> => ({ refusal: '' }));
  const verifyLeadership = vi.fn(async () => {});
  const federation = {
    writeAsPrimary: async (operations: WriteOperation[]) => holder.write(...operations),
    requests: {
      confirmHere,
      async writeHere(operations: WriteOperation[]) {
        await beforeWrite();
        const { refusal = '' } = holder.write(...operations);
        return { ...(await confirmHere()), refusal };
      },
    },
  };
  const keeper = new LockKeeper({
    holder,
    context: holder.context(),
    consensus: { leaderClock: holder.clock, verifyLeadership },
    use: () => ({ federation }),
  } as never);
  keeper.begin();
  /** Returns the fencing token if the caller holds the lock afterwards. */
  const ask = async (action: string, who: string, key = KEY) => {
    const request = { action, key, holder: who, ttlMs: TTL_MS, flags: 0n, value: new Uint8Array() };
    return (await keeper.decide(request, { token: '', datacenter: 'dc1' })).lock?.fencingToken;
  };
  return { holder, clock: holder.clock, keeper, beforeWrite, confirmHere, verifyLeadership, ask };
}

test('a lock has one holder until the TTL after its last renewal', async () => {
  const { clock, ask } = primary();
  const token = await ask('acquire', A);
  await pass(clock, 1_100);
  expect(await ask('renew', A)).toBe(token);
  await pass(clock, TTL_MS - 1);
  for (const action of ['renew', 'release', 'acquire'])
    expect(await ask(action, B)).toBeUndefined();
  await pass(clock, 1);
  expect(await ask('renew', A)).toBeUndefined();
  expect(await ask('acquire', B)).toBeGreaterThan(token!);
  expect(await ask('acquire', A)).toBeUndefined();
});

test('an expiry is final', () => {
  const timers = new LockTimers('run', 0);
  const lock = { key: KEY, holder: A, fencingToken: 1, ttlMs: TTL_MS };
  expect([timers.renew(lock, 0), timers.renew(lock, TTL_MS)]).toEqual([true, false]);
});

test('of two grants in the log one wins, and tokens rise although the clock stands', async () => {
  const { holder, ask } = primary();
  const [first, second, other] = await Promise.all([
    ask('acquire', A),
    ask('acquire', B),
    ask('acquire', B, 'global/other'),
  ]);
  expect(second).toBeUndefined();
  expect(other).toBeGreaterThan(first!);
  expect(await primary(holder).ask('acquire', A, 'global/third')).toBeGreaterThan(other!);
});

test("a late removal does not end the next holder's lock", async () => {
  const { holder, ask } = primary();
  await ask('acquire', A);
  const removal = removalOf(holder.state, lockOn(holder.state, KEY)!);
  await ask('release', A);
  await ask('acquire', B);
  expect(holder.write(...removal).refusal).toBe('conflict');
});

test.each(['leader', 'run of the primary'])(
  'a new %s gives each lock its whole TTL',
  async (what) => {
    const { holder, clock, keeper, ask } = primary();
    await ask('acquire', A);
    await pass(clock, TTL_MS - 1);
    if (what === 'leader') keeper.begin();
    else holder.act({ type: 'cold-start' });
    await pass(clock, TTL_MS - 1);
    expect(await ask('acquire', B)).toBeUndefined();
  },
);

test('a lock outlasts the restore of a backup that lacks it', async () => {
  const { holder, clock, ask } = primary();
  const backup = holder.state;
  await ask('acquire', A);
  holder.abandon(backup, holder.appliedIndex + 1);
  await ask('release', B);
  expect(await ask('acquire', B)).toBeUndefined();
  await pass(clock, TTL_MS);
  expect(await ask('acquire', B)).toBeDefined();
});

test('a grant and a renewal need a majority of the voters', async () => {
  const { confirmHere, ask } = primary();
  confirmHere.mockResolvedValue({ refusal: '', notDurableBecause: 'cut off' });
  for (const action of ['acquire', 'renew'])
    await expect(ask(action, A)).rejects.toMatchObject({ reason: 'NOT_DURABLE' });
  confirmHere.mockResolvedValue({ refusal: 'closed' });
  expect(await ask('renew', A)).toBeUndefined();
});

describe('a renewal fails', () => {
  test('at a deposed leader', async () => {
    const { verifyLeadership, ask } = primary();
    await ask('acquire', A);
    verifyLeadership.mockRejectedValue(new Error('deposed'));
    await expect(ask('renew', A)).rejects.toThrow('deposed');
  });

  test.each([
    ['moves', (one: Datacenter) => one.setRecord({ primary: 'dc2', epoch: 2 })],
    ['begins a new run', (one: Datacenter) => one.act({ type: 'cold-start' })],
    [
      'closes',
      (one: Datacenter) => one.act({ type: 'restore', record: one.role.record, revision: 9 }),
    ],
  ])('if the primary %s meanwhile', async (_, change) => {
    const { holder, ask } = primary();
    await ask('acquire', A);
    const renewal = ask('renew', A);
    change(holder);
    expect(await renewal).toBeUndefined();
  });

  test('after the key was deleted, which does not free the lock', async () => {
    const { holder, ask } = primary();
    await ask('acquire', A);
    holder.write(keyWrite(KEY, undefined));
    expect([await ask('renew', A), await ask('acquire', B)]).toEqual([undefined, undefined]);
  });
});

describe('a lock is not granted', () => {
  test.each([lockTable, lockDelayTable])(
    'if $name gets its key while the grant is in the log',
    async (table) => {
      const { holder, beforeWrite, ask } = primary();
      const log = held();
      beforeWrite.mockImplementation(log);
      const grant = ask('acquire', A);
      await nextTurn();
      holder.edit((one) =>
        one.table(table as typeof lockTable).put({ key: KEY, session: B } as never),
      );
      await log.calls[0]!.resolve();
      expect(await grant).toBeUndefined();
    },
  );

  test.each([true, false])(
    'during the lock delay of a promotion, if its key exists: %s',
    async (exists) => {
      const { holder, ask } = primary();
      if (exists) holder.write(keyWrite(KEY, 'held'));
      holder.edit((one) => one.table(lockDelayTable).put({ key: ALL_GLOBAL_KEYS } as never));
      expect((await ask('acquire', A)) === undefined).toBe(exists);
    },
  );

  test('while a session of a former primary may hold it', async () => {
    const { holder, clock, ask } = primary();
    const { line } = holder.role;
    holder.setRole({ line: [{ ...line[0]!, run: 'former', primary: 'dc2' }, ...line] });
    holder.write(keyWrite(KEY, 'held'));
    await pass(clock, FORMER_SESSION_MS - 1);
    expect(await ask('acquire', A)).toBeUndefined();
    await pass(clock, 1);
    expect(await ask('acquire', A)).toBeDefined();
  });
});

test.each([
  ['the winner of an election', { type: 'lead', isPlanned: false }, 1],
  ['a secondary, which a switch may make the primary,', { type: 'hear' }, 1],
  ['the target of a switch', { type: 'lead', isPlanned: true }, 0],
])('%s delays the locks of sessions only after a failover', (_, action, count) => {
  const holder = new Datacenter({ ...ELECTED, primary: 'dc2' });
  const before = holder.role;
  holder.setRecord({ primary: action.type === 'lead' ? 'dc1' : 'dc3' });
  holder.edit((one) => delayLocksAfterFailover(one, { action, before } as never));
  expect(treeOf(holder.state, lockDelayTable).size).toBe(count);
});

test("a primary without a lease ends its sessions' locks after ten seconds", async () => {
  const holder = new Datacenter(ELECTED);
  holder.write(keyWrite(KEY, 'held'));
  holder.edit((one) => one.table(lockTable).put({ key: KEY, session: B } as never));
  const propose = async (entry: Uint8Array) => holder.apply(entry, holder.appliedIndex + 1);
  const watch = new LeaseWatch({
    holder,
    context: holder.context(),
    consensus: { isLeading: true, propose },
    use: () => ({ federation: { hasLease: false } }),
  } as never);
  for (const lockCount of [1, 1, 0]) {
    await watch.check();
    expect(treeOf(holder.state, lockTable).size).toBe(lockCount);
    await pass(holder.clock, 5_000);
  }
  expect(treeOf(holder.state, lockDelayTable).get(ALL_GLOBAL_KEYS)).toBeDefined();
});
