import type { Http2Session } from 'node:http2';
import { ownerOf, symbolOf } from './internals.js';
import type { NodeProcess } from './node-process.js';
import { noteCalls } from './sharing.js';

type OnPong = (isAnswered: boolean, durationMs: number, payload: unknown) => void;

/** The native half of an `Http2Session`. */
interface SessionHandle {
  ping(payload: ArrayBufferView | undefined, done: OnPong): boolean;
  destroy(code: number, isSocketClosed: boolean): void;
}

const PING_BYTES = 8;

export function adoptHttp2Session(node: NodeProcess, handle: SessionHandle): void {
  node.world.turns.expectImmediates();
  noteCalls(node, handle, 'request', 'an HTTP/2 session');
  const { ping, destroy } = handle;
  const { clock } = node.host;
  // Node measures a ping on the machine's clock, and sends that time as the default payload.
  handle.ping = (payload, done) => {
    const startMs = clock.nowMs();
    return ping.call(handle, payload ?? Buffer.alloc(PING_BYTES), (isAnswered, _, answer) => {
      if (node.isAlive()) done(isAnswered, clock.nowMs() - startMs, answer);
    });
  };
  const cleanup = (): void => free(ownerOf(handle));
  node.cleanups.add(cleanup);
  handle.destroy = (...values) => {
    node.cleanups.delete(cleanup);
    destroy.apply(handle, values);
  };
}

/** Native code holds the open streams of a session, and through them the whole world. */
function free(session: Http2Session): void {
  const { streams, pendingStreams } = Reflect.get(session, symbolOf(session, 'state'));
  // The node has ended, so its listeners must not run.
  for (const emitter of [session, ...streams.values(), ...pendingStreams])
    emitter.removeAllListeners().on('error', () => undefined);
  session.destroy();
}
