import type { ServiceHost } from '../core/service-host.js';
import { DiscoveryError } from '../errors.js';
import { type DiscoveredService, type DiscoveryOptions, discover } from './discover.js';

/** The options of all ways to call services by name. The name gives the tag and the datacenter. */
export interface ServiceCallOptions extends Omit<DiscoveryOptions, 'tag' | 'datacenter'> {
  /**
   * Time limit for connecting to an instance before another one is tried, in milliseconds. Default
   * 2 s.
   */
  readonly connectTimeoutMs?: number;
}

/** A timer with a longer delay fires at once. */
const TIMER_MS_MAX = 0x7fffffff;

/** The services that were called, each with its list of instances. */
export class CalledServices {
  /** 0 for no limit. */
  readonly connectTimeoutMs: number;
  readonly #options: DiscoveryOptions;
  readonly #countMax: number;
  readonly #services = new Map<string, Promise<DiscoveredService>>();
  #isStopped = false;

  /** @param countMax beyond this number of services, the least recently called one is dropped. */
  constructor({ connectTimeoutMs = 2000, ...options }: ServiceCallOptions, countMax = 1000) {
    if (!(typeof connectTimeoutMs === 'number' && connectTimeoutMs >= 0)) {
      const text = `connectTimeoutMs must be a number from 0 on, not ${String(connectTimeoutMs)}`;
      throw new DiscoveryError('INVALID_CONFIG', text);
    }
    this.connectTimeoutMs = connectTimeoutMs > TIMER_MS_MAX ? 0 : connectTimeoutMs;
    this.#options = options;
    this.#countMax = countMax;
  }

  get({ service, tag, datacenter }: ServiceHost): Promise<DiscoveredService> {
    if (this.#isStopped) {
      return Promise.reject(
        new DiscoveryError('CLOSED', `"${service}" was called after the close`),
      );
    }
    const key = JSON.stringify([service, tag, datacenter]);
    const known = this.#services.get(key);
    this.#services.delete(key);
    const found = known ?? discover(service, { ...this.#options, tag, datacenter });
    this.#services.set(key, found);
    // Do not cache a failure: the next call asks the agent again.
    found.catch(() => {
      if (this.#services.get(key) === found) this.#services.delete(key);
    });
    const [oldest] = this.#services.keys();
    if (this.#services.size > this.#countMax && oldest !== undefined) this.#forget(oldest);
    return found;
  }

  stop(): void {
    this.#isStopped = true;
    for (const key of [...this.#services.keys()]) this.#forget(key);
  }

  #forget(key: string): void {
    this.#services.get(key)?.then(
      (service) => service.stop(),
      () => undefined,
    );
    this.#services.delete(key);
  }
}
