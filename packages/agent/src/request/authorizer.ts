import type { WatchSet } from '../store/watch-set.js';
import type { AclPermissions } from './access-rule.js';

/** Knows the rights of tokens. */
export interface Authorizer {
  /** Throws RequestError DENIED for a token that does not exist. */
  permissionsOf(token: string): AclPermissions;
  /**
   * Takes the error of a request. Resolves when the request may be repeated, if it came just before
   * the datacenter's first tokens. Rejects with the error otherwise.
   */
  awaitSetup?(error: unknown): Promise<void>;
  /**
   * Resolves once a token that may be on its way here has arrived, or is not expected any more.
   * Undefined if there is nothing to wait for.
   */
  awaitToken?(token: string): Promise<void> | undefined;
  /** The rights that a token has in another datacenter, by this one's copy of the global data. */
  permissionsIn?(token: string, datacenter: string): AclPermissions;
  /** The token to send to another datacenter; empty for a local token, which is only valid here. */
  tokenAbroad?(token: string): string;
  /** Whether this datacenter knows a token, also an expired one, or still waits for its tokens. */
  mayBeOwn?(token: string): boolean;
  /** An index since which the rights of a token have not changed. */
  rightsIndexOf?(token: string): number;
  /**
   * Adds to `watch` everything that the rights of a token depend on. If this method is absent,
   * answers are never cached.
   *
   * @returns when the token expires, in milliseconds since 1970, or Infinity if it never does.
   */
  readonly watchRights?: (token: string, watch: WatchSet) => number;
}

/** Like {@link Authorizer}, for agents that may have to ask a server. */
export interface AgentAuthorizer {
  /** Rejects with, or throws, RequestError DENIED for a token that does not exist. */
  permissionsOf(token: string): AclPermissions | Promise<AclPermissions>;
}

/** Allows everything to everybody: access control is off. */
export const openAuthorizer: Authorizer = {
  permissionsOf: () => () => true,
  watchRights: () => Infinity,
};
