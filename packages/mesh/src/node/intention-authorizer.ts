import type { FollowedValue } from '@konsul/discovery';
import type { AccessDecision } from '../core/index.js';
import { callAgent, followAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

/** The agent refuses the service's own token. No caller is allowed then, since a denial would go unheard. */
export class TokenRefusedError extends Error {
  override readonly name = 'TokenRefusedError';
}

/**
 * Maximum pause between retries. An agent that has come back, and any intentions that changed
 * meanwhile, are noticed within this time.
 */
const RETRY_MS_MAX = 1000;

/**
 * Decides by intentions whether a caller may connect to a service. The agent's answers are cached
 * until an intention changes, or until the agent comes back from an outage, since its default
 * policy may then be different.
 */
export class IntentionAuthorizer {
  readonly #world: MeshWorld;
  readonly #service: string;
  readonly #intentions: FollowedValue;
  #answers = new Map<string, Promise<AccessDecision>>();
  /** Set from a refused read of the intentions until the next one that succeeds. */
  #refusal: TokenRefusedError | undefined;

  /** @param onChange - called when connected callers must be authorised again. */
  constructor(world: MeshWorld, service: string, onChange: () => void) {
    this.#world = world;
    this.#service = service;
    const forget = (refusal?: TokenRefusedError): void => {
      this.#refusal = refusal;
      this.#answers = new Map();
      onChange();
    };
    this.#intentions = followAgent(world, 'GET /v1/connect/intentions/match', {
      query: { by: 'destination', name: service },
      retryMsMax: RETRY_MS_MAX,
      onValue: () => forget(),
      onRefused: (reason) => forget(new TokenRefusedError(reason)),
    });
  }

  start(): Promise<void> {
    return this.#intentions.start();
  }

  stop(): void {
    this.#intentions.stop();
  }

  /**
   * Decides whether the holder of a certificate may connect. Rejects if the agent does not answer.
   * In that case a new caller must be refused, but a caller that is already connected may stay.
   *
   * @throws TokenRefusedError if even connected callers must leave.
   */
  async judge(uri: string): Promise<AccessDecision> {
    if (this.#refusal !== undefined) throw this.#refusal;
    const answers = this.#answers;
    let asked = answers.get(uri);
    if (asked === undefined) {
      asked = this.#ask(uri);
      answers.set(uri, asked);
      asked.catch(() => answers.delete(uri));
    }
    const decision = await asked;
    // Ask again if the intentions changed while the request was in flight, because the answer may
    // be outdated.
    return answers === this.#answers ? decision : await this.judge(uri);
  }

  async #ask(uri: string): Promise<AccessDecision> {
    const answer = await callAgent(this.#world, 'POST /v1/agent/connect/authorize', {
      accepts: [400, 403],
      body: { Target: this.#service, ClientCertURI: uri, ClientCertSerial: '' },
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
