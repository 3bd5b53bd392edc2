import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, expect, test } from 'vitest';
import { encodeCommand } from '../../test/support/commands.js';
import { kvGet } from '../features/data/kv/endpoints.js';
import type { KvPair } from '../features/data/kv/table.js';
import { stateSchema } from '../features/state-machine.js';
import type { State } from '../store/state.js';
import { StateHolder } from '../store/state-holder.js';
import { readLocally, type StateRead } from './local-read.js';
import type { ServerRole } from './server-role.js';

let holder: StateHolder;
let backup: State;

function put(key: string, value: number, index: number): void {
  const command = { type: 'kv-set', key, value: new Uint8Array([value]), flags: 0n } as const;
  holder.apply(encodeCommand(command), index);
}

function read(key: string, minIndex: number): Promise<StateRead<readonly KvPair[] | unknown>> {
  const world = { clock: new VirtualClock(), rng: seededRng(1) };
  const role = {
    get state() {
      return holder.state;
    },
    get restoredIndex() {
      return holder.restoredIndex;
    },
    createWatchSet: () => holder.createWatchSet(),
  } as ServerRole;
  const options = { role, world, minIndex, untilMs: 300_000, signal: undefined };
  return readLocally(kvGet, { key }, options);
}

/** Takes a backup at index 5. The tests restore it at index 12. */
beforeEach(() => {
  holder = new StateHolder(stateSchema);
  put('old', 1, 4);
  put('k', 1, 5);
  backup = holder.state;
  put('k', 2, 9);
  put('new', 3, 10);
});

test.each([
  ['a key that was set back', 'k', 9],
  ['a key that the backup lacks', 'new', 10],
  ['a key that is the same in the backup', 'old', 4],
  ['a key that was never there', 'none', 10],
  ['a key of which no more was known than the backup has', 'k', 11],
])('a blocking query for %s returns at once after a restore', async (_, key, minIndex) => {
  const answer = read(key, minIndex);
  holder.abandon(backup, 12);
  const { value } = (await answer) as StateRead<KvPair | undefined>;
  expect(value?.value).toEqual(key === 'k' || key === 'old' ? new Uint8Array([1]) : undefined);
});

test('a reader whose index is higher than that of the restored state gets an answer at once, and waits with the new index', async () => {
  holder.abandon(backup, 12);
  expect((await read('k', 9)).index).toBe(5);
  const answer = read('k', 5);
  put('k', 7, 13);
  expect((await answer).index).toBe(13);
});
