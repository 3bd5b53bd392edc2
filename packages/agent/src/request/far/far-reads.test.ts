// The test plays the other datacenter, so it decides the order in which answers arrive.
import { Cancellation, seededRng, TurnQueue } from '@konsul/runtime/internal';
import { VirtualClock } from '@konsul/simulation';
import { expect, test } from 'vitest';
import { type HeldCall, held, outcomeOf, pass } from '../../../../../test/support/steps.js';
import { Answer } from '../answer.js';
import { answerChanges, type Changes } from '../cache/changes-endpoint.js';
import { Call } from '../call.js';
import type { Endpoint } from '../endpoint.js';
import type { AnswerEnvelope, AnswerMetadata } from '../envelope.js';
import { RequestError } from '../request-error.js';
import type { ReadOptions } from '../requester.js';
import { FarReads } from './far-reads.js';
import { UNUSED_MS_MAX } from './follow-policy.js';

const text = {
  encode: (value: string) => Buffer.from(value),
  decode: (bytes: Uint8Array) => Buffer.from(bytes).toString(),
};
const endpoint = {
  name: 'Get',
  kind: 'read',
  request: text,
  response: text,
} as unknown as Endpoint;
const METADATA = {
  index: 1,
  lastContactMs: 0,
  isLeaderKnown: true,
  consistency: 'default',
  route: ['dc2'],
} as const;
const STALE = { consistency: 'stale' } as const;
const BLOCKING = { minIndex: 1, waitMs: 10_000 };

const envelopeOf = (value: string): AnswerEnvelope => ({ body: text.encode(value), ...METADATA });
const callOf = (sent: HeldCall<Answer>): Call => sent.args[0] as Call;

function setUp() {
  const clock = new VirtualClock();
  const send = held<Answer>();
  const rules = {
    isReusable: () => true,
    isWatched: () => true,
    tokenAbroad: (): string | undefined => '',
    watch() {},
    isGlobalWrite: () => true,
    roundTripMsTo: () => 0,
    countHits() {},
  };
  const far = new FarReads({
    send,
    rules,
    role: { createWatchSet: () => ({ onFire: () => () => undefined }) } as never,
    tracker: { lease: () => ({}) },
    admit() {},
    jobOf: () => undefined as never,
    turns: new TurnQueue(),
    clock,
    rng: seededRng(1),
  });
  const sentOf = (isMeant: (call: Call) => boolean) =>
    send.calls.filter((sent) => isMeant(callOf(sent)));
  const reads = () => sentOf((call) => call.endpoint === endpoint);
  const asks = (minIndex: number) =>
    sentOf((call) => call.endpoint !== endpoint && call.options.minIndex === minIndex);
  /** Starts a read, and lets it send what it needs. */
  const read = async (options: ReadOptions = {}, key = 'k') => {
    const call = Call.ofRequest(endpoint, key, { datacenter: 'dc2', ...options });
    const outcome = outcomeOf(far.send(call).then((answer) => answer.value()));
    await pass(clock);
    return outcome;
  };
  /** Answers the read that was sent last. */
  const answer = (value: string, metadata: Partial<AnswerMetadata> = {}) =>
    reads()
      .at(-1)
      ?.resolve(Answer.ofEnvelope(endpoint, { session: 's', ...envelopeOf(value), ...metadata }));
  /** The second read of a key is followed. */
  const follow = async (options: ReadOptions = {}, key = 'k') => {
    for (let count = 0; count < 2; count += 1) {
      await read(options, key);
      await answer('old');
    }
  };
  const confirmations = () => asks(0);
  const watches = () => asks(1);
  return { clock, far, rules, reads, confirmations, watches, read, answer, follow };
}

async function report(ask: HeldCall<Answer> | undefined, changes: Partial<Changes> = {}) {
  const all = { isTracked: true, reportCount: 0, changed: [], outdated: [], ...changes };
  expect(ask).toBeDefined();
  await ask?.resolve(Answer.ofValue(answerChanges as Endpoint, all, METADATA));
}

test('a default read takes a replacement only if its confirmation left after the read arrived', async () => {
  const { clock, confirmations, read, answer, follow } = setUp();
  await follow();
  const early = await read();
  await pass(clock, 10);
  const late = await read();
  const replacements = [{ answerId: 1, answer: envelopeOf('before the late read') }];
  await report(confirmations()[0], { changed: [1], replacements });
  await report(confirmations()[1], { changed: [1] });
  await answer('new');
  expect([early.value, late.value]).toEqual(['before the late read', 'new']);
});

test.each<[string, (scene: ReturnType<typeof setUp>) => Promise<unknown> | undefined]>([
  ['fails', ({ confirmations }) => confirmations()[0]?.reject(new Error('cut'))],
  ['is overdue', ({ clock }) => pass(clock, 600)],
  ['finds no session', ({ confirmations }) => report(confirmations()[0], { isTracked: false })],
  ['finds it outdated', ({ confirmations }) => report(confirmations()[0], { outdated: [1] })],
  [
    'comes after the rules have changed',
    ({ rules, confirmations }) => {
      rules.tokenAbroad = () => undefined;
      return report(confirmations()[0], {
        changed: [1],
        replacements: [{ answerId: 1, answer: envelopeOf('refused') }],
      });
    },
  ],
])('a default read is forwarded if its confirmation %s', async (_, disturb) => {
  const scene = setUp();
  await scene.follow();
  const outcome = await scene.read();
  expect(scene.confirmations()).toHaveLength(1);
  await disturb(scene);
  await scene.answer('new');
  expect(outcome.value).toBe('new');
});

test('while a confirmation is overdue, default reads are forwarded at once', async () => {
  const { clock, confirmations, read, answer, follow } = setUp();
  await follow();
  await read();
  await pass(clock, 600);
  const outcome = await read();
  await answer('new');
  expect([outcome.value, confirmations().length]).toEqual(['new', 1]);
});

test('a datacenter that tracks no answer is not asked to for ten seconds', async () => {
  const { clock, reads, read, answer } = setUp();
  for (const waitMs of [0, 0, 9000, 1000]) {
    await pass(clock, waitMs);
    await read();
    await answer('untracked', { session: undefined as never });
  }
  const areFollowed = reads().map((sent) => callOf(sent).options.follower !== undefined);
  expect(areFollowed).toEqual([false, true, false, true]);
});

test('a stale read is forwarded after a write through its agent, or if its token may not leave', async () => {
  const { clock, far, rules, read, follow } = setUp();
  await follow(STALE);
  await pass(clock, 10);
  far.noteWrite(Call.ofRequest(endpoint, 'k', { node: 'writer' }), false);
  expect(await read({ node: 'writer', ...STALE })).toEqual({});
  expect(await read({ node: 'other', ...STALE })).toEqual({ value: 'old' });
  rules.tokenAbroad = () => undefined;
  expect(await read({ node: 'other', ...STALE })).toEqual({});
});

test('a lease runs from the confirmation that left last, whichever is answered last', async () => {
  const { clock, confirmations, read, follow } = setUp();
  await follow(STALE);
  await pass(clock, 1500);
  await report(confirmations()[1]);
  await report(confirmations()[0]);
  await pass(clock, 900);
  expect(await read(STALE)).toEqual({ value: 'old' });
  await pass(clock, 100);
  expect(await read(STALE)).toEqual({});
});

test('an answer whose change is reported before it arrives is not kept, and harms no other', async () => {
  const { clock, confirmations, watches, read, answer, follow } = setUp();
  await follow(STALE, 'other');
  await read(STALE);
  await answer('old');
  const slow = await read(STALE);
  await pass(clock, 5250);
  for (const confirmation of confirmations()) await report(confirmation);
  await report(watches()[0], { changed: [2] });
  await answer('overtaken');
  await pass(clock, 750);
  await report(confirmations().at(-1));
  expect(slow.value).toBe('overtaken');
  expect([await read(STALE), await read(STALE, 'other')]).toEqual([{}, { value: 'old' }]);
});

test('changed answers that were in use are fetched ahead, sixteen at a time', async () => {
  const { reads, watches, read, answer, follow } = setUp();
  const ids = Array.from({ length: 18 }, (_, at) => at + 1);
  for (const id of ids) {
    await follow(STALE, `k${id}`);
    await Promise.all([read(STALE, `k${id}`), read(STALE, `k${id}`)]);
  }
  const countBefore = reads().length;
  await report(watches()[0], { changed: ids.slice(0, 17) });
  expect(reads().length - countBefore).toBe(16);
  await answer('new');
  expect(await read(STALE, 'k16')).toEqual({ value: 'new' });
  await report(watches()[1], { changed: [18] });
  expect(reads().length - countBefore).toBe(17);
});

test('a shared blocking query lasts until its last caller has left', async () => {
  const { reads, read } = setUp();
  const [first, second] = [new Cancellation(), new Cancellation()];
  const outcome = await read({ signal: first, ...BLOCKING });
  await read({ signal: second, ...BLOCKING });
  const areAborted = () => reads().map((sent) => callOf(sent).signal?.aborted);
  first.abort();
  const late = await read({ signal: first, ...BLOCKING });
  const cancelled = { error: { code: 'CANCELLED' } };
  expect([outcome, late, areAborted()]).toMatchObject([cancelled, cancelled, [false]]);
  second.abort();
  expect(areAborted()).toEqual([true]);
});

test('a caller that has joined a blocking query keeps its own wait', async () => {
  const { clock, read, answer } = setUp();
  const long = await read(BLOCKING);
  const short = await read({ minIndex: 1, waitMs: 1000 });
  await pass(clock, 1100);
  await answer('unchanged');
  expect([long, short]).toEqual([{}, { value: 'unchanged' }]);
});

test.each([
  ['DATACENTER_UNREACHABLE', 1],
  ['INTERNAL', 2],
] as const)('if a shared query fails with %s, %i calls leave in all', async (code, count) => {
  const { reads, read } = setUp();
  const [first, second] = [await read(BLOCKING), await read(BLOCKING)];
  const error = new RequestError(code, 'failed');
  await reads()[0]?.reject(error);
  expect([first, second, reads().length]).toEqual([{ error }, count === 1 ? { error } : {}, count]);
});

test('a blocking query gets the shared answer only if its token may take that route', async () => {
  for (const tokenAbroad of ['', undefined]) {
    const { rules, read, answer } = setUp();
    await read(BLOCKING);
    const joined = await read(BLOCKING);
    rules.tokenAbroad = () => tokenAbroad;
    await answer('new', { index: 2, heldMs: 0 });
    expect(joined.value).toBe(tokenAbroad === undefined ? undefined : 'new');
  }
});

test('a replacement that arrives late does not displace a newer one', async () => {
  const { clock, confirmations, read, follow } = setUp();
  await follow();
  const outcomes = [];
  for (let count = 0; count < 3; count += 1) {
    outcomes.push(await read());
    await pass(clock, 10);
  }
  const replaced = (value: string) => ({
    changed: [1],
    replacements: [{ answerId: 1, answer: envelopeOf(value) }],
  });
  await report(confirmations()[2], replaced('newer'));
  await report(confirmations()[0], replaced('older'));
  await report(confirmations()[1], { changed: [1] });
  expect(outcomes.map(({ value }) => value)).toEqual(['newer', 'newer', 'newer']);
});

test('a session ends when none of its answers is in use', async () => {
  const { clock, reads, follow } = setUp();
  const lastFollower = () => callOf(reads().at(-1) as HeldCall<Answer>).options.follower;
  await follow();
  const first = lastFollower();
  await pass(clock, UNUSED_MS_MAX + 2000);
  await follow({}, 'other');
  expect([first, undefined]).not.toContain(lastFollower());
});

test('at most 256 confirmations are open, and further reads are forwarded', async () => {
  const { confirmations, read, answer, follow } = setUp();
  await follow();
  for (let count = 0; count < 256; count += 1) await read();
  const outcome = await read();
  await answer('new');
  expect([outcome.value, confirmations().length]).toEqual(['new', 256]);
});

test('a blocking query does not join one that has ended', async () => {
  const { reads, read, answer } = setUp();
  await read(BLOCKING);
  await answer('new', { index: 2, heldMs: 0 });
  await read(BLOCKING);
  expect(reads()).toHaveLength(2);
});
