import { Cancellation, TurnQueue } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../test/support/commands.js';
import { isCollected } from '../../../test/support/is-collected.js';
import { stillClock } from '../../../test/support/still-clock.js';
import { kvList } from '../../features/data/kv/endpoints.js';
import { stateSchema } from '../../features/state-machine.js';
import { StateHolder } from '../../store/state-holder.js';
import { Call } from '../call.js';
import type { SharedEndpoint } from '../endpoint.js';
import { Job } from '../load/job.js';
import { Scheduler } from '../load/scheduler.js';
import type { ServerRole } from '../server-role.js';
import { OUTDATED_MS_MAX } from './list-version.js';
import { SharedLists } from './shared-lists.js';

const endpoint = kvList as SharedEndpoint;
const callOf = (prefix: string): Call => Call.ofRequest(endpoint, { prefix, separator: '' }, {});
const wanted = (call: Call) => ({ endpoint, call, may: () => true });

function setUp(): {
  holder: StateHolder;
  clock: ReturnType<typeof stillClock>;
  lists: SharedLists;
  put: (key: string) => void;
} {
  const clock = stillClock();
  const holder = new StateHolder(stateSchema);
  const put = (key: string): void => {
    const command = {
      type: 'kv-set',
      key,
      value: new Uint8Array(100_000).fill(holder.appliedIndex),
      flags: 0n,
    } as const;
    holder.apply(encodeCommand(command), holder.appliedIndex + 1);
  };
  const options = { turns: new TurnQueue(), partWeightMax: 1000 };
  const role = holder as unknown as ServerRole;
  const lists = new SharedLists(role, clock, options, 250_000);
  return { holder, clock, lists, put };
}

test('a server keeps no more lists than fit, and no former state for them', async () => {
  const { holder, lists, put } = setUp();
  for (const key of 'abcd') {
    put(key);
    await lists.present(wanted(callOf(key)));
  }
  const former = new WeakRef(holder.state.trees);
  put('other');
  expect(await isCollected(former)).toBe(true);
  expect([...'abcd'].filter((key) => lists.isLong(callOf(key)))).toEqual(['c', 'd']);
  expect(holder.waiterCount).toBe(2);
});

test.each(['during', 'after'])('a row that is replaced %s a build is freed soon', async (when) => {
  const { clock, lists, put } = setUp();
  put('a');
  const row = lists
    .present(wanted(callOf('a')))
    .then((list) => new WeakRef(list?.parts[0]?.items[0] as object));
  if (when === 'after') await row;
  put('a');
  await row;
  clock.advanceBy(OUTDATED_MS_MAX - 1);
  expect(lists.isLong(callOf('a'))).toBe(true);
  clock.advanceBy(1);
  expect(await isCollected(await row)).toBe(true);
});

test('neither a current list nor a replaced one has a timer', async () => {
  const { clock, lists, put } = setUp();
  for (let count = 0; count < 2; count += 1) {
    put('a');
    await lists.present(wanted(callOf('a')));
    expect(clock.pendingCount).toBe(0);
  }
});

test('a build goes on for other callers if the one that began it leaves before its first turn', async () => {
  const { clock, lists, put } = setUp();
  for (const key of ['a1', 'a2', 'a3']) put(key);
  const signal = new Cancellation();
  const first = Call.ofRequest(endpoint, { prefix: 'a', separator: '' }, { signal });
  const scheduler = new Scheduler({ clock, turns: new TurnQueue() });
  first.job = new Job(scheduler, endpoint, first.options, signal);
  const left = lists.present(wanted(first)).catch((error: unknown) => error);
  const staying = lists.present(wanted(callOf('a')));
  signal.abort();
  expect((await staying)?.parts.flatMap(({ items }) => items)).toHaveLength(3);
  expect(await left).toMatchObject({ code: 'CANCELLED' });
});
