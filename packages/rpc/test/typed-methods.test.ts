import { afterEach, describe, expect, expectTypeOf, test, vi } from 'vitest';
import { z } from 'zod';
import {
  type ConnectionPool,
  createRpcServer,
  defineMethod,
  type MethodHandler,
} from '../src/index.js';
import { Cluster, failure, read } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

async function connect(...methods: (readonly [string, MethodHandler])[]) {
  const { peer } = await cluster.server({}, { server: { methods } });
  return { peer, ...cluster.pool() };
}

const deploy = defineMethod({
  name: 'deploy',
  request: z.object({ version: z.string(), count: z.number().default(1) }),
  response: z.object({ at: z.string().transform((text) => new Date(text)) }),
});

describe('a typed method', () => {
  test("sends a schema's input, and delivers its output", async () => {
    const { pool, peer } = await connect(
      deploy.handle((request, call) => {
        expectTypeOf(request).toEqualTypeOf<{ version: string; count: number }>();
        expect([request, call.peer.nodeName]).toEqual([{ version: 'größe', count: 1 }, 'beta']);
        return { at: '2030-01-01T00:00:00Z' };
      }),
    );
    const answer = await pool.call(peer, deploy, { version: 'größe' });
    expectTypeOf(answer).toEqualTypeOf<{ at: Date }>();
    expect(answer.at.getUTCFullYear()).toBe(2030);
  });

  test('uses another codec in place of JSON, and keeps its schemas and replaced fields', async () => {
    const codec = { encode: (value: unknown) => Buffer.from(`#${value}`), decode: () => 7 };
    const method = defineMethod({ name: 'add', request: z.number(), response: z.number().max(6) });
    const caller = { ...method, isRepeatable: true }.withCodec?.(codec);
    expect(caller).toMatchObject({ name: 'add', isRepeatable: true });
    expect(String(caller?.encodeRequest(1))).toBe('#1');
    await expect(caller?.decodeAnswer(Uint8Array.of())).rejects.toThrow('is invalid');
    const [, handler] = method.handle((number) => number + 1);
    expect(String(await handler({ codec } as never, Uint8Array.of()))).toBe('#8');
    const wrapped = { ...method, encodeRequest: () => Uint8Array.of() };
    expect(wrapped.withCodec?.(codec).encodeRequest).toBe(wrapped.encodeRequest);
    expect(wrapped.withCodec?.(codec).decodeAnswer).not.toBe(method.decodeAnswer);
  });

  test('takes a codec, and without a format any JSON or nothing', async () => {
    const byte = { encode: (n: number) => Uint8Array.of(n), decode: ([n = 0]: Uint8Array) => n };
    const double = defineMethod({ name: 'double', request: byte, response: byte });
    const echo = defineMethod({ name: 'echo' });
    const { pool, peer } = await connect(
      double.handle(async (n) => 2 * n),
      echo.handle((value) => value),
    );
    expect(await pool.call(peer, double, 21)).toBe(42);
    expect([...(await pool.call(peer, 'double', Uint8Array.of(4)))]).toEqual([8]);
    for (const value of [undefined, null, '', 0, { a: [1] }]) {
      expect(await pool.call(peer, echo, value)).toEqual(value);
    }
  });

  test('keeps a request that does not fit from its handler', async () => {
    const handler = vi.fn();
    const { pool, peer } = await connect(deploy.handle(handler));
    // @ts-expect-error: the version is a text
    expect(await failure(pool.call(peer, deploy, { version: 1 }))).toMatchObject({
      code: 'REMOTE',
      mayHaveRun: false,
      remote: { code: 'INVALID_BODY', message: expect.stringContaining('invalid: version: ') },
    });
    const broken = await failure(pool.call(peer, 'deploy', '{"token": secret'));
    expect(String(broken)).toMatch(/the request of deploy is invalid: it is not JSON$/);
    expect(await failure(pool.call(peer, deploy, { version: 1n } as never))).toMatchObject({
      code: 'INVALID_BODY',
      mayHaveRun: false,
    });
    expect(handler).not.toHaveBeenCalled();
  });

  test('has run if its answer does not fit, or cannot be encoded', async () => {
    const { pool, peer } = await connect(
      deploy.handle(({ version }) => ({ at: version === 'big' ? 1n : 1 }) as never),
    );
    const errorOf = (version: string) => failure(pool.call(peer, deploy, { version }));
    expect(await errorOf('v1')).toMatchObject({ code: 'INVALID_BODY', mayHaveRun: true });
    expect(await errorOf('big')).toMatchObject({ code: 'REMOTE', mayHaveRun: true });
  });

  test('is refused for a stream', async () => {
    const { pool, peer } = await connect();
    const answers = pool.callStreaming(peer, deploy as never, { version: 'v1' } as never);
    await expect(answers.next()).rejects.toThrow('a typed method has one answer');
  });

  test('is no duty of a program that fakes a pool, nor is await using', () => {
    expectTypeOf<ConnectionPool>().not.toExtend<AsyncDisposable>();
    expectTypeOf(cluster.pool().pool).toExtend<AsyncDisposable>();
  });

  test('is refused with a wrong format, or with two handlers', () => {
    expect(() => defineMethod({ name: 'a', request: {} as never })).toThrow('a Standard Schema');
    const entry = deploy.handle(() => ({ at: '' }));
    expect(() => createRpcServer({ methods: [entry, entry] })).toThrow('two handlers for "deploy"');
  });
});

describe('a call by name from JavaScript', () => {
  const echo = ['echo', (_, body) => body] satisfies [string, MethodHandler];
  const hang = ['hang', () => new Promise<never>(() => undefined)] as const;

  test('sends a text as UTF-8, to a handler without async', async () => {
    const { pool, peer } = await connect(echo, ['text', () => 'köln'], ['void', () => undefined]);
    expect(read(await pool.call(peer, 'echo', 'v1.2'))).toBe('v1.2');
    expect(read(await pool.call(peer, 'text', undefined))).toBe('köln');
    expect(await pool.call(peer, 'void', '')).toHaveLength(0);
    const items: string[] = [];
    for await (const item of pool.callStreaming(peer, 'echo', 'v1.2')) items.push(read(item));
    expect(items).toEqual(['v1.2']);
  });

  test('fails alone if its body or its answer is an object', async () => {
    const { pool, peer, metrics } = await connect(
      echo,
      ['object', () => ({}) as never],
      [
        'objects',
        async function* () {
          yield {} as never;
        },
      ],
    );
    await expect(pool.call(peer, 'echo', {} as never)).rejects.toThrow('[INVALID_BODY] the body');
    await expect(pool.call(peer, 'object', '')).rejects.toThrow("the handler's answer must be");
    await expect(pool.callStreaming(peer, 'objects', '').next()).rejects.toThrow('answer must be');
    expect(read(await pool.call(peer, 'echo', 'still there'))).toBe('still there');
    expect(metrics.value('rpc.pool.dials{rpc}')).toBe(1);
  });

  test.each(['timeoutMs', 'timeout'])('ends at its %s', async (name) => {
    const { pool, peer, clock } = await connect(echo, hang);
    const error = failure(pool.call(peer, 'hang', '', { [name]: 400 }));
    await pool.call(peer, 'echo', '');
    clock.advanceBy(1_000);
    expect(await error).toMatchObject({ code: 'DEADLINE_EXCEEDED' });
  });

  test.each([
    [{ timeoutMs: 1, timeout: 2 }, 'give only one'],
    [{ deadlineMs: 2 }, 'give a duration as timeoutMs'],
    [{ timeoutMs: '5s' }, 'timeoutMs must be'],
    [{ datacenter: 'dc2' }, 'name the datacenter in the peer'],
  ])('is refused with %j', async (options, reason) => {
    const { pool, peer } = await connect(echo);
    await expect(pool.call(peer, 'echo', '', options as never)).rejects.toThrow(reason);
  });
});
