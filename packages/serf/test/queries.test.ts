import type { PacketMessage } from '@konsul/swim/core';
import { describe, expect, test } from 'vitest';
import type { SerfOutcome } from '../src/core/effect.js';
import type { SerfInput } from '../src/core/input.js';
import type { QueryMessage } from '../src/core/messages.js';
import { saidEvent, saidQuery } from './support/said-messages.js';
import { addressOf, benchWith, endpointOf, SerfBench } from './support/serf-bench.js';

const NO_BYTES = new Uint8Array(0);

type QueryCommand = Extract<SerfInput, { readonly type: 'query' }>;

const ask = (more: Partial<QueryCommand> = {}): QueryCommand => ({
  type: 'query',
  commandId: 1,
  name: 'uptime',
  payload: NO_BYTES,
  filters: [],
  wantsAck: false,
  relayFactor: 0,
  ...more,
});

/** Runs the bench for a moment, and returns the first query that it has gossiped. */
function spreadQuery(bench: SerfBench): QueryMessage {
  bench.run(400);
  const [query] = bench.takeMessages('query');
  if (query === undefined) throw new Error('no query was spread');
  return query;
}

function reply(bench: SerfBench, query: QueryMessage, from: string, isAck = false): void {
  const payload = isAck ? NO_BYTES : Uint8Array.of(1);
  bench.hear(from, {
    type: 'query-response',
    time: query.time,
    id: query.id,
    from,
    isAck,
    payload,
  });
}

function replies(bench: SerfBench): readonly string[] {
  return bench.effects.flatMap((effect) => {
    if (effect.type === 'query-reply') return [`${effect.reply.type} ${effect.reply.from}`];
    return effect.type === 'query-ended' ? ['end'] : [];
  });
}

function failure(outcome: SerfOutcome | undefined): string {
  return outcome?.type === 'failed' ? outcome.reason : `${outcome?.type}`;
}

describe('sending a query', () => {
  test('collects one answer from each member, and ends when all have answered', () => {
    const bench = benchWith('m1', 'm2');
    bench.give(ask());
    expect(bench.outcomes.get(1)).toMatchObject({ type: 'query-started', queryId: 1 });
    const query = spreadQuery(bench);
    expect(query).toMatchObject({ sourceNode: 'm0', timeoutMs: 3_200, time: 1 });
    reply(bench, query, 'm1');
    reply(bench, query, 'm1');
    reply(bench, query, 'm2');
    expect(replies(bench)).toEqual(['response m1', 'response m2']);
    const [event] = bench.events.filter(({ type }) => type === 'query');
    bench.give({
      type: 'respond',
      commandId: 2,
      key: event?.type === 'query' ? event.key : 0,
      payload: NO_BYTES,
    });
    expect(replies(bench)).toEqual(['response m1', 'response m2', 'response m0', 'end']);
  });

  test('ends at the deadline if a member does not answer', () => {
    const bench = benchWith('m1');
    bench.give(ask({ timeoutMs: 1_000 }));
    reply(bench, spreadQuery(bench), 'm1');
    bench.run(2_000);
    expect(replies(bench)).toEqual(['response m1', 'end']);
  });

  test('does not wait for a member that is gone', () => {
    const bench = benchWith('m1', 'm2');
    bench.give(ask({ filters: [{ type: 'nodes', names: ['m1', 'm2'] }] }));
    reply(bench, spreadQuery(bench), 'm1');
    bench.depart('m2');
    expect(replies(bench)).toEqual(['response m1', 'end']);
  });

  test('also waits for acks if they are requested', () => {
    const bench = benchWith('m1');
    bench.give(ask({ wantsAck: true, filters: [{ type: 'nodes', names: ['m1'] }] }));
    const query = spreadQuery(bench);
    reply(bench, query, 'm1');
    expect(replies(bench)).toEqual(['response m1']);
    reply(bench, query, 'm1', true);
    expect(replies(bench)).toEqual(['response m1', 'ack m1', 'end']);
  });

  test('needs only acks to find the reachable members', () => {
    const bench = benchWith('m1');
    bench.give(ask({ name: '_serf_ping', wantsAck: true }));
    reply(bench, spreadQuery(bench), 'm1', true);
    expect(replies(bench)).toEqual(['ack m0', 'ack m1', 'end']);
  });

  test('accepts no more answers than there were members, and none for other queries', () => {
    const bench = benchWith('m1');
    bench.give(ask({ timeoutMs: 1_000 }));
    const query = spreadQuery(bench);
    reply(bench, { ...query, id: query.id + 1 }, 'm1');
    reply(bench, { ...query, time: query.time + 1 }, 'm1');
    for (const name of ['x1', 'x2', 'x3']) reply(bench, query, name);
    expect(replies(bench)).toEqual(['response x1', 'response x2']);
    expect(bench.rejects()).toEqual(['serf-query-limit']);
  });

  test('can be cancelled', () => {
    const bench = benchWith('m1');
    bench.give(ask());
    const query = spreadQuery(bench);
    bench.give({ type: 'cancel-query', queryId: 1 });
    reply(bench, query, 'm1');
    expect(replies(bench)).toEqual(['end']);
  });

  test.each([
    ['what is too large', ask({ payload: new Uint8Array(2_000) }), {}, 'too-large'],
    ['in a name of the protocol', ask({ name: '_serf_list-keys' }), {}, 'reserved-name'],
    ['in a protocol without queries', ask(), { protocolVersion: 3 }, 'unsupported'],
  ])('is refused for %s', (_, command, tuning, reason) => {
    const bench = new SerfBench(tuning);
    bench.give(command);
    expect(failure(bench.outcomes.get(1))).toBe(reason);
  });

  test('is refused while too many queries are open', () => {
    const bench = new SerfBench({ openQueryCountMax: 2 });
    for (const commandId of [1, 2, 3]) bench.give(ask({ commandId }));
    expect(failure(bench.outcomes.get(3))).toBe('too-many-queries');
    bench.run(4_000);
    bench.give(ask({ commandId: 4 }));
    expect(failure(bench.outcomes.get(4))).toBe('query-started');
  });
});

describe('receiving a query', () => {
  test('reports it once, passes it on and answers it once', () => {
    const bench = benchWith('m1', 'm2');
    bench.hear('m1', saidQuery());
    bench.hear('m2', saidQuery());
    expect(bench.takeEvents()).toEqual(['query uptime']);
    bench.give({ type: 'respond', commandId: 1, key: 1, payload: Uint8Array.of(9) });
    bench.give({ type: 'respond', commandId: 2, key: 1, payload: Uint8Array.of(9) });
    expect(failure(bench.outcomes.get(2))).toBe('query-closed');
    bench.run(2_000);
    const sent = bench.takeSent();
    const answers = sent.filter(({ message }) => message.type === 'query-response');
    expect(answers).toEqual([
      {
        to: '10.0.0.1',
        message: expect.objectContaining({ time: 5, id: 77, from: 'm0', isAck: false }),
      },
    ]);
    expect(sent.some(({ message }) => message.type === 'query')).toBe(true);
  });

  test('allows an answer only in time, and up to a maximum length', () => {
    const bench = benchWith('m1');
    bench.hear('m1', saidQuery());
    bench.give({ type: 'respond', commandId: 1, key: 1, payload: new Uint8Array(1_024) });
    expect(failure(bench.outcomes.get(1))).toBe('too-large');
    bench.run(1_001);
    bench.give({ type: 'respond', commandId: 2, key: 1, payload: NO_BYTES });
    expect(failure(bench.outcomes.get(2))).toBe('query-closed');
  });

  test('sends an ack if it is requested, and passes on queries for other members too', () => {
    const bench = benchWith('m1', 'm2');
    bench.hear('m1', saidQuery({ wantsAck: true, isNoBroadcast: true }));
    expect(bench.takeMessages('query-response')).toMatchObject([{ isAck: true, from: 'm0' }]);
    bench.run(1_000);
    expect(bench.takeMessages('query')).toEqual([]);
    bench.takeEvents();
    bench.hear(
      'm1',
      saidQuery({ time: 6, wantsAck: true, filters: [{ type: 'nodes', names: ['m2'] }] }),
    );
    bench.run(1_000);
    expect(bench.takeEvents()).toEqual([]);
    const types = new Set(bench.takeSent().map(({ message }) => message.type));
    expect([...types]).toEqual(['query']);
  });

  test('counts neither answered nor expired queries towards its limit', () => {
    const bench = new SerfBench({ pendingQueryCountMax: 2 });
    for (const time of [5, 6]) bench.hear('m1', saidQuery({ time }));
    for (const event of bench.events) {
      if (event.type !== 'query') continue;
      bench.give({ type: 'respond', commandId: event.key, key: event.key, payload: NO_BYTES });
    }
    for (const time of [7, 8]) bench.hear('m1', saidQuery({ time }));
    bench.run(60_000);
    for (const time of [9, 10]) bench.hear('m1', saidQuery({ time }));
    expect(bench.events.filter(({ type }) => type === 'query')).toHaveLength(6);
    expect(bench.rejects()).toEqual([]);
  });

  test('works with a limited number of unanswered queries', () => {
    const bench = new SerfBench({ pendingQueryCountMax: 2 });
    for (const time of [5, 6, 7]) bench.hear('m1', saidQuery({ time }));
    const keys = bench.events.flatMap((event) => (event.type === 'query' ? [event.key] : []));
    expect(keys).toHaveLength(3);
    expect(bench.rejects()).toEqual(['serf-query-limit']);
    for (const key of keys) {
      bench.give({ type: 'respond', commandId: key, key, payload: NO_BYTES });
    }
    // Only two queries may be pending, so the oldest one was dropped, and the response to it fails.
    expect(keys.map((key) => bench.outcomes.get(key)?.type)).toEqual(['failed', 'done', 'done']);
  });

  test('with a relay factor also sends the answer through other members', () => {
    const bench = benchWith('m1', 'm2', 'm3', 'm4');
    bench.hear('m1', saidQuery({ wantsAck: true, relayFactor: 2, isNoBroadcast: true }));
    const sent = bench.takeSent();
    expect(sent.filter(({ message }) => message.type === 'query-response')).toHaveLength(1);
    const relayed = sent.filter(({ message }) => message.type === 'relay');
    expect(new Set(relayed.map(({ to }) => to)).size).toBe(2);
    expect(relayed[0]?.message).toMatchObject({ node: 'm1', port: 7_946 });
  });

  test('uses only members that can relay, and none if there are too few', () => {
    const bench = benchWith('m1', 'm2');
    bench.arrive('m3', { versions: Uint8Array.of(1, 4, 2, 2, 5, 5) });
    const relays = (id: number, relayFactor: number): readonly string[] => {
      bench.hear('m1', saidQuery({ id, wantsAck: true, relayFactor, isNoBroadcast: true }));
      const sent = bench.takeSent().filter(({ message }) => message.type === 'relay');
      return sent.map(({ to }) => to).sort();
    };
    expect(relays(1, 3)).toEqual(['10.0.0.1', '10.0.0.2']);
    expect(relays(2, 4)).toEqual([]);
  });
});

describe('relaying an answer', () => {
  const inner = (bench: SerfBench): Uint8Array =>
    bench.codec.encode({
      type: 'query-response',
      time: 1,
      id: 1,
      from: 'm2',
      isAck: true,
      payload: NO_BYTES,
    });

  test('passes a message on to a member, with or without its name', () => {
    const bench = benchWith('m1', 'm2');
    for (const node of ['m1', '']) {
      bench.hear('m2', {
        type: 'relay',
        address: addressOf('m1'),
        port: 7_946,
        node,
        message: inner(bench),
      });
    }
    expect(bench.takeSent()).toMatchObject([{ to: '10.0.0.1' }, { to: '10.0.0.1' }]);
  });

  test('does not serve unknown members, wrong addresses or further relays', () => {
    const bench = benchWith('m1', 'm2');
    const relay = {
      type: 'relay',
      address: addressOf('m1'),
      port: 7_946,
      node: 'm1',
      message: inner(bench),
    } as const;
    bench.hear('m2', { ...relay, node: 'm9', address: addressOf('m9') });
    bench.hear('m2', { ...relay, address: addressOf('m2') });
    bench.hear('m2', { ...relay, port: 53 });
    bench.hear('m2', { ...relay, node: '', port: 53 });
    bench.hear('m2', { ...relay, message: bench.codec.encode(relay) });
    bench.hear('m2', { ...relay, message: new Uint8Array(1_025) });
    expect(bench.takeSent()).toEqual([]);
    expect(bench.rejects()).toEqual(Array.from({ length: 6 }, () => 'serf-relay-refused'));
  });
});

describe('user events', () => {
  test('reach this member and the others once, and have a maximum length', () => {
    const bench = benchWith('m1', 'm2');
    const event = {
      type: 'user-event',
      commandId: 1,
      name: 'go',
      payload: NO_BYTES,
      canCoalesce: false,
    } as const;
    bench.give(event);
    bench.give({ ...event, commandId: 2, payload: new Uint8Array(512) });
    expect(failure(bench.outcomes.get(2))).toBe('too-large');
    expect(bench.takeEvents()).toEqual(['user-event go']);
    bench.run(1_000);
    const [sent] = bench.takeMessages('user-event');
    expect(sent).toMatchObject({ name: 'go', time: 1 });
    bench.hear('m1', saidEvent());
    expect(bench.takeEvents()).toEqual([]);
    expect(bench.core.stats().eventTime).toBe(2);
  });

  test('that are much too old are refused', () => {
    const bench = benchWith('m1');
    bench.hear('m1', saidEvent({ time: 1_000 }), saidEvent({ time: 100 }));
    expect(bench.takeEvents()).toEqual(['user-event go']);
    expect(bench.rejects()).toEqual(['serf-event-too-old']);
  });

  test('are coalesced if they allow it', () => {
    const bench = new SerfBench({ userCoalesceMs: 1_000, userQuiescentMs: 200 });
    bench.takeEvents();
    const event = {
      type: 'user-event',
      name: 'deploy',
      payload: NO_BYTES,
      canCoalesce: true,
    } as const;
    bench.hear(
      'm1',
      { ...event, time: 1 },
      { ...event, time: 2 },
      { ...event, time: 3, canCoalesce: false },
    );
    expect(bench.takeEvents()).toEqual(['user-event deploy']);
    bench.run(250);
    expect(bench.events).toMatchObject([{ type: 'user-event', time: 2 }]);
  });
});

type PingMessage = Extract<PacketMessage, { readonly type: 'ping' }>;

describe('a vote about a name that two members have', () => {
  const dispute = (bench: SerfBench): void => {
    bench.hearBelow('m3', {
      type: 'alive',
      incarnation: 9,
      node: 'm0',
      address: addressOf('m66'),
      port: 7_946,
      meta: NO_BYTES,
      versions: Uint8Array.of(1, 5, 2, 2, 5, 5),
    });
  };
  const vote = (
    bench: SerfBench,
    query: QueryMessage,
    from: string,
    belief: 'ours' | 'other' | 'none',
  ): void => {
    const versions = { min: 1, max: 5, current: 2 };
    const address = addressOf(belief === 'ours' ? 'm0' : 'm66');
    const known = { name: 'm0', address, port: 7_946, tags: {}, status: 1 };
    const payload = bench.codec.encodeConflictAnswer(
      belief === 'none' ? 'none' : { ...known, gossipVersions: versions, serfVersions: versions },
    );
    bench.hear(from, {
      type: 'query-response',
      time: query.time,
      id: query.id,
      from,
      isAck: false,
      payload,
    });
  };

  /** The ping to the address of the other member with our name. */
  const pingOf = (bench: SerfBench): PingMessage => {
    const messages = bench.effects.flatMap((effect) =>
      effect.type === 'send' && effect.to.host === endpointOf('m66').host
        ? bench.swimCodec.decodePacket(effect.bytes).messages
        : [],
    );
    const ping = messages.find((message) => message.type === 'ping');
    if (ping === undefined) throw new Error('the other was not pinged');
    expect(ping.node).toBe('m0');
    return ping;
  };
  const answer = (bench: SerfBench, { seqNo }: PingMessage): void => {
    bench.hearBelow('m66', { type: 'ack', seqNo, payload: NO_BYTES });
  };
  /**
   * Sets up a name conflict in which all members have voted for the other member. That member has
   * not answered our ping yet.
   */
  const outvoted = (): { readonly bench: SerfBench; readonly ping: PingMessage } => {
    const bench = benchWith('m1', 'm2', 'm3');
    dispute(bench);
    const ping = pingOf(bench);
    const query = spreadQuery(bench);
    for (const from of ['m1', 'm2', 'm3']) vote(bench, query, from, 'other');
    bench.run(50);
    return { bench, ping };
  };

  test.each([
    ['is kept by a majority', ['ours', 'ours', 'other'], false],
    ['is lost without one', ['ours', 'other', 'other'], true],
    ['is lost when nobody knows us', ['none', 'none', 'none'], true],
    ['is kept when nobody answers', [], false],
  ] as const)('%s', (_, beliefs, isLost) => {
    const bench = benchWith('m1', 'm2', 'm3');
    dispute(bench);
    answer(bench, pingOf(bench));
    const query = spreadQuery(bench);
    expect(query.name).toBe('_serf_conflict');
    for (const [index, belief] of beliefs.entries()) vote(bench, query, `m${index + 1}`, belief);
    bench.run(5_000);
    expect(bench.takeEvents()).toEqual(['name-conflict', ...(isLost ? ['name-lost'] : [])]);
  });

  test.each([
    ['is lost to a member that answers after all have voted', 'the other', true],
    ['is not lost to a member that does not answer', 'nobody', false],
    ['is not lost to ourselves at the address we had before', 'we', false],
  ] as const)('%s', (_, answering, isLost) => {
    const { bench, ping } = outvoted();
    if (answering === 'we') bench.hearBelow('m66', ping);
    if (answering !== 'nobody') answer(bench, ping);
    bench.run(5_000);
    expect(bench.takeEvents()).toEqual(['name-conflict', ...(isLost ? ['name-lost'] : [])]);
  });

  test('is not lost by a member that is leaving', () => {
    const { bench, ping } = outvoted();
    bench.give({ type: 'leave', commandId: 1 });
    answer(bench, ping);
    bench.run(5_000);
    expect(bench.takeEvents()).not.toContain('name-lost');
  });

  test('ignores answers of unknown members, and is not repeated without limit', () => {
    const bench = benchWith('m1', 'm2');
    dispute(bench);
    answer(bench, pingOf(bench));
    const query = spreadQuery(bench);
    for (const from of ['x1', 'x2', 'x3']) vote(bench, query, from, 'other');
    dispute(bench);
    dispute(bench);
    bench.run(5_000);
    expect(bench.takeEvents().filter((event) => event === 'name-lost')).toEqual([]);
    const ids = new Set(bench.takeMessages('query').map(({ id }) => id));
    expect(ids.size).toBeLessThanOrEqual(1);
  });

  test('gets an answer from every member, except about its own name', () => {
    const bench = benchWith('m1', 'm2');
    const question = (name: string, time: number): QueryMessage =>
      saidQuery({
        name: '_serf_conflict',
        payload: bench.codec.encodeConflictQuestion(name),
        time,
        isNoBroadcast: true,
      });
    bench.hear('m1', question('m2', 5), question('m9', 6), question('m0', 7));
    const answers = bench
      .takeMessages('query-response')
      .map(({ payload }) => bench.codec.decodeConflictAnswer(payload));
    expect(answers).toEqual([
      expect.objectContaining({ name: 'm2', port: 7_946, status: 1 }),
      'none',
    ]);
  });
});
