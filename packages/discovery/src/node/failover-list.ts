import type { Instance } from '../core/instance.js';
import { type FollowedPath, FollowedValue, type FollowWorld } from './followed-value.js';
import { readHealthEntries } from './health-entries.js';

/**
 * The instances of the datacenter that a service's `failover` block names. They are followed only
 * while the service has no healthy local instance, or only held ones, because the servers answer this
 * query by polling.
 */
export class FailoverList {
  readonly #world: FollowWorld;
  readonly #followed: FollowedPath;
  #list: FollowedValue | undefined;
  #started: Promise<void> = Promise.resolve();
  #instances: readonly Instance[] = [];

  /** @param asked the query for the local instances. */
  constructor(
    world: FollowWorld,
    asked: Pick<FollowedPath, 'path' | 'query'>,
    onChanged: () => void,
  ) {
    this.#world = world;
    this.#followed = {
      path: asked.path,
      query: { ...asked.query, failover: '' },
      onValue: (text) => {
        const instances = readHealthEntries(text, this.#instances);
        const isNews = instances.length > 0 || this.#instances.length > 0;
        this.#instances = instances;
        if (isNews) onChanged();
      },
    };
  }

  /** The last list. It stays available after {@link stop}. */
  get instances(): readonly Instance[] {
    return this.#instances;
  }

  /** Why the list may be outdated while it is followed. */
  get error(): FollowedValue['error'] {
    return this.#list?.error;
  }

  /** Resolves when the first read after {@link start} has ended, with or without success. */
  get started(): Promise<void> {
    return this.#started;
  }

  /** Begins to follow the list, unless it is followed already. */
  start(): void {
    if (this.#list !== undefined) return;
    const list = new FollowedValue(this.#world, this.#followed);
    this.#list = list;
    this.#instances = [];
    this.#started = list.start().catch(() => {
      if (this.#list === list) list.followLater();
    });
  }

  stop(): void {
    this.#list?.stop();
    this.#list = undefined;
  }
}
