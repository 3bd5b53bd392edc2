import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { finish } from '../../../../test/support/steps.js';
import { kvGet } from '../../src/features/data/kv/endpoints.js';
import { mayAnswerHere } from '../../src/request/answering-server.js';
import { openAuthorizer } from '../../src/request/authorizer.js';
import { LocalValidator } from '../../src/request/cache/local-validator.js';
import { DefaultReads } from '../../src/request/default-reads.js';
import { LocalService } from '../../src/request/local-service.js';
import { committedAt } from '../../src/request/read-index.js';
import { callOf, Datacenter, kvSet } from './datacenter.js';

const READ = callOf(kvGet, { key: 'a' });
const deposed = () => Promise.reject(new Error('deposed'));

/** A server that has applied entry 5, and knows that entry 6 is committed. */
function server(isReadyLeader: boolean, leaderAnswer?: object) {
  const clock = new VirtualClock();
  const log = {
    position: () => ({ commitIndex: 6, appliedIndex: 5, appliedTerm: 2 }),
    catchUp: () => () => {},
  };
  const role = {
    isReadyLeader,
    log,
    leaderEndpoint: isReadyLeader ? undefined : { host: 'leader', port: 8300 },
    onLeaderChanged: () => () => {},
    verifyLeadership: deposed,
  };
  const forwarder = {
    toLeaderOnce: async () => leaderAnswer && { value: () => leaderAnswer },
    toLeader: async (_: unknown, source: { find(): { answer?: unknown } }) =>
      source.find().answer ?? 'leader',
  };
  const reads = new DefaultReads({
    role,
    log,
    clock,
    forwarder,
    tracker: { hasSessionOf: () => false, sessionCount: 0 },
    answerHere: async () => 'here',
  } as never);
  return { clock, role, reads };
}

test.each([
  ['has applied what the leader has committed', { index: 5, term: 2 }, true],
  ['lacks an entry', { index: 6, term: 2 }, false],
  ['has asked a former leader', { index: 0, term: 0 }, false],
  ['gets no answer', undefined, false],
])(
  'a follower that %s answers a default read only if it is current',
  async (_, answer, isCurrent) => {
    const { clock, reads } = server(false, answer);
    expect(await finish(clock, reads.answer(READ))).toBe(isCurrent ? 'here' : 'leader');
    expect(await finish(clock, reads.isCurrent())).toBe(isCurrent);
    const waiting = reads.wait(
      { onFire: () => () => {} },
      { untilMs: clock.nowMs() + 100, clock, signal: undefined },
    );
    expect(
      await finish(
        clock,
        waiting.then(
          () => true,
          () => false,
        ),
      ),
    ).toBe(isCurrent);
  },
);

test('a leader tells its commit index, and shows no older state than its followers may', async () => {
  const { role, reads } = server(true);
  expect(committedAt(role as never)).toEqual({ index: 6, term: 2 });
  expect(committedAt(server(false).role as never)).toEqual({ index: 0, term: 0 });
  await expect(reads.answer(READ)).rejects.toThrow('deposed');
});

test.each([true, false])(
  'a leader whose quorum is late answers from memory only if that confirms it (%s)',
  async (isConfirmed) => {
    const { clock, role, reads } = server(true);
    Object.assign(role, { isQuorumLate: true, lastContactMs: 600, isLeaderKnown: true });
    role.log.position = () => ({ commitIndex: 6, appliedIndex: 6, appliedTerm: 2 });
    if (isConfirmed) role.verifyLeadership = async () => undefined as never;
    const cached = (isStale: boolean) =>
      new LocalValidator(
        { validity: { status: 'current' }, expiresAtWallMs: Infinity } as never,
        { role, clock, isStale, mayAnswer: () => true } as never,
      );
    expect(await reads.answer(READ).catch(() => 'refused')).toBe(isConfirmed ? 'here' : 'refused');
    expect(await reads.isCurrent()).toBe(isConfirmed);
    expect(committedAt(role as never)).toEqual({ index: 0, term: 0 });
    expect(cached(false).check()).toBe('unconfirmed');
    expect((await cached(false).confirm()) !== undefined).toBe(isConfirmed);
    expect(cached(true).check()).toEqual({ lastContactMs: 600, isLeaderKnown: true });
  },
);

test('a stale read keeps its bound', () => {
  const call = callOf(kvGet, {}, { consistency: 'stale', maxStaleMs: 100 });
  expect(
    [100, 101, undefined].map((lastContactMs) => mayAnswerHere(call, { lastContactMs } as never)),
  ).toEqual([true, false, false]);
});

test.each([
  ['a consistent read', kvGet, { verifyLeadership: deposed }],
  ['a consistent read of global data', kvGet, { callRules: [{ beforeConsistentRead: deposed }] }],
])('a deposed leader does not answer %s', async (_, endpoint, fault) => {
  const holder = new Datacenter();
  const role = {
    state: holder.state,
    callRules: [],
    verifyLeadership: async () => {},
    onLeaderChanged: () => () => {},
    ...fault,
  };
  const service = new LocalService(
    role as never,
    holder.context() as never,
    { authorizer: openAuthorizer, parts: {}, listsBytesMax: 1 } as never,
  );
  await expect(
    service.answer(callOf(endpoint, kvSet('a'), { consistency: 'consistent' })),
  ).rejects.toThrow('deposed');
});
