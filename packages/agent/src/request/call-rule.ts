import type { AclPermissions } from './access-rule.js';
import type { Call } from './call.js';

/**
 * A feature's rule for all calls that a server answers (ADR 56). A server has its rules from its
 * construction on, and runs them in the order of its list. A rule refuses a call by throwing a
 * RequestError.
 */
export interface CallRule {
  /**
   * Returns the rights that remain to the caller. It runs before the endpoint's access rule, and
   * again whenever the call has waited. Calls to open endpoints skip it.
   */
  restrict?(call: Call, may: AclPermissions): AclPermissions;
}
