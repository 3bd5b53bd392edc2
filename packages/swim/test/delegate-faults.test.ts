import { type LogFields, silentLogger } from '@konsul/runtime';
import { World } from '@konsul/simulation';
import { describe, expect, test } from 'vitest';
import { createSwim, type Swim, type SwimDelegate } from '../src/index.js';

const PORT = 7_946;
const STATE = Uint8Array.of(1);

function fail(): never {
  throw new Error('unknown format');
}

/** Joins `peer` to `host`, which has the delegate, and lets both gossip for a while. */
async function meet(delegate: object) {
  const world = new World({ seed: 1, tracesNetwork: false });
  const members = new Map<string, Swim>();
  const errors = new Set<string>();
  const received: Uint8Array[] = [];
  const error = (message: string, fields?: LogFields): void =>
    void errors.add([message, fields?.['error'] ?? []].flat().join(': '));
  const delegates: Record<string, SwimDelegate> = {
    host: delegate,
    peer: {
      localState: () => STATE,
      mergeRemoteState: (bytes) => received.push(bytes),
      onPingComplete: (_member, _rttMs, bytes) => bytes.length > 0 && received.push(bytes),
    },
  };
  for (const [name, own] of Object.entries(delegates)) {
    world.addNode(name, async (node) => {
      const member = createSwim({
        name,
        delegate: own,
        clock: node.clock,
        rng: node.rng,
        logger: { ...silentLogger, error },
        transport: { datagrams: node.datagram(PORT), streams: node.stream(PORT) },
      });
      members.set(name, member);
      await member.start();
    });
  }
  await world.runAsync(100);
  const [host, peer] = [members.get('host'), members.get('peer')] as [Swim, Swim];
  await world.complete(peer.join([`${world.addressOf('host')}:${PORT}`]).catch(() => undefined));
  const known = host.members().length;
  await world.runAsync(10_000);
  const isRunning = await world.complete(
    host.leave().then(
      () => true,
      () => false,
    ),
  );
  return { known, isRunning, errors: [...errors], received };
}

describe('a member logs the fault of a hook, and goes on', () => {
  test.each(['mergeRemoteState', 'localState', 'ackPayload', 'onMemberEvent', 'onPingComplete'])(
    'if %s throws',
    async (name) => {
      const errors = [`delegate.${name} threw: Error: unknown format`];
      expect(await meet({ [name]: fail })).toEqual({
        known: 2,
        isRunning: true,
        errors,
        received: [],
      });
    },
  );

  test('if an async hook rejects', async () => {
    expect(await meet({ mergeRemoteState: async () => fail() })).toMatchObject({
      isRunning: true,
      errors: ['delegate.mergeRemoteState threw: Error: unknown format'],
    });
  });

  test.each([
    ['localState', () => 'text'],
    ['localState', () => Promise.reject(new Error('late'))],
    ['ackPayload', () => 'text'],
  ])('and sends nothing if %s returns no bytes', async (name, hook) => {
    expect(await meet({ [name]: hook })).toEqual({
      known: 2,
      isRunning: true,
      errors: expect.arrayContaining([
        expect.stringMatching(`${name} returns must be a Uint8Array`),
      ]),
      received: [],
    });
  });

  test.each<[string, object]>([
    ['vetoRequest', { vetoRequest: fail }],
    ['vetoMerge', { vetoMerge: fail }],
    ['vetoAlive', { vetoAlive: ({ name }: { name: string }) => (name === 'host' ? undefined : 1) }],
    ['checkMerge', { checkMerge: fail }],
    ['checkMerge().add', { checkMerge: () => ({ add: fail, end: () => undefined }) }],
    ['checkMerge().end', { checkMerge: () => ({ add: () => undefined, end: fail }) }],
  ])('and admits nobody if %s fails', async (name, delegate) => {
    expect(await meet(delegate)).toMatchObject({
      known: 1,
      isRunning: true,
      errors: [expect.stringContaining(`delegate.${name}`)],
    });
  });
});

test('a delegate keeps its own fields and methods, and may have no state to send', async () => {
  class Counter {
    #count = 0;
    localStates = [];
    local(): void {}
    merge(): void {
      this.#count += 1;
    }
    mergeRemoteState(): void {
      this.merge();
    }
    mergeRemoteStates(): void {}
    ackPayload(): undefined {}
    get count(): number {
      return this.#count;
    }
  }
  const counter = new Counter();
  expect(await meet(counter)).toMatchObject({ known: 2, errors: [] });
  expect(counter.count).toBeGreaterThan(0);
});

test.each<[object, string]>([
  [{ mergeRemotState() {} }, 'did you mean delegate.mergeRemoteState?'],
  [
    new (class {
      LocalState(): void {}
    })(),
    'did you mean delegate.localState?',
  ],
  [{ localState: STATE }, 'delegate.localState must be a function'],
  [{ async localState() {} }, 'delegate.localState must not be async'],
  [{ broadcastQueues: [{}] }, 'delegate.broadcastQueues must be a list of BroadcastQueue'],
])('createSwim refuses the delegate %o', (delegate, problem) => {
  expect(() => createSwim({ name: 'a', wire: { label: '' }, delegate })).toThrow(problem);
});
