import { describe, expect, test } from 'vitest';
import { TopicSender } from './topic-sender.js';

const KIB = 1024;
/** With their overhead, four such messages fill the buffer exactly. */
const QUARTER_BYTES = 16 * KIB * KIB - 64;
const CLOSED = { type: 'closed' };

const send = (run, first, messages, { isRelayed = false, ...rest } = {}) => ({
  type: 'send',
  run,
  isRelayed,
  batch: { first, messages, skippedAgeMs: 0, isLast: false, ...rest },
});

/** `tell` and `publish` give the effects of a whole turn. */
function senderTo(...runs) {
  const core = new TopicSender();
  const turn = (inputs, nowMs) => [
    ...inputs.flatMap((input) => core.step(input, nowMs)),
    ...core.flush(nowMs),
  ];
  const tell = (type, run?, nowMs = 0) => turn([{ type, run }], nowMs);
  const publish = (texts, { bytes = 1, nowMs = 0 } = {}) =>
    turn(
      texts.map((text) => ({ type: 'publish', text, bytes })),
      nowMs,
    );
  for (const run of runs) expect(tell('receiver-up', run)).toEqual([]);
  return { core, tell, publish };
}

describe('batches', () => {
  test('a receiver has one in flight, and holds no other receiver up', () => {
    const { core, tell, publish } = senderTo('a', 'b');
    expect(publish(['p'])).toEqual([send('a', 0, ['p']), send('b', 0, ['p'])]);
    expect(publish(['q'])).toEqual([]);
    expect(tell('sent', 'a')).toEqual([send('a', 1, ['q'])]);
    expect(tell('sent', 'a')).toEqual([]);
    expect(publish(['r'])).toEqual([send('a', 2, ['r'])]);
    expect(tell('sent', 'b')).toEqual([send('b', 1, ['q', 'r'])]);
    expect(core.nextDeadlineMs()).toBeUndefined();
  });

  test('a batch ends at 256 KiB, and numbers go on while the log is released', () => {
    const { tell, publish } = senderTo('a');
    const texts = Array.from({ length: 20 }, (_, at) => `${at}`);
    expect(publish(texts, { bytes: 128 * KIB })).toEqual([send('a', 0, ['0', '1'])]);
    for (let at = 2; at < 20; at += 2)
      expect(tell('sent', 'a')).toEqual([send('a', at, texts.slice(at, at + 2))]);
    expect(tell('sent', 'a')).toEqual([]);
  });

  test('a new receiver is told the age of the last message that it has missed', () => {
    const { tell, publish } = senderTo();
    expect(publish(['p', 'q'], { nowMs: 100 })).toEqual([]);
    expect(tell('receiver-up', 'a', 350.5)).toEqual([send('a', 2, [], { skippedAgeMs: 250 })]);
    expect(tell('sent', 'a', 400)).toEqual([]);
  });

  test('a receiver that is down gets nothing, and an answer without a batch is ignored', () => {
    const { tell, publish } = senderTo('a', 'b');
    expect(tell('not-sent', 'b')).toEqual([]);
    tell('receiver-down', 'a');
    expect(tell('sent', 'a')).toEqual([]);
    expect(publish(['p'])).toEqual([send('b', 0, ['p'])]);
  });
});

describe('a batch that was not sent', () => {
  test('is repeated after 250 ms, in turn through another member and directly', () => {
    const { core, tell, publish } = senderTo('a', 'b', 'c');
    publish(['p']);
    expect(tell('not-sent', 'a', 100)).toEqual([]);
    tell('not-sent', 'b', 200);
    expect(core.nextDeadlineMs()).toBe(350);
    expect(publish(['q'], { nowMs: 349 })).toEqual([]);
    expect(tell('tick', undefined, 350)).toEqual([send('a', 0, ['p', 'q'], { isRelayed: true })]);
    tell('not-sent', 'a', 400);
    expect(core.nextDeadlineMs()).toBe(450);
    tell('receiver-down', 'b', 400);
    expect(tell('tick', undefined, 650)).toEqual([send('a', 0, ['p', 'q'])]);
  });

  test('sends later ones through another member for 30 s', () => {
    const { tell, publish } = senderTo('a');
    publish(['p']);
    tell('not-sent', 'a');
    tell('tick', undefined, 250);
    tell('sent', 'a', 260);
    expect(publish(['q'], { nowMs: 29_999 })).toEqual([send('a', 1, ['q'], { isRelayed: true })]);
    tell('sent', 'a', 29_999);
    expect(publish(['r'], { nowMs: 30_000 })).toEqual([send('a', 2, ['r'])]);
    tell('not-sent', 'a', 30_000);
    expect(tell('tick', undefined, 30_250)).toEqual([send('a', 2, ['r'], { isRelayed: true })]);
  });
});

test('a receiver that is more than 64 MiB behind loses the oldest messages, and is told', () => {
  const { tell, publish } = senderTo();
  publish(['n', 'o'], { bytes: QUARTER_BYTES });
  tell('receiver-up', 'a');
  expect(publish(['p', 'q', 'r', 's'], { bytes: QUARTER_BYTES, nowMs: 100 })).toEqual([]);
  expect(publish(['t'], { nowMs: 200 })).toEqual([{ type: 'overrun', run: 'a' }]);
  expect(tell('sent', 'a', 500)).toEqual([send('a', 3, ['q'], { skippedAgeMs: 400 })]);
});

describe('closing', () => {
  test('ends at once without receivers', () => {
    expect(senderTo().tell('close')).toEqual([CLOSED]);
  });

  test('ends when every receiver has a last batch, which may be empty', () => {
    const { tell } = senderTo('a', 'b');
    expect(tell('close')).toEqual(['a', 'b'].map((run) => send(run, 0, [], { isLast: true })));
    expect(tell('sent', 'a')).toEqual([]);
    expect(tell('sent', 'b')).toEqual([CLOSED]);
  });

  test('sends all waiting messages first', () => {
    const { tell, publish } = senderTo('a');
    publish(['p', 'q', 'r'], { bytes: 256 * KIB });
    expect(tell('close')).toEqual([]);
    expect(tell('sent', 'a')).toEqual([send('a', 1, ['q'])]);
    expect(tell('sent', 'a')).toEqual([send('a', 2, ['r'], { isLast: true })]);
    expect(tell('sent', 'a')).toEqual([CLOSED]);
  });

  test('gives a receiver up once both ways have failed', () => {
    const { tell } = senderTo('a');
    tell('close');
    expect(tell('not-sent', 'a')).toEqual([]);
    const relayed = send('a', 0, [], { isLast: true, isRelayed: true });
    expect(tell('tick', undefined, 250)).toEqual([relayed]);
    expect(tell('not-sent', 'a', 300)).toEqual([CLOSED]);
  });
});

describe('a stream', () => {
  const write = (first, messages) => ({ type: 'write', run: 'a', first, messages });
  function streaming() {
    const sender = senderTo('a');
    expect(sender.tell('stream-up', 'a')).toEqual([]);
    const confirm = (end) => [
      ...sender.core.step({ type: 'receipt', run: 'a', end }, 0),
      ...sender.core.flush(0),
    ];
    return { ...sender, confirm };
  }

  test('needs no answers, and a batch repeats what no receipt has confirmed', () => {
    const { tell, publish, confirm } = streaming();
    expect(publish(['p'])).toEqual([write(0, ['p'])]);
    expect(publish(['q', 'r'])).toEqual([write(1, ['q', 'r'])]);
    expect(confirm(1)).toEqual([]);
    expect(confirm(0)).toEqual([]);
    expect(tell('stream-down', 'a')).toEqual([send('a', 1, ['q', 'r'])]);
    expect(tell('stream-up', 'a')).toEqual([]);
    expect(publish(['s'])).toEqual([]);
    expect(tell('sent', 'a')).toEqual([write(3, ['s'])]);
  });

  test('carries 1 MiB without a receipt, in batches of 256 KiB', () => {
    const { publish, confirm } = streaming();
    const texts = ['0', '1', '2', '3', '4', '5'];
    expect(publish(texts, { bytes: 256 * KIB })).toEqual(
      [0, 1, 2, 3].map((at) => write(at, [`${at}`])),
    );
    expect(confirm(1)).toEqual([write(4, ['4'])]);
    expect(confirm(5)).toEqual([write(5, ['5'])]);
  });

  test('leaves gaps and the last batch to calls', () => {
    const { tell, publish, confirm } = streaming();
    expect(publish(['0', '1', '2', '3'], { bytes: QUARTER_BYTES })).toEqual([write(0, ['0'])]);
    expect(publish(['4', '5'], { bytes: QUARTER_BYTES })).toEqual([
      { type: 'overrun', run: 'a' },
      send('a', 2, ['2']),
    ]);
    expect(confirm(1)).toEqual([]);
    expect(tell('sent', 'a')).toEqual([write(3, ['3'])]);
    expect(tell('close')).toEqual([send('a', 3, ['3'])]);
    expect(confirm(4)).toEqual([]);
    expect(tell('sent', 'a')).toEqual([send('a', 4, ['4'])]);
    expect(tell('sent', 'a')).toEqual([send('a', 5, ['5'], { isLast: true })]);
  });

  test('of a receiver that is gone changes nothing', () => {
    const { tell, publish, confirm } = streaming();
    tell('receiver-down', 'a');
    expect([confirm(1), tell('stream-up', 'a'), publish(['p'])]).toEqual([[], [], []]);
  });
});
