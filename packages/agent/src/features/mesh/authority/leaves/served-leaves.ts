/**
 * A certificate counts as unused if its service has not requested it for this long. The time is
 * longer than a blocking query can last.
 */
const USE_MS = 900_000;

/** A certificate that was given to a local service. */
export interface ServedLeaf {
  readonly service: string;
  readonly notBeforeMs: number;
  readonly notAfterMs: number;
  /** Why the last attempt to renew it failed; absent if it did not. */
  readonly renewalError?: unknown;
}

/**
 * Records which certificates the local services use, judged by their requests over any listener.
 */
export class ServedLeaves {
  readonly #asked = new Map<string, ServedLeaf & { readonly askedAtMs: number }>();

  note({ service, notBeforeMs, notAfterMs, renewalError }: ServedLeaf, askedAtMs: number): void {
    this.#asked.set(service, { service, notBeforeMs, notAfterMs, renewalError, askedAtMs });
  }

  /** Returns the certificates in use, and forgets all others. */
  inUse(nowMs: number): readonly ServedLeaf[] {
    for (const [service, { askedAtMs }] of this.#asked) {
      if (nowMs - askedAtMs > USE_MS) this.#asked.delete(service);
    }
    return [...this.#asked.values()];
  }
}
