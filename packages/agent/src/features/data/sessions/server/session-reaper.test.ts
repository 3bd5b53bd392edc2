import { silentLogger, silentMetrics } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { type Command, encodeCommand } from '../../../../../test/support/commands.js';
import type { CommandResult } from '../../../../store/command-failure.js';
import { treeOf } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { stateSchema } from '../../../state-machine.js';
import { kvTable } from '../../kv/table.js';
import { lockDelayTable } from '../lock-delays.js';
import { SessionReaper } from './session-reaper.js';

let clock: VirtualClock;

/** A server that applies all committed entries, and commits its own proposals at once. */
class FakeServer {
  readonly holder = new StateHolder(stateSchema);
  readonly reaper: SessionReaper;
  isCutOff = false;
  heartbeatCount = 0;

  constructor(commit: (entry: Uint8Array) => CommandResult) {
    const check = (): void => {
      if (this.isCutOff) throw new Error('no leader');
    };
    this.reaper = new SessionReaper({
      holder: this.holder,
      consensus: {
        leaderClock: clock,
        propose: async (entry) => {
          check();
          return commit(entry);
        },
        verifyLeadership: async () => {
          this.heartbeatCount += 1;
          check();
        },
      },
      clock,
      logger: silentLogger,
      metrics: silentMetrics,
    });
  }
}

let servers: FakeServer[];
let index = 0;

function commit(entry: Uint8Array): CommandResult {
  index += 1;
  return servers.map(({ holder }) => holder.apply(entry, index))[0] as CommandResult;
}

const write = (command: Command): CommandResult => commit(encodeCommand(command));
const settled = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

async function pass(durationMs: number): Promise<void> {
  clock.advanceBy(durationMs);
  await settled();
}

function create(id: string, ttl = '10s'): void {
  const checks = { nodeChecks: [], serviceChecks: [], olderChecks: [] };
  const rest = { name: '', node: 'a', lockDelayNs: 5e9, isDeletingKeys: false, ttl };
  write({ type: 'session-create', id, ...checks, ...rest });
  write({
    type: 'kv-acquire',
    key: id,
    value: new Uint8Array(),
    flags: 0n,
    session: id,
    datacenter: '',
  });
}

const isHeld = (id: string): boolean =>
  treeOf(servers[0]!.holder.state, kvTable).get(id)?.session === id;
const isDelayed = (key: string): boolean =>
  treeOf(servers[0]!.holder.state, lockDelayTable).get(key) !== undefined;
const renewed = async (id: string): Promise<number> => (await servers[0]!.reaper.renew(id)).length;

beforeEach(() => {
  clock = new VirtualClock();
  index = 0;
  servers = [new FakeServer(commit), new FakeServer(commit)];
  write({
    type: 'register',
    node: { node: 'a', id: '', address: '10.0.0.1', datacenter: '', taggedAddresses: {}, meta: {} },
    skipNodeUpdate: false,
    checks: [],
  });
  servers[0]!.reaper.begin();
});

describe('a leader', () => {
  test('ends a session after twice its TTL, and its lock delays after that', async () => {
    create('one');
    create('lasting', '');
    await pass(19_999);
    expect(isHeld('one')).toBe(true);
    await pass(1);
    expect([isHeld('one'), isDelayed('one'), isHeld('lasting')]).toEqual([false, true, true]);
    await pass(4999);
    expect(isDelayed('one')).toBe(true);
    await pass(1);
    expect(isDelayed('one')).toBe(false);
  });

  test('starts the TTL again when a session is renewed, in any letter case of its id', async () => {
    create('one');
    await pass(15_000);
    expect(await renewed('ONE')).toBe(1);
    await pass(19_999);
    expect(isHeld('one')).toBe(true);
    expect(await renewed('none')).toBe(0);
  });

  test('confirms each renewal of a few sessions at once, and those of many by shared rounds', async () => {
    const [leader] = servers as [FakeServer];
    create('one');
    await Promise.all([renewed('one'), renewed('one')]);
    expect(leader.heartbeatCount).toBe(2);
    for (let at = 0; at < 1499; at += 1) create(`session-${at}`);
    const renewals = Promise.allSettled([0, 1, 2].map((at) => renewed(`session-${at}`)));
    await pass(2);
    expect(leader.heartbeatCount).toBe(2);
    leader.isCutOff = true;
    await pass(1);
    expect(leader.heartbeatCount).toBe(3);
    expect((await renewals).map(({ status }) => status)).toEqual(Array(3).fill('rejected'));
  });

  test('does not confirm a renewal that comes while the session is being ended', async () => {
    create('one');
    servers[0]!.isCutOff = true;
    await pass(20_000);
    servers[0]!.isCutOff = false;
    expect([isHeld('one'), await renewed('one')]).toEqual([true, 0]);
    await pass(1000);
    expect(isHeld('one')).toBe(false);
  });

  test('refuses renewals when another server may be the leader', async () => {
    create('one');
    servers[0]!.isCutOff = true;
    await expect(renewed('one')).rejects.toThrow('no leader');
  });

  test('that was just elected gives every session its whole TTL, and continues lock delays', async () => {
    create('one');
    create('two');
    write({ type: 'session-end', ids: ['two'] });
    await pass(4000);
    servers[0]!.reaper.end();
    await pass(60_000);
    expect([isHeld('one'), isDelayed('two')]).toEqual([true, true]);
    servers[1]!.reaper.begin();
    await pass(0);
    expect(isDelayed('two')).toBe(false);
    await pass(19_999);
    expect(isHeld('one')).toBe(true);
    await pass(1);
    expect(isHeld('one')).toBe(false);
  });

  test('starts all TTLs and lock delays again when a backup replaces the state', async () => {
    create('one');
    create('two');
    write({ type: 'session-end', ids: ['two'] });
    await pass(4000);
    for (const { holder } of servers) holder.abandon(holder.state, index);
    await pass(4999);
    expect(isDelayed('two')).toBe(true);
    await pass(15_000);
    expect([isDelayed('two'), isHeld('one')]).toEqual([false, true]);
    await pass(1);
    expect(isHeld('one')).toBe(false);
  });

  test('ends any number of expired sessions at once', async () => {
    for (let at = 0; at < 200; at += 1) create(`session-${at}`);
    await pass(20_000);
    await pass(0);
    expect([isHeld('session-0'), isHeld('session-199')]).toEqual([false, false]);
  });
});
