import type { FederationRecord } from '@konsul/replicator/core';
import { beforeEach, describe, expect, it } from 'vitest';
import { keyWrite } from '../../../../test/support/primary-log.js';
import { StateLog } from '../../../../test/support/state-log.js';
import type { CommandResult } from '../../../store/command-failure.js';
import { type State, treeOf } from '../../../store/state.js';
import { StateTransaction } from '../../../store/state-transaction.js';
import {
  type ItemVersion,
  roleOf,
  unreadTable,
  versionTable,
} from '../../global/federation/table.js';
import { EntryHistory } from '../../governance/global-history/entry-history.js';
import { globalHistoryHead } from '../../governance/global-history/global-kinds.js';
import { HEAD_KEY, headCodec } from '../../governance/global-history/table.js';
import { txnApply } from '../transactions/endpoints.js';
import { noRecord } from '../transactions/messages.js';
import { kvApply } from './endpoints.js';
import { globalLockCodec, LOCK_ITEM_PREFIX } from './global-lock-table.js';
import { type KvPair, kvTable } from './table.js';

const KEY = 'global/lock';
let log: StateLog;

/** Makes this datacenter hear that dc2 has become the primary. */
function loseRole(): void {
  const members = ['dc1', 'dc2'];
  const record: FederationRecord = {
    id: roleOf(log.state).record?.id ?? '',
    secrets: ['f'],
    members,
    gone: [],
    cuts: 0,
    epoch: 9,
    primary: 'dc2',
  };
  const message = { type: 'beat', record, last: undefined, seen: [], question: undefined } as const;
  log.act({ type: 'hear', from: 'dc2', message });
}

function createSession(isDeletingKeys: boolean): void {
  const checks = { nodeChecks: [], serviceChecks: [], olderChecks: [] };
  const rest = { name: '', node: 'a', lockDelayNs: 0, isDeletingKeys, ttl: '' };
  log.apply({ type: 'session-create', id: 'one', ...checks, ...rest });
}

const lock = (type: 'kv-acquire' | 'kv-release', text: string): CommandResult =>
  log.apply({
    type,
    key: KEY,
    value: Buffer.from(text),
    flags: 0n,
    session: 'one',
    datacenter: 'dc1',
  });
const pair = (): KvPair | undefined => treeOf(log.state, kvTable).get(KEY);
const version = (): ItemVersion | undefined => treeOf(log.state, versionTable).get(KEY);

beforeEach(() => {
  log = new StateLog();
  const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
  log.apply({
    type: 'register',
    node: { ...node, taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    checks: [],
  });
  log.act({ type: 'found', secret: 'f' });
});

describe('a lock on a global key', () => {
  it('leaves the values that it replaces in the history', () => {
    const head = {
      timeMs: 1,
      accessorId: 'ann',
      datacenter: 'dc1',
      rolloutId: '',
      bytesMax: 99_999,
    };
    const value = headCodec.encode(head);
    const stamp = { type: 'set', key: HEAD_KEY, kind: globalHistoryHead.number, value } as const;
    const operations = [keyWrite(KEY, 'good'), stamp];
    log.act({ type: 'write', claim: undefined, id: undefined, operations });
    createSession(false);
    lock('kv-acquire', 'locked');
    lock('kv-release', 'released');
    const { shown } = new EntryHistory(log.state, KEY);
    const texts = shown.map((revision) => Buffer.from(revision.value.subarray(8)).toString());
    expect(texts).toEqual(['released', 'locked', 'good', '']);
  });

  it('is taken in the primary, and values written under it reach the other datacenters', () => {
    createSession(false);
    expect(lock('kv-acquire', 'x')).toEqual({ type: 'value', value: true });
    expect(pair()).toMatchObject({ session: 'one', lockIndex: 1 });
    expect(version()).toMatchObject({ index: log.index, isDeleted: false });
    expect(lock('kv-release', 'y')).toEqual({ type: 'value', value: true });
    expect([pair()?.session, version()?.index]).toEqual(['', log.index]);
    lock('kv-release', 'z');
    expect(version()?.index).toBe(log.index - 1);
  });

  it.each([
    ['of its own', () => createSession(false)],
    ['of the primary', () => undefined],
  ])('is refused elsewhere to a session %s, with the place where it can be had', (_, begin) => {
    begin();
    loseRole();
    expect(lock('kv-acquire', 'x')).toMatchObject({
      type: 'failure',
      message: expect.stringContaining('?dc=dc2 and a session of it'),
    });
    expect(pair()).toBeUndefined();
  });

  it('deletes its key in all datacenters if the session deletes its keys', () => {
    createSession(true);
    lock('kv-acquire', 'x');
    log.apply({ type: 'session-end', ids: ['one'] });
    expect([pair(), version()]).toMatchObject([undefined, { index: log.index, isDeleted: true }]);
  });

  it('ends when another datacenter becomes the primary, which does not know the session', () => {
    createSession(true);
    lock('kv-acquire', 'x');
    loseRole();
    expect(pair()).toMatchObject({ session: '', lockIndex: 1 });
    log.apply({ type: 'session-end', ids: ['one'] });
    expect(pair()).toBeDefined();
  });
});

describe('a global lock that is kept as raw bytes', () => {
  /** The commands that the leader makes of the two requests by which a session can lock the key. */
  function commandsOn(state: State): readonly unknown[] {
    const transaction = new StateTransaction(state, log.index + 1);
    const held = { key: KEY, holder: 'a', fencingToken: 1, ttlMs: 1, datacenter: 'dc2', flags: 0n };
    const item = { key: LOCK_ITEM_PREFIX + KEY, kind: 80, value: globalLockCodec.encode(held) };
    transaction.table(unreadTable).put({ ...item, modifyIndex: 1 });
    const locked = transaction.commit().state;
    const write = { key: KEY, value: new Uint8Array(0), flags: 0n, session: 'one' };
    const kv = { ...write, lockIndex: 0, createIndex: 0, modifyIndex: 0 };
    const operations = [{ ...noRecord, verb: 'lock', kv, sessionId: undefined }];
    return [
      kvApply.command({ type: 'kv-acquire', ...write, datacenter: '' }, undefined, locked),
      txnApply.command({ operations, datacenter: '' }, undefined, locked),
    ];
  }

  it('keeps sessions from its key, also in a transaction', () => {
    const refusal = { message: expect.stringContaining('has a global lock') };
    expect(commandsOn(log.state)).toMatchObject([refusal, refusal]);
  });

  it('counts for nothing outside a federation', () => {
    const entry = expect.any(Uint8Array);
    expect(commandsOn(new StateLog().state)).toEqual([entry, entry]);
  });
});
