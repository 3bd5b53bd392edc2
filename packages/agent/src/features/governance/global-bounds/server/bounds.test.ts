import { itemKinds, type WriteOperation } from '@konsul/replicator/core/internal';
import { silentLogger, silentMetrics, systemClock } from '@konsul/runtime';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { keyWrite, PrimaryLog } from '../../../../../test/support/primary-log.js';
import { treeOf } from '../../../../store/state.js';
import { emptyToken, managementPolicy } from '../../../access/acl/built-in.js';
import {
  globalTokenKey,
  policyDefinitionCodec,
  policyKey,
  tokenDefinitionCodec,
} from '../../../access/acl/table.js';
import { kvTable } from '../../../data/kv/table.js';
import { entryDefinitionCodec, entryKey } from '../../../mesh/config-entries/table.js';
import type { UsageReport } from '../endpoints.js';
import { BoundsGate } from './bounds-gate.js';
import { UsageMeter } from './usage-meter.js';
import { UsageReporter } from './usage-reporter.js';
import { WriteRates } from './write-rates.js';

function policy(id: string, rules: string): WriteOperation {
  const value = policyDefinitionCodec.encode({
    id,
    name: id,
    description: '',
    rules,
    datacenters: [],
  });
  return { type: 'set', key: policyKey(id), kind: itemKinds.aclPolicy, value };
}

function token(policyId: string): WriteOperation {
  const policies = [{ id: policyId, name: '' }];
  const value = tokenDefinitionCodec.encode({ ...emptyToken, accessorId: 't', policies });
  return { type: 'set', key: globalTokenKey('t'), kind: itemKinds.aclToken, value };
}

function intentions(actions: Readonly<Record<string, string>>): WriteOperation {
  const Sources = Object.entries(actions).map(([Name, Action]) => ({ Name, Action }));
  const entry = { kind: 'service-intentions', name: 'db', content: { Sources } };
  const value = entryDefinitionCodec.encode(entry);
  return { type: 'set', key: entryKey(entry.kind, 'db'), kind: itemKinds.intention, value };
}

function writeOf(id: string, operation: WriteOperation, datacenter = 'dc1') {
  return { id, operations: [operation], token: '', datacenter };
}

/**
 * Creates a `BoundsGate`, which enforces these limits on global writes, for a primary that holds
 * three items.
 */
async function gateWith(limits: object): Promise<BoundsGate> {
  const log = new PrimaryLog();
  log.write(keyWrite('global/a', 'value'), policy('p', ''), intentions({ web: 'allow' }));
  const meter = new UsageMeter(log.holder, systemClock);
  await meter.whenCounted();
  return new BoundsGate({
    datacenter: 'dc1',
    settings: () => ({ maxBytes: 0, maxItems: 0, writesPerSecond: 0, ...limits }),
    state: () => log.holder.state,
    usage: () => meter.usage,
    clock: { nowMs: () => 0 },
    metrics: silentMetrics,
  });
}

describe('the gate', () => {
  test.each<[string, WriteOperation]>([
    ['a deletion', keyWrite('global/a', undefined)],
    ['the deletion of a prefix', { type: 'delete-prefix', prefix: 'global/' }],
    ['a longer policy', policy('p', 'key_prefix "" { policy = "deny" }')],
    ['a denial', intentions({ web: 'allow', other: 'deny' })],
    ['a management token', token(managementPolicy.id)],
  ])('lets %s pass above all limits', async (_, operation) => {
    const gate = await gateWith({ maxBytes: 1, maxItems: 1, writesPerSecond: 1 });
    for (const id of ['1', '2'])
      expect(() => gate.beforeAccept(writeOf(id, operation))).not.toThrow();
  });

  test.each<[string, WriteOperation]>([
    ['a longer value', keyWrite('global/a', 'longer value')],
    ['a new policy', policy('q', '')],
    ['a new token', token('p')],
    ['a permission', intentions({ web: 'allow', other: 'allow' })],
  ])('refuses %s above the quota', async (_, operation) => {
    const gate = await gateWith({ maxBytes: 1 });
    expect(() => gate.beforeAccept(writeOf('1', operation))).toThrow(/TOO_LARGE.* of 1 bytes/);
  });

  test('counts writes that are not applied yet, but a repeated write only once', async () => {
    const gate = await gateWith({ maxItems: 4 });
    const [first, second] = [
      writeOf('1', keyWrite('global/b', '')),
      writeOf('2', keyWrite('global/c', '')),
    ];
    gate.beforeAccept(first);
    gate.beforeAccept(first);
    expect(() => gate.beforeAccept(second)).toThrow('4 of 4 items');
    gate.afterAccept(first);
    expect(() => gate.beforeAccept(second)).not.toThrow();
  });

  test('gives the callers without a token one allowance for each datacenter', async () => {
    const gate = await gateWith({ writesPerSecond: 1 });
    const write = keyWrite('global/a', '');
    gate.beforeAccept(writeOf('1', write, 'dc2'));
    gate.beforeAccept(writeOf('2', write, 'dc3'));
    expect(() => gate.beforeAccept(writeOf('3', write, 'dc2'))).toThrow(/TOKEN_LIMITED.*in "dc2"/);
  });
});

test('a writer gets its rate however often it asks, and idle writers are forgotten', () => {
  const rates = new WriteRates();
  rates.take('idle', 5, 0);
  let passedCount = 0;
  for (let nowMs = 0; nowMs < 10_100; nowMs += 25)
    if (rates.take('busy', 5, nowMs)) passedCount += 1;
  expect(passedCount).toBe(5 + 50);
  expect(rates.size).toBeLessThanOrEqual(2);
  expect(rates.take('busy', 0, 10_100)).toBe(true);
});

test('the meter equals a full count, also if writes arrive while it counts', async () => {
  const many = Array.from({ length: 510 }, (_, at) => keyWrite(`global/many/${at}`, 'x'));
  const text = fc.option(fc.string(), { nil: undefined });
  const steps = fc.oneof(
    {
      weight: 6,
      arbitrary: fc
        .tuple(fc.constantFrom('global/a', 'global/many/1'), text)
        .map((one) => [keyWrite(...one)]),
    },
    fc.constant<WriteOperation[]>([{ type: 'delete-prefix', prefix: 'global/many/' }]),
    fc.constant(many),
  );
  await fc.assert(
    fc.property(fc.array(steps, { maxLength: 8 }), async (all) => {
      const log = new PrimaryLog();
      log.write(...many);
      const meter = new UsageMeter(log.holder, systemClock);
      for (const operations of all) await Promise.resolve(log.write(...operations));
      const pairs = [...treeOf(log.holder.state, kvTable).entries()];
      const bytes = pairs.reduce(
        (sum, { key, value }) => sum + key.length + 8 + value.value.length,
        0,
      );
      expect(await meter.whenCounted()).toEqual({ bytes, items: pairs.length });
    }),
    { numRuns: 8 },
  );
});

test('the primary warns from 80 % on, and repeats that every ten minutes', () => {
  const warn = vi.fn();
  const reporter = new UsageReporter({ metrics: silentMetrics, logger: { ...silentLogger, warn } });
  const countAfter = (items: number, nowMs: number): number => {
    const report = {
      datacenter: 'dc1',
      primary: 'dc1',
      bytes: 0,
      maxBytes: 0,
      items,
      maxItems: 100,
    };
    reporter.publish(report as UsageReport, nowMs);
    return warn.mock.calls.length;
  };
  expect([
    countAfter(79, 0),
    countAfter(80, 1),
    countAfter(90, 2),
    countAfter(90, 600_001),
  ]).toEqual([0, 1, 1, 2]);
});
