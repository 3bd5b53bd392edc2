import { describe, expect, test } from 'vitest';
import { TopicReceiver } from './topic-receiver.js';

const a = { name: 'a', run: 'first run of a' };
const b = { name: 'b', run: 'first run of b' };
const delivery = (...messages) => ({ type: 'deliver', sender: 'a', messages });
const gap = (untilMs, sender = 'a') => ({ type: 'gap', sender, untilMs });

function receiverOf(...members) {
  const core = new TopicReceiver();
  const tell = (type, nowMs = 0, from = a) => core.step({ type, from }, nowMs);
  const take = (first, messages, { nowMs = 0, from = a, ...rest } = {}) => {
    const batch = { first, messages, skippedAgeMs: 0, isLast: false, ...rest };
    return core.step({ type: 'batch', from, batch }, nowMs);
  };
  for (const from of members) expect(tell('sender-up', 0, from)).toEqual([]);
  return { core, tell, take };
}

describe('batches', () => {
  test('each message is delivered once, however batches repeat and overlap', () => {
    const { core, take } = receiverOf(a);
    expect(take(0, ['p', 'q'])).toEqual([delivery('p', 'q')]);
    expect(take(1, ['q', 'r'])).toEqual([delivery('r')]);
    expect(take(0, ['p'])).toEqual([]);
    expect(take(3, ['s'])).toEqual([delivery('s')]);
    expect(core.nextDeadlineMs()).toBeUndefined();
  });

  test('skipped messages are a gap before the next ones, dated by their age', () => {
    const { take } = receiverOf(a);
    const effects = take(1, ['q', 'r'], { nowMs: 900, skippedAgeMs: 200 });
    expect(effects).toEqual([gap(700), delivery('q', 'r')]);
    expect(take(5, [], { nowMs: 950 })).toEqual([gap(950)]);
    expect(take(5, ['u'])).toEqual([delivery('u')]);
  });

  test('a new process at the same address counts from 0', () => {
    const { take } = receiverOf(a);
    take(0, ['p']);
    expect(take(0, ['q'], { from: { ...a, run: 'second' } })).toEqual([delivery('q')]);
  });
});

describe('a sender that goes', () => {
  test('a failure is one gap, and so is the return', () => {
    const { core, tell } = receiverOf(a);
    expect(tell('sender-failed', 10)).toEqual([gap(10)]);
    expect(tell('sender-failed', 20)).toEqual([]);
    expect(core.nextDeadlineMs()).toBeUndefined();
    expect(tell('sender-up', 30)).toEqual([gap(30)]);
  });

  test.each(['sender-left', 'sender-failed'])('%s after the last batch is no gap', (type) => {
    const { core, tell, take } = receiverOf(a);
    take(0, ['p'], { isLast: true });
    take(0, ['p']);
    expect(tell(type)).toEqual([]);
    expect(core.nextDeadlineMs()).toBeUndefined();
  });

  test('each sender that has left has 15 s for its last batch', () => {
    const { core, tell } = receiverOf(a, b, { name: 'c', run: 'stays' });
    expect(tell('sender-left', 1_000)).toEqual([]);
    tell('sender-left', 2_000, b);
    expect(core.nextDeadlineMs()).toBe(16_000);
    expect(tell('tick', 15_999)).toEqual([]);
    expect(core.nextDeadlineMs()).toBe(16_000);
    expect(tell('tick', 16_000)).toEqual([gap(16_000)]);
    expect(core.nextDeadlineMs()).toBe(17_000);
    expect(tell('tick', 17_500)).toEqual([gap(17_500, 'b')]);
    expect(core.nextDeadlineMs()).toBeUndefined();
  });

  test('a last batch in that time prevents the gap', () => {
    const { tell, take } = receiverOf(a);
    tell('sender-left');
    expect(take(0, ['p'], { isLast: true })).toEqual([delivery('p')]);
    expect(tell('tick', 60_000)).toEqual([]);
  });

  test('an unknown sender is a gap, unless it becomes a member in that time', () => {
    const { tell, take } = receiverOf();
    take(0, ['p']);
    take(0, ['p'], { from: b });
    tell('sender-up', 1_000, b);
    expect(tell('tick', 15_000)).toEqual([gap(15_000)]);
  });

  test('members and the newest 10,000 senders that are gone are remembered', () => {
    const { tell, take } = receiverOf(a);
    const other = (number) => ({ name: 'b', run: `${number}` });
    const isForgotten = (from) => take(0, ['p'], { from }).length > 0;
    take(0, ['p']);
    tell('sender-failed');
    tell('sender-up');
    for (let number = 0; number < 10_002; number += 1) take(0, ['p'], { from: other(number) });
    expect([a, other(2), other(1)].map(isForgotten)).toEqual([false, false, true]);
  });
});
