import { expect, test, vi } from 'vitest';
import type { StreamMessage } from '../src/core/messages.js';
import { createMemberlistCodec, Keyring, type SwimDelegate } from '../src/index.js';
import { CoreBench, endpointOf, record } from './support/core-bench.js';

const COUNT = 3000;
const nodes = Array.from({ length: COUNT }, (_, at) => record(`m${at + 1}`, 'alive'));
const state: StreamMessage = {
  type: 'push-pull',
  isJoin: true,
  nodes,
  userState: Uint8Array.of(1),
};
const other: StreamMessage = { ...state, nodes: nodes.slice(-200) };
const codec = createMemberlistCodec({ compression: false });

/** A core that joins a peer, which sends its large state and closes the stream at once. */
function joining(delegate?: SwimDelegate): CoreBench {
  const m0 = new CoreBench({}, delegate);
  m0.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
  m0.give({ type: 'stream-opened', streamId: 1 });
  const bytes = codec.encodeStream(state, { side: 'accepted' });
  m0.give({ type: 'stream-data', streamId: 1, bytes });
  m0.give({ type: 'stream-ended', streamId: 1 });
  m0.give({ type: 'stream-closed', streamId: 1 });
  return m0;
}

const outcomes = ({ effects }: CoreBench): readonly string[] =>
  effects.flatMap((effect) => (effect.type === 'complete' ? effect.outcome.type : []));

test('a large state is judged and merged in steps, and the join ends after the last', () => {
  let work = 0;
  const spend = (): undefined => {
    work += 1;
  };
  const m0 = joining({ checkMerge: () => ({ add: spend, end: spend }), onMemberEvent: spend });
  while (outcomes(m0).length === 0 && m0.nowMs < 1000) {
    expect(work).toBeLessThanOrEqual(251);
    work = 0;
    m0.run(1);
  }
  expect([outcomes(m0), m0.core.memberCount]).toEqual([['joined'], COUNT + 1]);
});

test('a veto of the last member keeps all out', () => {
  const add = ({ name }: { name: string }) => (name === `m${COUNT}` ? 'no' : undefined);
  const m0 = joining({ checkMerge: () => ({ add, end: () => undefined }) });
  m0.run(100);
  expect([outcomes(m0), m0.core.memberCount]).toEqual([['join-failed'], 1]);
});

test('a large cluster answers one peer in a turn, and none that has left', () => {
  const m0 = joining();
  m0.run(100);
  m0.effects.length = 0;
  const bytes = codec.encodeStream({ ...state, nodes: [] }, { side: 'dialled' });
  for (const streamId of [-1, -2, -3]) {
    m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') });
    m0.give({ type: 'stream-data', streamId, bytes });
  }
  m0.give({ type: 'stream-ended', streamId: -1 });
  m0.give({ type: 'stream-closed', streamId: -2 });
  const answered = (): readonly number[] =>
    m0.effects
      .splice(0)
      .flatMap((effect) => (effect.type === 'write-stream' ? effect.streamId : []));
  const turns = [answered()];
  for (let turn = 0; turn < 20; turn += 1) {
    m0.run(1);
    turns.push(answered());
  }
  expect(turns.filter((ids) => ids.length > 0)).toEqual([[-1], [-3]]);
});

/** Opens streams as peers, which each send the message. */
function send(m0: CoreBench, streamIds: readonly number[], message: StreamMessage): void {
  const bytes = codec.encodeStream(message, { side: 'dialled' });
  for (const streamId of streamIds) {
    m0.give({ type: 'stream-accepted', streamId, from: endpointOf('m1') });
    m0.give({ type: 'stream-data', streamId, bytes });
  }
}

const written = ({ effects }: CoreBench): readonly number[] =>
  effects.flatMap((effect) => (effect.type === 'write-stream' ? effect.streamId : []));

/** A core that has merged the large state. */
function joined(): CoreBench {
  const m0 = joining();
  m0.run(100);
  m0.effects.length = 0;
  return m0;
}

test('the peer does not decide which members a newcomer learns of first', () => {
  const m0 = joining();
  while (m0.core.memberCount === 1) m0.run(1);
  expect(nodes.slice(0, 250).every(({ name }) => m0.state(name))).toBe(false);
});

test('a join is judged only when the merge before it is whole', () => {
  const knownCounts: number[] = [];
  const m0: CoreBench = joining({
    vetoMerge: () => void knownCounts.push(m0.core.memberCount),
  });
  while (knownCounts.length === 0) m0.run(1);
  send(m0, [-1], { ...state, nodes: [record('stranger', 'alive')] });
  m0.run(100);
  expect(knownCounts).toEqual([1, COUNT + 1]);
});

test('large states wait as bytes, which are bounded, until the one before is answered', () => {
  const m0 = joining();
  const create = m0.codec.createStreamDecoder.bind(m0.codec);
  const answeredCounts: number[] = [];
  vi.spyOn(m0.codec, 'createStreamDecoder').mockImplementation((side) => ({
    push(bytes) {
      answeredCounts.push(written(m0).length);
      return create(side).push(bytes);
    },
  }));
  m0.effects.length = 0;
  send(m0, [-1, -2, -3], state);
  m0.run(200);
  expect(answeredCounts).toEqual([0, 1, 2]);
});

test('peers that have left do not keep their places in the queue', () => {
  const m0 = joined();
  for (let streamId = -1; streamId > -500; streamId -= 1) {
    send(m0, [streamId], { ...state, nodes: [] });
    m0.give({ type: 'stream-closed', streamId, error: 'reset' });
  }
  send(m0, [-500], { ...state, nodes: [] });
  m0.run(10);
  expect(written(m0)).toEqual([-500]);
});

test('our own exchange does not wait behind a herd of joins', () => {
  const m0 = joined();
  send(m0, [-1, -2, -3], { ...state, nodes: [] });
  const streamId = m0
    .give({ type: 'push-pull', to: endpointOf('m1') })
    .flatMap((effect) => (effect.type === 'open-stream' ? effect.streamId : []))[0] as number;
  m0.give({ type: 'stream-opened', streamId });
  m0.run(30);
  expect(written(m0)).toEqual([-1, streamId, -2, -3]);
});

test('a large user message arrives even if its stream closes while it waits', () => {
  const onUserMessage = vi.fn();
  const m0 = joining({ onUserMessage });
  send(m0, [-1], { type: 'user', payload: new Uint8Array(200_000) });
  m0.give({ type: 'stream-closed', streamId: -1 });
  m0.run(100);
  expect(onUserMessage).toHaveBeenCalledOnce();
});

test.each([
  ['encrypted', { compression: false, keyring: new Keyring([new Uint8Array(16)]) }],
  ['compressed', {}],
])('a large state that is %s is encoded and decoded in steps', (_, options) => {
  const own = createMemberlistCodec(options);
  const steps = own.encodeStreamInSteps!(state, { side: 'accepted', stepNodeCount: 1000 });
  let [step, encodingCount] = [steps.next(), 0];
  for (; step.done !== true; step = steps.next(), encodingCount += 1) {
    // Other messages use the same writer meanwhile.
    own.encodeMessage({ type: 'nack', seqNo: 1 });
  }
  let [decoding, decodingCount] = [own.createStreamDecoder('dialled').push(step.value, 1000), 1];
  for (; decoding.type === 'incomplete'; decodingCount += 1) {
    own.createStreamDecoder('dialled').push(own.encodeStream(other, { side: 'accepted' }));
    decoding = decoding.resume!();
  }
  expect([encodingCount, decodingCount]).toEqual([4, 3]);
  const whole = own.encodeStream(state, { side: 'accepted' });
  expect(decoding).toEqual(own.createStreamDecoder('dialled').push(whole));
});

test('a join goes on if its stream closes while the decoder pauses', () => {
  const m0 = new CoreBench();
  m0.give({ type: 'join', commandId: 1, peers: [endpointOf('m1')] });
  m0.give({ type: 'stream-opened', streamId: 1 });
  const bytes = m0.codec.encodeStream(state, { side: 'accepted' });
  const effects = m0.give({ type: 'stream-data', streamId: 1, bytes });
  expect(effects.map(({ type }) => type)).not.toContain('close-stream');
  m0.give({ type: 'stream-ended', streamId: 1 });
  m0.give({ type: 'stream-closed', streamId: 1 });
  m0.run(100);
  expect([outcomes(m0), m0.core.memberCount]).toEqual([['joined'], COUNT + 1]);
});
