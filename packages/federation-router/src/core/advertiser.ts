import { invariant } from '@konsul/runtime/core/internal';
import { type Advert, targetOf } from './advert.js';
import { AdvertLimit } from './advert-limit.js';
import { AdvertLog } from './advert-log.js';
import type { ReachCoreOptions } from './reach-messages.js';
import type { RouteTable } from './route-table.js';

/** The adverts for one neighbour. */
interface Offer {
  readonly log: AdvertLog;
  readonly limit: AdvertLimit;
}

/** Keeps each neighbour's adverts equal to the routes that it may use. */
export class Advertiser {
  readonly #options: ReachCoreOptions;
  readonly #table: RouteTable;
  readonly #offers = new Map<string, Offer>();
  /** All logs share this counter, so a new log never repeats a version of a dropped one. */
  #version = 0;
  #revision: number | undefined;
  #policy: unknown;

  constructor(options: ReachCoreOptions, table: RouteTable) {
    this.#options = options;
    this.#table = table;
  }

  advertsFor(neighbour: string, targets?: readonly string[]): readonly Advert[] {
    const { mayRelay, isDirectOnly = () => false } = this.#options;
    if (isDirectOnly(neighbour)) return [];
    const mayReach = (name: string): boolean => !isDirectOnly(name) && mayRelay(neighbour, name);
    return this.#table.advertsFor(neighbour, mayReach, targets);
  }

  /** A datacenter that is no neighbour gets a log that is not kept. */
  logOf(datacenter: string): AdvertLog {
    return (this.#offers.get(datacenter) ?? this.#newOffer(datacenter)).log;
  }

  /** The datacenters that some neighbour may reach but gets no advert for, sorted. */
  get leftOut(): readonly string[] {
    const names = new Set<string>();
    for (const { limit } of this.#offers.values()) for (const one of limit.leftOut) names.add(one);
    return [...names].sort();
  }

  /** Follows changes of the neighbours and of the relay policy. */
  review(neighbours: ReadonlySet<string>): void {
    for (const name of this.#offers.keys()) if (!neighbours.has(name)) this.#offers.delete(name);
    const policy = this.#options.policyVersion?.();
    if (policy === undefined || policy !== this.#policy) this.#updateAll();
    this.#policy = policy;
    for (const name of neighbours) {
      if (!this.#offers.has(name)) this.#offers.set(name, this.#newOffer(name));
    }
  }

  routesChanged(targets: readonly string[]): void {
    if (targets.length > 0) this.#updateAll(targets);
  }

  publish(revision: number | undefined): void {
    this.#revision = revision;
    this.#updateAll([]);
  }

  #newOffer(neighbour: string): Offer {
    this.#version += 1;
    const log = new AdvertLog({ epoch: this.#options.epoch ?? 0, version: this.#version });
    const offer = { log, limit: new AdvertLimit() };
    this.#update(neighbour, offer);
    return offer;
  }

  #updateAll(targets?: readonly string[]): void {
    this.#version += 1;
    for (const [neighbour, offer] of this.#offers) this.#update(neighbour, offer, targets);
  }

  /** @param targets - the datacenters whose routes have changed. Default: all may have. */
  #update(neighbour: string, { log, limit }: Offer, targets?: readonly string[]): void {
    const adverts = this.#advertsByTarget(neighbour, targets);
    const changed = targets ?? [...new Set([...log.targets, ...limit.names, ...adverts.keys()])];
    const moved = changed.flatMap((target) => limit.set(target, adverts.has(target)) ?? []);
    const put = (names: readonly string[], found: ReadonlyMap<string, Advert>): void => {
      for (const name of names) {
        log.put(name, limit.fits(name) ? found.get(name) : undefined, this.#version);
      }
    };
    put(changed, adverts);
    if (moved.length > 0) put(moved, this.#advertsByTarget(neighbour, [...new Set(moved)]));
    const isTrusted = this.#options.isDirectOnly?.(neighbour) !== true;
    log.putRevision(isTrusted ? this.#revision : undefined, this.#version);
  }

  #advertsByTarget(neighbour: string, targets?: readonly string[]): ReadonlyMap<string, Advert> {
    const adverts = this.advertsFor(neighbour, targets);
    const byTarget = new Map(adverts.map((advert) => [targetOf(advert), advert]));
    invariant(byTarget.size === adverts.length, 'two adverts lead to one datacenter');
    const leadsBack = adverts.some(({ path }) => path.includes(neighbour));
    invariant(!leadsBack, 'an advert leads through the neighbour that gets it');
    return byTarget;
  }
}
