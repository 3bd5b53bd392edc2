import { seededRng } from '@konsul/runtime';
import { VirtualDisk } from '@konsul/simulation';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Entry, HardState } from '../../core/entry.js';
import { createMemoryLogStore } from '../memory-log-store.js';
import type { LogBatch, LogState, LogStore } from '../raft-storage.js';
import { createWalLogStore } from './wal-log-store.js';

type Operation =
  | { readonly type: 'append'; readonly back: number; readonly sizes: readonly number[] }
  | { readonly type: 'vote'; readonly votedFor: string | undefined }
  | { readonly type: 'compact'; readonly keep: number }
  | { readonly type: 'reset'; readonly ahead: number }
  | { readonly type: 'reopen' }
  | { readonly type: 'crash'; readonly turns: number }
  | { readonly type: 'kill'; readonly turns: number };

/**
 * The number of microtasks from the start of a write until the crash. The write takes a few, and
 * creating the next segment afterwards takes some dozens. With a short and a long range, crashes
 * hit both phases.
 */
const turns = fc.oneof(fc.nat(6), fc.nat(60));

const operation: fc.Arbitrary<Operation> = fc.oneof(
  {
    weight: 8,
    arbitrary: fc.record({
      type: fc.constant('append' as const),
      back: fc.nat(6),
      sizes: fc.array(fc.nat(700), { maxLength: 8 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      type: fc.constant('vote' as const),
      votedFor: fc.option(fc.string(), { nil: undefined }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ type: fc.constant('compact' as const), keep: fc.nat(10) }),
  },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('reset' as const), ahead: fc.nat(5) }) },
  { weight: 1, arbitrary: fc.constant({ type: 'reopen' as const }) },
  { weight: 1, arbitrary: fc.record({ type: fc.constant('crash' as const), turns }) },
  { weight: 2, arbitrary: fc.record({ type: fc.constant('kill' as const), turns }) },
);

/** A log and its model, driven by the same operations. */
class Run {
  readonly disk: VirtualDisk;
  term = 1;
  model: LogStore = createMemoryLogStore();
  store: LogStore;

  constructor(seed: number) {
    this.disk = new VirtualDisk({ rng: seededRng(seed) });
    this.store = this.connect();
  }

  connect(): LogStore {
    const rng = seededRng(this.disk.session === undefined ? 0 : this.term);
    return createWalLogStore({
      directory: '/log',
      clusterId: 'c',
      nodeId: 'n',
      segmentBytes: 4096,
      disk: this.disk.session(),
      rng,
    });
  }

  async batchFor(request: Operation): Promise<LogBatch | undefined> {
    const { lastIndex, baseIndex } = await reopen(this.model);
    this.term += 1;
    const hardState: HardState = { term: this.term, votedFor: undefined, commitIndex: baseIndex };
    if (request.type === 'vote') {
      const voted = { ...hardState, votedFor: request.votedFor };
      return { hardState: voted, entries: [], mustSync: true };
    }
    if (request.type === 'reset') {
      const index = lastIndex + request.ahead;
      return { hardState, entries: [], mustSync: true, reset: { index, term: this.term } };
    }
    if (request.type !== 'append') return undefined;
    const from = Math.max(baseIndex + 1, lastIndex + 1 - request.back);
    const entries = request.sizes.map(
      (size, offset): Entry => ({
        index: from + offset,
        term: this.term,
        kind: size % 5 === 0 ? 'configuration' : 'command',
        data: new Uint8Array(size).fill(this.term & 0xff),
      }),
    );
    return { hardState, entries, mustSync: true };
  }

  async perform(request: Operation): Promise<void> {
    if (request.type === 'reopen') {
      await this.store.close();
      this.store = this.connect();
      expect(await content(this.store)).toEqual(await contentAgain(this.model));
    } else if (request.type === 'compact') {
      const through = (await reopen(this.model)).lastIndex - request.keep;
      await this.store.compact(through);
      await this.model.compact(through);
    } else if (request.type === 'crash' || request.type === 'kill') {
      await this.die(request);
    } else {
      const batch = await this.batchFor(request);
      if (batch === undefined) return;
      await this.store.append(batch);
      await this.model.append(batch);
    }
  }

  /**
   * Kills the process or the machine during an append. Afterwards the batch must be there as a
   * whole or not at all, and the content that the reopened log reports must survive the next power
   * failure.
   */
  async die({ type, turns }: { type: 'crash' | 'kill'; turns: number }): Promise<void> {
    const batch = await this.batchFor({ type: 'append', back: 2, sizes: [100, 900, 3, 600] });
    if (batch === undefined) return;
    let isAcknowledged = false;
    void this.store.append(batch).then(() => {
      isAcknowledged = true;
    });
    for (let turn = 0; turn < turns; turn += 1) await undefined;
    const wasAcknowledged = isAcknowledged;
    if (type === 'crash') this.disk.crash();
    else this.disk.killProcess();
    this.store = this.connect();
    const found = await content(this.store);
    if (type === 'kill') {
      this.disk.crash();
      this.store = this.connect();
      expect(await content(this.store)).toEqual(found);
    }
    const before = await contentAgain(this.model);
    await this.model.append(batch);
    const after = await contentAgain(this.model);
    if (wasAcknowledged || found.state.hardState.term === this.term) {
      expect(found).toEqual(after);
      return;
    }
    expect(found).toEqual(before);
    // Append the lost batch again, as a Raft core would: it was never told that the batch is
    // durable.
    await this.store.append(batch);
  }
}

async function content(store: LogStore): Promise<{ state: LogState; entries: readonly Entry[] }> {
  const { repair: _, logId: __, ...state } = await store.open();
  const range = { fromIndex: state.baseIndex + 1, toIndex: state.lastIndex, bytesMax: 1e9 };
  const isEmpty = state.lastIndex === state.baseIndex;
  return { state: plain(state), entries: isEmpty ? [] : plain(await store.read(range)) };
}

async function contentAgain(store: LogStore): ReturnType<typeof content> {
  await store.close();
  return content(store);
}

/** Closes and reopens a store that keeps its content. */
async function reopen(store: LogStore): Promise<LogState> {
  await store.close();
  return store.open();
}

/**
 * Turns payloads into plain arrays: they may be any kind of Uint8Array, and only their bytes
 * matter.
 */
function plain<T>(value: T): T {
  return JSON.parse(
    JSON.stringify(value, (_, item) => (item instanceof Uint8Array ? [...item] : item)),
  ) as T;
}

describe('write-ahead log', () => {
  it('has the same contents as a list, over new segments, truncations, restarts and crashes', async () => {
    await fc.assert(
      fc.property(
        fc.nat(),
        fc.array(operation, { minLength: 1, maxLength: 40 }),
        async (seed, operations) => {
          const run = new Run(seed);
          await run.store.open();
          for (const request of operations) await run.perform(request);
          await run.store.close();
          run.store = run.connect();
          expect(await content(run.store)).toEqual(await contentAgain(run.model));
        },
      ),
      { numRuns: 150 },
    );
  });
});
