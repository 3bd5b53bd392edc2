import { createFederationRouter } from '@konsul/federation-router';
import {
  type CallOptions,
  type ConnectionPool,
  methodError,
  type Peer,
  RpcError,
} from '@konsul/rpc';
import { seededRng } from '@konsul/runtime';
import { VirtualClock } from '@konsul/simulation';
import { beforeEach, describe, expect, test, vi } from 'vitest';
import { eventually } from '../../../../test/support/eventually.js';
import { withDatacenterRules } from '../../test/support/datacenter-rules.js';
import { kvApply, kvGet } from '../features/data/kv/endpoints.js';
import { queryExecute } from '../features/data/queries/endpoints.js';
import { federationWrite } from '../features/global/federation/endpoints.js';
import { globalDataRule } from '../features/global/federation/server/global-data-rule.js';
import { autopilotState } from '../features/operations/autopilot/endpoints.js';
import { operatorRaftTransferLeader } from '../features/operations/operator/endpoints.js';
import { snapshotSave } from '../features/operations/snapshots/endpoints.js';
import { stateEndpoints } from '../features/registry.js';
import { stateSchema } from '../features/state-machine.js';
import { isMalformed } from '../store/codec.js';
import { StateHolder } from '../store/state-holder.js';
import { Admission } from './admission.js';
import { Call } from './call.js';
import type { CallRule } from './call-rule.js';
import type { Endpoint, ServerEndpoint } from './endpoint.js';
import type { RequestEnvelope } from './envelope.js';
import { answerEnvelopeCodec, requestEnvelopeCodec } from './envelope-codec.js';
import type { Caller } from './inbound-calls.js';
import { RequestPath, type RequestPathOptions } from './request-path.js';
import type { ServerRole } from './server-role.js';

const endpoints = stateEndpoints as ReadonlyMap<string, Endpoint>;
const text = (value: string): Uint8Array => new TextEncoder().encode(value);
const put = (key: string, value: string): Parameters<typeof kvApply.command>[0] => ({
  type: 'kv-set',
  key,
  value: text(value),
  flags: 0n,
});

/** A server role over a real state. The tests decide about its leadership. */
class FakeRole implements ServerRole {
  callRules: ServerRole['callRules'] = [];
  readonly holder = new StateHolder(stateSchema);
  isReadyLeader = true;
  leaderEndpoint: ServerRole['leaderEndpoint'] = undefined;
  lastContactMs: number | undefined = 0;
  verifications = 0;
  readonly leaderListeners = new Set<() => void>();
  #index = 0;

  get isLeaderKnown(): boolean {
    return this.isReadyLeader || this.leaderEndpoint !== undefined;
  }
  get state(): ServerRole['state'] {
    return this.holder.state;
  }
  createWatchSet(): ReturnType<ServerRole['createWatchSet']> {
    return this.holder.createWatchSet();
  }
  propose(command: Uint8Array): ReturnType<ServerRole['propose']> {
    this.#index += 1;
    return Promise.resolve(this.holder.apply(command, this.#index));
  }
  verifyLeadership(): Promise<void> {
    this.verifications += 1;
    return Promise.resolve();
  }
  serve(_name: string): Promise<unknown> {
    return Promise.reject(new Error('nothing is served here'));
  }
  onLeaderChanged(listener: () => void): () => void {
    this.leaderListeners.add(listener);
    return () => this.leaderListeners.delete(listener);
  }
  /** Sets whether this server leads, or where the leader is, and notifies the listeners. */
  lead(decided: Partial<Pick<FakeRole, 'isReadyLeader' | 'leaderEndpoint'>>): void {
    Object.assign(this, decided);
    for (const listener of [...this.leaderListeners]) listener();
  }
}

type Reply = (
  envelope: RequestEnvelope,
  peer: Peer,
) => Uint8Array | Error | 'silence' | 'no-connection';

class FakePool {
  readonly calls: { peer: Peer; envelope: RequestEnvelope; timeoutMs: number }[] = [];
  reply: Reply = () => new RpcError('DIAL_FAILED', 'connect: connection refused');

  call(peer: Peer, _: string, body: Uint8Array, options: CallOptions = {}): Promise<Uint8Array> {
    const envelope = requestEnvelopeCodec.decode(body);
    if (isMalformed(envelope)) return Promise.reject(new Error(envelope.reason));
    this.calls.push({ peer, envelope, timeoutMs: options.timeoutMs ?? 0 });
    const reply = this.reply(envelope, peer);
    if (reply === 'silence') options.onSent?.();
    if (reply === 'silence' || reply === 'no-connection') {
      return new Promise((_, reject) => {
        options.cancellation?.addEventListener('abort', () =>
          reject(new RpcError('CANCELLED', '')),
        );
      });
    }
    return reply instanceof Error ? Promise.reject(reply) : Promise.resolve(reply);
  }
}

let clock: VirtualClock;
/** The number of timers that are pending before any request is made. They belong to the router. */
let timerCount: number;
let connections: FakePool;
let role: FakeRole;
let router: ReturnType<typeof createFederationRouter>;
let callTimeoutMs: number;
/** Whether servers answer the router's pings. */
let isPinged: boolean;

beforeEach(() => {
  clock = new VirtualClock();
  connections = new FakePool();
  role = new FakeRole();
  isPinged = true;
  router = createFederationRouter({
    localDatacenter: 'dc1',
    ping: async () => isPinged,
    clock,
    rng: seededRng(1),
  });
  router.addArea('lan');
  timerCount = clock.pendingCount;
  callTimeoutMs = 60_000;
});

const createPath = (options: {
  isServer: boolean;
  hasRules?: boolean;
  admit?: () => boolean;
  admission?: Admission;
  detour?: (datacenter: string) => boolean;
}): RequestPath => {
  const parts: RequestPathOptions = {
    datacenter: 'dc1',
    endpoints,
    router,
    connections: connections as unknown as ConnectionPool,
    holdTimeoutMs: 7000,
    callTimeoutMs: () => callTimeoutMs,
    usesTls: false,
    clock,
    rng: seededRng(1),
    ...(options.isServer ? { role } : {}),
    admission: options.admission,
    ...(options.detour === undefined ? {} : { detour: options.detour }),
    ...(options.admit === undefined ? {} : { admit: options.admit }),
  };
  return new RequestPath(options.hasRules === false ? parts : withDatacenterRules(parts));
};

const runQuery = (path: RequestPath, consistency: string, maxStaleMs = 0): Promise<unknown> => {
  const asked = { idOrName: 'q', segment: '', near: '', limit: 0, isOfMesh: false };
  const place = { node: '', datacenter: 'dc1', clientAddress: '' };
  return path.serve(queryExecute, { ...asked, ...place, consistency, maxStaleMs });
};

const addServer = (name: string, datacenter: string, port: number): void =>
  router.serverJoined('lan', { name, datacenter, endpoint: { host: '127.0.0.1', port } });

/**
 * Advances virtual time, and lets promises settle between the steps, until `promise` has settled.
 */
async function advanceUntilSettled<T>(promise: Promise<T>): Promise<T> {
  let isSettled = false;
  const mark = (): void => {
    isSettled = true;
  };
  promise.then(mark, mark);
  for (let step = 0; step < 1000 && !isSettled; step += 1) {
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
    if (!isSettled) clock.runNext();
  }
  return promise;
}

const kvAnswer = (value: string): Uint8Array => {
  const pair = {
    key: 'k',
    value: text(value),
    flags: 0n,
    lockIndex: 0,
    session: '',
    createIndex: 1,
    modifyIndex: 9,
  };
  return answerEnvelopeCodec.encode({
    index: 9,
    lastContactMs: 3,
    isLeaderKnown: true,
    consistency: 'stale',
    body: kvGet.response.encode(pair),
  });
};

describe('on the leader', () => {
  test('a write is applied, and a later read returns it', async () => {
    const path = createPath({ isServer: true });
    expect(await path.write(kvApply, put('k', 'v'))).toBe(true);
    const answer = await path.read(kvGet, { key: 'k' });
    expect(answer).toMatchObject({
      index: 1,
      consistency: 'leader',
      lastContactMs: 0,
      isLeaderKnown: true,
    });
    expect(answer.value?.value).toEqual(text('v'));
  });

  test.each([true, false])(
    'the answer to a write of a global key says whether it is pending: %s',
    async (isHeld) => {
      const requests = {
        takes: () => true,
        confirmRead: async () => undefined,
        writeLocked: vi.fn(),
        write: async () => ({ answer: true as never, isHeld }),
      };
      const dataLossGuard = {
        requireOwnData() {},
        requireTokens() {},
        regionsBlocker: vi.fn(),
        peersBlocker: vi.fn(),
        missingData: vi.fn(),
        tokensBlocker: vi.fn(),
      };
      role.callRules = [globalDataRule({ holder: role, requests, dataLossGuard })];
      const path = createPath({ isServer: true });
      const onPending = vi.fn();
      expect(await path.write(kvApply, put('global/k', 'v'), { onPending })).toBe(true);
      expect(onPending).toHaveBeenCalledTimes(isHeld ? 0 : 1);
    },
  );

  test('a call meets each step of all call rules in the order of their list', async () => {
    const steps: string[] = [];
    const noting = (name: string): CallRule => {
      const note = <Value>(step: string, value: Value): Value => {
        steps.push(`${step} ${name}`);
        return value;
      };
      return {
        requireReady: () => note('ready', undefined),
        restrict: (_call, may) => note('restrict', may),
        rightsForRequest: (_call, may) => note('rights', may),
        wrapRead: (endpoint) => note('read', endpoint),
        beforeConsistentRead: () => note('consistent', undefined),
        interceptWrite: (write, next) => note('write', next)(write),
      };
    };
    role.callRules = [noting('a'), noting('b')];
    const path = createPath({ isServer: true });
    const ofBoth = (...names: string[]) => names.flatMap((step) => [`${step} a`, `${step} b`]);
    await path.write(kvApply, put('k', 'v'));
    expect(steps.splice(0)).toEqual(ofBoth('ready', 'restrict', 'rights', 'write'));
    await path.read(kvGet, { key: 'k' }, { consistency: 'consistent' });
    // The rights are judged again after the wait for the other servers.
    expect(steps).toEqual(
      ofBoth('ready', 'restrict', 'rights', 'read', 'consistent', 'restrict', 'rights'),
    );
  });

  test('a later call rule gets only the rights that an earlier one has left', async () => {
    role.callRules = [{ restrict: () => () => false }, { restrict: (_call, may) => may }];
    const path = createPath({ isServer: true });
    await expect(path.write(kvApply, put('k', 'v'))).rejects.toMatchObject({ code: 'DENIED' });
  });

  test('only a consistent read asks the other servers for confirmation', async () => {
    const path = createPath({ isServer: true });
    await path.read(kvGet, { key: 'k' });
    expect(role.verifications).toBe(0);
    await path.read(kvGet, { key: 'k' }, { consistency: 'consistent' });
    expect(role.verifications).toBe(1);
    await expect(runQuery(path, 'default')).rejects.toThrow('nothing is served here');
    expect(role.verifications).toBe(1);
    await expect(runQuery(path, 'consistent')).rejects.toThrow('nothing is served here');
    expect(role.verifications).toBe(2);
  });

  test('a blocking read continues when its key changes, but not when another key changes', async () => {
    const path = createPath({ isServer: true });
    await path.write(kvApply, put('k', 'v1'));
    let isAnswered = false;
    const waiting = path
      .read(kvGet, { key: 'k' }, { minIndex: 1, waitMs: 10_000 })
      .then((answer) => {
        isAnswered = true;
        return answer;
      });
    await path.write(kvApply, put('other', 'x'));
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
    expect(isAnswered).toBe(false);
    await path.write(kvApply, put('k', 'v2'));
    expect((await waiting).index).toBe(3);
    expect(role.holder.waiterCount).toBe(0);
  });

  test('blocking reads that one change wakes are answered a few in each turn of the event loop', async () => {
    const path = createPath({ isServer: true });
    await path.write(kvApply, put('k', 'v1'));
    const wakeUpsPerTurn = 16;
    let answerCount = 0;
    const waiting = Array.from({ length: 10 * wakeUpsPerTurn }, async () => {
      const { index } = await path.read(kvGet, { key: 'k' }, { minIndex: 1 });
      answerCount += 1;
      return index;
    });
    await path.write(kvApply, put('k', 'v2'));
    for (let before = answerCount; answerCount < waiting.length; before = answerCount) {
      await new Promise((resolve) => setImmediate(resolve));
      clock.runNext();
      // Allow two batches of answers: the first one is not delayed.
      expect(answerCount - before).toBeLessThanOrEqual(2 * wakeUpsPerTurn);
    }
    expect(new Set(await Promise.all(waiting))).toEqual(new Set([2]));
  });

  test('a blocking read whose time is over answers with the present state', async () => {
    const path = createPath({ isServer: true });
    await path.write(kvApply, put('k', 'v1'));
    const startedAtMs = clock.nowMs();
    const answer = await advanceUntilSettled(
      path.read(kvGet, { key: 'k' }, { minIndex: 1, waitMs: 16_000 }),
    );
    expect(answer.index).toBe(1);
    expect(clock.nowMs() - startedAtMs).toBeGreaterThanOrEqual(16_000);
    expect(clock.nowMs() - startedAtMs).toBeLessThanOrEqual(17_000);
  });

  test('a blocking read that is cancelled leaves no waiter behind', async () => {
    const path = createPath({ isServer: true });
    const controller = new AbortController();
    const waiting = path.read(kvGet, { key: 'k' }, { minIndex: 99, signal: controller.signal });
    controller.abort();
    await expect(waiting).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(role.holder.waiterCount).toBe(0);
  });
});

describe('on a follower', () => {
  beforeEach(() => {
    role.isReadyLeader = false;
    role.lastContactMs = 25;
    role.leaderEndpoint = { host: '127.0.0.1', port: 8300 };
  });

  test('a stale read is answered by the follower itself', async () => {
    const answer = await createPath({ isServer: true }).read(
      kvGet,
      { key: 'k' },
      { consistency: 'stale' },
    );
    expect(answer).toMatchObject({ consistency: 'stale', lastContactMs: 25 });
    expect(connections.calls).toEqual([]);
  });

  test("a stale read goes to the leader if the follower's state is too old for it", async () => {
    connections.reply = () => kvAnswer('fresh');
    const path = createPath({ isServer: true });
    await path.read(kvGet, { key: 'k' }, { consistency: 'stale', maxStaleMs: 10 });
    expect(connections.calls).toHaveLength(1);
  });

  test('a stale read is refused without a leader if the state is too old for it', async () => {
    role.leaderEndpoint = undefined;
    const options = { consistency: 'stale', maxStaleMs: 10 } as const;
    const refused = createPath({ isServer: true }).read(kvGet, { key: 'k' }, options);
    await expect(advanceUntilSettled(refused)).rejects.toMatchObject({ code: 'NO_LEADER' });
  });

  test('a blocking query goes to the leader if the state grows too old while it waits', async () => {
    connections.reply = () => kvAnswer('fresh');
    const options = { consistency: 'stale', maxStaleMs: 100, minIndex: 99, waitMs: 1000 } as const;
    const waiting = createPath({ isServer: true }).read(kvGet, { key: 'k' }, options);
    expect(connections.calls).toEqual([]);
    role.lastContactMs = 1000;
    await advanceUntilSettled(waiting);
    expect(connections.calls).toMatchObject([{ envelope: { minIndex: 0 } }]);
  });

  test('a read that waits at a frozen leader moves to the next one', async () => {
    connections.reply = (_, { host }) => (host === '127.0.0.1' ? 'silence' : kvAnswer('fresh'));
    const waiting = createPath({ isServer: true }).read(kvGet, { key: 'k' }, { minIndex: 9 });
    role.lead({});
    role.lead({ leaderEndpoint: { host: '127.0.0.2', port: 8300 } });
    await waiting;
    expect(connections.calls.map(({ peer }) => peer.host)).toEqual(['127.0.0.1', '127.0.0.2']);
    expect(role.leaderListeners.size).toBe(0);
  });

  test.each([
    ['no-connection', ['127.0.0.1', '127.0.0.2']],
    ['silence', ['127.0.0.1']],
  ] as const)(
    'a write moves to the next leader only if it was not sent: %s',
    async (reply, hosts) => {
      connections.reply = () => reply;
      void createPath({ isServer: true }).write(kvApply, put('k', 'v'));
      role.lead({ leaderEndpoint: { host: '127.0.0.2', port: 8300 } });
      await new Promise((resolve) => setImmediate(resolve));
      expect(connections.calls.map(({ peer }) => peer.host)).toEqual(hosts);
    },
  );

  test('a stale read works without a leader if the server has ever heard from one', async () => {
    role.leaderEndpoint = undefined;
    const path = createPath({ isServer: true });
    expect((await path.read(kvGet, { key: 'k' }, { consistency: 'stale' })).isLeaderKnown).toBe(
      false,
    );
    role.lastContactMs = undefined;
    const refused = path.read(kvGet, { key: 'k' }, { consistency: 'stale' });
    await expect(advanceUntilSettled(refused)).rejects.toMatchObject({
      code: 'NO_LEADER',
      detail: 'No cluster leader',
    });
  });

  test('a prepared query runs on the follower only if the read may be stale', async () => {
    const path = createPath({ isServer: true });
    await expect(runQuery(path, 'stale')).rejects.toThrow('nothing is served here');
    expect(connections.calls).toEqual([]);
    connections.reply = () => methodError('DENIED', 'asked');
    await expect(runQuery(path, 'default')).rejects.toThrow('asked');
    await expect(runQuery(path, 'stale', 10)).rejects.toThrow('asked');
  });

  test("the leader's answer is passed on unchanged", async () => {
    connections.reply = () => kvAnswer('from the leader');
    const answer = await createPath({ isServer: true }).read(kvGet, { key: 'k' });
    expect(answer).toMatchObject({ index: 9, lastContactMs: 3, consistency: 'stale' });
    expect(answer.value?.value).toEqual(text('from the leader'));
  });

  test('times reach the leader in whole milliseconds, rounded up', async () => {
    connections.reply = () => kvAnswer('v');
    const times = { minIndex: 3, waitMs: 1000.926733, maxStaleMs: 0.5 };
    await createPath({ isServer: true }).read(kvGet, { key: 'k' }, times);
    expect(connections.calls[0]?.envelope).toMatchObject({
      minIndex: 3,
      waitMs: 1001,
      maxStaleMs: 1,
    });
  });

  test('a call waits for an election, and the new leader answers it', async () => {
    role.leaderEndpoint = undefined;
    const writing = createPath({ isServer: true }).write(kvApply, put('k', 'v'));
    clock.schedule(1500, () => {
      role.isReadyLeader = true;
    });
    expect(await advanceUntilSettled(writing)).toBe(true);
  });

  test('a read that may have run is repeated, but not a write', async () => {
    connections.reply = () =>
      new RpcError('CONNECTION_CLOSED', 'stream closed', { mayHaveRun: true });
    const path = createPath({ isServer: true });
    await expect(advanceUntilSettled(path.write(kvApply, put('k', 'v')))).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
    });
    expect(connections.calls).toHaveLength(1);
    await expect(advanceUntilSettled(path.read(kvGet, { key: 'k' }))).rejects.toThrow(
      'stream closed',
    );
    expect(connections.calls.length).toBeGreaterThan(3);
  });
});

describe('repeating a request', () => {
  beforeEach(() => {
    role.isReadyLeader = false;
    role.leaderEndpoint = { host: '127.0.0.1', port: 8300 };
  });

  test('a request that must run only once is not repeated if it may have run', async () => {
    connections.reply = () =>
      new RpcError('CONNECTION_CLOSED', 'stream closed', { mayHaveRun: true });
    const path = createPath({ isServer: true });
    const transfer = path.serve(operatorRaftTransferLeader, { id: '', address: '' });
    await expect(advanceUntilSettled(transfer)).rejects.toMatchObject({ code: 'UNKNOWN_OUTCOME' });
    expect(connections.calls).toHaveLength(1);
  });

  test('a request that waits for a leader is repeated as soon as there is one', async () => {
    role.leaderEndpoint = undefined;
    const path = createPath({ isServer: true });
    const write = path.write(kvApply, put('k', 'v'));
    const startedAtMs = clock.nowMs();
    await eventually(() => expect(role.leaderListeners.size).toBe(1));
    // The leader changes several times before the new one is ready.
    for (let change = 0; change < 8; change += 1) {
      role.lead({});
      await eventually(() => expect(role.leaderListeners.size).toBe(1));
    }
    role.lead({ isReadyLeader: true });
    expect(await write).toBe(true);
    expect(clock.nowMs()).toBe(startedAtMs);
    expect(role.leaderListeners.size).toBe(0);
    expect(clock.pendingCount).toBe(timerCount);
  });

  test('a request that failed at an old leader is sent to the new one at once', async () => {
    role.leaderEndpoint = { host: '127.0.0.1', port: 8300 };
    connections.reply = () => {
      role.lead({ isReadyLeader: true, leaderEndpoint: undefined });
      return new RpcError('DIAL_FAILED', 'connect: i/o timeout');
    };
    const startedAtMs = clock.nowMs();
    expect(await createPath({ isServer: true }).write(kvApply, put('k', 'v'))).toBe(true);
    expect(connections.calls).toHaveLength(1);
    expect(clock.nowMs()).toBe(startedAtMs);
    expect(role.leaderListeners.size).toBe(0);
  });

  test('news about leaders does not shorten the time for which a request is repeated', async () => {
    role.leaderEndpoint = undefined;
    const path = createPath({ isServer: true });
    const write = path.write(kvApply, put('k', 'v'));
    for (let change = 0; change < 8; change += 1) {
      await eventually(() => expect(role.leaderListeners.size).toBe(1));
      role.lead({});
    }
    const startedAtMs = clock.nowMs();
    await expect(advanceUntilSettled(write)).rejects.toMatchObject({ code: 'NO_LEADER' });
    expect(clock.nowMs() - startedAtMs).toBeGreaterThan(1000);
  });

  test('a cancelled request is not repeated', async () => {
    const path = createPath({ isServer: true });
    const gone = path.read(kvGet, { key: 'k' }, { signal: AbortSignal.abort() });
    await expect(gone).rejects.toMatchObject({ code: 'CANCELLED' });
    const caller = new AbortController();
    const going = path.read(kvGet, { key: 'k' }, { signal: caller.signal });
    await new Promise((resolve) => setImmediate(resolve));
    caller.abort();
    await expect(going).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(connections.calls).toHaveLength(2);
    expect(clock.pendingCount).toBe(timerCount);
  });
});

describe('a request for another datacenter', () => {
  test('is refused at once if the datacenter is unknown, whatever the state of this server', async () => {
    role.isReadyLeader = false;
    role.lastContactMs = undefined;
    const refused = createPath({ isServer: true }).read(kvGet, { key: 'k' }, { datacenter: 'dc9' });
    await expect(refused).rejects.toMatchObject({
      code: 'NO_PATH_TO_DATACENTER',
      detail: expect.stringMatching(/^No path to datacenter "[a-z0-9]+"$/),
    });
  });

  test('goes to another server at once if it is a read, and the failed server moves to the end of the list', async () => {
    addServer('a', 'dc2', 9001);
    addServer('b', 'dc2', 9002);
    const path = createPath({ isServer: true });
    const refused = connections.reply;
    connections.reply = (envelope, peer) =>
      peer.port === 9001 ? refused(envelope, peer) : kvAnswer('x');
    for (let read = 0; read < 2; read += 1)
      await path.read(kvGet, { key: 'k' }, { datacenter: 'dc2' });
    expect(connections.calls.map(({ peer }) => peer.port)).toEqual([9001, 9002, 9002]);
  });

  test('is not repeated if it is a write that may have run', async () => {
    addServer('a', 'dc2', 9001);
    addServer('b', 'dc2', 9002);
    connections.reply = () => new RpcError('CONNECTION_CLOSED', 'closed', { mayHaveRun: true });
    const path = createPath({ isServer: true });
    await expect(path.write(kvApply, put('k', 'v'), { datacenter: 'dc2' })).rejects.toMatchObject({
      code: 'UNKNOWN_OUTCOME',
    });
    expect(connections.calls.map(({ peer }) => peer.port)).toEqual([9001]);
  });

  test('that is answered with an error does not move its server to the end of the list', async () => {
    addServer('a', 'dc2', 9001);
    addServer('b', 'dc2', 9002);
    connections.reply = () => methodError('DENIED', 'Permission denied');
    const path = createPath({ isServer: true });
    await expect(path.write(kvApply, put('k', 'v'), { datacenter: 'dc2' })).rejects.toMatchObject({
      code: 'DENIED',
    });
    await expect(path.write(kvApply, put('k', 'v'), { datacenter: 'dc2' })).rejects.toMatchObject({
      code: 'DENIED',
    });
    expect(connections.calls.map(({ peer }) => peer.port)).toEqual([9001, 9001]);
  });
});

describe.each(['dc1', 'dc2'])('a global write that is repeated on its way to %s', (datacenter) => {
  const lost = new RpcError('CONNECTION_CLOSED', 'reset', { mayHaveRun: true });
  const notSent = new RpcError('DIAL_FAILED', 'connect: connection refused');
  const notReady = methodError('NOT_READY', 'this server is stopping', { isNotRun: true });
  const answered = (refusal: string): Uint8Array => {
    const body = federationWrite.response.encode({ refusal, run: '', index: 0 });
    const metadata = { index: 0, lastContactMs: 0, isLeaderKnown: true };
    return answerEnvelopeCodec.encode({ ...metadata, consistency: 'default', body });
  };

  test.each([
    ['is lost, then not sent', lost, notSent, 'UNKNOWN_OUTCOME'],
    ['is lost, then meets a stopping server', lost, notReady, 'UNKNOWN_OUTCOME'],
    ['is lost, then meets a former primary', lost, answered('not-primary'), 'UNKNOWN_OUTCOME'],
    ['is lost, then recognised', lost, answered('repeated'), 'repeated'],
    ['is lost, then fails its condition', lost, answered('conflict'), 'conflict'],
    ['is not sent, then meets a stopping server', notSent, notReady, 'NOT_READY'],
    ['is not sent, then meets a former primary', notSent, answered('not-primary'), 'not-primary'],
  ])('%s', async (_name, first, later, expected) => {
    role.lead({ isReadyLeader: false, leaderEndpoint: { host: '127.0.0.1', port: 8300 } });
    addServer('a', 'dc2', 9001);
    addServer('b', 'dc2', 9002);
    connections.reply = () => (connections.calls.length === 1 ? first : later);
    const call = { from: 'dc3', command: new Uint8Array(), seals: [] };
    const outcome = createPath({ isServer: true })
      .serve(federationWrite, call, { datacenter })
      .then(
        ({ refusal }) => refusal,
        ({ code }) => code,
      );
    expect(await advanceUntilSettled(outcome)).toBe(expected);
  });
});

describe('errors that the server did not cause', () => {
  test.each(['CANCELLED', 'FRAME_TOO_LARGE', 'CLOSED'] as const)(
    '%s does not move the server to the end of the list',
    async (code) => {
      addServer('a', 'dc2', 9001);
      addServer('b', 'dc2', 9002);
      connections.reply = () => new RpcError(code, 'the caller');
      const path = createPath({ isServer: true });
      for (let count = 0; count < 2; count += 1) {
        await expect(path.read(kvGet, { key: 'k' }, { datacenter: 'dc2' })).rejects.toThrow();
      }
      expect(connections.calls.map(({ peer }) => peer.port)).toEqual([9001, 9001]);
    },
  );
});

describe('a request to a client agent', () => {
  test('is refused if the client knows no servers', async () => {
    const refused = createPath({ isServer: false }).read(kvGet, { key: 'k' });
    await expect(refused).rejects.toMatchObject({
      code: 'NO_SERVERS',
      detail: 'No known Consul servers',
    });
  });

  test("is not described as remote if all servers of the client's own datacenter are dead", async () => {
    addServer('a', 'dc1', 9001);
    isPinged = false;
    await advanceUntilSettled(
      new Promise<void>((resolve) => router.on('datacenter-offline', () => resolve())),
    );
    const refused = createPath({ isServer: false }).read(kvGet, { key: 'k' });
    await expect(advanceUntilSettled(refused)).rejects.toMatchObject({
      code: 'DATACENTER_UNREACHABLE',
      detail: `No server of this agent's own datacenter, "dc1", is reachable`,
    });
  });

  test('goes to another server if the first one cannot be reached', async () => {
    addServer('a', 'dc1', 9001);
    addServer('b', 'dc1', 9002);
    connections.reply = (_, { port }) =>
      port === 9001 ? new RpcError('DIAL_FAILED', 'connect: connection refused') : kvAnswer('x');
    await advanceUntilSettled(createPath({ isServer: false }).read(kvGet, { key: 'k' }));
    expect(connections.calls.map(({ peer }) => peer.port)).toEqual([9001, 9002]);
  });

  test('names the datacenter, so that the server can forward it there', async () => {
    addServer('a', 'dc1', 9001);
    connections.reply = () => kvAnswer('x');
    await createPath({ isServer: false }).read(kvGet, { key: 'k' }, { datacenter: 'dc2' });
    expect(connections.calls[0]).toMatchObject({
      peer: { port: 9001 },
      envelope: { datacenter: 'dc2' },
    });
  });

  test('for another datacenter goes there directly if no server here is left', async () => {
    addServer('a', 'dc1', 9001);
    const dead = new RpcError('DIAL_FAILED', 'connect: connection refused');
    connections.reply = (_, { port }) => (port === 9001 ? dead : kvAnswer('x'));
    const detour = vi.fn((datacenter: string) => {
      if (datacenter !== 'dc2') return false;
      addServer('b', 'dc2', 9002);
      return true;
    });
    const path = createPath({ isServer: false, detour });
    const answer = await path.read(kvGet, { key: 'k' }, { datacenter: 'dc2' });
    expect(answer.value?.value).toEqual(text('x'));
    const cached = { datacenter: 'dc2', consistency: 'stale', onValidator: vi.fn() } as const;
    await path.read(kvGet, { key: 'k' }, cached);
    expect(connections.calls.at(-1)?.envelope.follower).toBeUndefined();
    for (const datacenter of ['dc1', 'dc3']) {
      const refused = advanceUntilSettled(path.read(kvGet, { key: 'k' }, { datacenter }));
      await expect(refused).rejects.toThrow();
    }
    expect(new Set(detour.mock.calls.flat())).toEqual(new Set(['dc2', 'dc3']));
  });

  test('reports a pending global write in its answer', async () => {
    addServer('a', 'dc1', 9001);
    connections.reply = () =>
      answerEnvelopeCodec.encode({
        index: 0,
        lastContactMs: 0,
        isLeaderKnown: true,
        consistency: 'default',
        body: kvApply.response.encode(true),
        isPending: true,
      });
    const onPending = vi.fn();
    await createPath({ isServer: false }).write(kvApply, put('global/k', 'v'), { onPending });
    expect(onPending).toHaveBeenCalledOnce();
  });

  test('may take as long as its waiting time if it is a blocking read', async () => {
    addServer('a', 'dc1', 9001);
    connections.reply = () => kvAnswer('x');
    const path = createPath({ isServer: false });
    await path.read(kvGet, { key: 'k' }, { minIndex: 5, waitMs: 160_000 });
    await path.read(kvGet, { key: 'k' });
    expect(connections.calls.map(({ timeoutMs }) => timeoutMs)).toEqual([177_000, 60_000]);
  });

  test('may take as long as the reloaded configuration allows', async () => {
    addServer('a', 'dc1', 9001);
    connections.reply = () => kvAnswer('x');
    const path = createPath({ isServer: false });
    callTimeoutMs = 5000;
    await path.read(kvGet, { key: 'k' });
    expect(connections.calls[0]?.timeoutMs).toBe(5000);
  });

  test.each([
    ['OVERLOADED', 0, 1],
    ['OVERLOADED', 5, 2],
    ['RATE_LIMITED', 0, 2],
  ])(
    'that is refused as %s with the index %d is sent %d times',
    async (reason, minIndex, count) => {
      addServer('a', 'dc1', 9001);
      const remote = { code: 'RATE_LIMITED', message: 'busy', reason };
      const refusal = new RpcError('REMOTE', 'busy', { remote });
      connections.reply = () => (connections.calls.length === 1 ? refusal : kvAnswer('x'));
      const read = createPath({ isServer: false }).read(kvGet, { key: 'k' }, { minIndex });
      const outcome = await advanceUntilSettled(read).catch((error: unknown) => error);
      expect(outcome).toMatchObject(count === 1 ? { code: 'RATE_LIMITED', reason } : { index: 9 });
      expect(connections.calls).toHaveLength(count);
    },
  );

  test("above the client's rate limit is refused before anything is sent", async () => {
    addServer('a', 'dc1', 9001);
    const refused = createPath({ isServer: false, admit: () => false }).read(kvGet, { key: 'k' });
    await expect(refused).rejects.toMatchObject({
      code: 'RATE_LIMITED',
      detail: 'RPC rate limit exceeded',
    });
    expect(connections.calls).toEqual([]);
  });
});

describe('a client that gets its certificate from the servers', () => {
  const read = (admission: Admission): Promise<unknown> =>
    createPath({ isServer: false, admission }).read(kvGet, { key: 'k' });
  const refusal = new RpcError('HANDSHAKE_FAILED', 'refused by peer', {
    refusalCode: 'CERTIFICATE_REQUIRED',
  });

  beforeEach(() => addServer('a', 'dc1', 9001));

  test('holds calls until the certificate is there, and then sends them', async () => {
    connections.reply = () => kvAnswer('x');
    const admission = new Admission();
    admission.deny('no certificate yet');
    const answer = read(admission);
    for (let turn = 0; turn < 20; turn += 1) await Promise.resolve();
    expect(connections.calls).toEqual([]);
    const startedAtMs = clock.nowMs();
    admission.grant();
    await answer;
    expect(clock.nowMs()).toBe(startedAtMs);
  });

  test('names the reason for the missing certificate when a call has waited too long', async () => {
    const admission = new Admission();
    admission.deny('no certificate yet');
    const refused = advanceUntilSettled(read(admission));
    admission.deny('no certificate: the token lacks a right');
    await expect(refused).rejects.toMatchObject({
      detail: 'no certificate: the token lacks a right',
    });
    expect(connections.calls).toEqual([]);
  });

  test('drops a certificate that the servers refuse, and its calls wait for the next one', async () => {
    connections.reply = () => refusal;
    const admission = new Admission();
    admission.onChanged(() => {
      if (admission.refusal === undefined) return;
      connections.reply = () => kvAnswer('x');
      clock.schedule(0, () => admission.grant());
    });
    await advanceUntilSettled(read(admission));
    expect(connections.calls).toHaveLength(2);
  });
});

const callerOf = (datacenter: string): Caller => ({
  peer: { datacenter },
  signal: new AbortController().signal,
});

describe('answers of other servers while the leader cannot answer', () => {
  const endpoints = { autopilotState, snapshotSave };
  const ask = (
    name: keyof typeof endpoints,
    consistency: 'default' | 'consistent' | 'stale' = 'default',
  ): Promise<unknown> => {
    const options = { consistency, onFreshness };
    return createPath({ isServer: true }).serve(
      endpoints[name] as ServerEndpoint<object, unknown>,
      {},
      options,
    );
  };
  const onFreshness = vi.fn();

  beforeEach(() => {
    onFreshness.mockReset();
    role.serve = (name) => Promise.resolve(name);
    role.lastContactMs = 5000;
    role.lead({ isReadyLeader: false, leaderEndpoint: undefined });
  });

  test('without a leader, a server answers at once from its state and gives the age of that state', async () => {
    const startedAtMs = clock.nowMs();
    expect(await ask('autopilotState')).toBe(autopilotState.name);
    expect(onFreshness).toHaveBeenCalledWith(
      expect.objectContaining({ lastContactMs: 5000, isLeaderKnown: false }),
    );
    expect(clock.nowMs()).toBe(startedAtMs);
    await expect(advanceUntilSettled(ask('autopilotState', 'consistent'))).rejects.toMatchObject({
      code: 'NO_LEADER',
    });
  });

  test('a living leader answers, and one that is gone or silent is asked only once', async () => {
    const leaderEndpoint = { host: '127.0.0.1', port: 9009 };
    role.lead({ isReadyLeader: false, leaderEndpoint });
    expect(await ask('autopilotState')).toBe(autopilotState.name);
    expect(connections.calls).toHaveLength(1);
    connections.call = (_peer, _method, _body, { cancellation } = {}) =>
      new Promise((_, reject) => {
        cancellation?.addEventListener('abort', () =>
          reject(new RpcError('CANCELLED', 'given up')),
        );
      });
    expect(await advanceUntilSettled(ask('autopilotState'))).toBe(autopilotState.name);
  });

  test('any server answers a request for a stale snapshot', async () => {
    expect(await ask('snapshotSave', 'stale')).toBe(snapshotSave.name);
    await expect(advanceUntilSettled(ask('snapshotSave'))).rejects.toMatchObject({
      code: 'NO_LEADER',
    });
  });
});

describe('requests between agents', () => {
  test('a forwarded request gets the same answer as a local one', async () => {
    const path = createPath({ isServer: true });
    await path.write(kvApply, put('k', 'v'));
    const envelope = requestEnvelopeCodec.encode({
      endpoint: 'KVS.Get',
      datacenter: 'dc1',
      token: '',
      consistency: 'default',
      minIndex: 0,
      waitMs: 0,
      maxStaleMs: 0,
      body: kvGet.request.encode({ key: 'k' }),
    });
    const answer = await path.answerEnvelope(envelope, callerOf('dc1'));
    expect(kvGet.response.decode(answer.body)).toMatchObject({
      key: 'k',
      value: text('v'),
    });
  });

  test.each([
    ['bytes that are no envelope', Uint8Array.of(0xff, 0xff, 0xff)],
    [
      'an unknown endpoint',
      requestEnvelopeCodec.encode({
        endpoint: 'No.Such',
        datacenter: '',
        token: '',
        consistency: 'default',
        minIndex: 0,
        waitMs: 0,
        maxStaleMs: 0,
        body: new Uint8Array(),
      }),
    ],
    [
      'a body that is no request',
      requestEnvelopeCodec.encode({
        endpoint: 'KVS.Get',
        datacenter: '',
        token: '',
        consistency: 'default',
        minIndex: 0,
        waitMs: 0,
        maxStaleMs: 0,
        body: Uint8Array.of(0xff, 0xff, 0xff),
      }),
    ],
  ])('%s are refused', async (_, bytes) => {
    const refused = createPath({ isServer: true }).answerEnvelope(bytes, callerOf('dc1'));
    await expect(refused).rejects.toMatchObject({ code: 'INVALID' });
  });

  test.each([
    ['of another datacenter', callerOf('dc3'), []],
    ['that another datacenter gave to a server of this one', callerOf('dc1'), ['dc3']],
  ])('a call %s is not forwarded to a third datacenter', async (_, caller, route) => {
    addServer('b', 'dc2', 9002);
    connections.reply = () => kvAnswer('x');
    const bytes = (datacenter: string, comesFrom: readonly string[]): Uint8Array =>
      requestEnvelopeCodec.encode({
        endpoint: 'KVS.Get',
        datacenter,
        token: '',
        consistency: 'stale',
        minIndex: 0,
        waitMs: 0,
        maxStaleMs: 0,
        body: kvGet.request.encode({ key: 'k' }),
        route: comesFrom,
      });
    const path = createPath({ isServer: true });
    await expect(path.answerEnvelope(bytes('dc2', route), caller)).rejects.toMatchObject({
      code: 'NO_PATH_TO_DATACENTER',
      detail:
        'No path to datacenter "dc2" through "dc1": it passes on no calls from "dc3" to "dc2"',
    });
    expect(connections.calls).toEqual([]);
    await path.answerEnvelope(bytes('dc2', []), callerOf('dc1'));
    expect(connections.calls).toHaveLength(1);
  });

  test('a server without rules exchanges no calls with other datacenters', async () => {
    addServer('b', 'dc2', 9002);
    const path = createPath({ isServer: true, hasRules: false });
    const refusal = { code: 'NO_PATH_TO_DATACENTER', detail: expect.stringContaining('no rules') };
    const bytes = (fields: Partial<RequestEnvelope> = {}): Uint8Array =>
      requestEnvelopeCodec.encode({
        ...Call.ofRequest(kvGet as Endpoint, { key: 'k' }, {}).envelope(),
        ...fields,
      });
    await expect(path.read(kvGet, { key: 'k' }, { datacenter: 'dc2' })).rejects.toMatchObject(
      refusal,
    );
    expect(connections.calls).toEqual([]);
    await expect(path.answerEnvelope(bytes(), callerOf('dc2'))).rejects.toMatchObject(refusal);
    for (const claim of [{ route: ['dc2'] }, { tenant: 'dc2' }])
      await expect(path.answerLong(bytes(claim), callerOf('dc1'))).rejects.toMatchObject(refusal);
    await expect(path.answerEnvelope(bytes(), callerOf('dc1'))).resolves.toBeDefined();
  });

  test('the leader learns from which datacenter a forwarded call came', async () => {
    role.lead({ isReadyLeader: false, leaderEndpoint: { host: '127.0.0.1', port: 9009 } });
    connections.reply = () => kvAnswer('x');
    const request = requestEnvelopeCodec.encode({
      endpoint: 'KVS.Get',
      datacenter: 'dc1',
      token: '',
      consistency: 'default',
      minIndex: 0,
      waitMs: 0,
      maxStaleMs: 0,
      body: kvGet.request.encode({ key: 'k' }),
    });
    await createPath({ isServer: true }).answerEnvelope(request, callerOf('dc3'));
    expect(connections.calls[0]?.envelope.route).toEqual(['dc3']);
  });
});
