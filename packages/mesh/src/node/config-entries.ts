import type { ConfigEntry } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery';
import { followAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

/** The config entries of some kinds. */
export type EntryOf<Kind> = Extract<ConfigEntry, { readonly Kind: Kind }>;

/** Keeps the config entries of one kind current, with a single blocking query for all services. */
export class ConfigEntries<Kind extends ConfigEntry['Kind']> {
  readonly #followed: FollowedValue;
  readonly #listeners = new Set<() => void>();
  #entries: ReadonlyMap<string, EntryOf<Kind>> = new Map();

  constructor(world: MeshWorld, kind: Kind) {
    this.#followed = followAgent(world, 'GET /v1/config/:kind', {
      params: { kind },
      onValue: (all = []) => {
        const entries = all as readonly EntryOf<Kind>[];
        this.#entries = new Map(entries.map((entry) => [entry.Name.toLowerCase(), entry]));
        for (const listener of this.#listeners) listener();
      },
    });
  }

  start(): Promise<void> {
    return this.#followed.start();
  }

  stop(): void {
    this.#followed.stop();
  }

  /** The entry of a service; undefined if there is none. */
  get(service: string): EntryOf<Kind> | undefined {
    return this.#entries.get(service.toLowerCase());
  }

  /** Calls back after each change. @returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
