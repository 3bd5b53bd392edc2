import { FollowedValue } from '@konsul/discovery';
import type { ResolverEntry } from '../core/index.js';
import type { MeshWorld } from './mesh-world.js';

/**
 * Keeps the `service-resolver` config entries current, with a single blocking query for all
 * services.
 */
export class ResolverEntries {
  readonly #followed: FollowedValue;
  readonly #listeners = new Set<() => void>();
  #entries: ReadonlyMap<string, ResolverEntry> = new Map();

  constructor(world: MeshWorld) {
    this.#followed = new FollowedValue(world, {
      path: 'config/service-resolver',
      onValue: (text = '[]') => {
        const entries = JSON.parse(text) as readonly (ResolverEntry & { readonly Name: string })[];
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
  get(service: string): ResolverEntry | undefined {
    return this.#entries.get(service.toLowerCase());
  }

  /**
   * Returns the filter expression of a subset. It is empty if the subset has all instances, and
   * undefined if no entry defines the subset.
   */
  filterOf(service: string, subset: string): string | undefined {
    if (subset === '') return '';
    const subsets = Object.entries(this.get(service)?.Subsets ?? {});
    const found = subsets.find(([name]) => name.toLowerCase() === subset.toLowerCase());
    return found && (found[1]?.Filter ?? '');
  }

  /** Calls back after each change. @returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
