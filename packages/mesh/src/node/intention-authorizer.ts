import type { AccessDecision } from '../core/http-permissions.js';
import type { AccessPlan } from '../core/mesh-plan.js';
import { decideAccess, planAccess, planIsTcp } from '../core/plan-access.js';
import { callAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';
import type { FollowedPlan } from './plan-follower.js';
import type { ServiceIdentity } from './service-identity.js';

/** The agent refuses the service's own token. No caller is allowed then, since a denial would go unheard. */
export class TokenRefusedError extends Error {
  override readonly name = 'TokenRefusedError';
}

/**
 * Decides whether a caller may connect to a service. The access plan decides about the callers that
 * the agent has allowed before. Any other caller needs the agent's answer, so that rules which have
 * silently become outdated admit no stranger. So does every caller if the plan is not exact.
 */
export class IntentionAuthorizer {
  readonly #world: MeshWorld;
  readonly #identity: ServiceIdentity;
  readonly #onChange: () => void;
  readonly #allowedBefore = new Set<string>();
  #followed: FollowedPlan | undefined;
  #followedProtocol: FollowedPlan | undefined;
  #isTcp = false;
  #plan: AccessPlan | undefined;
  /** The decisions since the rules were last read. */
  #answers = new Map<string, Promise<AccessDecision>>();

  /** @param onChange - called when connected callers must be authorised again. */
  constructor(world: MeshWorld, identity: ServiceIdentity, onChange: () => void) {
    this.#world = world;
    this.#identity = identity;
    this.#onChange = onChange;
  }

  /** @param readsProtocol - whether the caller asks {@link hasHttpRules}. */
  async start(readsProtocol: boolean): Promise<void> {
    const { service, plans } = this.#identity;
    // The protocol is a plan of its own, so that a new denial never waits for it.
    if (readsProtocol) {
      this.#followedProtocol = plans.follow(planIsTcp, {
        ...{ input: service, failsFast: true },
        onPlan: (isTcp) => {
          if (isTcp === this.#isTcp) return;
          this.#isTcp = isTcp;
          this.#onChange();
        },
      });
    }
    this.#followed = plans.follow(planAccess, {
      ...{ input: { service }, failsFast: true },
      // An equal plan counts too: the agent may have answered by rules that came and went between.
      onPlan: (plan) => {
        this.#plan = plan;
        this.#answers = new Map();
        this.#onChange();
      },
    });
    await Promise.all([this.#followed.started, this.#followedProtocol?.started]);
  }

  /**
   * Whether an intention for this very service has `Permissions`. That shows that the service speaks
   * HTTP, unless it is declared as TCP.
   */
  get hasHttpRules(): boolean {
    if (this.#isTcp) return false;
    const rules = this.#plan?.rules ?? [];
    return rules.some((rule) => typeof rule.decision !== 'boolean' && !rule.isForAllServices);
  }

  stop(): void {
    this.#followed?.stop();
    this.#followedProtocol?.stop();
  }

  /**
   * Decides whether the holder of a certificate may connect. Rejects if the agent does not answer.
   * In that case a new caller must be refused, but a caller that is already connected may stay.
   *
   * @throws TokenRefusedError if even connected callers must leave.
   */
  async judge(uri: string): Promise<AccessDecision> {
    const plan = this.#plan;
    if (plan?.refusal !== undefined) throw new TokenRefusedError(plan.refusal);
    const answers = this.#answers;
    let asked = answers.get(uri);
    if (asked === undefined) {
      const isPlanned = plan?.isExact === true && this.#allowedBefore.has(uri);
      asked = isPlanned ? Promise.resolve(decideAccess(plan, uri)) : this.#ask(uri);
      answers.set(uri, asked);
      asked.catch(() => answers.delete(uri));
    }
    const decision = await asked;
    if (decision === false) this.#allowedBefore.delete(uri);
    else this.#allowedBefore.add(uri);
    // Ask again if the intentions changed while the request was in flight, because the answer may
    // be outdated.
    return answers === this.#answers ? decision : await this.judge(uri);
  }

  async #ask(uri: string): Promise<AccessDecision> {
    const answer = await callAgent(this.#world, 'POST /v1/agent/connect/authorize', {
      accepts: [400, 403],
      body: { Target: this.#identity.service, ClientCertURI: uri, ClientCertSerial: '' },
    });
    if (answer.status === 403) {
      const { code, detail } = answer.toError();
      throw code === 'RIGHTS_UNKNOWN' ? new Error(detail) : new TokenRefusedError(detail);
    }
    // Status 400 means that the certificate belongs to an agent or a gateway, and not to a service.
    if (answer.status === 400) return false;
    const { Authorized, Permissions, DefaultAllow } = answer.json();
    if (Permissions === undefined) return Authorized === true;
    return { permissions: Permissions, isAllowedByDefault: DefaultAllow === true };
  }
}
