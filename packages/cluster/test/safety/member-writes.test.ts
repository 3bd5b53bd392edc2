import { RpcError } from '@konsul/rpc';
import { hostOutputs, seededRng, silentLogger } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { describe, expect, test, vi } from 'vitest';
import { finish, held, pass } from '../../../../test/support/steps.js';
import { CommandService } from '../../src/node/group/command-service.js';
import { Submitter } from '../../src/node/group/submitter.js';
import { Lease } from '../../src/store/locks/lease.js';
import { Locks } from '../../src/store/locks/locks.js';
import { Batch } from '../../src/store/sending/batch.js';
import { Fences } from '../../src/store/sending/fences.js';
import { Sender } from '../../src/store/sending/sender.js';
import { UnsettledKeys } from '../../src/store/sending/unsettled-keys.js';

const COMMAND = { text: '[1]', hasMarks: false, bytes: 3 };

function newHost() {
  return { clock: new VirtualClock(), rng: seededRng(1), ...hostOutputs({ logger: silentLogger }) };
}

describe('a command', () => {
  function submitting() {
    const host = newHost();
    const [send, next] = [held(), held()];
    const server = {
      onChange() {},
      changes: { next },
      status: { state: 'serving', own: {}, leader: {} },
    };
    const service = {
      async *send(batch) {
        yield await send(batch);
      },
    };
    return {
      ...host,
      send,
      next,
      submitter: new Submitter({
        host,
        server,
        service,
        membership: {},
        codec: { parseOutcomes: JSON.parse },
      }),
    };
  }

  test('keeps its number, and may have run from its first attempt on', async () => {
    const { clock, send, next, submitter } = submitting();
    const { mayHaveRun } = submitter.begin(COMMAND);
    expect(mayHaveRun()).toBe(false);
    await pass(clock);
    expect(mayHaveRun()).toBe(true);
    await send.calls[0].reject(new RpcError('CONNECTION_CLOSED', 'closed', { mayHaveRun: true }));
    await next.calls[0].resolve();
    await send.calls[1].reject(new RpcError('DIAL_FAILED', 'refused'));
    expect([mayHaveRun(), send.calls[1].args]).toEqual([true, send.calls[0].args]);
  });

  test('holds the floor while it is open, and falls below it once it is given up', async () => {
    const { clock, send, submitter } = submitting();
    const first = submitter.begin(COMMAND);
    await pass(clock);
    submitter.begin(COMMAND);
    await pass(clock);
    first.cancel();
    submitter.begin(COMMAND);
    await pass(clock);
    expect(send.calls.map(({ args }) => args[0].floor)).toEqual([0, 0, 1]);
  });

  test.each([
    ['an older command holds the floor', true, 2],
    ['its command goes on for another caller', false, 1],
  ])('waits for a write of its key that has timed out, while %s', async (_, isApart, floor) => {
    const { clock, send, submitter } = submitting();
    const route = {
      clock,
      problem() {},
      awaitRevision() {},
      admit: (_operations, go) => go(),
      submit: (texts) => submitter.begin({ ...COMMAND, text: texts.join() }),
    };
    const sender = new Sender(route, new Fences());
    const write = (key, timeoutMs = 5_000) =>
      sender.send({ type: 'delete', key, ticket: 0 }, { timeoutMs }).catch((error) => error);
    const sent = (key) =>
      send.calls.map(({ args }) => args[0]).filter(({ lines }) => lines[0].includes(key));
    void write('older');
    if (isApart) await pass(clock);
    expect(await finish(clock, write('same', 100))).toMatchObject({ mayHaveRun: true });
    const impatient = await finish(clock, write('same', 100));
    expect(impatient.mayHaveRun).toBe(false);
    expect(impatient.message).toContain('an earlier write');
    for (const key of ['same', 'other']) {
      void write(key);
      await pass(clock);
    }
    expect([sent('same').length, sent('other').length]).toEqual([1, 1]);
    await send.calls[0].resolve('[[[1,true,true]]]');
    await pass(clock);
    expect(sent('same')[1].floor).toBe(floor);
  });

  test.each([
    ['another group', { group: 'other' }],
    ['was recovered', { recovery: { count: 1 } }],
    ['leader has changed', { isCurrent: false }],
    ['handing over', { takesCommands: false }],
    ['asking the voters for the time', { isWritable: false }],
    ['its replica differs', { problem: 'its replica differs' }],
  ])('stays out of the log with the reason "%s"', async (reason, facts) => {
    const {
      group = 'g',
      isCurrent = true,
      takesCommands = true,
      isWritable = true,
      problem,
    } = facts;
    const service = new CommandService({
      links: { handle() {} },
      succession: { takesCommands },
      entryClock: { isWritable: () => isWritable, stamp: () => 0 },
      server: {
        status: { isLeading: true, own: { group: 'g', recovery: facts.recovery }, problem },
        isCurrentLeader: () => isCurrent,
        changes: { until() {} },
      },
    });
    const batch = { group, recoveryCount: 0, lines: [] };
    await expect(service.send(batch).next()).rejects.toThrow(reason);
  });
});

describe('an operation that times out beside another', () => {
  async function timedOut(mayHaveRun) {
    const { clock } = newHost();
    const [answer, cancel, noteSent] = [held(), vi.fn(), vi.fn()];
    const batch = new Batch(
      { clock, noteSent, awaitRevision: async () => {} },
      new UnsettledKeys(),
    );
    const calls = [100, 9_000].map((timeoutMs) => ({
      operation: {},
      text: `${timeoutMs}`,
      options: { timeoutMs },
      resolve: vi.fn(),
      reject: vi.fn(),
    }));
    for (const call of calls) batch.add(call);
    batch.send((texts) => ({
      answer: answer(...texts),
      cancel,
      mayHaveRun: () => mayHaveRun,
      reason: () => '',
    }));
    await pass(clock, 100);
    expect(calls[0].reject.mock.lastCall).toMatchObject([{ mayHaveRun }]);
    return { batch, calls, cancel, noteSent, sent: answer.calls };
  }

  test('is taken out if it cannot have run', async () => {
    const { cancel, sent } = await timedOut(false);
    expect([cancel.mock.calls.length, sent[1].args]).toEqual([1, ['9000']]);
  });

  test('stays if it may have run, so that the other runs once and gets its own outcome', async () => {
    const { batch, calls, noteSent, sent } = await timedOut(true);
    expect([sent.length, noteSent.mock.lastCall]).toEqual([1, [[calls[0]]]]);
    expect(batch.withdraw(calls[1].operation, () => new Error('withdrawn'))).toBe(false);
    await sent[0].resolve([7, 'first', 'second']);
    expect([calls[1].resolve.mock.lastCall, noteSent.mock.lastCall]).toEqual([
      ['second', 8],
      [calls, 7],
    ]);
  });
});

describe('a lease', () => {
  async function opened(stalling) {
    const host = newHost();
    const access = {
      host,
      log: silentLogger,
      fences: new Fences(),
      problem() {},
      sender: { send: vi.fn(async () => ({ outcome: { token: 1, isDone: true }, revision: 1 })) },
      awaitRevision: async () => true,
    };
    const lease = new Lease(access, 'lease', stalling);
    await lease.opened;
    return { clock: host.clock, access, lease };
  }

  test.each([
    ['is refused', async () => ({ outcome: { refusal: 'no-lease' } })],
    ['has no answer', () => Promise.reject(new Error('timeout'))],
  ])('is lost at once if its renewal %s', async (_, send) => {
    const { clock, access, lease } = await opened();
    access.sender.send = send;
    await pass(clock, 2_000);
    expect(lease.lost.aborted).toBe(true);
  });

  test('of a blocked worker ends before the log ends it', async () => {
    const { clock, lease } = await opened({ stallMs: () => 60_000, onBlock() {} });
    clock.nowMs = () => 57_000;
    expect(lease.isLost()).toBe(false);
    clock.nowMs = () => 59_000;
    expect(lease.isLost()).toBe(true);
  });

  test('that ends during the wait for a lock starts no work', async () => {
    const { clock, access, lease } = await opened();
    access.deadline = () => ({ leftMs: 1_000 });
    access.awaitLock = async () => {
      lease.noteExpiry();
      return true;
    };
    const locks = new Locks(access, {
      track: (run) => run(),
      lease: () => lease,
      ended: { aborted: true },
    });
    const work = vi.fn();
    await expect(finish(clock, locks.run('lock', work))).rejects.toThrow();
    expect(work).not.toHaveBeenCalled();
  });
});
