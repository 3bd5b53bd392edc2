import type { ConfigEntry } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery';
import { entryNamed, subsetFilter } from '../core/config-lookup.js';
import { followAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

/** Keeps the `service-resolver` config entries current, with one blocking query for all services. */
export class ResolverEntries {
  readonly #followed: FollowedValue;
  #entries: readonly ConfigEntry[] | undefined;

  constructor(world: MeshWorld) {
    this.#followed = followAgent(world, 'GET /v1/config/:kind', {
      params: { kind: 'service-resolver' },
      onValue: (entries) => {
        this.#entries = entries;
      },
    });
  }

  start(): Promise<void> {
    return this.#followed.start();
  }

  stop(): void {
    this.#followed.stop();
  }

  /**
   * Returns the filter expression of a subset. It is empty if the subset has all instances, and
   * undefined if no entry defines the subset.
   */
  filterOf(service: string, subset: string): string | undefined {
    return subsetFilter(entryNamed(this.#entries, service), subset);
  }
}
