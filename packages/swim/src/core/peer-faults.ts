import type { Endpoint } from '@konsul/runtime/core';
import type { PeerFaultKind, SwimEffect } from './effect.js';

/** The oldest fault is dropped above this number, and its end is then not reported. */
const FAULT_COUNT_MAX = 1_024;

/** Reports lasting faults at every occurrence, and the end of those that were reported. */
export class PeerFaults {
  readonly #emit: (effect: SwimEffect) => void;
  readonly #raised = new Set<string>();

  constructor(emit: (effect: SwimEffect) => void) {
    this.#emit = emit;
  }

  raise(kind: PeerFaultKind, peer: Endpoint): void {
    this.#raised.add(`${kind} ${peer.name}`);
    const [oldest = ''] = this.#raised;
    if (this.#raised.size > FAULT_COUNT_MAX) this.#raised.delete(oldest);
    this.#emit({ type: 'peer-fault', kind, peer, isOver: false });
  }

  end(kind: PeerFaultKind, peer: Endpoint): void {
    if (this.#raised.size === 0 || !this.#raised.delete(`${kind} ${peer.name}`)) return;
    this.#emit({ type: 'peer-fault', kind, peer, isOver: true });
  }
}
