import type { TLSSocket } from 'node:tls';
import { Balancer, defaultBreakerSettings, type InstanceKeys } from '@konsul/discovery';
import { parseGoDurationMs } from '@konsul/runtime';
import { placeText } from '../core/index.js';
import { MeshError } from '../errors.js';
import type { CallingService } from './calling-service.js';
import { dial } from './dial.js';
import { limitedLog } from './limited-log.js';
import { proveService } from './prove-service.js';
import { QueryPlaces } from './query-places.js';
import { TargetLists, type WantedTargets } from './target-lists.js';
import type { PlaceSource, TargetPlace } from './target-place.js';

/**
 * Maximum number of instances of one target that are tried for a connection, before moving on to
 * the next target.
 */
const ATTEMPT_COUNT_MAX = 5;
const KEYS: InstanceKeys<TargetPlace> = {
  keyOf: ({ key }) => key,
  placeOf: ({ targetKey }) => targetKey,
  weightOf: ({ weight }) => weight,
};

export interface TargetDialerOptions extends WantedTargets {
  /**
   * Whether a connection stays open for writing after the other end has closed its sending side.
   */
  readonly allowHalfOpen: boolean;
}

/** Opens connections to a service: to the least busy healthy instance of the first target that works. */
export class TargetDialer {
  readonly #caller: CallingService;
  readonly #options: TargetDialerOptions;
  readonly #balancer: Balancer<TargetPlace>;
  readonly #source: PlaceSource;
  readonly #log: ReturnType<typeof limitedLog>;
  #places: readonly TargetPlace[] = [];

  constructor(caller: CallingService, options: TargetDialerOptions) {
    const { world } = caller;
    this.#caller = caller;
    this.#options = options;
    this.#log = limitedLog(world, 'info', 'an instance could not be reached');
    this.#balancer = new Balancer(KEYS, defaultBreakerSettings, world.rng);
    this.#source = new (options.isQuery ? QueryPlaces : TargetLists)(caller, options, (places) => {
      this.#places = places;
      this.#balancer.setInstances(places, world.clock.nowMs());
    });
  }

  /** Resolves once the first lists of instances have arrived. */
  start(): Promise<void> {
    return this.#source.start();
  }

  stop(): void {
    this.#source.stop();
  }

  /**
   * Connects to an instance that has proven to be the service. If one cannot be reached, another one is tried.
   *
   * @throws MeshError NO_INSTANCE with the last reason.
   */
  async connect(): Promise<TLSSocket> {
    const { clock } = this.#caller.world;
    const { service } = this.#options;
    await this.#source.refresh?.();
    const tried: TargetPlace[] = [];
    let reason: unknown;
    for (;;) {
      const place = this.#balancer.choose(clock.nowMs(), tried);
      if (place === undefined) break;
      try {
        const socket = await this.#dial(place);
        // Report success as soon as the handshake is done, which proves that the instance is alive.
        // How the connection ends says nothing about its health, since a denial by an intention
        // also closes it.
        this.#balancer.onOutcome(place, false, clock.nowMs());
        socket.once('close', () => this.#balancer.onReleased(place));
        return socket;
      } catch (error) {
        reason = error;
        this.#balancer.onEnded(place, true, clock.nowMs());
        this.#log({ service, address: placeText(place), error });
      }
      tried.push(place);
      const isOfTarget = ({ targetKey }: TargetPlace): boolean => targetKey === place.targetKey;
      if (tried.filter(isOfTarget).length >= ATTEMPT_COUNT_MAX) {
        tried.push(...this.#places.filter(isOfTarget));
      }
    }
    reason ??= this.#source.problem;
    const text = reason instanceof Error ? reason.message : String(reason);
    throw new MeshError('NO_INSTANCE', `"${service}" cannot be reached: ${text}`, {
      cause: reason,
    });
  }

  async #dial(place: TargetPlace): Promise<TLSSocket> {
    const { world, resolvers } = this.#caller;
    const { allowHalfOpen, connectTimeoutMs } = this.#options;
    const ofResolver = String(resolvers.get(place.target.service)?.ConnectTimeout ?? '');
    const timeoutMs = connectTimeoutMs ?? (parseGoDurationMs(ofResolver) || undefined);
    const raw = await dial(place, world.clock, { allowHalfOpen, timeoutMs });
    return await proveService(this.#caller, raw, place.target);
  }
}
