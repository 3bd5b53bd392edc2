// Decides the state of one sidecar proxy from its calls to the agent. It does no I/O.

/**
 * A closed proxy calls again within 30 s. One that is silent for this long has ended, and another
 * program may have taken its port.
 */
const CLOSED_SILENCE_MS = 300_000;

/** One xDS stream, or the heartbeats of one token. */
export interface Contact {
  readonly tokenHash: string;
  /** Set if the proxy admits nobody. */
  readonly refusal: string | undefined;
  /** Whether its token has the rights of the service, or had them earlier in this contact. */
  readonly isProven: boolean;
  /** The time at which it ends by itself. */
  readonly untilMs: number;
}

export interface Presence {
  readonly state: 'connected' | 'closed' | 'absent';
  readonly reason: string;
}

/**
 * Anybody can call with the id of a sidecar. So a refused contact counts only if its token is the
 * last one that had the service's rights, and any good contact outweighs it.
 */
export class SidecarPresence {
  readonly #contacts = new Map<unknown, Contact>();
  #tokenHash: string | undefined;
  #closed: { readonly reason: string; readonly untilMs: number } | undefined;

  /** @param former - the facts from before a restart of the agent. */
  constructor(nowMs: number, former?: { tokenHash: string; refusal: string | undefined }) {
    this.#tokenHash = former?.tokenHash;
    this.#keepClosed(former?.refusal, nowMs);
  }

  /** Undefined if no proxy has ever proved its rights. */
  get tokenHash(): string | undefined {
    return this.#tokenHash;
  }

  /** The time at which {@link at} may give another answer without a new contact. */
  get deadlineMs(): number {
    const ends = Array.from(this.#contacts.values(), ({ untilMs }) => untilMs);
    return Math.min(this.#closed?.untilMs ?? Infinity, ...ends);
  }

  put(key: unknown, contact: Contact): void {
    if (contact.refusal === undefined) {
      // Of two good proxies, the newer one stays known, although the older one still calls.
      if (!this.#isGood(key)) this.#tokenHash = contact.tokenHash;
      this.#closed = undefined;
    } else if (contact.isProven) {
      this.#tokenHash = contact.tokenHash;
    } else if (contact.tokenHash !== this.#tokenHash) {
      this.#contacts.delete(key);
      this.#adoptGoodToken();
      return;
    }
    this.#contacts.set(key, contact);
    this.#adoptGoodToken();
  }

  end(key: unknown, nowMs: number): void {
    const contact = this.#contacts.get(key);
    this.#contacts.delete(key);
    this.#adoptGoodToken();
    if (this.#good().length === 0) this.#keepClosed(contact?.refusal, nowMs);
  }

  at(nowMs: number): Presence {
    for (const [key, { untilMs }] of this.#contacts) if (untilMs <= nowMs) this.end(key, nowMs);
    if (this.#closed !== undefined && this.#closed.untilMs <= nowMs) this.#closed = undefined;
    if (this.#good().length > 0) return { state: 'connected', reason: '' };
    const reason = [...this.#contacts.values()].at(-1)?.refusal ?? this.#closed?.reason;
    return reason === undefined ? { state: 'absent', reason: '' } : { state: 'closed', reason };
  }

  #isGood(key: unknown): boolean {
    return this.#contacts.has(key) && this.#contacts.get(key)?.refusal === undefined;
  }

  #good(): readonly Contact[] {
    return [...this.#contacts.values()].filter(({ refusal }) => refusal === undefined);
  }

  /** Keeps the known token that of a good contact, and forgets the refusals of other tokens. */
  #adoptGoodToken(): void {
    const hashes = this.#good().map(({ tokenHash }) => tokenHash);
    if (hashes.length === 0) return;
    if (!hashes.includes(this.#tokenHash ?? '')) this.#tokenHash = hashes.at(-1);
    for (const [key, { refusal, tokenHash }] of this.#contacts) {
      if (refusal !== undefined && tokenHash !== this.#tokenHash) this.#contacts.delete(key);
    }
  }

  #keepClosed(reason: string | undefined, nowMs: number): void {
    if (reason !== undefined) this.#closed = { reason, untilMs: nowMs + CLOSED_SILENCE_MS };
  }
}
