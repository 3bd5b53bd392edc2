import type { FollowedValue } from '@konsul/discovery';
import type { Target } from '../core/index.js';
import { followAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

/** Follows whether regions allow calls to a service in another datacenter. */
export class RegionCheck {
  /** The region's refusal, or the reason why the agent has not answered yet. */
  problem: unknown;
  readonly #followed: FollowedValue;
  #isAllowed: boolean | undefined;

  constructor(world: MeshWorld, { service, datacenter }: Target, onChange: () => void) {
    this.#followed = followAgent(world, 'GET /v1/connect/region/*name', {
      params: { name: service },
      query: { target: datacenter, stale: true },
      // An agent without this route knows no regions.
      onValue: (answer) => {
        const { Allowed, Reason } = answer ?? { Allowed: true, Reason: '' };
        if (Allowed === this.#isAllowed) return;
        this.#isAllowed = Allowed;
        this.problem = Allowed ? undefined : new Error(Reason);
        onChange();
      },
    });
  }

  /** Resolves after the first attempt to ask the agent. */
  async start(): Promise<void> {
    await this.#followed.start().catch((error: unknown) => {
      this.problem = error;
      this.#followed.followLater();
    });
  }

  stop(): void {
    this.#followed.stop();
  }

  /**
   * Whether calls may use a list of addresses. Until the agent has answered, they use only a list of
   * the service's instances, since servers refuse such a list themselves.
   */
  allows(isOfInstances: boolean): boolean {
    return this.#isAllowed ?? isOfInstances;
  }
}
