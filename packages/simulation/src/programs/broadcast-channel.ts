import type { NodeProcess } from '../node-apis/node-process.js';

/** A `BroadcastChannel` that reaches only the channels of the same start. Node's reaches all nodes. */
export function createBroadcastChannel(node: NodeProcess): unknown {
  const open = new Set<BroadcastChannel>();

  class BroadcastChannel extends EventTarget {
    readonly name: string;
    readonly #holds = (): boolean => open.has(this);
    onmessage: ((event: Event) => void) | null = null;

    constructor(name: unknown) {
      super();
      this.name = String(name);
      this.addEventListener('message', (event) => this.onmessage?.(event));
      open.add(this.ref());
    }

    postMessage(message: unknown): void {
      if (!open.has(this))
        throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError');
      const sent = structuredClone(message);
      for (const channel of open) {
        if (channel === this || channel.name !== this.name) continue;
        const event = new MessageEvent('message', { data: structuredClone(sent) });
        node.defer(() => open.has(channel) && channel.dispatchEvent(event));
      }
    }

    close(): void {
      open.delete(this.unref());
    }

    ref(): this {
      node.holds.add(this.#holds);
      return this;
    }

    unref(): this {
      node.holds.delete(this.#holds);
      return this;
    }
  }
  return BroadcastChannel;
}
