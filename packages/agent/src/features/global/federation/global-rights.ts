import { refusalFor } from '../../../kit/access-rules.js';
import {
  type AccessRule,
  type AclDemand,
  type AclPermissions,
  callerRule,
} from '../../../request/access-rule.js';

declare module '../../../request/access-rule.js' {
  interface AclPermissions {
    /**
     * Returns the caller's rights on global data, which are its rights in the home. Absent if this
     * datacenter is the home or belongs to no federation; the local rights then apply.
     */
    readonly globally?: () => AclPermissions;
  }
}

/** The caller's rights on data that all datacenters share. */
export function globalPermissions(may: AclPermissions): AclPermissions {
  return may.globally?.() ?? may;
}

/**
 * Like `demandAll`, for requests that affect all datacenters: the caller must have the rights
 * in the federation's home.
 */
export function demandGlobally<Request>(
  demands: (request: Request) => readonly AclDemand[],
): AccessRule<Request, never> {
  return {
    ...callerRule,
    authorise: (request, _state, may) => refusalFor(demands(request), globalPermissions(may)),
  };
}
