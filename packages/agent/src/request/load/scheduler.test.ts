import { createFederationRouter } from '@konsul/federation-router';
import type { ConnectionPool } from '@konsul/rpc';
import { Cancellation, type Clock, seededRng, turnsOf } from '@konsul/runtime/internal';
import { expect, test } from 'vitest';
import { encodeCommand } from '../../../test/support/commands.js';
import { healthCheckOutputs } from '../../features/data/health/check-outputs.js';
import { kvList } from '../../features/data/kv/endpoints.js';
import { stateSchema } from '../../features/state-machine.js';
import { demandAll } from '../../kit/access-rules.js';
import { toHttpError } from '../../kit/http/http-error.js';
import { count, listCodec, messageCodec, text } from '../../store/message.js';
import { StateHolder } from '../../store/state-holder.js';
import { type AclPermissions, openRule } from '../access-rule.js';
import type { ReadEndpoint, ServerEndpoint, WriteEndpoint } from '../endpoint.js';
import { RequestError } from '../request-error.js';
import { RequestPath } from '../request-path.js';
import type { ServerRole } from '../server-role.js';
import { callerOf } from './cost-ledger.js';

type Size = { readonly size: number };
type Item = { readonly text: string };

const sizeCodec = messageCodec<Size>({ size: count(1) });
const ITEM: Item = { text: 'x'.repeat(20_000) };
const nextTurn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** A leader on whose clock only the reading of an item takes time, 1 ms each. */
class Scene {
  nowMs = 0;
  isReadyLeader = true;
  readonly holder = new StateHolder(stateSchema);
  readonly deletedTokens = new Set<string>();
  readonly evidence: unknown[] = [];
  readonly proposals: { readonly bytes: number; readonly apply: () => void }[] = [];
  readonly path: RequestPath;
  readonly list: ReadEndpoint<Size, readonly Item[], Iterable<Item>> = {
    name: 'Test.List',
    kind: 'read',
    rule: demandAll(() => []),
    request: sizeCodec,
    response: listCodec(messageCodec<Item>({ text: text(1) })),
    read: (_, { size }) => ({ index: 1, value: this.#items(size) }),
  };
  readonly put: WriteEndpoint<Size, Size> = {
    name: 'Test.Put',
    kind: 'write',
    rule: demandAll(() => []),
    request: sizeCodec,
    response: sizeCodec,
    command: ({ size }) => new Uint8Array(size),
    answer: () => ({ size: 0 }),
  };

  constructor() {
    const clock: Clock = {
      nowMs: () => this.nowMs,
      wallMs: () => this.nowMs,
      schedule: () => () => undefined,
      defer: (callback) => void setImmediate(callback),
    };
    const rng = seededRng(1);
    const { holder } = this;
    const role = {
      isLeaderKnown: true,
      lastContactMs: 0,
      get state() {
        return holder.state;
      },
      serve: async () => ({ size: 7 }),
      callRules: [],
      onLeaderChanged: () => () => undefined,
      createWatchSet: () => holder.createWatchSet(),
      propose: ({ length: bytes }: Uint8Array) =>
        new Promise<void>((apply) => this.proposals.push({ bytes, apply })),
    };
    Object.defineProperty(role, 'isReadyLeader', { get: () => this.isReadyLeader });
    const permissionsOf = (token: string): AclPermissions => {
      if (this.deletedTokens.has(token)) throw new RequestError('DENIED', 'ACL not found');
      return Object.assign(() => true, {
        bearer: { accessorId: `id-${token.length}`, isAnonymous: false },
      });
    };
    this.path = new RequestPath({
      datacenter: 'dc1',
      endpoints: new Map(),
      router: createFederationRouter({
        localDatacenter: 'dc1',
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
      authorizer: { permissionsOf },
      overloaded: { raise: (evidence) => this.evidence.push(evidence) },
    });
  }

  /** @returns the time of the answer, or the error. */
  read(token: string, size: number, signal?: Cancellation): Promise<unknown> {
    return this.path.read(this.list, { size }, { token, ...(signal && { signal }) }).then(
      () => this.nowMs,
      (error: unknown) => error,
    );
  }

  *#items(size: number): Generator<Item> {
    for (let at = 0; at < size; at += 1) {
      this.nowMs += 1;
      yield ITEM;
    }
  }
}

const times = <Value>(length: number, make: () => Value): Value[] => Array.from({ length }, make);

test('a flood of short requests is spread over turns, and neither an urgent nor a modest one waits for it', async () => {
  const scene = new Scene();
  const flood = Promise.all(times(1000, () => scene.read('careless', 2)));
  expect(scene.nowMs).toBeLessThan(10);
  const modest = scene.read('modest', 2);
  const before = scene.nowMs;
  void scene.path.read({ ...scene.list, isUrgent: true }, { size: 1 }, { token: 'careless' });
  expect(scene.nowMs).toBe(before + 1);
  while (scene.nowMs < 2000) {
    const turnAtMs = scene.nowMs;
    await nextTurn();
    expect(scene.nowMs - turnAtMs).toBeLessThan(10);
  }
  expect(await modest).toBeLessThan(50);
  expect((await flood).every((atMs) => typeof atMs === 'number')).toBe(true);
});

test('long answers end one after the other, and those that would wait too long are refused', async () => {
  const scene = new Scene();
  const oneMs = (await scene.read('careless', 500)) as number;
  const flood = times(60, () => scene.read('careless', 500));
  expect(await scene.read('modest', 40)).toBeLessThan(2 * oneMs);
  expect(await flood[0]).toBeLessThan(4 * oneMs);
  const refused = (await Promise.all(flood)).filter((outcome) => typeof outcome !== 'number');
  expect(refused.length).toBeGreaterThan(30);
  expect(toHttpError(refused[0])).toMatchObject({
    status: 429,
    headers: { 'Retry-After': '1', 'X-Konsul-Error': 'OVERLOADED' },
  });
  expect(scene.evidence.at(-1)).toMatch(/mostly to token id-8 \([\d.]+ s, above all Test\.List\)$/);
  const [costliest] = scene.path.scheduler.ledger.sums(callerOf, scene.nowMs);
  expect(costliest).toMatchObject({
    accessor: 'id-8',
    callCount: 61,
    refusedCount: refused.length,
  });
  expect(costliest?.timeMs).toBeGreaterThan(0.95 * scene.nowMs);
});

test('no work is done for callers that have left', async () => {
  const scene = new Scene();
  const signal = new Cancellation();
  const flood = times(20, () => scene.read('careless', 500, signal));
  while (scene.nowMs < 200) await nextTurn();
  signal.abort();
  expect(await Promise.all(flood)).toMatchObject(times(20, () => ({ code: 'CANCELLED' })));
  expect(scene.nowMs).toBeLessThan(230);
  expect(scene.path.scheduler.sizes().map(([, size]) => size)).toEqual([0, 0, 0]);
});

test('a small write passes large ones that wait for room in the log', async () => {
  const { path, put, proposals } = new Scene();
  const large = times(20, () => path.write(put, { size: 1_048_576 }, { token: 'careless' }));
  void path.write(put, { size: 100 }, { token: 'careless' });
  expect(proposals.map(({ bytes }) => bytes)).toEqual([...times(4, () => 1_048_576), 100]);
  while (proposals.length > 0) {
    proposals.shift()?.apply();
    await nextTurn();
    expect(proposals.length).toBeLessThanOrEqual(5);
  }
  expect(await Promise.all(large)).toHaveLength(20);
});

test('a batch of outputs passes a flood, since a change of status may wait for it', async () => {
  const scene = new Scene();
  let isFlooded = true;
  const flood = Promise.all(times(10, () => scene.read('careless', 2))).then(() => {
    isFlooded = false;
  });
  await scene.path.serve(healthCheckOutputs, { outputs: [] } as never, { token: 'agent' });
  expect(isFlooded).toBe(true);
  await flood;
});

test('a write that has waited beyond the leadership is not proposed', async () => {
  const scene = new Scene();
  void times(10, () => scene.read('careless', 2));
  const write = scene.path.write(scene.put, { size: 1 }, { token: 'modest' });
  scene.isReadyLeader = false;
  await expect(write).rejects.toMatchObject({ code: 'NO_LEADER' });
  expect(scene.proposals).toEqual([]);
});

test('a request that any server answers outlasts the leadership', async () => {
  const scene = new Scene();
  const anywhere: ServerEndpoint<Size, Size> = {
    name: 'Test.Anywhere',
    kind: 'server',
    rule: demandAll(() => []),
    request: sizeCodec,
    response: sizeCodec,
    isLeaderOnly: false,
    isRepeatable: true,
  };
  void times(10, () => scene.read('careless', 2));
  const answer = scene.path.serve(anywhere, { size: 1 }, { token: 'modest' });
  scene.isReadyLeader = false;
  expect(await answer).toEqual({ size: 7 });
});

test('a large write is not proposed if its token was deleted while it waited', async () => {
  const { path, put, proposals, deletedTokens } = new Scene();
  void path.write(put, { size: 4_194_304 }, { token: 'careless' });
  const write = path.write(put, { size: 20_000 }, { token: 'deleted' }).catch((error) => error);
  deletedTokens.add('deleted');
  proposals.shift()?.apply();
  await nextTurn();
  expect(proposals).toEqual([]);
  expect(await write).toMatchObject({ code: 'DENIED' });
});

test('the long answer to an applied write is never refused', async () => {
  const scene = new Scene();
  const items = times(20, () => ITEM);
  const put: WriteEndpoint<Size, readonly Item[]> = {
    name: 'Test.Put',
    kind: 'write',
    rule: demandAll(() => []),
    request: sizeCodec,
    response: scene.list.response,
    command: () => new Uint8Array(1),
    answer: () => items,
  };
  await scene.read('careless', 500);
  await nextTurn();
  const write = scene.path.write(put, { size: 1 }, { token: 'careless' });
  const signal = new Cancellation();
  await Promise.race(times(60, () => scene.read('careless', 500, signal)));
  expect(scene.evidence).not.toEqual([]);
  scene.proposals.shift()?.apply();
  expect(await write.finally(() => signal.abort())).toHaveLength(items.length);
});

test('tokens that no server looks up have one share together', async () => {
  const scene = new Scene();
  const open = { ...scene.list, rule: openRule };
  const flood = Promise.all(
    Array.from({ length: 200 }, (_, at) => scene.path.read(open, { size: 2 }, { token: `t${at}` })),
  );
  expect(await scene.read('modest', 2)).toBeLessThan(50);
  await flood;
});

test('the readers of a cached list do not raise the cost of the request that fetched it', async () => {
  const scene = new Scene();
  for (const [at, key] of [...'abcd'].entries()) {
    const value = new Uint8Array(100_000);
    scene.holder.apply(encodeCommand({ type: 'kv-set', key, value, flags: 0n }), at + 1);
  }
  const options = { token: 'modest', inParts: true };
  const { rest = [] } = await scene.path.read(kvList, { prefix: '', separator: '' }, options);
  while (scene.nowMs < 60_000) {
    for await (const _ of rest) scene.nowMs += 100;
  }
  await nextTurn();
  const outcomes = await Promise.all(times(2, () => scene.read('modest', 10)));
  expect(outcomes).toEqual([expect.any(Number), expect.any(Number)]);
});
