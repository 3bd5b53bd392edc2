import type { CancelSignal, Clock } from '@konsul/runtime';
import { ClusterError } from '../errors.js';
import { Changes } from '../node/waiting.js';
import type { LocalStore } from './replica/local-store.js';
import type { StoreReadiness } from './store-readiness.js';

const WAIT_MS = 5_000;
const POLL_MS = 20;

export interface FirstLoadParts {
  readonly local: LocalStore;
  readonly readiness: StoreReadiness;
  readonly isCopy: boolean;
  readonly problem: () => string | undefined;
  readonly clock: Clock;
  readonly closing: CancelSignal;
}

/** Keeps `peek` from taking a replica that has loaded nothing for an empty store. */
export class FirstLoad {
  readonly #parts: FirstLoadParts;
  /** A copy drops its data after a restore. */
  #hasHadData = false;

  constructor(parts: FirstLoadParts) {
    this.#parts = parts;
    parts.local.onChange(() => {
      this.#hasHadData ||= parts.local.state.revision > 0;
    });
  }

  /** Waits a while for the data of a store that exists, and not for the founding of a new one. Never rejects. */
  async wait(): Promise<void> {
    const { local, readiness, clock, closing } = this.#parts;
    const endMs = clock.nowMs() + WAIT_MS;
    const isKnown = (): boolean => readiness.isFounded || !readiness.isAlone || closing.aborted;
    const changes = new Changes(clock, POLL_MS);
    await changes.until(isKnown, WAIT_MS);
    if (!readiness.isFounded) return;
    const timeoutMs = Math.max(1, Math.ceil(endMs - clock.nowMs()));
    let hasEnded = false;
    const end = (): void => {
      hasEnded = true;
      changes.notify();
    };
    local.refresh({ timeoutMs }).then(end, end);
    await changes.until(() => hasEnded || closing.aborted, timeoutMs);
  }

  /** @throws ClusterError UNREACHABLE if the store may have data, and this member has none of it. */
  check(): void {
    const { local, problem } = this.#parts;
    if (local.state.revision > 0 || local.hasCaughtUp || !this.#mayHaveData()) return;
    const reason = problem() ?? 'it is catching up';
    const detail = `peek has no data yet, since this member has not loaded the store: ${reason}. Use get, which waits`;
    throw new ClusterError('UNREACHABLE', detail);
  }

  #mayHaveData(): boolean {
    const { readiness, isCopy } = this.#parts;
    if (this.#hasHadData) return true;
    return readiness.isFounded ? !readiness.hasSeenFounding : isCopy && readiness.isAlone;
  }
}
