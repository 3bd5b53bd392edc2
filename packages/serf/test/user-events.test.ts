import { expect, test } from 'vitest';
import { saidEvent, saidQuery } from './support/said-messages.js';
import { SerfBench } from './support/serf-bench.js';

const event = (commandId: number) =>
  ({
    type: 'user-event',
    commandId,
    name: `e${commandId}`,
    payload: new Uint8Array(0),
    canCoalesce: false,
  }) as const;

/**
 * A bench whose member remembers the events of only four Lamport times, and therefore spreads at
 * most two of its own events at a time.
 */
function busyBench(): SerfBench {
  const bench = new SerfBench({ eventBufferCount: 4, queueDepthMax: 3 });
  bench.arrive('m1');
  bench.quieten();
  return bench;
}

test('new events wait while others are being spread, and are sent in order', () => {
  const bench = busyBench();
  for (const commandId of [1, 2, 3, 4]) bench.give(event(commandId));
  expect([...bench.outcomes.keys()]).toEqual([1, 2]);
  bench.run(10_000);
  expect([...bench.outcomes]).toEqual([1, 2, 3, 4].map((id) => [id, { type: 'done' }]));
  expect(bench.events.map((seen) => (seen.type === 'user-event' ? seen.name : ''))).toEqual(
    expect.arrayContaining(['e1', 'e2', 'e3', 'e4']),
  );
});

test('as many events as may wait are all sent, also after others were refused', () => {
  const bench = busyBench();
  for (const commandId of [1, 2, 3, 4, 5, 6, 7]) bench.give(event(commandId));
  bench.run(10_000);
  for (const commandId of [8, 9, 10, 11, 12]) bench.give(event(commandId));
  bench.run(10_000);
  const failed = [...bench.outcomes].filter(([, { type }]) => type !== 'done');
  expect([bench.outcomes.size, failed.map(([id]) => id)]).toEqual([12, [6, 7]]);
});

test('events above the limit of waiting ones are refused', () => {
  const bench = busyBench();
  for (const commandId of [1, 2, 3, 4, 5, 6]) bench.give(event(commandId));
  expect(bench.outcomes.get(6)).toEqual({
    type: 'failed',
    reason: 'too-many-events',
    detail: '3 events wait to be sent already',
  });
});

test('an event that is too long is refused at once, even if others wait', () => {
  const bench = busyBench();
  for (const commandId of [1, 2, 3]) bench.give(event(commandId));
  bench.give({ ...event(4), payload: new Uint8Array(600) });
  expect(bench.outcomes.get(4)).toMatchObject({ type: 'failed', reason: 'too-large' });
});

test('events do not wait if there is no other member, and waiting ones are refused at a leave', () => {
  const alone = new SerfBench({ eventBufferCount: 4 });
  for (const commandId of [1, 2, 3]) alone.give(event(commandId));
  expect(alone.outcomes.size).toBe(3);
  const leaving = busyBench();
  for (const commandId of [1, 2, 3]) leaving.give(event(commandId));
  leaving.give({ type: 'leave', commandId: 4 });
  expect(leaving.outcomes.get(3)).toMatchObject({ type: 'failed', reason: 'left' });
});

test.each([true, false])(
  'events and queries are delivered and passed on only if accepted: %s',
  (areEventsAccepted) => {
    const bench = new SerfBench({ areEventsAccepted });
    bench.arrive('m2');
    bench.arrive('m1');
    bench.quieten();
    bench.takeEvents();
    bench.hear('m1', saidEvent(), saidQuery());
    const events = [{ time: 9, events: [{ name: 'old', payload: new Uint8Array(0) }] }];
    bench.exchange('m1', { eventTime: 10, events });
    expect(bench.takeEvents()).toHaveLength(areEventsAccepted ? 3 : 0);
    bench.run(1000);
    expect(bench.takeSent().length > 0).toBe(areEventsAccepted);
  },
);
