import { RaftError } from '@konsul/raft';
import { silentLogger, systemClock, TurnQueue } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, it } from 'vitest';
import { type Command, encodeCommand } from '../../../../../test/support/commands.js';
import { backupIndexOf, indexOffset } from '../../../../store/index-offset.js';
import { writtenFormat } from '../../../../store/log-format.js';
import { readValues } from '../../../../store/read-table.js';
import { encodeSnapshot } from '../../../../store/snapshot.js';
import { SnapshotReader } from '../../../../store/snapshot-reader.js';
import type { State } from '../../../../store/state.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { nodeTable } from '../../../data/catalog/table.js';
import { listKv } from '../../../data/kv/pairs.js';
import { areaTable } from '../../../links/areas/table.js';
import { stateSchema } from '../../../state-machine.js';
import type { RestorePiece } from '../endpoints.js';
import { StateImages, type StateImagesOptions } from './state-images.js';

const set = (key: string): Command => ({
  type: 'kv-set',
  key,
  value: new Uint8Array([1]),
  flags: 0n,
});
const found: Command = {
  type: 'federation',
  datacenter: 'dc1',
  command: { action: { type: 'found', secret: 'f' }, random: '00000000000000a1', pool: [] },
};

function holderOf(commands: readonly Command[], firstIndex = 1): StateHolder {
  const holder = new StateHolder(stateSchema);
  for (const [at, command] of commands.entries()) {
    holder.apply(encodeCommand(command), firstIndex + at);
  }
  return holder;
}

function nextRaftIndex(holder: StateHolder): number {
  return holder.appliedIndex - indexOffset(holder.state) + 1;
}

/** Writes a key. @returns the index that a reader of the key sees. */
function write(holder: StateHolder, key: string): number {
  const value = Buffer.from(String(holder.appliedIndex));
  holder.apply(encodeCommand({ type: 'kv-set', key, value, flags: 0n }), nextRaftIndex(holder));
  return listKv(holder.state, key, ignoredWatches).index;
}

function imagesOf(into: StateHolder, parts: Partial<StateImagesOptions> = {}): StateImages {
  const raft = {
    status: () => ({ term: 1 }),
    async restore(_: unknown, data: AsyncIterable<Uint8Array>): Promise<void> {
      const reader = new SnapshotReader(stateSchema);
      for await (const chunk of data) reader.push(chunk);
      const state = reader.finish();
      if ('message' in state) throw new Error(state.message);
      into.abandon(state, nextRaftIndex(into));
    },
  };
  return new StateImages({
    datacenter: 'dc1',
    clusterId: () => undefined,
    formatBlocker: () => undefined,
    schema: stateSchema,
    raft: raft as unknown as StateImagesOptions['raft'],
    holder: into,
    turns: new TurnQueue(),
    clock: systemClock,
    logger: silentLogger,
    drawId: () => '00000000000000ff',
    possibleMembers: () => [],
    awaitMember: async () => undefined,
    ...parts,
  });
}

/** Restores the state of one datacenter into another one. */
async function restore(
  from: StateHolder,
  into: StateHolder,
  parts: Partial<StateImagesOptions> = {},
  clusterId?: string,
): Promise<State> {
  const image = Buffer.concat([...encodeSnapshot(stateSchema, from.state)]);
  const images = imagesOf(into, parts);
  await images.take({
    id: 'image',
    offset: 0,
    sizeBytes: image.length,
    index: 0,
    clusterId,
    bytes: image,
  });
  return into.state;
}

describe('restoring a backup', () => {
  it.each([
    [undefined, ['save', 'keep']],
    ['OUTCOME_UNKNOWN', ['save', 'keep']],
    ['DROPPED', ['save', 'discard']],
    ['refusal', []],
  ] as const)('with the failure %s, does %j to the present state', async (failure, expected) => {
    const steps: string[] = [];
    const step = (name: string) => async () => void steps.push(name);
    const save = async () => {
      steps.push('save');
      return { result: { server: 'a', file: 'f' }, keep: step('keep'), discard: step('discard') };
    };
    const raft = {
      status: () => ({ term: 1 }),
      async restore() {
        if (failure !== undefined && failure !== 'refusal') throw new RaftError(failure, 'failed');
      },
    } as unknown as StateImagesOptions['raft'];
    const refusal = () => (failure === 'refusal' ? 'refused' : undefined);
    const parts = { raft, refusal, beforeRestore: { save } };
    await Promise.allSettled([restore(holderOf([set('a')]), holderOf([]), parts)]);
    expect(steps).toEqual(expected);
  });

  it.each([
    ['OUTCOME_UNKNOWN', 'UNKNOWN_OUTCOME', 'may have been applied'],
    ['STOPPED', 'UNKNOWN_OUTCOME', 'may have been applied'],
    ['DROPPED', 'INTERNAL', 'was not restored'],
  ] as const)("reports Raft's %s as %s", async (cause, code, text) => {
    const raft = {
      status: () => ({ term: 1 }),
      restore: () => Promise.reject(new RaftError(cause, 'the reason')),
    } as unknown as StateImagesOptions['raft'];
    await expect(restore(holderOf([set('a')]), holderOf([]), { raft })).rejects.toMatchObject({
      code,
      detail: expect.stringContaining(text),
    });
  });

  it.each([206, 2 ** 40])('keeps the index %d, and continues above it', async (saved) => {
    const into = holderOf([set('x')]);
    await restore(holderOf([set('a')], saved), into);
    expect(listKv(into.state, 'a', ignoredWatches).index).toBe(saved);
    expect(write(into, 'a')).toBe(saved + 2);
    expect(writtenFormat(into.state)).toBe(4);
  });

  it('of another datacenter moves its nodes here, and keeps the running areas', async () => {
    const area = (id: string, peerDatacenter: string, more: object = {}): Command =>
      ({
        type: 'area-create',
        datacenter: 'dc1',
        id,
        peerDatacenter,
        retryJoin: [],
        useTls: true,
        ...more,
      }) as Command;
    const saved = holderOf([
      {
        type: 'register',
        node: {
          node: 'web-1',
          id: '',
          address: '10.0.0.1',
          datacenter: 'dc1',
          taggedAddresses: {},
          meta: {},
        },
        skipNodeUpdate: false,
        checks: [],
      },
      area('saved-2', 'dc2', { relayTo: ['dc3'], retryJoin: ['two.example'] }),
      area('saved-3', 'dc3'),
      area('saved-4', 'dc4'),
    ]);
    const running = holderOf([area('running-2', 'dc2'), area('running-5', 'dc5')]);
    const state = await restore(saved, running, { datacenter: 'dc4' });
    expect(readValues(state, nodeTable, ignoredWatches).value).toMatchObject([
      { datacenter: 'dc4' },
    ]);
    expect(readValues(state, areaTable, ignoredWatches).value).toMatchObject([
      { id: 'running-2', relayTo: ['dc3'], retryJoin: ['two.example'] },
      { id: 'running-5' },
      { id: 'saved-3' },
    ]);
  });

  it('leaves a tenant one, whether the backup or the cluster has the mark', async () => {
    const area = { id: 'one', datacenter: 'dc1', peerDatacenter: 'a', retryJoin: [], useTls: true };
    const ordinary: Command = { type: 'area-create', ...area, relayTo: ['*'] };
    const tenant: Command = { type: 'area-create-with-trust', ...area, isTenant: true };
    for (const [saved, running] of [
      [ordinary, tenant],
      [tenant, ordinary],
    ] as const) {
      const state = await restore(holderOf([saved]), holderOf([running]));
      const [kept] = readValues(state, areaTable, ignoredWatches).value;
      expect([kept?.isTenant, kept?.relayTo, writtenFormat(state)]).toEqual([true, undefined, 6]);
    }
  });

  it('with lower indexes continues above those of the cluster', async () => {
    const into = holderOf([set('x')]);
    await restore(holderOf([set('a')], 5000), into);
    const before = write(into, 'a');
    await restore(holderOf([set('a')], 20), into);
    expect(write(into, 'a')).toBe(before + 2);
  });

  it('of a restored cluster does not add its offset again', async () => {
    const [first, second] = [holderOf([set('x')]), holderOf([set('y')], 300)];
    await restore(holderOf([set('a')], 5000), first);
    const saved = write(first, 'a');
    await restore(first, second);
    expect(write(second, 'a')).toBe(saved + 2);
  });

  it('into a longer log needs no offset', async () => {
    const state = await restore(holderOf([set('a')], 20), holderOf([set('x')], 50));
    expect([writtenFormat(state), indexOffset(state)]).toEqual([1, 0]);
  });

  it.each([
    ['with higher indexes', 'own', 5, 20],
    ['of another cluster', 'other', 50, 20],
    ['of the same log', 'own', 50, 0],
    ['that names no cluster', undefined, 50, 0],
  ])('%s records its index if it is from another log', async (_, saver, ownIndex, recorded) => {
    const parts = { clusterId: () => 'own' };
    const state = await restore(
      holderOf([set('a')], 20),
      holderOf([set('x')], ownIndex),
      parts,
      saver,
    );
    expect([backupIndexOf(state), writtenFormat(state)]).toEqual([recorded, recorded ? 4 : 1]);
  });

  it('in place keeps the index of the backup that the cluster has begun with', async () => {
    const into = holderOf([set('x')]);
    await restore(holderOf([set('a')], 20), into);
    write(into, 'b');
    expect(backupIndexOf(await restore(into, into))).toBe(20);
  });

  it('lowers indexes that leave too few exact integers, so that it hides no later change', async () => {
    const into = holderOf([set('x')]);
    await restore(holderOf([set('a/1'), set('a/2')], 2 ** 52 + 100_000), into);
    const index = (): number => listKv(into.state, 'a/', ignoredWatches).index;
    expect(index()).toBeLessThanOrEqual(into.appliedIndex);
    expect(index()).toBe(2 ** 52);
    write(into, 'a/1/new');
    expect(index()).toBe(2 ** 52 + 2);
  });

  it('that is interrupted discards its data, so a further part is refused', async () => {
    const clock = new VirtualClock();
    const images = imagesOf(holderOf([set('x')]), { clock });
    const piece = (offset: number): RestorePiece => ({
      id: 'image',
      offset,
      sizeBytes: 3,
      index: 0,
      bytes: new Uint8Array(1),
    });
    await images.take(piece(0));
    clock.advanceBy(59_000);
    await images.take(piece(1));
    clock.advanceBy(60_000);
    expect(clock.pendingCount).toBe(0);
    await expect(images.take(piece(2))).rejects.toThrow(/a part of it is missing; try again/);
  });

  it('from before the federation keeps the log format that the log already needs', async () => {
    const state = await restore(holderOf([set('a')]), holderOf([found]));
    expect(writtenFormat(state)).toBe(2);
  });

  it('is refused while a server could not read it', async () => {
    const into = holderOf([set('x')]);
    const refused = restore(holderOf([found]), into, {
      formatBlocker: (format) => (format > 1 ? 'upgrade beta first' : undefined),
    });
    await expect(refused).rejects.toThrow('upgrade beta first');
    expect(listKv(into.state, 'x', ignoredWatches).index).toBe(1);
  });
});
