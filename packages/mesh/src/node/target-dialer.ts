import type { TLSSocket } from 'node:tls';
import { Balancer, defaultBreakerSettings, type InstanceKeys } from '@konsul/discovery/internal';
import type { SharePlan, TargetPlan, WeightedPlace } from '../core/mesh-plan.js';
import { placeText } from '../core/proxy-plan.js';
import { MeshError } from '../errors.js';
import type { CallingService } from './calling-service.js';
import { dial } from './dial.js';
import { limitedLog } from './limited-log.js';
import { proveService } from './prove-service.js';

/** An address at which a target can be reached. */
interface TargetPlace extends WeightedPlace {
  readonly target: TargetPlan;
  /** Tells targets apart. */
  readonly targetKey: string;
  /** One gateway has a different key for each target behind it. */
  readonly key: string;
}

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

/** Opens the connections of one share: to the least busy healthy instance of the first target that works. */
export class TargetDialer {
  readonly #caller: CallingService;
  readonly #allowHalfOpen: boolean;
  readonly #balancer: Balancer<TargetPlace>;
  readonly #log: ReturnType<typeof limitedLog>;
  #share: Pick<SharePlan, 'service' | 'targets' | 'problem'> = {
    service: '',
    targets: [],
    problem: undefined,
  };
  #places: readonly TargetPlace[] = [];

  constructor(caller: CallingService, allowHalfOpen: boolean) {
    const { world } = caller;
    this.#caller = caller;
    this.#allowHalfOpen = allowHalfOpen;
    this.#log = limitedLog(world, 'info', 'an instance could not be reached');
    this.#balancer = new Balancer(KEYS, defaultBreakerSettings, world.rng);
  }

  /** Sends the next connections to the targets of this share. */
  use(share: SharePlan): void {
    const { targets } = share;
    const before = this.#share.targets;
    this.#share = share;
    if (targets.length === before.length && targets.every((one, at) => one === before[at])) return;
    this.#places = targets.flatMap(placesOf);
    this.#balancer.setInstances(this.#places, this.#caller.world.clock.nowMs());
  }

  /**
   * Connects to an instance that has proven to be the service. If one cannot be reached, another one is tried.
   *
   * @throws MeshError NO_INSTANCE with the last reason.
   */
  async connect(): Promise<TLSSocket> {
    const { clock } = this.#caller.world;
    const { service } = this.#share;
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
    const { problem } = this.#share;
    reason ??= problem?.cause ?? new Error(problem?.message ?? 'no instance may be tried');
    const text = reason instanceof Error ? reason.message : String(reason);
    throw new MeshError('NO_INSTANCE', `"${service}" cannot be reached: ${text}`, {
      cause: reason,
    });
  }

  async #dial(place: TargetPlace): Promise<TLSSocket> {
    const options = {
      allowHalfOpen: this.#allowHalfOpen,
      timeoutMs: place.target.connectTimeoutMs,
    };
    const raw = await dial(place, this.#caller.world.clock, options);
    return await proveService(this.#caller, raw, place.target);
  }
}

function placesOf(target: TargetPlan): readonly TargetPlace[] {
  const targetKey = `${target.name} ${target.filter}`;
  return target.addresses.map(({ host, port, weight }) => {
    return { host, port, weight, target, targetKey, key: `${host}:${port} ${targetKey}` };
  });
}
