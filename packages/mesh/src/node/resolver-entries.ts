import type { ConfigEntry } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery/internal';
import { entryNamed, subsetSelection } from '../core/config-lookup.js';
import type { Selection } from '../core/targets.js';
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

  /** Undefined if no entry defines the subset. */
  selectionOf(service: string, subset: string): Selection | undefined {
    return subsetSelection(entryNamed(this.#entries, service), subset);
  }
}
