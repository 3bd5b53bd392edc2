import type { CallOutcome } from '../core/call-outcome.js';
import { instanceKeys } from '../core/instance.js';
import type { ChosenInstance, DiscoveredService } from './discover.js';

const REPEATABLE_METHODS = new Set(['GET', 'HEAD', 'OPTIONS']);
const ATTEMPT_COUNT_MAX = 3;

/** Whether a request that may have reached an instance can be sent to another one. */
export function isRepeatable(method: string): boolean {
  return REPEATABLE_METHODS.has(method.toUpperCase());
}

/** Tells the balancer how a call has ended. Only the first report of a choice counts. */
export function report(instance: ChosenInstance, outcome: CallOutcome): void {
  if (outcome === 'unknown') instance.release();
  else instance.done(outcome === 'failure');
}

/** The attempts of one call to a service: at most three, each at another instance. */
export class ServiceCall {
  readonly #service: DiscoveredService;
  readonly #tried: ChosenInstance[] = [];

  constructor(service: DiscoveredService) {
    this.#service = service;
  }

  /** Whether {@link next} may be called again. */
  get hasNext(): boolean {
    if (this.#tried.length >= ATTEMPT_COUNT_MAX) return false;
    const tried = new Set(this.#tried.map(instanceKeys.keyOf));
    return this.#service.instances.some((one) => !tried.has(instanceKeys.keyOf(one)));
  }

  /**
   * Begins an attempt, which must be followed by {@link end}.
   *
   * @throws DiscoveryError NO_INSTANCE
   */
  next(): ChosenInstance {
    const instance = this.#service.choose(this.#tried);
    this.#tried.push(instance);
    return instance;
  }

  /** Ends the current attempt, unless it has ended already. */
  end(outcome: CallOutcome): void {
    const instance = this.#tried.at(-1);
    if (instance !== undefined) report(instance, outcome);
  }
}
