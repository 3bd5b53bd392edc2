import {
  type Clock,
  type Endpoint,
  FaultLog,
  formatEndpoint,
  type Logger,
} from '@konsul/runtime/internal';
import type { JoinFailure } from '../core/effect.js';
import { hintAt } from './command-result.js';

/** Shorter failures are not logged: members that start together miss each other at first. */
const LASTING_MS = 2_000;
const PEER_COUNT_MAX = 1_024;

const NAME_HINT = 'is the name right, and does DNS list members that are not ready yet?';
const HINTS: Readonly<Partial<Record<JoinFailure['reason'], string>>> = {
  refused: 'does a member run there, and is this its gossip port?',
  timeout: 'is the address right, and its port open for TCP?',
  unreachable: 'is the address right, and its port open for TCP?',
};

/** Logs the peers that repeated joins cannot reach, once for each peer and reason, and their return. */
export class JoinLog {
  readonly #faults: FaultLog;
  readonly #clock: Clock;
  /** The time of the first failure, by address. */
  readonly #failing = new Map<string, number>();

  constructor(parts: { readonly logger: Logger; readonly clock: Clock }) {
    this.#faults = new FaultLog(parts);
    this.#clock = parts.clock;
  }

  /** Call it after every attempt. */
  failed(failures: readonly JoinFailure[]): void {
    const nowMs = this.#clock.nowMs();
    for (const { peer, reason, detail } of failures) {
      const address = formatEndpoint(peer);
      const sinceMs = this.#failing.get(address) ?? nowMs;
      this.#failing.set(address, sinceMs);
      const [oldest = ''] = this.#failing.keys();
      if (this.#failing.size > PEER_COUNT_MAX) this.#failing.delete(oldest);
      if (reason !== 'timeout' && nowMs - sinceMs < LASTING_MS) continue;
      const hint =
        hintAt(detail) ?? (detail.endsWith('does not resolve') ? NAME_HINT : HINTS[reason]);
      const fields = { address, reason: detail, ...(hint === undefined ? {} : { hint }) };
      this.#faults.raise(address, `${reason} ${hint}`, 'a peer cannot be joined', fields);
    }
  }

  /** Ends the failure of a peer that has accepted a join, is a member, or whose name resolves. */
  reached(peer: Endpoint): void {
    if (this.#failing.size === 0) return;
    const address = formatEndpoint(peer);
    this.#failing.delete(address);
    this.#faults.clear(address, 'a peer that could not be joined is found', { address });
  }

  /** Ends all failures, because a join through one of the peers has succeeded. */
  joined(): void {
    for (const address of this.#failing.keys()) {
      this.#faults.clear(address, 'the cluster is joined, so a peer is not tried again', {
        address,
      });
    }
    this.#failing.clear();
  }
}
