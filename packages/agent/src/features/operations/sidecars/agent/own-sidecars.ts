import type { Cancel } from '@konsul/runtime';
import type { LocalServices } from '../../../data/catalog/local-services.js';
import type { RouteContext } from '../../../route-context.js';
import type { SidecarStatus } from '../endpoints.js';

/** The contact of one xDS stream with the agent. */
export interface SidecarLink {
  set(state: {
    /** Set if the proxy is given rules that admit nobody. */
    readonly refusal: string | undefined;
    /** Whether the stream's token has had the rights of the service. */
    readonly isProven: boolean;
  }): void;
  /**
   * Resolves once a restarted agent would know of the closed proxies, or after a short time if the disk
   * is slow. Undefined if there is nothing to wait for.
   */
  whenSaved(): Promise<void> | undefined;
  end(): void;
}

/** The states of the sidecar proxies that are registered with this agent. */
export interface OwnSidecars {
  list(): readonly SidecarStatus[];
  /**
   * Takes the heartbeat of a built-in proxy.
   * @param refusal - set if its token lacks the rights of the service.
   */
  hear(proxyId: string, token: string, refusal: string | undefined): void;
  link(proxyId: string, token: string): SidecarLink;
  onChanged(listener: () => void): Cancel;
}

export type SidecarContext = RouteContext<{
  readonly sidecars: OwnSidecars;
  readonly services: LocalServices;
}>;

/** The reason why a sidecar is closed, given the answer to its token. */
export function tokenRefusal(answer: string): string {
  return `its token is refused: ${answer}`;
}
