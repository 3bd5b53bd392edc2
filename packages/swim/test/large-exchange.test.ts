import { expect, test } from 'vitest';
import { createMemberlistCodec, type StreamMessage, type SwimDelegate } from '../src/index.js';
import { CoreBench, endpointOf, record } from './support/core-bench.js';

const COUNT = 3000;
const nodes = Array.from({ length: COUNT }, (_, at) => record(`m${at + 1}`, 'alive'));
const state: StreamMessage = {
  type: 'push-pull',
  isJoin: true,
  nodes,
  userState: Uint8Array.of(1),
};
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
  const spend = (): undefined => void (work += 1);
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
