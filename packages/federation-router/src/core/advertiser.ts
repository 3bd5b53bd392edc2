import { invariant } from '@konsul/runtime/core';
import { ADVERT_COUNT_MAX, type Advert, targetOf } from './advert.js';
import { AdvertLog } from './advert-log.js';
import type { ReachCoreOptions } from './reach-messages.js';
import type { RouteTable } from './route-table.js';

/** Keeps each neighbour's adverts equal to the routes that it may use. */
export class Advertiser {
  readonly #options: ReachCoreOptions;
  readonly #table: RouteTable;
  readonly #logs = new Map<string, AdvertLog>();
  /** All logs share this counter, so a new log never repeats a version of a dropped one. */
  #version = 0;
  #revision: number | undefined;
  #policy: unknown;
  #wasOverLimit = false;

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
    const known = this.#logs.get(datacenter);
    if (known !== undefined) return known;
    this.#version += 1;
    const log = new AdvertLog({ epoch: this.#options.epoch ?? 0, version: this.#version });
    this.#update(datacenter, log);
    return log;
  }

  /** Follows changes of the neighbours and of the relay policy. */
  review(neighbours: ReadonlySet<string>): void {
    for (const name of this.#logs.keys()) if (!neighbours.has(name)) this.#logs.delete(name);
    const policy = this.#options.policyVersion?.();
    if (policy === undefined || policy !== this.#policy) this.#updateAll();
    this.#policy = policy;
    for (const name of neighbours) this.#logs.set(name, this.logOf(name));
  }

  routesChanged(targets: readonly string[]): void {
    if (targets.length === 0) return;
    // Above the limit, one route's change decides whether another one fits.
    const isOverLimit = this.#table.datacenters.length > ADVERT_COUNT_MAX;
    this.#updateAll(isOverLimit || this.#wasOverLimit ? undefined : targets);
    this.#wasOverLimit = isOverLimit;
  }

  publish(revision: number | undefined): void {
    this.#revision = revision;
    this.#updateAll([]);
  }

  #updateAll(targets?: readonly string[]): void {
    this.#version += 1;
    for (const [neighbour, log] of this.#logs) this.#update(neighbour, log, targets);
  }

  #update(neighbour: string, log: AdvertLog, targets?: readonly string[]): void {
    const adverts = this.advertsFor(neighbour, targets).slice(0, ADVERT_COUNT_MAX);
    const byTarget = new Map(adverts.map((advert) => [targetOf(advert), advert]));
    invariant(byTarget.size === adverts.length, 'two adverts lead to one datacenter');
    const leadsBack = adverts.some(({ path }) => path.includes(neighbour));
    invariant(!leadsBack, 'an advert leads through the neighbour that gets it');
    for (const target of targets ?? new Set([...log.targets, ...byTarget.keys()])) {
      log.put(target, byTarget.get(target), this.#version);
    }
    const isTrusted = this.#options.isDirectOnly?.(neighbour) !== true;
    log.putRevision(isTrusted ? this.#revision : undefined, this.#version);
  }
}
