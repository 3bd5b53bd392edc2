import type { Transform } from 'node:stream';
import { finished } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import { vi } from 'vitest';
import { settle } from './small-cluster.js';

/** The prototype of all gzip streams, including those that `zlib.gzip` creates. */
export const gzipPrototype: Transform = Object.getPrototypeOf(createGzip().destroy());

/**
 * Tracks the compression of responses. It runs on Node's thread pool, so no fixed number of turns of
 * the event loop is sure to outlast it, and two compressions may finish in either order.
 */
export class Compressions {
  readonly #inputEnds = vi.spyOn(gzipPrototype, 'end');

  /** Like {@link settle}, but also waits for every compression and for the work that follows it. */
  async settle(): Promise<void> {
    for (;;) {
      await settle();
      const streams = [...this.#inputEnds.mock.contexts] as Transform[];
      if (streams.length === 0) return;
      this.#inputEnds.mockClear();
      await Promise.all(streams.map((stream) => finished(stream)));
    }
  }

  stop(): void {
    this.#inputEnds.mockRestore();
  }
}
