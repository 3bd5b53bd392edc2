import { sealsOf, type WriteOperation } from '@konsul/replicator/internal';
import { commandCodec, messageCodec } from '@konsul/replicator/wire';
import {
  type Clock,
  hostOutputs,
  seededRng,
  silentLogger,
  systemClock,
} from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { eventually } from '../../../../../../../test/support/eventually.js';
import { finish } from '../../../../../../../test/support/steps.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { StateTransaction } from '../../../../store/state-transaction.js';
import { globalValue } from '../../../data/kv/global-keys.js';
import { stateSchema } from '../../../state-machine.js';
import type { GlobalWriteResult } from '../messages.js';
import { reduceFederation } from '../reduce.js';
import { knownWriteTable, versionTable } from '../table.js';
import { Federation, type FederationOptions } from './federation.js';

const LARGEST_ENTRY_BYTES = 1_048_576;

/** The leader of a single-server datacenter that has created a federation. */
class Site {
  readonly holder = new StateHolder(stateSchema);
  readonly federation: Federation;
  /** Called after a command was applied, and before the proposer gets the result. */
  afterApplied: () => void = () => undefined;
  largestEntryBytes = 0;
  /** The number of upcoming entries that the log will refuse. */
  failures = 0;
  readonly warn = vi.fn();

  constructor({
    settings = {},
    clock = systemClock,
  }: { settings?: { primaryDatacenter?: string }; clock?: Clock } = {}) {
    const context = {
      config: {
        datacenter: 'dc1',
        settings,
        globalData: {},
        tombstoneTtlMs: 5000,
        performance: { rpcHoldTimeoutMs: 1000 },
        acl: { isEnabled: false, tokens: {} },
        limits: { rpcClientTimeoutMs: 10_000 },
      },
      clock,
      rng: seededRng(1),
      ...hostOutputs({ logger: { ...silentLogger, warn: this.warn } }),
    };
    const consensus = {
      leaderEndpoint: undefined,
      onLeaderChanged: () => () => undefined,
      propose: (entry: Uint8Array) => this.#propose(entry),
    };
    this.federation = new Federation({
      context,
      consensus,
      holder: this.holder,
      wideMembers: () => [],
    } as unknown as FederationOptions);
    this.federation.begin();
  }

  async found(): Promise<void> {
    await this.federation.act({ action: 'found', datacenter: '', epoch: 0, without: 'nobody' });
  }

  async #propose(entry: Uint8Array): Promise<CommandResult> {
    if (this.failures > 0) {
      this.failures -= 1;
      throw new Error('the log is full');
    }
    this.largestEntryBytes = Math.max(this.largestEntryBytes, entry.length);
    const result = this.holder.apply(entry, this.holder.appliedIndex + 1);
    this.afterApplied();
    return result;
  }
}

function set(key: string): WriteOperation {
  return { type: 'set', key, kind: 0, value: globalValue(0n, new Uint8Array(1)) };
}

let site: Site;
afterEach(() => site.federation.stop());

describe('a global write', () => {
  it('is accepted only from members that know the secret of the federation', async () => {
    site = new Site();
    await site.found();
    const { record } = site.federation.store.state;
    const action = {
      type: 'write',
      claim: undefined,
      id: 'x',
      operations: [set('global/a')],
    } as const;
    const command = commandCodec.encode({ action, random: '0123456789abcdef', pool: [] });
    const take = (secrets: readonly string[], from = 'dc2'): Promise<GlobalWriteResult> => {
      const seals = sealsOf(command, secrets, { kind: 'write', from: 'dc2', to: 'dc1' });
      return site.federation.take({ from, command, seals });
    };
    const secrets = record?.secrets ?? [];
    await expect(take(['guessed'])).rejects.toMatchObject({ code: 'DENIED' });
    await expect(take(secrets, 'dc3')).rejects.toMatchObject({ code: 'DENIED' });
    // The caller has a newer secret, so it knows of a member's removal that this datacenter has not
    // heard of yet. It is told to retry.
    await expect(take(['newer', ...secrets])).resolves.toMatchObject({ refusal: 'other-claim' });
    await expect(take(secrets)).resolves.toMatchObject({ refusal: '' });
  });

  it('counts as done if it was applied while the leadership was lost, so that it is not repeated', async () => {
    site = new Site();
    await site.found();
    site.afterApplied = () => site.federation.end();
    await expect(site.federation.write([set('global/a')])).resolves.toMatchObject({
      isDone: true,
    });
  });
});

describe('a new leader of the primary', () => {
  it('accepts global writes only after it has begun a run of its own, however often that fails', async () => {
    site = new Site();
    await site.found();
    const run = (): string | undefined => site.federation.store.state.line.at(-1)?.run;
    const before = run();
    site.failures = 1;
    site.federation.begin();
    await site.federation.write([set('global/a')]);
    expect(site.failures).toBe(0);
    expect(run()).not.toBe(before);
    expect(site.federation.store.get('global/a')?.version.run).toBe(run());
  });
});

describe('a datacenter that calls', () => {
  it('is refused if no way leads there', async () => {
    site = new Site();
    await site.found();
    const call = { from: 'made-up', message: messageCodec.encode({ type: 'join' }) };
    await expect(site.federation.handle(call)).rejects.toThrow(/no route is known to .* "made-up"/);
    expect(site.federation.store.state.record?.members).toEqual(['dc1']);
  });
});

describe('an operator whose command is refused', () => {
  it('gets the reason and the next step', async () => {
    site = new Site();
    await site.found();
    const request = { action: 'remove', datacenter: 'dc2', epoch: 7, without: 'nobody' };
    await expect(site.federation.act(request)).rejects.toThrow(/has changed meanwhile; check/);
  });
});

describe('a configured primary that differs from the actual one', () => {
  it('is logged once, because a rebuilt datacenter would follow the file', async () => {
    site = new Site({ settings: { primaryDatacenter: 'dc2' } });
    await site.found();
    site.federation.begin();
    await eventually(() => expect(site.warn).toHaveBeenCalled());
    site.federation.begin();
    await site.federation.write([set('global/a')]);
    expect(site.warn.mock.calls).toEqual([
      [expect.stringMatching(/^primary_datacenter names/), { configured: 'dc2', primary: 'dc1' }],
    ]);
  });
});

describe('tombstones of global keys', () => {
  it('are removed by log entries of limited size, however many there are', async () => {
    const clock = new VirtualClock();
    site = new Site({ clock });
    await site.found();
    const long = 'x'.repeat(500);
    const names = Array.from({ length: 4000 }, (_, at) => `global/${long}/${at}`);
    for (let at = 0; at < names.length; at += 1000) {
      await site.federation.write(names.slice(at, at + 1000).map(set));
    }
    for (let at = 0; at < names.length; at += 1000) {
      const keys = names.slice(at, at + 1000);
      await site.federation.write(keys.map((key) => ({ type: 'delete', key })));
    }
    const versions = (): number => treeOf(site.holder.state, versionTable).size;
    expect(versions()).toBe(names.length);
    site.largestEntryBytes = 0;
    const done = new Promise<void>((resolve) => {
      site.afterApplied = () => {
        if (versions() === 0) resolve();
      };
    });
    await finish(clock, done);
    expect(site.largestEntryBytes).toBeLessThan(LARGEST_ENTRY_BYTES);
  });
});

describe('the ids of global writes', () => {
  it('are kept as long as a write may be repeated, and then removed', async () => {
    const clock = new VirtualClock();
    site = new Site({ clock });
    await site.found();
    await site.federation.write([set('global/a')]);
    const ids = (): number => treeOf(site.holder.state, knownWriteTable).size;
    const sentAtMs = clock.nowMs();
    while (ids() > 0) {
      clock.runNext();
      await new Promise((resolve) => setImmediate(resolve));
    }
    // A write's id must be kept for as long as a retry may arrive: the last retry may start just
    // before the hold timeout ends, and may then last until its call times out.
    expect(clock.nowMs() - sentAtMs).toBeGreaterThan(11_000);
    expect(clock.nowMs() - sentAtMs).toBeLessThan(60_000);
  });
});

describe('a restore at the primary', () => {
  it('is not seen by the replicator of the former state, even if that has input waiting', async () => {
    site = new Site();
    await site.found();
    const backup = site.holder.state;
    await site.federation.write([set('global/a')]);
    await new Promise((resolve) => setImmediate(resolve));
    const { holder, federation } = site;
    const { record, revision } = federation.store.state;
    const transaction = new StateTransaction(backup, holder.appliedIndex + 2);
    const action = { type: 'restore', record, revision: revision + 1 } as const;
    const command = { action, random: '0123456789abcdef', pool: [] };
    reduceFederation(transaction, federation.store.kinds, { datacenter: 'dc1', command });
    site.afterApplied = () => {
      site.afterApplied = () => undefined;
      holder.abandon(transaction.commit().state, holder.appliedIndex + 1);
    };
    await federation.writeAsPrimary([set('global/b')]);
    // This write arrives before the next replicator has begun.
    const { refusal } = await federation.writeAsPrimary([set('global/c')]);
    await new Promise((resolve) => setImmediate(resolve));
    expect(JSON.stringify(site.warn.mock.calls)).not.toContain('INVARIANT_BROKEN');
    expect(refusal).toBeUndefined();
  });
});
