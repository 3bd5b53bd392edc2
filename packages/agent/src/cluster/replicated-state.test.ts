import { TurnQueue } from '@konsul/runtime/internal';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { encodeCommand } from '../../test/support/commands.js';
import { tombstoneTable } from '../features/data/kv/table.js';
import { stateRules, stateSchema } from '../features/state-machine.js';
import { PART_WEIGHT_MAX } from '../request/weight.js';
import { encodeSnapshot, hashState } from '../store/snapshot.js';
import { treeOf } from '../store/state.js';
import { StateLoader } from '../store/state-loader.js';
import { ReplicatedState, STEPS_PER_TURN } from './replicated-state.js';

const VALUE_BYTES = 256;
const COUNT = 5000;

const entries = Array.from({ length: COUNT }, (_, at) => {
  const value = new Uint8Array(VALUE_BYTES).fill(at);
  const data = encodeCommand({ type: 'kv-set', key: `app/${at}`, value, flags: 0n });
  return { index: at + 1, term: 1, data };
});

/** The largest increase of `measure()` in one turn of the event loop, until `work` has ended. */
async function mostInOneTurn(work: Promise<unknown>, measure: () => number): Promise<number> {
  let isDone = false;
  const end = (): void => {
    isDone = true;
  };
  work.then(end, end);
  let most = 0;
  for (let before = measure(); !isDone; before = measure()) {
    await new Promise((resolve) => setImmediate(resolve));
    most = Math.max(most, measure() - before);
  }
  return most;
}

async function* inOneGo(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield Buffer.concat(chunks);
}

describe('long work leaves turns of the event loop to other work', () => {
  test('when many entries of the log are applied', async () => {
    const replicated = new ReplicatedState(stateRules, new TurnQueue());
    const applied = Promise.resolve(replicated.apply(entries));
    const most = await mostInOneTurn(applied, () => replicated.holder.appliedIndex);
    expect(most).toBeLessThanOrEqual(STEPS_PER_TURN);
    expect(await applied).toEqual(entries.map(() => ({ type: 'done' })));
    expect(replicated.holder.appliedIndex).toBe(COUNT);
  });

  test('and the log does not wait behind a thousand answers', async () => {
    const turns = new TurnQueue();
    let answerCount = 0;
    for (let at = 0; at < 1000; at += 1) void turns.next().then(() => (answerCount += 1));
    await new ReplicatedState(stateRules, turns).apply(entries);
    expect(answerCount).toBeLessThanOrEqual(Math.ceil(COUNT / STEPS_PER_TURN));
  });

  test('when a few large entries of the log are applied', async () => {
    const replicated = new ReplicatedState(stateRules, new TurnQueue());
    const value = new Uint8Array(524_288).fill(7);
    const large = entries.slice(0, 32).map(({ index }) => ({
      index,
      term: 1,
      data: encodeCommand({ type: 'kv-set', key: `app/${index}`, value, flags: 0n }),
    }));
    const applied = Promise.resolve(replicated.apply(large));
    expect(replicated.holder.appliedIndex).toBe(2);
    expect(await mostInOneTurn(applied, () => replicated.holder.appliedIndex)).toBe(2);
    expect(replicated.holder.appliedIndex).toBe(32);
  });

  test('when old tombstones are removed', async () => {
    const turns = new TurnQueue();
    const replicated = new ReplicatedState(stateRules, turns);
    const deleted = entries.map(({ index }) => {
      const data = encodeCommand({ type: 'kv-delete', key: `app/${index - 1}` });
      return { index: COUNT + index, term: 1, data };
    });
    await replicated.apply([...entries, ...deleted]);
    const before = turns.count;
    const data = encodeCommand({ type: 'reap-tombstones', upToIndex: 2 * COUNT - 1 });
    await replicated.apply([{ index: 2 * COUNT + 1, term: 1, data }]);
    expect(turns.count - before).toBeGreaterThanOrEqual(Math.floor(COUNT / STEPS_PER_TURN));
    expect(treeOf(replicated.holder.state, tombstoneTable).size).toBe(1);
  });

  test('when a snapshot is written and read', async () => {
    const turns = new TurnQueue();
    const source = new ReplicatedState(stateRules, turns);
    await source.apply(entries);
    const { data } = source.snapshot();
    await source.apply([{ index: COUNT + 1, term: 1, data: entries[0]?.data ?? new Uint8Array() }]);
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    const written = (async () => {
      for await (const chunk of data) {
        chunks.push(chunk);
        bytes += chunk.length;
      }
    })();
    expect(await mostInOneTurn(written, () => bytes)).toBeLessThan(2 * PART_WEIGHT_MAX);
    expect(bytes).toBeGreaterThan(COUNT * VALUE_BYTES);

    const target = new ReplicatedState(stateRules, turns);
    const before = turns.count;
    await target.restore({ id: 'image', index: COUNT }, inOneGo(chunks));
    expect(turns.count - before).toBeGreaterThanOrEqual(Math.floor(bytes / PART_WEIGHT_MAX));
    expect(hashState(stateSchema, target.holder.state)).toBe(
      hashState(stateSchema, source.holder.state),
    );
  });

  test('a backup is checked to its end, without a second state', async () => {
    const replicated = new ReplicatedState(stateRules, new TurnQueue());
    await replicated.apply(entries.slice(0, 3));
    const image = Buffer.concat([...encodeSnapshot(stateSchema, replicated.holder.state)]);
    const put = vi.spyOn(StateLoader.prototype, 'put');
    onTestFinished(() => put.mockRestore());
    await replicated.checkBackup(inOneGo([image]));
    expect(put).not.toHaveBeenCalled();
    const cutOff = inOneGo([image.subarray(0, -1)]);
    await expect(replicated.checkBackup(cutOff)).rejects.toThrow('snapshot ends after');
  });

  test('an unreadable backup is refused before it replaces any data', async () => {
    const replicated = new ReplicatedState(stateRules, new TurnQueue());
    await replicated.apply(entries.slice(0, 3));
    const { state } = replicated.holder;
    await expect(replicated.checkBackup(inOneGo([Buffer.from('nonsense')]))).rejects.toThrow();
    expect(replicated.holder.state).toBe(state);
  });
});
