import type { AgentServiceRegistration } from '@konsul/client';
import type { Cancel } from '@konsul/runtime';
import { callAgent } from './agent-call.js';
import type { MeshWorld } from './mesh-world.js';

const LOOK_MS = 3000;

type Definition = AgentServiceRegistration & { readonly ID: string };

/**
 * Keeps a service registered. It registers the service again if the agent has lost it, and after a
 * change of the token, because the agent writes the service's health with the token that it was given.
 */
export class KeptRegistration {
  readonly #world: MeshWorld;
  readonly #body: Definition;
  #tokenVersion: number | undefined;
  #cancelLook: Cancel = () => undefined;
  /** Ends after the last request that could register the service. Never rejects. */
  #looking: Promise<void> = Promise.resolve();
  #ending: Promise<void> | undefined;
  #hasEnded = false;
  #hasFailed = false;

  private constructor(world: MeshWorld, body: Definition) {
    this.#world = world;
    this.#body = body;
  }

  /** @throws MeshError NOT_READY if the first registration fails. */
  static async start(world: MeshWorld, body: Definition): Promise<KeptRegistration> {
    const registration = new KeptRegistration(world, body);
    await registration.#register();
    registration.#lookLater();
    return registration;
  }

  /** Removes the registration. If the agent cannot be told, the service's check fails instead. */
  async end(): Promise<void> {
    // After a drain, another process may have taken the port, and with it the id.
    this.#ending ??= this.#deregister();
    await this.#ending;
  }

  async #deregister(): Promise<void> {
    this.#hasEnded = true;
    this.#cancelLook();
    await this.#looking;
    const params = { id: this.#body.ID };
    await callAgent(this.#world, 'PUT /v1/agent/service/deregister/*id', { params }).catch(
      () => undefined,
    );
  }

  async #register(): Promise<void> {
    const version = this.#world.api.token?.version;
    await callAgent(this.#world, 'PUT /v1/agent/service/register', { body: this.#body });
    this.#tokenVersion = version;
  }

  #lookLater(): void {
    const { clock } = this.#world;
    if (!this.#hasEnded)
      this.#cancelLook = clock.schedule(clock.nowMs() + LOOK_MS, () => void this.#look());
  }

  async #look(): Promise<void> {
    const { api, logger } = this.#world;
    const { ID: id } = this.#body;
    try {
      const call = { params: { id }, accepts: [404], isBackground: true };
      const { status } = await callAgent(this.#world, 'GET /v1/agent/service/*id', call);
      if (!this.#hasEnded && (status === 404 || api.token?.version !== this.#tokenVersion)) {
        const registering = this.#register();
        this.#looking = registering.catch(() => undefined);
        await registering;
      }
      this.#hasFailed = false;
    } catch (error) {
      logger[this.#hasFailed ? 'debug' : 'warn']('a registration may be outdated', { id, error });
      this.#hasFailed = true;
    }
    this.#lookLater();
  }
}
