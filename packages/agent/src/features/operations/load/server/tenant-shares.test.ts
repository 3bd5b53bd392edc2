import { systemClock } from '@konsul/runtime';
import * as fc from 'fast-check';
import { describe, expect, test, vi } from 'vitest';
import { type Command, encodeCommand } from '../../../../../test/support/commands.js';
import type { AclDemand, AclPermissions } from '../../../../request/access-rule.js';
import type { PendingWrite } from '../../../../request/call-rule.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { silentConditions } from '../../../../telemetry/conditions.js';
import { permissionsFrom } from '../../../access/acl/bearer-permissions.js';
import { rulesOfTexts } from '../../../access/acl/caller-rules.js';
import { kvApply } from '../../../data/kv/endpoints.js';
import { bytesOfRow } from '../../../data/kv/row-bytes.js';
import { kvTable, tombstoneTable } from '../../../data/kv/table.js';
import { stateSchema } from '../../../state-machine.js';
import { TenantQuota } from './tenant-quota.js';
import { TenantTime } from './tenant-time.js';
import { WritableBytes } from './writable-bytes.js';

const put = (key: string, bytes: number) =>
  ({ type: 'kv-set', key, flags: 0n, value: new Uint8Array(bytes) }) as const;

function rightsOf(text: string): AclPermissions {
  const bearer = { accessorId: 'id', isAnonymous: false };
  return permissionsFrom({ rules: rulesOfTexts([text]), defaultPolicy: 'deny', bearer });
}

/** A leader whose tenants may each write the folder with their name. */
class Hub {
  bytesMax = 10_000;
  refusal = '';
  readonly holder = new StateHolder(stateSchema);
  readonly raise = vi.fn();
  readonly #quota = new TenantQuota({
    bytesMax: () => this.bytesMax,
    tombstoneTtlMs: 900_000,
    holder: this.holder,
    clock: systemClock,
    conditions: { ...silentConditions, raise: this.raise },
  });

  apply(command: Command): void {
    this.holder.apply(encodeCommand(command), this.holder.appliedIndex + 1);
  }

  /** @returns `stored`, or the code of the refusal. */
  write(tenant: string | undefined, request: Command): Promise<unknown> {
    const may = rightsOf(`key_prefix "${tenant ?? ''}" { policy = "write" }`);
    const write = { endpoint: kvApply, call: { request, options: { tenant } }, may };
    const commit = async () => {
      await new Promise(setImmediate);
      return { answer: this.apply(request) };
    };
    return this.#quota.intercept(write as unknown as PendingWrite, commit).then(
      () => 'stored',
      ({ code, message }) => {
        this.refusal = message;
        return code;
      },
    );
  }
}

describe('the quota', () => {
  test('holds for writes that arrive together, and for no other caller', async () => {
    const hub = new Hub();
    // The keys have one length, since any three may come first.
    const flood = [...'abcdefghijklmnopqrst'].map((key) => hub.write('a', put(`a/${key}`, 3000)));
    expect((await Promise.all(flood)).filter((one) => one === 'stored')).toHaveLength(3);
    expect(hub.raise).toHaveBeenCalledWith('tenant-quota-reached', {
      subject: 'a',
      evidence: '9777 of 10000 bytes are used, and a write would add 3259',
    });
    expect(await hub.write('b', put('b/0', 9000))).toBe('stored');
    expect(await hub.write(undefined, put('own', 20_000))).toBe('stored');
  });

  test('counts keys from before it was set, and lets them shrink, change and go', async () => {
    const hub = Object.assign(new Hub(), { bytesMax: 0 });
    for (const key of ['a/0', 'a/1']) expect(await hub.write('a', put(key, 9000))).toBe('stored');
    hub.bytesMax = 10_000;
    const steps: [Command, string][] = [
      [put('a/2', 0), 'TOO_LARGE'],
      [{ ...put('a/0', 9001), type: 'kv-cas', expectedIndex: 1 }, 'TOO_LARGE'],
      [put('a/0', 9000), 'stored'],
      [put('a/0', 8000), 'stored'],
      [{ type: 'kv-delete', key: 'a/1' }, 'stored'],
      [put('a/2', 1000), 'stored'],
    ];
    for (const [command, outcome] of steps) expect(await hub.write('a', command)).toBe(outcome);
  });

  test('counts the names of deleted keys until they are reaped', async () => {
    const hub = new Hub();
    const keyOf = (at: number): string => `a/${at}`.padEnd(4000, '-');
    for (const key of [keyOf(0), keyOf(1)]) {
      await hub.write('a', put(key, 0));
      await hub.write('a', { type: 'kv-delete', key });
    }
    expect(await hub.write('a', put(keyOf(2), 0))).toBe('TOO_LARGE');
    expect(hub.refusal).toContain(
      'deleted keys take 8512 of them, and count for about 15m after their deletion; wait for that,',
    );
    hub.apply({ type: 'reap-tombstones', upToIndex: hub.holder.appliedIndex });
    expect(await hub.write('a', put(keyOf(2), 0))).toBe('stored');
  });
});

describe('the count of writable bytes', () => {
  const pace = { isDue: () => false } as never;
  const name = fc.string({ unit: fc.constantFrom('a', 'b'), maxLength: 3 });
  const rule = fc
    .tuple(fc.constantFrom('key', 'key_prefix'), name, fc.constantFrom('write', 'read', 'deny'))
    .map(([word, start, level]) => `${word} "${start}" { policy = "${level}" }`);
  const change: fc.Arbitrary<readonly Command[]> = fc.oneof(
    fc
      .tuple(name, fc.nat(150), fc.nat(9))
      .map(([start, length, bytes]) =>
        Array.from({ length }, (_, at) => put(`${start}${at || 'a'}`, bytes)),
      ),
    name.map((key) => [{ type: 'kv-delete', key } as const]),
    name.map((prefix) => [{ type: 'kv-delete-tree', prefix } as const]),
  );

  test('equals the sum over all rows after each change', async () => {
    const property = fc.property(fc.array(rule), fc.array(change), async (rules, changes) => {
      const [hub, counter, may] = [new Hub(), new WritableBytes(), rightsOf(rules.join('\n'))];
      for (const commands of changes) {
        for (const command of commands) hub.apply(command);
        const { state } = hub.holder;
        const sum = [
          ...treeOf(state, kvTable).entries(),
          ...treeOf(state, tombstoneTable).entries(),
        ]
          .filter(({ key }) => may({ resource: 'key', name: key, access: 'write' }))
          .reduce((bytes, { value }) => bytes + bytesOfRow(value), 0);
        const { liveBytes, deletedBytes } = await counter.count(state, may, pace);
        expect(liveBytes + deletedBytes).toBe(sum);
      }
    });
    await fc.assert(property, { numRuns: 30 });
  });

  test('reads no key of others, and only the changed pages again', async () => {
    const [hub, counter] = [new Hub(), new WritableBytes()];
    for (let at = 0; at < 1000; at += 1) for (const start of 'ab') hub.apply(put(start + at, 0));
    const granted = rightsOf('key_prefix "a" { policy = "write" }');
    const asked = vi.fn((demand: AclDemand) => granted(demand));
    const may = Object.assign((demand: AclDemand) => asked(demand), granted);
    await counter.count(hub.holder.state, may, pace);
    expect(asked).toHaveBeenCalledTimes(1000);
    asked.mockClear();
    hub.apply(put('a500', 1));
    await counter.count(hub.holder.state, may, pace);
    expect(asked.mock.calls.length).toBeLessThanOrEqual(3 * 64);
  });
});

describe('the share of time', () => {
  /** @returns the part of 1,000 s that a tenant gets, whose calls each take 10 ms. */
  function partOfFlood(percent: number): number {
    let [nowMs, spentMs] = [0, 0];
    const clock = { nowMs: () => nowMs };
    const time = new TenantTime({ percentMax: () => percent, clock, conditions: silentConditions });
    for (; nowMs < 1_000_000; nowMs += 100) {
      try {
        for (let count = 0; count < 10; count += 1) {
          time.require('a');
          time.spend('a', 10);
          spentMs += 10;
        }
      } catch {
        time.require('b');
      }
    }
    return spentMs / nowMs;
  }

  test('is what a flood gets, while other tenants are not refused', () => {
    expect(partOfFlood(80)).toBeCloseTo(0.808, 2);
    expect(partOfFlood(100)).toBe(1);
  });

  test('is back a minute after a flood of refused calls has ended', () => {
    let nowMs = 0;
    const clock = { nowMs: () => nowMs };
    const time = new TenantTime({ percentMax: () => 5, clock, conditions: silentConditions });
    for (; nowMs < 600_000; nowMs += 100) time.spend('a', 30);
    expect(() => time.require('a')).toThrow('[RATE_LIMITED]');
    nowMs += 60_000;
    expect(() => time.require('a')).not.toThrow();
  });

  test('is not used up by a stall of the process, and its end names the tenant', () => {
    const raise = vi.fn();
    const conditions = { ...silentConditions, raise };
    const time = new TenantTime({ percentMax: () => 4, clock: { nowMs: () => 0 }, conditions });
    time.spend('a', 60_000);
    time.require('a');
    time.spend('a', 200);
    expect(() => time.require('a')).toThrow(
      '[RATE_LIMITED] the tenant "a" has used 4 % of the time',
    );
    expect(raise).toHaveBeenCalledWith(
      'tenant-throttled',
      expect.objectContaining({ subject: 'a' }),
    );
  });
});
