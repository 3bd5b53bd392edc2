import type { WriteOperation } from '@konsul/replicator/core';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { demandsOf } from '../src/features/global/federation/write-rights.js';
import { noEffectNotice } from '../src/features/mesh/config-entries/effect.js';
import { configApply, configDelete } from '../src/features/mesh/config-entries/endpoints.js';
import {
  entryDefinitionCodec,
  entryKey,
  type JsonObject,
} from '../src/features/mesh/config-entries/table.js';
import { MemoryRequester } from './http/memory-requester.js';
import { ClosedDatacenter } from './support/closed-datacenter.js';
import { StateLog } from './support/state-log.js';

const always = { isConditional: false, expectedIndex: 0 };
const Subsets = { v1: {}, v2: {} };
let requester: MemoryRequester;

const change = (kind: string, name: string, content: JsonObject) => ({
  entry: { kind: `service-${kind}`, name, content },
  ...always,
});
const write = (...given: Parameters<typeof change>) =>
  requester.write(configApply, change(...given), {});
const remove = (kind: string, name: string) =>
  requester.write(configDelete, { kind: `service-${kind}`, name, ...always }, {});

beforeEach(() => {
  requester = new MemoryRequester(new VirtualClock());
});

test.each([
  ['resolver', { Redirect: { Service: 'vault' } }],
  ['resolver', { redirect: { service: 'vault' } }],
  ['resolver', { Failover: { '*': { Service: 'vault' } } }],
  ['resolver', { Failover: { '*': { Targets: [{ Datacenter: 'dc2' }, { Service: 'vault' }] } } }],
  ['splitter', { Splits: [{ Weight: 100, Service: 'vault' }] }],
  ['router', { Routes: [{ Destination: { Service: 'vault' } }] }],
])('a %s with %j needs the right to read its destination', (kind, content) => {
  const closed = new ClosedDatacenter(() => new VirtualClock());
  const refusalFor = (rules: string): string | undefined => {
    const may = closed.authorizer.permissionsOf(
      closed.tokenWith(`service "web" { policy = "write" } ${rules}`),
    );
    return configApply.rule.authorise(change(kind, 'web', content), closed.holder.state, may);
  };
  expect(refusalFor('')).toContain(`'service:read' on "vault"`);
  expect(refusalFor('service "vault" { policy = "read" }')).toBeUndefined();
});

test('an undo, or a write from another datacenter, needs the right to read its destination', () => {
  const entry = change('resolver', 'web', { Redirect: { Service: 'vault' } }).entry;
  const [key, value] = [entryKey(entry.kind, entry.name), entryDefinitionCodec.encode(entry)];
  const log = new StateLog();
  const namesFor = (operation: WriteOperation): readonly string[] =>
    demandsOf(operation, log.state, () => true).map(({ name, access }) => `${access} ${name}`);
  expect(namesFor({ type: 'set', key, kind: 0, value })).toEqual(['write web', 'read vault']);
  log.apply({ type: 'config-set', entry, ...always });
  expect(namesFor({ type: 'delete', key })).toEqual(['write web']);
});

test('a circle of redirects or splits is refused and named', async () => {
  await write('resolver', 'a', { Redirect: { Service: 'b' } });
  await write('resolver', 'b', { Redirect: { Service: 'C' } });
  await expect(write('resolver', 'c', { Redirect: { Service: 'A' } })).rejects.toThrow(
    'the redirects lead in a circle: c -> a -> b -> c',
  );
  await write('resolver', 'c', { Redirect: { Service: 'c', Datacenter: 'dc2' } });
  const half = (Service: string) => ({ Splits: [{ Weight: 50 }, { Weight: 50, Service }] });
  await write('splitter', 'x', half('y'));
  await expect(write('splitter', 'y', half('x'))).rejects.toThrow('circle: y -> x -> y');
});

test.each([
  ['resolver', { Redirect: { Service: 'db', ServiceSubset: 'v2' } }],
  ['resolver', { Failover: { '*': { Targets: [{ Service: 'db', ServiceSubset: 'v2' }] } } }],
  ['splitter', { Splits: [{ Weight: 100, Service: 'db', ServiceSubset: 'v2' }] }],
])('the subset in a %s with %j must exist, and stays while it is used', async (kind, content) => {
  await expect(write(kind, 'sql', content)).rejects.toThrow(
    '"v2" is not among the Subsets of "db"',
  );
  await write('resolver', 'db', { Subsets });
  await write(kind, 'sql', content);
  const used = `the service-${kind} of "sql" uses the subset "v2" of "db"`;
  await expect(write('resolver', 'db', { Subsets: { v1: {} } })).rejects.toThrow(used);
  await expect(remove('resolver', 'db')).rejects.toThrow(used);
  await write('resolver', 'db', { Subsets: { v2: {} } });
  await remove(kind, 'sql');
  await remove('resolver', 'db');
});

test('the weights of splits must add up to 100', async () => {
  const split = (...weights: readonly unknown[]) =>
    write('splitter', 'db', { Splits: weights.map((Weight) => ({ Weight })) });
  await expect(split(70, 70)).rejects.toThrow('must be 100, not 140');
  await expect(split(120, -20)).rejects.toThrow('Splits[0].Weight must be 0 to 100, got 120');
  await expect(split('all')).rejects.toThrow('got "all"');
  await expect(split()).rejects.toThrow('at least one split');
  expect(await split(33.33, 33.33, 33.34, undefined)).toBe(true);
});

test('an entry of another namespace is refused, and a destination there is said to be empty', async () => {
  await expect(write('intentions', 'db', { Namespace: 'team' })).rejects.toThrow('Namespace other');
  await write('resolver', 'db', { Namespace: 'default', Partition: 'default' });
  const noticeOn = (...given: Parameters<typeof change>) => noEffectNotice(change(...given).entry);
  expect(noticeOn('resolver', 'db', { Redirect: { Peer: 'east' } })).toContain('have no instances');
  expect(noticeOn('splitter', 'db', { Splits: [{ Weight: 100 }] })).toBeUndefined();
});
