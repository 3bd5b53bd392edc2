/** After a change, clusters are asked every second, and later less often. */
const QUICK = { count: 20, pauseMs: 1000 };
const SLOW_PAUSE_MS = 10_000;

/** Asks the clusters of a name after a delay. For the own name, it asks the other datacenters. */
export interface Probe {
  readonly type: 'probe';
  readonly datacenter: string;
  readonly serial: number;
  readonly delayMs: number;
}

export interface Round {
  readonly serial: number;
  /** The rounds since the last change. */
  readonly count: number;
  /** The start of the first round in which the holder showed no leader. */
  readonly missedSinceMs?: number | undefined;
}

/** Keeps one probe under way for each name with a conflict, and none for any other. */
export class Rounds {
  readonly #rounds = new Map<string, Round>();
  #serial = 0;

  has(datacenter: string): boolean {
    return this.#rounds.has(datacenter);
  }

  /** Undefined if a later probe has replaced this one. */
  of({ datacenter, serial }: Probe): Round | undefined {
    const round = this.#rounds.get(datacenter);
    return round?.serial === serial ? round : undefined;
  }

  /** Asks at once, and forgets earlier misses. */
  restart(datacenter: string): Probe {
    return this.#put(datacenter, { count: 0 }, 0);
  }

  repeat(datacenter: string, { count, missedSinceMs }: Omit<Round, 'serial'>): Probe {
    const delayMs = count < QUICK.count ? QUICK.pauseMs : SLOW_PAUSE_MS;
    return this.#put(datacenter, { count: count + 1, missedSinceMs }, delayMs);
  }

  end(datacenter: string): void {
    this.#rounds.delete(datacenter);
  }

  #put(datacenter: string, round: Omit<Round, 'serial'>, delayMs: number): Probe {
    this.#serial += 1;
    const serial = this.#serial;
    this.#rounds.set(datacenter, { serial, ...round });
    return { type: 'probe', datacenter, serial, delayMs };
  }
}
