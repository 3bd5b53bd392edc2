import type { Endpoint } from '@konsul/runtime/core';
import type { SwimEffect } from './effect.js';

/** A lasting fault that the core has noticed. */
export type PeerFaultKind =
  /** A program listens at the member's address, but does not answer to the member's name. */
  | 'address-reused'
  /** The member answers probes over streams only. */
  | 'datagrams-lost'
  /** Several members in a row answer probes over streams only. The peer is this member. */
  | 'all-datagrams-lost'
  /** This member reaches others, but none has ever pinged it. The peer is this member. */
  | 'never-probed';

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
