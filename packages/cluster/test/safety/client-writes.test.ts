import { RpcError } from '@konsul/rpc';
import { silentLogger } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { afterEach, expect, test, vi } from 'vitest';
import { held, outcomeOf, pass } from '../../../../test/support/steps.js';
import { DEFAULT_TIMEOUT_MS } from '../../src/options.js';
import { ClientRoute } from '../../src/store/clients/client-route.js';
import { Connection } from '../../src/store/clients/connection.js';
import { MemberLink } from '../../src/store/clients/member-link.js';

const HELLO = { member: 'a', groupId: 'g', index: 10, version: 2 };
const LOST = new RpcError('CONNECTION_CLOSED', 'closed', { mayHaveRun: true });
const NOT_SENT = new RpcError('DIAL_FAILED', 'refused');
const refusal = (code) => new RpcError('REMOTE', code, { remote: { code, message: code } });

afterEach(() => vi.restoreAllMocks());

/** A client's write of two operations. The test answers each attempt in place of a member. */
async function writing() {
  const clock = new VirtualClock();
  const call = held();
  vi.spyOn(MemberLink.prototype, 'current', 'get').mockReturnValue({
    hello: HELLO,
    pool: { call },
  });
  const connection = new Connection({ host: { clock, logger: silentLogger }, network: {} });
  connection.noteHello(HELLO);
  const route = new ClientRoute(connection, clock, 'run');
  const submission = route.submit(['"x"', '"y"']);
  const outcome = outcomeOf(submission.answer);
  await pass(clock);
  return {
    clock,
    route,
    connection,
    submission,
    outcome,
    sent: () => call.calls.map(({ args }) => JSON.parse(args[2])),
    async reply(result) {
      const last = call.calls.at(-1);
      if (result instanceof Error) await last.reject(result);
      else await last.resolve(Buffer.from(JSON.stringify({ ...HELLO, ...result })));
      await pass(clock, 100);
    },
  };
}

test('a write that may have run is repeated with its first id and log index, whatever follows', async () => {
  const { connection, sent, reply, outcome } = await writing();
  connection.noteHello({ ...HELLO, index: 500 });
  for (const failure of [LOST, NOT_SENT, refusal('OVERLOADED')]) await reply(failure);
  expect(sent()).toEqual(Array(4).fill({ ...sent()[0], sinceIndex: 10 }));
  await reply({ answer: [7, true, true] });
  expect(outcome.value).toEqual([7, true, true]);
});

test('a write in flight may have run', async () => {
  expect((await writing()).submission.mayHaveRun()).toBe(true);
});

test.each([
  ['the log has forgotten its id', { answer: null }],
  ['a disk refuses a part', { answer: null, refused: [0] }],
  ['a member refuses it for good', refusal('INVALID_VALUE')],
])('a write whose answer was lost ends in doubt if %s', async (_, result) => {
  const { submission, sent, reply, outcome } = await writing();
  await reply(LOST);
  await reply(result);
  expect([outcome.error?.mayHaveRun, submission.mayHaveRun(), sent().length]).toEqual([
    true,
    true,
    2,
  ]);
});

test('a write that may have run is not repeated at a restored store', async () => {
  const { connection, sent, reply, outcome } = await writing();
  connection.noteHello({ ...HELLO, groupId: 'restored' });
  await reply(LOST);
  expect([outcome.error?.code, sent().length]).toEqual(['ANSWER_LOST', 1]);
});

test('the rest of a refused write gets a new id, and each outcome keeps its place', async () => {
  const { sent, reply, outcome } = await writing();
  await reply({ answer: null, refused: [0] });
  await reply({ answer: [7, true] });
  expect(sent()[1].id).not.toBe(sent()[0].id);
  expect([sent()[1].operations, outcome.value]).toEqual([['y'], [7, { refusal: 'full' }, true]]);
});

test('a write waits until the id of an abandoned one is used up', async () => {
  const { clock, route, submission, sent, reply } = await writing();
  submission.cancel();
  const next = route.submit(['"z"']);
  await pass(clock);
  expect(sent().slice(1)).toEqual([{ ...sent()[0], operations: [['unlock', '', '', 0]] }]);
  expect(next.mayHaveRun()).toBe(false);
  await reply({ answer: [7, 0] });
  expect(sent()[2].operations).toEqual(['z']);
});

test('an abandoned write stays open if the attempt to use up its id gets no answer', async () => {
  const { clock, route, submission, sent, reply } = await writing();
  submission.cancel();
  await pass(clock, DEFAULT_TIMEOUT_MS);
  await reply(LOST);
  route.submit(['"z"']);
  await pass(clock);
  const writes = sent().filter(({ operations }) => operations !== undefined);
  expect(writes.map(({ id }) => id)).toEqual(Array(3).fill(sent()[0].id));
  await reply({ answer: [7, 0] });
  expect(sent().at(-1).operations).toEqual(['z']);
});

test('a recovery ends the history', async () => {
  const { connection } = await writing();
  const { ended } = connection.history;
  connection.noteHello({ recoveryCount: 1, ...HELLO });
  expect(ended.aborted).toBe(false);
  connection.noteHello({ ...HELLO, recoveryCount: 2 });
  expect(ended.aborted).toBe(true);
});
