import type { Cancel } from '@konsul/runtime';
import type { LocalServices } from '../../../data/catalog/local-services.js';
import type { RouteContext } from '../../../route-context.js';
import type { SidecarStatus } from '../endpoints.js';

/** The states of the sidecar proxies that are registered with this agent. */
export interface OwnSidecars {
  list(): readonly SidecarStatus[];
  /**
   * Takes the heartbeat of a built-in proxy.
   * @param refusal - set if its token lacks the rights of the service.
   */
  hear(proxyId: string, token: string, refusal: string | undefined): void;
  onChanged(listener: () => void): Cancel;
}

export type SidecarContext = RouteContext<{
  readonly sidecars: OwnSidecars;
  readonly services: LocalServices;
}>;
