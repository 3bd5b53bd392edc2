import type { TLSSocket } from 'node:tls';
import { weightedPick } from '@konsul/discovery/internal';
import type { Wanted } from '../core/index.js';
import type { SharePlan } from '../core/mesh-plan.js';
import { planUpstream } from '../core/plan-upstream.js';
import { MeshError } from '../errors.js';
import type { CallingService } from './calling-service.js';
import type { FollowedPlan } from './plan-follower.js';
import { QueryRunner } from './query-runner.js';
import { TargetDialer } from './target-dialer.js';

export interface ServiceDialerOptions extends Wanted {
  /**
   * Whether a connection stays open for writing after the other end has closed its sending side.
   */
  readonly allowHalfOpen: boolean;
}

/** Opens connections to a service, and divides them among the shares of its plan. */
export class ServiceDialer {
  readonly #caller: CallingService;
  readonly #wanted: Wanted;
  readonly #allowHalfOpen: boolean;
  #query: QueryRunner | undefined;
  #followed: FollowedPlan | undefined;
  #shares: readonly SharePlan[] = [];
  /** By the name of the share. A dialer outlives changes of the plan, with all it has learned. */
  #dialers = new Map<string, TargetDialer>();

  constructor(caller: CallingService, options: ServiceDialerOptions) {
    const { service, subset, datacenters, gatewayMode, isQuery, connectTimeoutMs } = options;
    this.#caller = caller;
    this.#allowHalfOpen = options.allowHalfOpen;
    this.#wanted = {
      ...{ service, subset, datacenters, gatewayMode },
      ...(connectTimeoutMs !== undefined && { connectTimeoutMs }),
    };
    if (isQuery) this.#query = new QueryRunner(caller, this.#wanted, (one) => this.#use([one]));
  }

  /** Resolves once the first lists of instances have arrived. */
  async start(): Promise<void> {
    if (this.#query !== undefined) return;
    const { calling, identity } = this.#caller;
    this.#followed = identity.plans.follow(planUpstream, {
      input: { calling, wanted: this.#wanted },
      onPlan: ({ routes }) => this.#use(routes.at(-1)?.shares ?? []),
    });
    await this.#followed.started;
  }

  stop(): void {
    this.#followed?.stop();
    this.#query = undefined;
    this.#use([]);
  }

  /**
   * Connects to an instance that has proven to be the service. The connection stays within the share
   * that was drawn for it: only the failover of a `service-resolver` leads to other instances.
   *
   * @throws MeshError NO_INSTANCE with the last reason, or NOT_READY while the caller's token is refused.
   */
  async connect(): Promise<TLSSocket> {
    const { service: caller, refusal } = this.#caller.identity;
    if (refusal !== undefined) {
      throw new MeshError('NOT_READY', `the token of "${caller}" is refused: ${refusal}`);
    }
    if (this.#query !== undefined) await this.#query.refresh();
    const drawn = weightedPick(this.#caller.world.rng, this.#shares, ({ share }) => share);
    const dialer = drawn && this.#dialers.get(drawn.name);
    if (dialer !== undefined) return await dialer.connect();
    const { service } = this.#wanted;
    throw new MeshError('NO_INSTANCE', `"${service}" cannot be reached: the proxy has stopped`);
  }

  #use(shares: readonly SharePlan[]): void {
    const dialers = new Map<string, TargetDialer>();
    for (const share of shares) {
      if (dialers.has(share.name)) continue;
      const dialer =
        this.#dialers.get(share.name) ?? new TargetDialer(this.#caller, this.#allowHalfOpen);
      dialer.use(share);
      dialers.set(share.name, dialer);
    }
    this.#shares = shares;
    this.#dialers = dialers;
  }
}
