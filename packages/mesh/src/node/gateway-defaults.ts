import type { ConfigEntry } from '@konsul/client';
import type { FollowedValue } from '@konsul/discovery';
import { type DefaultsEntry, defaultGatewayMode, type GatewayMode } from '../core/index.js';
import { followAgent } from './agent-call.js';
import type { EntryOf } from './config-entries.js';
import type { MeshWorld } from './mesh-world.js';

/**
 * Follows `MeshGateway.Mode` in the config entries `service-defaults` and `proxy-defaults` for one
 * calling service. The blocking queries only start with the first call to another datacenter, since
 * each occupies a connection to the agent.
 */
export class GatewayDefaults {
  readonly #world: MeshWorld;
  readonly #followed: readonly FollowedValue[];
  readonly #entries: (DefaultsEntry | undefined)[] = [];
  readonly #listeners = new Set<() => void>();
  #started: Promise<unknown> | undefined;

  constructor(world: MeshWorld, service: string) {
    this.#world = world;
    const entries = [
      { kind: 'service-defaults', name: service },
      { kind: 'proxy-defaults', name: 'global' },
    ];
    this.#followed = entries.map((params, at) => {
      const onValue = (entry: ConfigEntry | undefined): void => {
        this.#entries[at] = entry as EntryOf<'service-defaults' | 'proxy-defaults'> | undefined;
        for (const listener of this.#listeners) listener();
      };
      return followAgent(world, 'GET /v1/config/:kind/:name', { params, onValue });
    });
  }

  /** Resolves when the entries were read, or could not be read for the moment. */
  async start(): Promise<void> {
    const start = (followed: FollowedValue): Promise<void> =>
      followed.start().catch((error: unknown) => {
        this.#world.logger.warn('the default way to other datacenters is not known yet', { error });
        followed.followLater();
      });
    this.#started ??= Promise.all(this.#followed.map(start));
    await this.#started;
  }

  stop(): void {
    for (const followed of this.#followed) followed.stop();
  }

  /** The mode for calls to a service, if the caller names none itself. */
  modeFor(upstream: string): GatewayMode {
    const [ofService, ofAll] = this.#entries;
    return defaultGatewayMode(upstream, ofService, ofAll);
  }

  /** Calls back after each change. @returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }
}
