import { once } from 'node:events';
import type { Transform } from 'node:stream';
import { createGzip } from 'node:zlib';
import { onTestFinished, vi } from 'vitest';
import { settle } from './small-cluster.js';

/** The prototype of all gzip streams, including those that `zlib.gzip` creates. */
const gzipPrototype: Transform = Object.getPrototypeOf(createGzip().destroy());

/**
 * Tracks the compression of responses. It runs on Node's thread pool, so no fixed number of turns of
 * the event loop is sure to outlast it, and two compressions may finish in either order.
 */
export class Compressions {
  readonly #inputEnds = vi.spyOn(gzipPrototype, 'end');
  // `zlib.gzip` never ends its stream. It stores its callback as `cb`, and listens for errors.
  readonly #listenings = vi.spyOn(gzipPrototype, 'on');

  /** Like {@link settle}, but also waits for every compression and for the work that follows it. */
  async settle(): Promise<void> {
    for (;;) {
      await settle();
      const listened = this.#listenings.mock.contexts as Transform[];
      const ended = this.#inputEnds.mock.contexts as Transform[];
      const streams = [...ended, ...listened.filter((stream) => 'cb' in stream)];
      if (streams.length === 0) return;
      const closings = streams.map((stream) => stream.closed || once(stream, 'close'));
      this.#inputEnds.mockClear();
      this.#listenings.mockClear();
      await Promise.all(closings);
    }
  }

  stop(): void {
    this.#inputEnds.mockRestore();
    this.#listenings.mockRestore();
  }
}

/**
 * Delays one call of `zlib.gzip` in the running test by 100 ms.
 *
 * @param ordinal - 1 for the first compression.
 * @returns a set that collects the streams of all compressions.
 */
export function delayCompression(ordinal: number): ReadonlySet<Transform> {
  const { on } = gzipPrototype;
  const streams = new Set<Transform>();
  const spy = vi.spyOn(gzipPrototype, 'on');
  onTestFinished(() => spy.mockRestore());
  spy.mockImplementation(function (this: Transform, ...listening) {
    if ('cb' in this && !streams.has(this) && streams.add(this).size === ordinal) {
      const handle: { write(...input: unknown[]): void } = Reflect.get(this, '_handle');
      const write = handle.write.bind(handle);
      handle.write = (...input) => void setTimeout(write, 100, ...input);
    }
    return on.apply(this, listening);
  });
  return streams;
}
