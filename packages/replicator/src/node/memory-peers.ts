import type { Peers } from '../store.js';

/** Answers calls to a datacenter. A replicator is such a handler. */
export interface Handler {
  handle(from: string, bytes: Uint8Array): Promise<Uint8Array>;
}

/** Connects the replicators of one process, for tests and for several stores in one process. */
export class MemoryPeers {
  readonly #handlers: Map<string, Handler> = new Map();
  readonly #cut: Set<string> = new Set();
  /** The size of all calls and answers so far. */
  carriedBytes = 0;
  /** The number of calls so far. */
  callCount = 0;

  /** Sets the handler of a datacenter; it replaces an earlier one. */
  attach(datacenter: string, handler: Handler): void {
    this.#handlers.set(datacenter, handler);
  }

  /** Disconnects a datacenter from all others, or connects it again. */
  isolate(datacenter: string, isCut: boolean): void {
    if (isCut) this.#cut.add(datacenter);
    else this.#cut.delete(datacenter);
  }

  /** The connections of one datacenter to the others. */
  of(datacenter: string): Peers {
    return {
      datacenters: () => [...this.#handlers.keys()],
      call: async (to, bytes) => {
        const handler = this.#handlers.get(to);
        const isCut = this.#cut.has(datacenter) || this.#cut.has(to);
        if (handler === undefined || isCut) throw new Error(`there is no route to ${to}`);
        this.callCount += 1;
        this.carriedBytes += bytes.length;
        const answer = await handler.handle(datacenter, bytes);
        if (this.#cut.has(datacenter) || this.#cut.has(to)) throw new Error(`${to} was cut off`);
        this.carriedBytes += answer.length;
        return answer;
      },
    };
  }
}
