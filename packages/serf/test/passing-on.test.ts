import { describe, expect, test } from 'vitest';
import type { SerfMessage } from '../src/core/messages.js';
import { saidEvent, saidQuery } from './support/said-messages.js';
import { endpointOf, SerfBench } from './support/serf-bench.js';

const NO_BYTES = new Uint8Array(0);
/**
 * The eight other members. In a pool of nine, HashiCorp's Serf would send each message only four
 * times, too few to reach them all.
 */
const others = ['m1', 'm2', 'm3', 'm4', 'm5', 'm6', 'm7', 'm8'];

const messages: readonly SerfMessage[] = [
  saidEvent({ time: 7, name: 'deploy' }),
  { type: 'leave', time: 7, node: 'm4', isPrune: false },
  saidQuery({ time: 7, id: 1, timeoutMs: 60_000 }),
];

/** A small pool without waiting messages. */
function quietBench(): SerfBench {
  const bench = new SerfBench();
  for (const name of others) bench.arrive(name);
  bench.quieten(20_000);
  return bench;
}

/** Number of messages of this type that each member got. */
function tellings(bench: SerfBench, type: SerfMessage['type']): Record<string, number> {
  const counts: Record<string, number> = {};
  for (const { to, message } of bench.takeSent()) {
    if (message.type === type) counts[to] = (counts[to] ?? 0) + 1;
  }
  return counts;
}

describe('in a small pool', () => {
  test.each(messages)('a $type goes to every member except its sender', (message) => {
    const bench = quietBench();
    bench.hear('m1', message);
    bench.run(10_000);
    const hosts = others.slice(1).map((name) => endpointOf(name).host);
    expect(Object.keys(tellings(bench, message.type)).sort()).toEqual(hosts);
    const { intentQueueCount, eventQueueCount, queryQueueCount } = bench.core.stats();
    expect([intentQueueCount, eventQueueCount, queryQueueCount]).toEqual([0, 0, 0]);
  });

  test('our own event goes to each other member once', () => {
    const bench = quietBench();
    const event = { name: 'deploy', payload: NO_BYTES, canCoalesce: false } as const;
    bench.give({ type: 'user-event', commandId: 1, ...event });
    bench.run(10_000);
    const once = Object.fromEntries(others.map((name) => [endpointOf(name).host, 1]));
    expect(tellings(bench, 'user-event')).toEqual(once);
  });
});

describe('a message that is too long for a packet', () => {
  const long = new Uint8Array(5_000);
  const tuning = { userEventBytesMax: 9_216, queryBytesMax: 9_216 };

  test.each(['ours', 'of a peer'])(
    'travels with full exchanges if it is an event %s, and blocks no other message',
    (whose) => {
      const bench = new SerfBench(tuning);
      bench.arrive('m1');
      const event = { name: 'long', payload: long } as const;
      if (whose === 'ours')
        bench.give({ type: 'user-event', commandId: 1, canCoalesce: false, ...event });
      else bench.hear('m1', saidEvent(event));
      bench.hear('m1', saidEvent({ time: 8, name: 'short' }));
      bench.run(10_000);
      expect(bench.core.stats().eventQueueCount).toBe(0);
      const { events } = bench.exchange('m1', {});
      expect(events.flatMap((slot) => slot?.events.map(({ name }) => name) ?? [])).toEqual([
        'long',
        'short',
      ]);
    },
  );

  test('is refused if it is a query, which exchanges do not carry', () => {
    const bench = new SerfBench(tuning);
    const plain = { filters: [], wantsAck: false, relayFactor: 0 } as const;
    bench.give({ type: 'query', commandId: 2, name: 'deploy', payload: long, ...plain });
    expect(bench.outcomes.get(2)).toMatchObject({ type: 'failed', reason: 'too-large' });
  });
});

describe('a member that joins late', () => {
  test('gets no query whose time is over, neither ours nor that of a peer', () => {
    const bench = new SerfBench();
    bench.give({
      type: 'query',
      commandId: 1,
      name: 'remove-key',
      payload: NO_BYTES,
      filters: [],
      wantsAck: false,
      relayFactor: 0,
      timeoutMs: 1_000,
    });
    bench.run(2_000);
    expect(bench.core.stats().queryQueueCount).toBe(0);
    bench.arrive('m1');
    bench.hear('m1', saidQuery({ time: 7, id: 1, timeoutMs: 1_000 }));
    bench.run(2_000);
    bench.arrive('m2');
    bench.run(10_000);
    expect(tellings(bench, 'query')).toEqual({});
  });
});
