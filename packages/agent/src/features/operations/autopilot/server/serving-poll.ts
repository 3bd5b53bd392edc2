import type { FederationRouter, ServingState } from '@konsul/federation-router';
import { formatEndpoint } from '@konsul/runtime/internal';

/** The other servers' own word on whether they can serve. */
export interface ServingReports {
  /** Undefined: the server has not been asked yet, or does not answer. */
  stateOf(address: string): ServingState | undefined;
  /** Asks the servers again, and forgets all others. Calls back for each answer that is new. */
  refresh(addresses: readonly string[], onChanged: () => void): void;
}

/**
 * Asks servers whether they can serve. Raft only tells the leader what a server's log holds, and a
 * server has the log long before it has loaded a large snapshot.
 */
export class ServingPoll implements ServingReports {
  readonly #router: Pick<FederationRouter, 'findRoute'>;
  readonly #datacenter: string;
  readonly #states = new Map<string, ServingState | undefined>();
  readonly #asked = new Set<string>();

  constructor(router: Pick<FederationRouter, 'findRoute'>, datacenter: string) {
    this.#router = router;
    this.#datacenter = datacenter;
  }

  stateOf(address: string): ServingState | undefined {
    return this.#states.get(address);
  }

  refresh(addresses: readonly string[], onChanged: () => void): void {
    for (const known of this.#states.keys()) {
      if (!addresses.includes(known)) this.#states.delete(known);
    }
    for (const address of addresses.filter((one) => !this.#asked.has(one))) {
      this.#asked.add(address);
      void this.#ask(address).then((state) => {
        this.#asked.delete(address);
        if (state === this.#states.get(address)) return;
        this.#states.set(address, state);
        onChanged();
      });
    }
  }

  async #ask(address: string): Promise<ServingState | undefined> {
    try {
      const route = this.#router.findRoute(this.#datacenter, {
        isTried: ({ endpoint }) => formatEndpoint(endpoint) !== address,
      });
      await route.isAlive();
      return route.servingState?.();
    } catch {
      // The router does not know the server, or has found it silent.
      return undefined;
    }
  }
}
