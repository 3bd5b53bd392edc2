import { beforeEach, describe, expect, it } from 'vitest';
import { checkWith } from '../../../../test/support/definitions.js';
import { StateLog } from '../../../../test/support/state-log.js';
import { tableKey } from '../../../store/byte-string.js';
import type { CommandResult } from '../../../store/command-failure.js';
import { treeOf } from '../../../store/state.js';
import { emptyCheckProbe } from '../catalog/check-probe.js';
import { checkTable } from '../catalog/table.js';
import { type KvPair, kvTable } from '../kv/table.js';
import { type LockDelay, lockDelayTable } from './lock-delays.js';
import { type SessionDefinition, sessionTable } from './table.js';

let log: StateLog;

function register(status: 'passing' | 'critical'): CommandResult {
  return log.apply({
    type: 'register',
    node: { node: 'a', id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    checks: [checkWith({ checkId: 'serfHealth', status }), checkWith({ checkId: 'disk' })],
  });
}

function deregister(checkId: string): CommandResult {
  return log.apply({ type: 'deregister', node: 'a', serviceId: '', checkId, datacenter: '' });
}

function create(id: string, parts: Partial<SessionDefinition> = {}): CommandResult {
  return log.apply({
    type: 'session-create',
    id,
    name: '',
    node: 'a',
    nodeChecks: ['serfHealth'],
    serviceChecks: [],
    olderChecks: [],
    lockDelayNs: 15e9,
    isDeletingKeys: false,
    ttl: '',
    ...parts,
  });
}

function lock(type: 'kv-acquire' | 'kv-release', session: string, text = ''): CommandResult {
  const value = new Uint8Array(Buffer.from(text));
  return log.apply({ type, key: 'k', value, flags: 7n, session, datacenter: 'dc1' });
}

const zeroIndexes = { lockIndex: 0, createIndex: 0, modifyIndex: 0 };
const pair = (): KvPair | undefined => treeOf(log.state, kvTable).get('k');
const delay = (): LockDelay | undefined => treeOf(log.state, lockDelayTable).get('k');
const isThere = (id: string): boolean =>
  treeOf(log.state, sessionTable).get(`${id}\0`) !== undefined;
const yes = { type: 'value', value: true };
const no = { type: 'value', value: false };

beforeEach(() => {
  log = new StateLog();
  register('passing');
});

describe('a session', () => {
  it.each([
    ['a node that is not there', { node: 'b' }, 'Missing node registration'],
    ['a check that is not there', { olderChecks: ['ram'] }, "Missing check 'ram' registration"],
    ['no id', { id: '' }, 'Must provide ID'],
  ])('is refused with %s', (_case, parts, message) => {
    expect(create('one', parts)).toMatchObject({ type: 'failure', message });
  });

  it('is refused while one of its checks is critical', () => {
    register('critical');
    expect(create('one')).toMatchObject({ message: "Check 'serfHealth' is in critical state" });
    expect(create('one', { nodeChecks: ['disk'] })).toEqual({ type: 'done' });
  });

  it.each([
    ['its node goes', () => deregister('')],
    ['a check of it goes', () => deregister('serfHealth')],
    ['a check of it becomes critical', () => register('critical')],
    ['somebody ends it', () => log.apply({ type: 'session-end', ids: ['ONE'] })],
  ])('ends when %s, with its locks', (_case, end) => {
    create('one');
    lock('kv-acquire', 'one');
    end();
    expect(isThere('one')).toBe(false);
    expect(pair()).toMatchObject({ session: '', lockIndex: 1, modifyIndex: log.index });
  });

  it('continues when other checks are removed', () => {
    create('one');
    deregister('disk');
    expect(isThere('one')).toBe(true);
  });

  it('deletes its keys at its end if it was created that way', () => {
    create('one', { isDeletingKeys: true });
    lock('kv-acquire', 'one');
    log.apply({ type: 'session-end', ids: ['one'] });
    expect([pair(), delay()?.delayMs]).toEqual([undefined, 15_000]);
  });

  it('does not delete a key that is written after its end, however many keys it had', () => {
    create('one', { isDeletingKeys: true });
    const keys = Array.from({ length: 1000 }, (_, at) => `k${at}`);
    const write = { value: new Uint8Array(1), flags: 0n };
    for (const key of keys) {
      log.apply({ type: 'kv-acquire', key, ...write, session: 'one', datacenter: 'dc1' });
    }
    log.apply({ type: 'session-end', ids: ['one'] });
    for (const key of keys) log.apply({ type: 'kv-set', key, ...write });
    create('another');
    log.apply({ type: 'session-end', ids: ['another'] });
    expect(treeOf(log.state, kvTable).size).toBe(1000);
    expect(treeOf(log.state, lockDelayTable).size).toBe(1000);
  });
});

describe('a transaction', () => {
  const kv = { key: 'k', value: new Uint8Array(), flags: 0n, session: 'two', ...zeroIndexes };
  const place = { id: '', address: '10.0.0.2', datacenter: '', taggedAddresses: {}, meta: {} };
  const other = { node: 'b', ...place };
  const step = { node: undefined, service: undefined, check: undefined, sessionId: undefined };

  it.each([
    ['a session', { ...step, verb: 'delete', kv: undefined, sessionId: 'one' }],
    ['its node', { ...step, verb: 'delete', kv: undefined, node: { ...other, ...zeroIndexes } }],
  ])('that ends %s releases its keys first', (_case, end) => {
    log.apply({ type: 'register', node: other, skipNodeUpdate: false, checks: [] });
    create('one', { node: 'b', nodeChecks: [], lockDelayNs: 0 });
    create('two');
    lock('kv-acquire', 'one');
    const operations = [end, { ...step, verb: 'lock', kv }];
    log.apply({ type: 'txn', datacenter: 'dc1', operations });
    expect(pair()).toMatchObject({ session: 'two', lockIndex: 2 });
  });
});

describe('a lock', () => {
  beforeEach(() => {
    create('one');
    create('two', { lockDelayNs: 0 });
  });

  it('has one holder, which may write again', () => {
    expect(lock('kv-acquire', 'one', 'x')).toEqual(yes);
    expect(lock('kv-acquire', 'two', 'y')).toEqual(no);
    expect(pair()).toMatchObject({ session: 'one', lockIndex: 1, flags: 7n });
    expect(lock('kv-acquire', 'ONE', 'z')).toEqual(yes);
    expect(pair()).toMatchObject({ session: 'one', lockIndex: 1, modifyIndex: log.index });
    const before = log.state;
    lock('kv-acquire', 'one', 'z');
    expect(log.state).toBe(before);
  });

  it('can only be released by its holder, and is then free at once', () => {
    lock('kv-acquire', 'one');
    expect([lock('kv-release', 'two', 'y'), lock('kv-release', 'one', 'x')]).toEqual([no, yes]);
    expect(pair()).toMatchObject({ session: '', lockIndex: 1, value: new Uint8Array([0x78]) });
    expect(lock('kv-release', 'one')).toEqual(no);
    expect(lock('kv-acquire', 'two')).toEqual(yes);
    expect(pair()?.lockIndex).toBe(2);
  });

  it('needs an existing session', () => {
    expect(lock('kv-acquire', 'none')).toMatchObject({ message: 'invalid session "none"' });
    expect(lock('kv-acquire', '')).toMatchObject({ message: 'missing session' });
    expect(lock('kv-release', '')).toMatchObject({ message: 'missing session' });
  });

  it('survives a plain write, and ends with its key', () => {
    lock('kv-acquire', 'one');
    log.apply({ type: 'kv-set', key: 'k', value: new Uint8Array(3), flags: 0n });
    expect(pair()).toMatchObject({ session: 'one', lockIndex: 1 });
    log.apply({ type: 'kv-delete-tree', prefix: '' });
    log.apply({ type: 'session-end', ids: ['one'] });
    expect([pair(), delay()]).toEqual([undefined, undefined]);
  });

  it('that was lost can be taken only after its delay', () => {
    lock('kv-acquire', 'one');
    log.apply({ type: 'session-end', ids: ['one'] });
    const over = delay();
    if (over === undefined) throw new Error('there is no delay');
    expect(lock('kv-acquire', 'two')).toEqual(no);
    log.apply({ type: 'lock-delays-end', ended: [{ ...over, modifyIndex: 1 }] });
    expect(lock('kv-acquire', 'two')).toEqual(no);
    log.apply({ type: 'lock-delays-end', ended: [over] });
    expect(lock('kv-acquire', 'two')).toEqual(yes);
    log.apply({ type: 'session-end', ids: ['two'] });
    expect(delay()).toBeUndefined();
  });

  it('is never delayed for more than a minute', () => {
    create('long', { lockDelayNs: 3600e9 });
    lock('kv-acquire', 'long');
    log.apply({ type: 'session-end', ids: ['long'] });
    expect(delay()?.delayMs).toBe(60_000);
  });
});

describe('a check of type session', () => {
  const probe = { ...emptyCheckProbe, settings: '{"SessionName":"leader"}' };
  const check = { ...checkWith({ checkId: 'led', status: 'critical' }), type: 'session', probe };
  const shown = () => treeOf(log.state, checkTable).get(tableKey('a', 'led'));

  beforeEach(() => {
    const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
    log.apply({
      type: 'register',
      node: { ...node, taggedAddresses: {}, meta: {} },
      skipNodeUpdate: false,
      checks: [check],
    });
  });

  it('passes while a session with its name exists, and that session may depend on it', () => {
    create('other', { name: 'follower' });
    expect(shown()?.status).toBe('critical');
    create('one', { name: 'leader', nodeChecks: ['led'] });
    expect(shown()).toMatchObject({ status: 'passing', output: "Session 'one' in force" });
    log.apply({ type: 'session-end', ids: ['one'] });
    expect(shown()).toMatchObject({ status: 'critical', output: "Session 'one' is invalid" });
    expect(isThere('other')).toBe(true);
  });

  it('ignores a session whose name has other letter case', () => {
    create('one', { name: 'Leader' });
    expect(shown()?.status).toBe('critical');
    create('two', { name: 'leader' });
    log.apply({ type: 'session-end', ids: ['one'] });
    expect(shown()?.status).toBe('passing');
  });

  it.each(['null', '5', '[]', '{"SessionName":5}', '{"SessionName":null}'])(
    'is critical if the agent has sent %s as its settings',
    (settings) => {
      const node = { node: 'a', id: '', address: '10.0.0.1', datacenter: '' };
      log.apply({
        type: 'register',
        node: { ...node, taggedAddresses: {}, meta: {} },
        skipNodeUpdate: false,
        checks: [{ ...check, probe: { ...emptyCheckProbe, settings } }],
      });
      create('one', { name: 'leader' });
      expect(shown()?.status).toBe('critical');
    },
  );

  it('that becomes critical ends the sessions that depend on it', () => {
    create('one', { name: 'leader' });
    create('two', { nodeChecks: ['led'] });
    log.apply({ type: 'session-end', ids: ['one'] });
    expect(isThere('two')).toBe(false);
  });
});
