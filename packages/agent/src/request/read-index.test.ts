import { expect, test } from 'vitest';
import { stillClock } from '../../test/support/still-clock.js';
import { Answer } from './answer.js';
import { type Committed, ReadIndex } from './read-index.js';
import { leaderOverloaded } from './request-error.js';
import type { ServerRole } from './server-role.js';

const METADATA = {
  index: 0,
  lastContactMs: 0,
  isLeaderKnown: true,
  consistency: 'default',
} as const;

/** A follower that has applied entry 5 of term 2. The test answers its questions. */
function createFollower(gapMs = 0) {
  const clock = stillClock();
  const questions: ((reply: Committed | Error) => void)[] = [];
  const position = { commitIndex: 5, appliedIndex: 5, appliedTerm: 2 };
  const role = { leaderEndpoint: { host: 'leader', port: 8300 }, onLeaderChanged: () => () => {} };
  const index = new ReadIndex({
    role: role as unknown as ServerRole,
    log: { position: () => position, catchUp: () => () => {} },
    ask: ({ endpoint }) =>
      new Promise((resolve, reject) => {
        questions.push((reply) =>
          reply instanceof Error
            ? reject(reply)
            : resolve(Answer.ofValue(endpoint, reply, METADATA)),
        );
      }),
    gapMs: () => gapMs,
    clock,
  });
  const pass = async (durationMs = 0): Promise<void> => {
    for (const stepMs of [0, 0, durationMs, 0]) {
      await new Promise((resolve) => setImmediate(resolve));
      clock.advanceBy(stepMs);
    }
  };
  return { index, questions, position, pass };
}

test('reads share a question only if it is sent after they have arrived', async () => {
  const { index, questions, pass } = createFollower();
  const early = [index.check(), index.check()];
  await pass();
  const late = [index.check(), index.check()];
  await pass();
  expect(questions).toHaveLength(1);
  questions[0]?.({ index: 5, term: 2 });
  expect(await Promise.all(early)).toEqual(['current', 'current']);
  await pass();
  questions[1]?.({ index: 6, term: 2 });
  await pass(250);
  expect(await Promise.all(late)).toEqual(['behind', 'behind']);
  expect(questions).toHaveLength(2);
});

test('a question waits for the gap after the last one, and is shared until it leaves', async () => {
  const { index, questions, pass } = createFollower(5);
  const first = index.check();
  await pass();
  questions[0]?.({ index: 5, term: 2 });
  await first;
  const later = [index.check()];
  await pass(4);
  later.push(index.check());
  expect(questions).toHaveLength(1);
  await pass(1);
  questions[1]?.({ index: 5, term: 2 });
  expect(await Promise.all(later)).toEqual(['current', 'current']);
  expect(questions).toHaveLength(2);
});

test('a long log of earlier terms is not current, and later reads do not wait for it', async () => {
  const { index, questions, position, pass } = createFollower();
  const checking = index.check();
  await pass();
  questions[0]?.({ index: 4, term: 3 });
  await pass(250);
  expect(await checking).toBe('behind');
  expect(index.check()).toBe('behind');
  position.appliedTerm = 3;
  expect(index.check()).toBeInstanceOf(Promise);
});

test('a leader that refuses the question is asked again only after a pause', async () => {
  const { index, questions, pass } = createFollower();
  const checking = index.check();
  await pass();
  questions[0]?.(leaderOverloaded());
  expect(await checking).toBe('behind');
  expect(index.check()).toBe('behind');
  await pass(10_000);
  expect(index.check()).toBeInstanceOf(Promise);
});
