import { backoffMs, type Rng, randomRatio } from '@konsul/runtime/core/internal';
import { type BreakerSettings, PlaceBreaker } from './place-breaker.js';
import { weightedPick } from './weighted-pick.js';

/**
 * After a failure, an instance is avoided for a while: it only gets calls if there is no other
 * instance. The time doubles if the instance fails again afterwards, so that a caller with few calls
 * does not lose a large share of them.
 */
const AVOIDANCE = { minMs: 5000, maxMs: 30_000 };

/**
 * Tells a balancer how to identify instances, and how to group those that tend to fail together.
 */
export interface InstanceKeys<Instance> {
  readonly keyOf: (instance: Instance) => string;
  /** The place of an instance, usually its datacenter. */
  readonly placeOf: (instance: Instance) => string;
  /** The instance's share of the calls within its place, above 0. Default: 1 for all. */
  readonly weightOf?: (instance: Instance) => number;
}

interface Load {
  openCallCount: number;
  avoidUntilMs: number;
  /** The number of avoidances since the last success. */
  avoidCount: number;
}

/**
 * Chooses the instance for each call: the least busy instance of the first working place (usually a
 * datacenter). An instance with nine times the weight gets nine times the calls.
 */
export class Balancer<Instance> {
  readonly #keys: InstanceKeys<Instance>;
  readonly #settings: BreakerSettings;
  readonly #rng: Rng;
  readonly #breakers = new Map<string, PlaceBreaker>();
  #instances: ReadonlyMap<string, readonly Instance[]> = new Map();
  #loads = new Map<string, Load>();
  #isFirstList = true;

  constructor(keys: InstanceKeys<Instance>, settings: BreakerSettings, rng: Rng) {
    this.#keys = keys;
    this.#settings = settings;
    this.#rng = rng;
  }

  /** Sets the list of healthy instances. Those of the preferred place must come first. */
  setInstances(instances: readonly Instance[], nowMs: number): void {
    const { keyOf, placeOf } = this.#keys;
    const before = this.#instances;
    const places = new Map<string, Instance[]>();
    const loads = new Map<string, Load>();
    for (const instance of instances) {
      const place = placeOf(instance);
      if (!places.has(place)) places.set(place, []);
      places.get(place)?.push(instance);
      const key = keyOf(instance);
      loads.set(key, this.#loads.get(key) ?? { openCallCount: 0, avoidUntilMs: 0, avoidCount: 0 });
    }
    this.#instances = places;
    this.#loads = loads;
    for (const place of places.keys()) {
      if (!this.#isFirstList && !before.has(place)) this.#breakerOf(place).onReturned(nowMs);
    }
    this.#isFirstList = false;
  }

  /**
   * Chooses an instance that is not in `tried`, and counts an open call for it. Every choice must
   * be followed by one `onEnded`.
   *
   * @returns undefined if no untried instance is left.
   */
  choose(nowMs: number, tried: readonly Instance[] = []): Instance | undefined {
    const triedKeys = new Set(tried.map(this.#keys.keyOf));
    const places = [...this.#instances].flatMap(([place, all]) => {
      const instances = all.filter((instance) => !triedKeys.has(this.#keys.keyOf(instance)));
      return instances.length === 0 ? [] : [{ breaker: this.#breakerOf(place), instances }];
    });
    const place =
      places.find(({ breaker }) => this.#mayGetCall(breaker, nowMs)) ??
      // If no place accepts the call, fall back to one whose breaker is not open, even if it is
      // still ramping up.
      places.find(({ breaker }) => !breaker.isOpen) ??
      places[0];
    const chosen = place === undefined ? undefined : this.#leastBusy(place.instances, nowMs);
    const load = chosen === undefined ? undefined : this.#loadOf(chosen);
    if (load !== undefined) load.openCallCount += 1;
    return chosen;
  }

  /**
   * Reports the end of a call. A call counts as failed if the instance did not accept it, or did
   * not answer.
   */
  onEnded(instance: Instance, hasFailed: boolean, nowMs: number): void {
    this.onReleased(instance);
    this.onOutcome(instance, hasFailed, nowMs);
  }

  /**
   * Reports that a call has stopped occupying the instance, which lowers its count of open calls.
   * `onEnded` calls both this method and `onOutcome`.
   */
  onReleased(instance: Instance): void {
    const load = this.#loadOf(instance);
    if (load !== undefined) load.openCallCount = Math.max(0, load.openCallCount - 1);
  }

  /**
   * Reports whether a call has failed. `onEnded` calls both this method and `onReleased`. Call the
   * two separately for a connection that is known to work long before it ends.
   */
  onOutcome(instance: Instance, hasFailed: boolean, nowMs: number): void {
    const load = this.#loadOf(instance);
    if (load !== undefined) {
      if (!hasFailed) load.avoidCount = 0;
      else if (nowMs >= load.avoidUntilMs) load.avoidCount += 1;
      load.avoidUntilMs = hasFailed ? nowMs + backoffMs(load.avoidCount, AVOIDANCE) : 0;
    }
    const breaker = this.#breakerOf(this.#keys.placeOf(instance));
    if (hasFailed) breaker.onFailure(nowMs);
    else breaker.onSuccess(nowMs);
  }

  #mayGetCall(breaker: PlaceBreaker, nowMs: number): boolean {
    if (breaker.isOpen) return breaker.takeTrial(nowMs);
    const share = breaker.share(nowMs);
    return share === 1 || randomRatio(this.#rng) < share;
  }

  #leastBusy(instances: readonly Instance[], nowMs: number): Instance | undefined {
    const good = instances.filter((one) => (this.#loadOf(one)?.avoidUntilMs ?? 0) <= nowMs);
    const candidates = good.length > 0 ? good : instances;
    const { weightOf = () => 1 } = this.#keys;
    const lightest = candidates.reduce((least, one) => Math.min(least, weightOf(one)), Infinity);
    // Count open calls in whole rounds, in which the lightest instance takes one call. An exact
    // ratio would send the second of two concurrent calls to an idle instance, whatever its weight.
    const roundsOf = (one: Instance): number =>
      Math.floor(((this.#loadOf(one)?.openCallCount ?? 0) * lightest) / weightOf(one));
    const fewest = candidates.reduce((least, one) => Math.min(least, roundsOf(one)), Infinity);
    const leastBusy = candidates.filter((one) => roundsOf(one) === fewest);
    return weightedPick(this.#rng, leastBusy, weightOf);
  }

  #loadOf(instance: Instance): Load | undefined {
    return this.#loads.get(this.#keys.keyOf(instance));
  }

  #breakerOf(place: string): PlaceBreaker {
    const known = this.#breakers.get(place);
    if (known !== undefined) return known;
    const breaker = new PlaceBreaker(this.#settings);
    this.#breakers.set(place, breaker);
    return breaker;
  }
}
