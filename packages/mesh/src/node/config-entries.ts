import { FollowedValue } from '@konsul/discovery';
import type { MeshWorld } from './mesh-world.js';

/** Keeps the config entries of one kind current, with a single blocking query for all services. */
export class ConfigEntries<Entry> {
  readonly #followed: FollowedValue;
  readonly #listeners = new Set<() => void>();
  #entries: ReadonlyMap<string, Entry> = new Map();

  constructor(world: MeshWorld, kind: string) {
    this.#followed = new FollowedValue(world, {
      path: `config/${kind}`,
      onValue: (text = '[]') => {
        const entries = JSON.parse(text) as readonly (Entry & { readonly Name: string })[];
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
  get(service: string): Entry | undefined {
    return this.#entries.get(service.toLowerCase());
  }

  /** Calls back after each change. @returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
