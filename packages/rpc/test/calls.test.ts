import { once } from 'node:events';
import { Cancellation } from '@konsul/runtime/internal';
import { afterEach, describe, expect, test } from 'vitest';
import { isRpcError, methodError, type RpcHandler } from '../src/index.js';
import { Cluster, failure, read, text } from './cluster.js';

const cluster = new Cluster();
afterEach(() => cluster.close());

const echo: RpcHandler = async (_, body) => body;

/** A handler that ends only when the test lets it, or when its caller has given up. */
function gate() {
  const signals: AbortSignal[] = [];
  const waiting: (() => void)[] = [];
  let onArrival = (): void => undefined;
  const handler: RpcHandler = (context) =>
    new Promise((resolve, reject) => {
      signals.push(context.signal);
      context.signal.addEventListener('abort', () => reject(new Error('aborted')));
      waiting.push(() => resolve(text('open')));
      onArrival();
    });
  const arrived = async (count: number): Promise<void> => {
    while (signals.length < count)
      await new Promise<void>((resolve) => {
        onArrival = resolve;
      });
  };
  const aborted = (index: number): Promise<unknown> => {
    const signal = signals[index];
    if (signal === undefined) throw new Error('no such call');
    return signal.aborted ? Promise.resolve() : once(signal, 'abort');
  };
  const open = (): void => {
    for (const resolve of waiting.splice(0)) resolve();
  };
  return { handler, arrived, aborted, open };
}

describe('a call', () => {
  test('gets the answer of its method, which knows the caller', async () => {
    let caller: unknown;
    const handler: RpcHandler = async (context, body) => {
      const { peer, deadlineMs, isEncrypted, method } = context;
      caller = {
        name: peer.nodeName,
        datacenter: peer.datacenter,
        deadlineMs,
        isEncrypted,
        method,
      };
      return text(`hello ${read(body)}`);
    };
    const { peer } = await cluster.server({ greet: handler });
    const { pool } = cluster.pool();
    const answer = await pool.call(peer, 'greet', text('world'), { timeoutMs: 1_000 });
    expect(read(answer)).toBe('hello world');
    expect(caller).toEqual({
      name: 'beta',
      datacenter: 'dc1',
      deadlineMs: 1_000,
      isEncrypted: false,
      method: 'greet',
    });
  });

  test('shares one connection with ten thousand others, and each gets its own answer', async () => {
    const { peer, metrics } = await cluster.server({ echo });
    const { pool } = cluster.pool();
    const calls = Array.from({ length: 10_000 }, (_, index) =>
      pool.call(peer, 'echo', text(String(index))),
    );
    const answers = await Promise.all(calls);
    expect(answers.map(read)).toEqual(Array.from({ length: 10_000 }, (_, index) => String(index)));
    expect(metrics.value('rpc.port.accepted')).toBe(1);
  });

  test('with a large body works in both directions, and a small call is answered meanwhile', async () => {
    const { peer } = await cluster.server({ echo });
    const { pool } = cluster.pool();
    const body = new Uint8Array(8 * 1024 * 1024).map((_, index) => index % 251);
    const [large, small] = await Promise.all([
      pool.call(peer, 'echo', body),
      pool.call(peer, 'echo', text('small')),
    ]);
    expect(Buffer.compare(large, body)).toBe(0);
    expect(read(small)).toBe('small');
  });

  test('of an unknown method fails as not run', async () => {
    const { peer } = await cluster.server();
    const error = await failure(cluster.pool().pool.call(peer, 'none', text('')));
    expect(error).toMatchObject({ code: 'UNKNOWN_METHOD', mayHaveRun: false });
  });

  test('whose handler fails in a nested call has run, unless the handler says otherwise', async () => {
    const inner = await cluster.server({
      write: () => Promise.reject(methodError('NO_LEADER', 'no leader', { isNotRun: true })),
    });
    const { pool } = cluster.pool();
    const rethrow: RpcHandler = (_, body) => pool.call(inner.peer, 'write', body);
    const forward: RpcHandler = (_, body) =>
      pool.call(inner.peer, 'write', body).catch((error: unknown) => {
        if (!isRpcError(error)) throw error;
        const { code, message } = error.remote ?? error;
        throw methodError(code, message, { isNotRun: !error.mayHaveRun });
      });
    const { peer } = await cluster.server({ rethrow, forward });
    const remote = { code: 'NO_LEADER', message: 'no leader' };
    const errorOf = (method: string) => failure(pool.call(peer, method, text('')));
    expect(await errorOf('rethrow')).toMatchObject({ remote, mayHaveRun: true });
    expect(await errorOf('forward')).toMatchObject({ remote, mayHaveRun: false });
  });

  test('gets the reason of its handler, also from a nested call', async () => {
    const inner = await cluster.server({
      read: () => Promise.reject(methodError('DENIED', 'no', { reason: 'UNKNOWN_TOKEN' })),
    });
    const { pool } = cluster.pool();
    const { peer } = await cluster.server({
      read: (_, body) => pool.call(inner.peer, 'read', body),
    });
    expect(await failure(pool.call(peer, 'read', text('')))).toMatchObject({
      remote: { code: 'DENIED', reason: 'UNKNOWN_TOKEN', message: 'no' },
    });
  });

  test('whose handler throws gets the code and message, but no stack', async () => {
    const { peer } = await cluster.server({
      typed: () =>
        Promise.reject(methodError('NO_LEADER', 'No cluster leader', { isNotRun: true })),
      coded: () => {
        throw Object.assign(new Error('disk is full'), { code: 'ENOSPC' });
      },
      plain: () => Promise.reject(new Error('broken')),
    });
    const { pool } = cluster.pool();
    expect(await failure(pool.call(peer, 'typed', text('')))).toMatchObject({
      code: 'REMOTE',
      mayHaveRun: false,
      detail: 'No cluster leader',
      remote: { code: 'NO_LEADER', message: 'No cluster leader' },
    });
    expect(await failure(pool.call(peer, 'coded', text('')))).toMatchObject({
      code: 'REMOTE',
      mayHaveRun: true,
      remote: { code: 'ENOSPC', message: 'disk is full' },
    });
    expect(await failure(pool.call(peer, 'plain', text('')))).toMatchObject({
      remote: { code: 'INTERNAL', message: 'broken' },
    });
  });

  test('that is too large for the peer fails before it is sent, as not run', async () => {
    const identity = { datacenter: 'dc1', nodeName: 'alpha', frameBytesMax: 4_096 };
    const { peer } = await cluster.server({ echo }, { listener: { identity } });
    const { pool } = cluster.pool();
    const error = await failure(pool.call(peer, 'echo', new Uint8Array(5_000)));
    expect(error).toMatchObject({ code: 'FRAME_TOO_LARGE', mayHaveRun: false });
    expect(await pool.call(peer, 'echo', new Uint8Array(3_000))).toHaveLength(3_000);
  });

  test('whose answer is too large for the caller fails, and the connection stays open', async () => {
    const { peer, metrics } = await cluster.server({
      big: async () => new Uint8Array(10_000),
      echo,
    });
    const identity = { datacenter: 'dc1', nodeName: 'beta', frameBytesMax: 8_192 };
    const { pool } = cluster.pool({ identity });
    const error = await failure(pool.call(peer, 'big', text('')));
    expect(error).toMatchObject({ code: 'FRAME_TOO_LARGE', mayHaveRun: true });
    expect(read(await pool.call(peer, 'echo', text('still')))).toBe('still');
    expect(metrics.value('rpc.port.accepted')).toBe(1);
  });

  test("above the server's limit fails as not run", async () => {
    const held = gate();
    const { peer } = await cluster.server({ wait: held.handler }, { server: { callCountMax: 1 } });
    const { pool } = cluster.pool();
    const first = pool.call(peer, 'wait', text(''));
    await held.arrived(1);
    const error = await failure(pool.call(peer, 'wait', text('')));
    expect(error).toMatchObject({ code: 'TOO_MANY_CALLS', mayHaveRun: false });
    held.open();
    expect(read(await first)).toBe('open');
  });
});

describe('cancelling a call', () => {
  test('a deadline ends the call at both ends', async () => {
    const held = gate();
    const { peer } = await cluster.server({ wait: held.handler });
    const { pool, clock } = cluster.pool();
    const call = failure(pool.call(peer, 'wait', text(''), { timeoutMs: 500 }));
    await held.arrived(1);
    clock.advanceBy(500);
    expect(await call).toMatchObject({ code: 'DEADLINE_EXCEEDED', mayHaveRun: true });
    await held.aborted(0);
  });

  test('a server aborts a call at its deadline, even if the caller does not cancel it', async () => {
    const held = gate();
    const { peer, clock } = await cluster.server({ wait: held.handler });
    const { pool } = cluster.pool();
    const call = failure(pool.call(peer, 'wait', text(''), { timeoutMs: 500 }));
    await held.arrived(1);
    clock.advanceBy(500);
    await held.aborted(0);
    await pool.close();
    expect(await call).toMatchObject({ code: 'CONNECTION_CLOSED' });
  });

  test('an abort signal ends the call at both ends', async () => {
    const held = gate();
    const { peer } = await cluster.server({ wait: held.handler });
    const { pool } = cluster.pool();
    const controller = new AbortController();
    const call = failure(pool.call(peer, 'wait', text(''), { signal: controller.signal }));
    await held.arrived(1);
    controller.abort();
    expect(await call).toMatchObject({ code: 'CANCELLED', mayHaveRun: true });
    await held.aborted(0);
  });

  test('a cancellation ends the call at both ends', async () => {
    const held = gate();
    const { peer } = await cluster.server({ wait: held.handler });
    const cancellation = new Cancellation();
    const call = failure(cluster.pool().pool.call(peer, 'wait', text(''), { cancellation }));
    await held.arrived(1);
    cancellation.abort();
    expect(await call).toMatchObject({ code: 'CANCELLED', mayHaveRun: true });
    await held.aborted(0);
  });

  test('a signal that is already aborted prevents the call', async () => {
    const { peer, metrics } = await cluster.server({ echo });
    const { pool } = cluster.pool();
    const options = { signal: AbortSignal.abort() };
    const first = await failure(pool.call(peer, 'echo', text(''), options));
    expect(first).toMatchObject({ code: 'CANCELLED', mayHaveRun: false });
    await pool.call(peer, 'echo', text(''));
    const second = await failure(pool.call(peer, 'echo', text(''), options));
    expect(second).toMatchObject({ code: 'CANCELLED', mayHaveRun: false });
    expect(metrics.value('rpc.server.calls')).toBe(1);
  });
});

describe('a streaming answer', () => {
  const count: RpcHandler = async function* (_, body) {
    for (let index = 0; index < Number(read(body)); index += 1) yield text(String(index));
  };

  test('arrives completely and in order', async () => {
    const { peer } = await cluster.server({ count });
    const { pool } = cluster.pool();
    const got: string[] = [];
    for await (const item of pool.callStreaming(peer, 'count', text('1000'), { windowBytes: 500 }))
      got.push(read(item));
    expect(got).toEqual(Array.from({ length: 1_000 }, (_, index) => String(index)));
  });

  test('is produced only up to the window while its reader waits', async () => {
    let given = 0;
    let ended = false;
    const endless: RpcHandler = async function* () {
      try {
        for (;;) {
          given += 1;
          yield new Uint8Array(936);
        }
      } finally {
        ended = true;
      }
    };
    const { peer } = await cluster.server({ endless, echo });
    const { pool } = cluster.pool();
    const answers = pool.callStreaming(peer, 'endless', text(''), { windowBytes: 10_000 });
    await answers.next();
    // Make round trips on the same connection, to give the stream time to send all that its window
    // allows.
    for (let round = 0; round < 50; round += 1) await pool.call(peer, 'echo', text(''));
    // The limit allows for a full flow control window of answers and three more: one beyond the
    // window, the one that was consumed, and one in progress.
    expect(given).toBeLessThanOrEqual(13);
    await answers.return?.();
    while (!ended) await pool.call(peer, 'echo', text(''));
  });

  test('that fails in the middle returns the earlier parts and then the error', async () => {
    const { peer } = await cluster.server({
      async *breaks() {
        yield text('one');
        throw methodError('HALF', 'half way');
      },
    });
    const { pool } = cluster.pool();
    const answers = pool.callStreaming(peer, 'breaks', text(''));
    expect(await answers.next()).toMatchObject({ value: text('one') });
    expect(await failure(answers.next())).toMatchObject({ remote: { code: 'HALF' } });
    expect(await answers.next()).toMatchObject({ done: true });
  });

  test('of a method with a single answer has that answer; the reverse is an error', async () => {
    const { peer } = await cluster.server({ echo, count });
    const { pool } = cluster.pool();
    const got: string[] = [];
    for await (const item of pool.callStreaming(peer, 'echo', text('one'))) got.push(read(item));
    expect(got).toEqual(['one']);
    const error = await failure(pool.call(peer, 'count', text('3')));
    expect(error).toMatchObject({ code: 'REMOTE', remote: { code: 'INTERNAL' } });
  });

  test('of a method that fails at once has its error, and other calls continue', async () => {
    const unhandled: unknown[] = [];
    const note = (reason: unknown): void => void unhandled.push(reason);
    process.on('unhandledRejection', note);
    const fail: RpcHandler = () => Promise.reject(methodError('NO', 'not today'));
    const { peer } = await cluster.server({ fail, echo });
    const { pool } = cluster.pool();
    const answers = pool.callStreaming(peer, 'fail', text(''));
    expect(await failure(answers.next())).toMatchObject({ remote: { code: 'NO' } });
    expect(read(await pool.call(peer, 'echo', text('x')))).toBe('x');
    process.off('unhandledRejection', note);
    expect(unhandled).toEqual([]);
  });

  test('whose iterator throws fails without affecting other calls', async () => {
    const thrower = {
      next: () => {
        throw new Error('next');
      },
      return: () => {
        throw new Error('return');
      },
    } as unknown as AsyncIterator<Uint8Array>;
    const { peer, metrics } = await cluster.server({
      throws: () => ({ [Symbol.asyncIterator]: () => thrower }),
      echo,
    });
    const { pool } = cluster.pool();
    const answers = pool.callStreaming(peer, 'throws', text(''));
    expect(await failure(answers.next())).toMatchObject({ code: 'REMOTE' });
    expect(read(await pool.call(peer, 'echo', text('x')))).toBe('x');
    expect(metrics.value('rpc.port.accepted')).toBe(1);
  });

  test('ends with an error when the peer is killed', async () => {
    const { peer, listener } = await cluster.server({ count });
    const { pool } = cluster.pool();
    const answers = pool.callStreaming(peer, 'count', text('1000000'), { windowBytes: 200 });
    await answers.next();
    await listener.close();
    const drain = async (): Promise<void> => {
      for await (const _ of answers);
    };
    const error = await failure(drain());
    expect(error).toMatchObject({ code: 'CONNECTION_CLOSED', mayHaveRun: true });
  });
});

describe('the end of a peer', () => {
  test('if it is killed during a call, the call may have run', async () => {
    const held = gate();
    const { peer, listener } = await cluster.server({ wait: held.handler });
    const { pool } = cluster.pool();
    const call = failure(pool.call(peer, 'wait', text('')));
    await held.arrived(1);
    await listener.close();
    expect(await call).toMatchObject({ code: 'CONNECTION_CLOSED', mayHaveRun: true });
    await held.aborted(0);
  });

  test('if it stops in order, running calls end and new ones use another connection', async () => {
    const held = gate();
    const { peer, server, listener, metrics } = await cluster.server({ wait: held.handler });
    const { pool } = cluster.pool();
    const call = pool.call(peer, 'wait', text(''));
    await held.arrived(1);
    const closing = [server.close(), server.close()];
    held.open();
    expect(read(await call)).toBe('open');
    await Promise.all(closing);
    await metrics.reaches('rpc.port.connections', 0);
    expect(server.connectionCount).toBe(0);
    await listener.close();
    const error = await failure(pool.call(peer, 'wait', text('')));
    expect(error).toMatchObject({ code: 'DIAL_FAILED', mayHaveRun: false });
  });

  test('if it is silent without closing, the keep-alive detects it', async () => {
    const mute = await cluster.mutePeer();
    const { pool, clock, metrics } = cluster.pool();
    const call = failure(pool.call(mute.peer, 'any', text(''), { timeoutMs: 0 }));
    await mute.receivedFrames(1);
    clock.advanceBy(30_000);
    await mute.receivedFrames(2);
    clock.advanceBy(10_000);
    expect(await call).toMatchObject({ code: 'CONNECTION_CLOSED', mayHaveRun: true });
    expect(metrics.value('rpc.session.closed{peer-silent}')).toBe(1);
  });
});
