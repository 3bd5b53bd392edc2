import { Cancellation } from '@konsul/runtime/internal';
import { describe, expect, test, vi } from 'vitest';
import { AnswerTable } from '../../src/core/answer-table.js';
import { ClientCalls } from '../../src/store/clients/client-calls.js';
import { FetchedVersion } from '../../src/store/clients/fetched-version.js';
import { HeldVersions } from '../../src/store/clients/held-versions.js';
import {
  decodeCommand,
  encodeCommand,
  encodeOperation,
  encodeSince,
} from '../../src/store/core/log-format.js';
import { EMPTY_STATE } from '../../src/store/core/rows.js';
import { StoreStorage } from '../../src/store/replica/store-storage.js';
import { KEY, laggingMember } from './lagging-member.js';

const SET = { type: 'set', ticket: 0, key: KEY, value: '1', ttlMs: 0 };
const commandOf = (texts) => JSON.parse(encodeCommand(2, 1e9, texts));

function serving() {
  const member = laggingMember();
  const { clock, local, storage, run } = member;
  storage.table = { knowsIdsAfter: (index) => index >= 10 };
  const route = {
    admit: (_, send) => send(),
    submit: vi.fn(() => ({ answer: Promise.resolve([1, true]), cancel() {} })),
  };
  const versions = new HeldVersions(local, clock, 1e6);
  const calls = new ClientCalls({ ...member, route, versions, member: { name: 'a', run: 'run' } });
  const limits = { endMs: 3_000, cancellation: new Cancellation() };
  const operations = [JSON.parse(encodeOperation(SET, 'fence'))];
  return {
    ...member,
    route,
    limits,
    read: (fields) => run(calls.read({ groupId: 'g', queries: [KEY], ...fields }, limits)),
    write: (fields) =>
      run(
        calls.write({ groupId: 'g', id: 'id', sinceIndex: 10, operations, ...fields }, 1, limits),
      ),
  };
}

describe("a client's read", () => {
  test('sees all answered writes, and no key whose time has passed', async () => {
    const { leader, read } = serving();
    leader.set(KEY, '1');
    expect((await read()).results[0]?.[0]).toBe('1');
    leader.set(KEY, '2', { ttlMs: 1 });
    expect((await read()).results).toEqual([null]);
  });

  test.each([
    ['fails', () => Promise.reject(new Error('no leader'))],
    ['hangs', () => new Promise(() => {})],
  ])('gets no stale answer if the question to the leader %s', async (_, ask) => {
    const { replica, read } = serving();
    replica.group.read = ask;
    await expect(read()).rejects.toThrow('not reached the leader');
  });

  test('continues a version only in the process that holds it, and not after a repair', async () => {
    const { storage, read } = serving();
    const { held } = await read({ holds: true });
    expect((await read({ at: held })).isSame).toBe(true);
    expect((await read({ at: { ...held, run: 'other' } })).isSame).toBe(false);
    storage.change(storage.state);
    expect((await read({ at: held })).isSame).toBe(false);
  });

  test('mixes no versions, and leaves one whose key had expired when it began', async () => {
    const { leader, read } = serving();
    leader.set(KEY, '1', { ttlMs: 1 });
    const version = new FetchedVersion({
      request: (queries, _, which) => read({ queries, ...which }),
    });
    expect([await version.fetch([`${KEY}2`]), await version.fetch([KEY])]).toEqual([true, false]);
  });
});

test.each(['read', 'write'])(
  "a client's %s fails if the store is founded anew meanwhile",
  async (name) => {
    const member = serving();
    const answer = member[name]();
    member.replica.workingGroupId = 'restored';
    await expect(answer).rejects.toThrow('bootstrapped again');
  },
);

describe("a client's write", () => {
  test('keeps its id, log index and fence at a member that has not caught up', async () => {
    const { storage, route, write } = serving();
    storage.change(EMPTY_STATE);
    await write();
    const [texts, , id] = route.submit.mock.lastCall;
    expect([id, decodeCommand(commandOf(texts))]).toMatchObject([
      'id',
      { sinceIndex: 10, operations: [{ fence: 'fence' }] },
    ]);
  });

  test('is not submitted if its id may be forgotten, or its caller has given up', async () => {
    const { route, limits, write } = serving();
    expect((await write({ sinceIndex: 9 })).answer).toBeNull();
    limits.cancellation.abort();
    await expect(write()).rejects.toThrow('given up');
    expect(route.submit).not.toHaveBeenCalled();
  });

  test.each([true, false])(
    'that times out says whether it may have run: %s',
    async (mayHaveRun) => {
      const { route, write } = serving();
      route.submit.mockReturnValue({
        answer: Promise.resolve(),
        cancel() {},
        reason: () => 'slow',
        mayHaveRun: () => mayHaveRun,
      });
      await expect(write()).rejects.toMatchObject({ mayHaveRun });
    },
  );

  test('does not run in the log once its id may be forgotten', () => {
    const storage = new StoreStorage({}, laggingMember().clock);
    const answer = 'x'.repeat(13 * 1024 * 1024);
    storage.table = new AnswerTable();
    // The third answer makes the table forget the id of entry 1.
    for (const index of [1, 2, 3])
      storage.table.once(
        { sender: 'a', number: index, floor: index, id: `${index}` },
        index,
        () => answer,
      );
    const apply = (index) =>
      storage.apply(commandOf([encodeSince(index), encodeOperation(SET)]), { nowMs: 0 }, 1);
    expect([apply(0), apply(1)]).toEqual([null, expect.any(Array)]);
  });
});
