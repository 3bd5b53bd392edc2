import { createFederationRouter } from '@konsul/federation-router';
import type { ConnectionPool } from '@konsul/rpc';
import {
  Cancellation,
  type Clock,
  seededRng,
  silentLogger,
  turnsOf,
} from '@konsul/runtime/internal';
import { CountingMetrics } from '@konsul/runtime/testing/internal';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../../../test/support/commands.js';
import { withDatacenterRules } from '../../../../../test/support/datacenter-rules.js';
import type { Endpoint } from '../../../../request/endpoint.js';
import type { RequestEnvelope } from '../../../../request/envelope.js';
import { requestEnvelopeCodec } from '../../../../request/envelope-codec.js';
import { RequestError } from '../../../../request/request-error.js';
import { RequestPath, type RequestPathOptions } from '../../../../request/request-path.js';
import type { ServerRole } from '../../../../request/server-role.js';
import { StateHolder } from '../../../../store/state-holder.js';
import { kvApply, kvGet } from '../../../data/kv/endpoints.js';
import { createRequestLimits } from '../../../operations/load/server/request-limits.js';
import { stateSchema } from '../../../state-machine.js';
import { grantRule } from './grants.js';

const times = <Value>(length: number, make: (at: number) => Value): Value[] =>
  Array.from({ length }, (_, at) => make(at));
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
const isAnswered = (outcome: unknown): boolean => typeof outcome === 'number';
const setKey = (value: Uint8Array) => ({ type: 'kv-set', key: 'k', flags: 0n, value }) as const;

/** The leader of a hub with the tenants a and b. On its clock only a read takes time, 1 ms. */
class Hub {
  nowMs = 0;
  failure: Error | undefined;
  readonly proposals: number[] = [];
  readonly #holder = new StateHolder(stateSchema);
  readonly #path: RequestPath;
  readonly #signal = new Cancellation();
  #index = 0;

  constructor({
    readRate = -1,
    ...options
  }: Partial<RequestPathOptions> & { readRate?: number } = {}) {
    const clock: Clock = {
      nowMs: () => this.nowMs,
      wallMs: () => this.nowMs,
      schedule: () => () => undefined,
      defer: (callback) => void setImmediate(callback),
    };
    const rng = seededRng(1);
    const holder = this.#holder;
    for (const name of ['a', 'b']) {
      const id = `${name.repeat(8)}-0000-4000-8000-000000000000`;
      const area = { id, peerDatacenter: name, datacenter: 'hub', retryJoin: [], useTls: true };
      this.apply({ type: 'area-create-with-trust', ...area, isTenant: true } as never);
    }
    const role = {
      callRules: [grantRule('hub', holder)],
      isReadyLeader: true,
      isLeaderKnown: true,
      lastContactMs: 0,
      get state() {
        return holder.state;
      },
      onLeaderChanged: () => () => undefined,
      createWatchSet: () => holder.createWatchSet(),
      propose: ({ length }: Uint8Array) => new Promise(() => this.proposals.push(length)),
    };
    const get: typeof kvGet = {
      ...kvGet,
      read: (...given) => {
        if (this.failure !== undefined) throw this.failure;
        this.nowMs += 1;
        return kvGet.read(...given);
      },
    };
    const bearer = { accessorId: 'id', isAnonymous: false };
    this.#path = new RequestPath(
      withDatacenterRules({
        datacenter: 'hub',
        endpoints: new Map([get, kvApply].map((one) => [one.name, one as Endpoint])),
        router: createFederationRouter({
          localDatacenter: 'hub',
          ping: async () => true,
          clock,
          rng,
        }),
        connections: {} as ConnectionPool,
        holdTimeoutMs: 0,
        callTimeoutMs: () => 60_000,
        usesTls: false,
        clock,
        rng,
        turns: turnsOf(clock),
        role: role as unknown as ServerRole,
        authorizer: {
          permissionsOf: () => Object.assign(() => true, { bearer }),
          watchRights: () => Infinity,
        },
        limit: createRequestLimits({
          limits: () => ({ mode: 'enforcing', readRate, writeRate: -1 }),
          isLeader: () => true,
          tenantCount: () => 2,
          clock,
          logger: silentLogger,
          metrics: new CountingMetrics(),
        }),
        ...options,
      }),
    );
  }

  apply(command: Parameters<typeof encodeCommand>[0]): number {
    this.#index += 1;
    this.#holder.apply(encodeCommand(command), this.#index);
    return this.#index;
  }

  send(datacenter: string, fields: Partial<RequestEnvelope> = {}) {
    const bytes = requestEnvelopeCodec.encode({
      endpoint: kvGet.name,
      datacenter: '',
      token: datacenter,
      consistency: 'default',
      minIndex: 0,
      waitMs: 0,
      maxStaleMs: 0,
      body: kvGet.request.encode({ key: 'k' }),
      ...fields,
    });
    return this.#path.answerEnvelope(bytes, { peer: { datacenter }, signal: this.#signal });
  }

  /** @returns the time of the answer, or the error. */
  ask(datacenter: string, fields: Partial<RequestEnvelope> = {}): Promise<unknown> {
    return this.send(datacenter, fields).then(
      () => this.nowMs,
      (error: unknown) => error,
    );
  }
}

test('a tenant has one share of the time, whatever tokens, nodes and routes it claims', async () => {
  const hub = new Hub();
  const claims = (at: number) => ({ token: `t${at}`, node: `n${at}`, route: [`d${at}`, 'b'] });
  const flood = Promise.all(times(1000, (at) => hub.ask('a', claims(at))));
  const others = await Promise.all([hub.ask('hub'), hub.ask('b')]);
  for (const atMs of others) expect(atMs).toBeLessThan(50);
  await flood;
});

test("all work for a tenant is reported as that tenant's, and no other work", async () => {
  const spent = new Map<string, number>();
  const spend = (group: string, ms: number) => spent.set(group, (spent.get(group) ?? 0) + ms);
  const hub = new Hub({ groups: { spend, noteRefusal: () => undefined } });
  await Promise.all([hub.ask('hub'), ...times(100, (at) => hub.ask('a', { token: `t${at}` }))]);
  expect([...spent]).toEqual([['a', expect.closeTo(110, 0)]]);
});

test('its share also holds for the calls that followers pass on', async () => {
  const hub = new Hub();
  const flood = Promise.all(
    times(1000, (at) => hub.ask('hub', { token: `t${at}`, tenant: 'gone' })),
  );
  expect(await hub.ask('hub')).toBeLessThan(50);
  await flood;
  expect(await hub.ask('hub', { endpoint: 'Status.Peers', tenant: 'gone' })).toMatchObject({
    code: 'DENIED',
  });
});

test('a tenant fills only its part of the waiting room, and others wake before its crowd', async () => {
  const hub = new Hub({ waitingCountMax: 4000 });
  const waiting = { minIndex: hub.apply(setKey(Uint8Array.of(1))) };
  const flood = times(4000, () => hub.ask('a', waiting));
  const others = [hub.ask('hub', waiting), hub.ask('b', waiting)];
  while (hub.nowMs < 502) await nextTurn();
  const changedAtMs = hub.nowMs;
  // The others began to wait before most of the flood, so these two stand at the crowd's end.
  others.push(hub.ask('hub', waiting), hub.ask('b', waiting));
  await nextTurn();
  hub.apply(setKey(Uint8Array.of(2)));
  for (const atMs of await Promise.all(others)) expect(atMs).toBeLessThan(changedAtMs + 50);
  const outcomes = await Promise.all(flood);
  expect(outcomes.filter(isAnswered)).toHaveLength(500);
  expect(outcomes.at(-1)).toMatchObject({ code: 'RATE_LIMITED', reason: 'OVERLOADED' });
  expect(await hub.ask('a')).toSatisfy(isAnswered);
});

test("a tenant's writes take a bounded part of the memory and of the log", async () => {
  const write = (bytes: number) => ({
    endpoint: kvApply.name,
    body: kvApply.request.encode(setKey(new Uint8Array(bytes))),
  });
  const small = new Hub();
  for (const _ of times(1000, () => 0)) void small.ask('a', write(1));
  void small.ask('hub', write(1000));
  await nextTurn();
  expect(small.proposals).toHaveLength(257);
  expect(small.proposals.at(-1)).toBeGreaterThan(1000);

  const large = new Hub();
  const refused: unknown[] = [];
  for (const _ of times(20, () => 0))
    void large.ask('a', write(1_000_000)).then((error) => refused.push(error));
  await nextTurn();
  expect(refused).toMatchObject(times(4, () => ({ code: 'RATE_LIMITED' })));
  expect(await large.ask('b')).toSatisfy(isAnswered);
});

test('the tenants use at most half of a rate limit, in equal parts', async () => {
  const hub = new Hub({ readRate: 4 });
  const answeredCount = async (datacenter: string): Promise<number> =>
    (await Promise.all(times(100, () => hub.ask(datacenter)))).filter(isAnswered).length;
  expect([await answeredCount('a'), await answeredCount('b'), await answeredCount('hub')]).toEqual([
    10, 10, 20,
  ]);
});

test("the hub tracks no tenant's cached answers", async () => {
  const hub = new Hub();
  const cached = { subscriber: 's', answerId: 1 };
  expect((await hub.send('hub', cached)).session).toBeDefined();
  expect((await hub.send('a', cached)).session).toBeUndefined();
});

test.each([
  new RequestError('UNKNOWN_OUTCOME', '"secret-dc" has not answered'),
  new RequestError('DENIED', 'Permission denied by region "eu" (secret-dc)', { reason: 'REGION' }),
  new Error('no route to secret-dc'),
])('an error names no other datacenter to a tenant: $message', async (failure) => {
  const hub = Object.assign(new Hub(), { failure });
  expect(String(await hub.ask('hub'))).toContain('secret-dc');
  expect(String(await hub.ask('a'))).not.toContain('secret-dc');
});
