import type { RoleState, WriteOperation } from '@konsul/replicator';
import { emptyRoleState } from '@konsul/replicator/core';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test } from 'vitest';
import { RequestError } from '../../../../request/request-error.js';
import type { GlobalWriteResult } from '../messages.js';
import type { GlobalWriteReceipt } from './global-writer.js';
import { type GlobalWriteRequest, GlobalWriter } from './global-writer.js';

const HOLD_TIMEOUT_MS = 7000;
const operations: readonly WriteOperation[] = [{ type: 'delete', key: 'global/a' }];
const lost = new RequestError('UNKNOWN_OUTCOME', 'leadership lost while committing log');
const refused = (refusal: string): GlobalWriteResult => ({ refusal, run: '', index: 0 });

let clock: VirtualClock;
let state: RoleState;
let sent: GlobalWriteRequest[];
/** The answers of the primary, one for each call; the last one is repeated. */
let answers: (GlobalWriteResult | Error)[];
let isHeld: boolean;

function follow(primary: string, epoch: number): void {
  const members = ['dc1', 'dc2'];
  const record = { id: 'x', secrets: ['s'], members, gone: [], cuts: 0, epoch, primary };
  state = { ...emptyRoleState, record };
}

beforeEach(() => {
  clock = new VirtualClock();
  sent = [];
  isHeld = true;
  follow('dc1', 1);
});

/** Starts a write, and advances the clock until the write has an outcome. */
async function write(): Promise<GlobalWriteReceipt> {
  const writer = new GlobalWriter({
    store: {
      get state() {
        return state;
      },
    },
    clock,
    rng: seededRng(1),
    holdTimeoutMs: HOLD_TIMEOUT_MS,
    send: async (request) => {
      sent.push(request);
      const answer = (answers.length > 1 ? answers.shift() : answers[0]) ?? lost;
      if (answer instanceof Error) throw answer;
      return answer;
    },
    whenHeld: async () => isHeld,
  });
  let isOver = false;
  const outcome = writer.write(operations).finally(() => {
    isOver = true;
  });
  outcome.catch(() => undefined);
  while (!isOver) {
    await new Promise((resolve) => setImmediate(resolve));
    clock.runNext();
  }
  return outcome;
}

describe('a global write whose answer was lost', () => {
  test('is repeated with the same id, and executed once', async () => {
    answers = [lost, new RequestError('NO_LEADER', 'No cluster leader'), refused('repeated')];
    await expect(write()).resolves.toEqual({ isDone: true, isHeld: true });
    expect(sent).toHaveLength(3);
    expect(new Set(sent.map(({ id }) => id)).size).toBe(1);
  });

  test('is not sent to another primary, which could execute it again', async () => {
    answers = [lost, refused('other-claim')];
    const outcome = write();
    follow('dc2', 2);
    await expect(outcome).rejects.toBe(lost);
    expect(sent.every(({ claim }) => claim.primary === 'dc1')).toBe(true);
  });

  test('is reported as uncertain if no answer comes in time', async () => {
    answers = [lost, new RequestError('DATACENTER_UNREACHABLE', 'no server')];
    await expect(write()).rejects.toBe(lost);
    expect(clock.nowMs()).toBeGreaterThanOrEqual(HOLD_TIMEOUT_MS);
  });
});

describe('a global write that was certainly not executed', () => {
  test('is sent to the new primary after a change', async () => {
    answers = [refused('other-claim'), { refusal: '', run: 'r', index: 9 }];
    const outcome = write();
    follow('dc2', 2);
    await expect(outcome).resolves.toMatchObject({ isDone: true });
    expect(sent.map(({ claim }) => claim.primary)).toEqual(['dc1', 'dc2']);
  });

  test.each([
    ['frozen', 'NOT_READY'],
    ['unfit', 'INVALID'],
  ])('fails with the reason: %s', async (refusal, code) => {
    answers = [refused(refusal)];
    await expect(write()).rejects.toMatchObject({ code });
  });

  test('fails at once if its condition is not met', async () => {
    answers = [refused('conflict')];
    await expect(write()).resolves.toEqual({ isDone: false, isHeld: true });
    expect(sent).toHaveLength(1);
  });
});

test("a write is reported as pending if the caller's datacenter does not hold it yet", async () => {
  isHeld = false;
  answers = [{ refusal: '', run: 'r', index: 9 }];
  await expect(write()).resolves.toEqual({
    isDone: true,
    isHeld: false,
    version: { run: 'r', index: 9 },
  });
});
