import type { TLSSocket } from 'node:tls';
import { weightedPick } from '@konsul/discovery';
import { type Split, splitsOf } from '../core/index.js';
import { MeshError } from '../errors.js';
import type { CallingService } from './calling-service.js';
import { TargetDialer, type TargetDialerOptions } from './target-dialer.js';

export type ServiceDialerOptions = Omit<TargetDialerOptions, 'upstream'>;

interface StartedDialer {
  readonly dialer: TargetDialer;
  readonly started: Promise<void>;
}

/** Opens connections to a service, and divides them as its `service-splitter` says. */
export class ServiceDialer {
  readonly #caller: CallingService;
  readonly #options: ServiceDialerOptions;
  /** The dialers of the splits that are in use or about to be, by service and subset. */
  readonly #dialers = new Map<string, StartedDialer>();
  #splits: readonly Split[] = [];
  /** Counts the runs of `#split`, so that a run can detect that a newer one has started. */
  #round = 0;
  #latest: Promise<void> = Promise.resolve();
  #forgetEntries = (): void => undefined;

  constructor(caller: CallingService, options: ServiceDialerOptions) {
    this.#caller = caller;
    this.#options = options;
  }

  /** Resolves once the first lists of instances have arrived. */
  async start(): Promise<void> {
    const split = (): void => {
      this.#latest = this.#split();
    };
    this.#forgetEntries = this.#caller.splitters.onChange(split);
    split();
    for (let awaited: Promise<void> | undefined; awaited !== this.#latest; ) {
      awaited = this.#latest;
      await awaited;
    }
  }

  stop(): void {
    this.#round += 1;
    this.#forgetEntries();
    this.#keepOnly([]);
  }

  /**
   * Connects to an instance that has proven to be the service. The connection stays within the split
   * that was drawn for it: only the failover of a `service-resolver` leads to other instances.
   *
   * @throws MeshError NO_INSTANCE with the last reason.
   */
  async connect(): Promise<TLSSocket> {
    const split = weightedPick(this.#caller.world.rng, this.#splits, ({ share }) => share);
    if (split !== undefined && !split.isForeign)
      return await this.#dialerOf(split).dialer.connect();
    const reason = split
      ? 'a split leads to another namespace or partition'
      : 'the proxy has stopped';
    throw new MeshError('NO_INSTANCE', `"${this.#options.service}" cannot be reached: ${reason}`);
  }

  /** Reads the splits again. Calls keep using the old ones until the new ones know their instances. */
  async #split(): Promise<void> {
    this.#round += 1;
    const round = this.#round;
    const { isQuery } = this.#options;
    const splits = splitsOf(this.#options, (name) =>
      isQuery ? undefined : this.#caller.splitters.get(name),
    );
    const own = splits.filter(({ isForeign }) => !isForeign);
    await Promise.all(own.map((split) => this.#dialerOf(split).started));
    if (round === this.#round) this.#keepOnly(splits);
  }

  #dialerOf(split: Split): StartedDialer {
    const known = this.#dialers.get(keyOf(split));
    if (known !== undefined) return known;
    const { service, subset } = split;
    const upstream = this.#options.service;
    const dialer = new TargetDialer(this.#caller, { ...this.#options, service, subset, upstream });
    const created = { dialer, started: dialer.start() };
    this.#dialers.set(keyOf(split), created);
    return created;
  }

  #keepOnly(splits: readonly Split[]): void {
    this.#splits = splits;
    const keys = new Set(splits.map(keyOf));
    for (const [key, { dialer }] of this.#dialers) {
      if (keys.has(key)) continue;
      dialer.stop();
      this.#dialers.delete(key);
    }
  }
}

function keyOf({ service, subset }: Split): string {
  return JSON.stringify([service, subset]);
}
