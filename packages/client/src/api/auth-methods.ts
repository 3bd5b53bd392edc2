import type { AclToken } from './acl.js';
import type { Duration, RaftIndexes, ReadQuery, TextMap } from './shared.js';

/** An auth method as its writer gives it. */
export interface AclAuthMethodDefinition {
  readonly Name: string;
  /** `jwt` or `kubernetes`. */
  readonly Type: string;
  readonly DisplayName?: string;
  readonly Description?: string;
  /** The lifetime of the tokens that logins make. Default: they do not expire. */
  readonly MaxTokenTTL?: Duration;
  /** `local` (the default) or `global`. */
  readonly TokenLocality?: string;
  /** The settings for the method's type, exactly as they were written. */
  readonly Config?: Readonly<Record<string, unknown>> | null;
}

/** An auth method without its settings. */
export interface AclAuthMethodListEntry
  extends Omit<AclAuthMethodDefinition, 'Config'>,
    RaftIndexes {}

/** A system that proves the identity of callers, and how its proofs are checked. */
export interface AclAuthMethod extends AclAuthMethodDefinition, RaftIndexes {}

/** A binding rule as its writer gives it. */
export interface AclBindingRuleDefinition {
  /** Must be empty or missing for a new rule. */
  readonly ID?: string;
  readonly Description?: string;
  readonly AuthMethod: string;
  /** A filter expression over the fields of a login's proof; empty: all logins match. */
  readonly Selector?: string;
  /** `service`, `node`, `role`, `policy` or `templated-policy`. */
  readonly BindType: string;
  /** The object that gives the permissions. It may contain `${...}` for values of the proof. */
  readonly BindName: string;
  /** The variables of a templated policy. */
  readonly BindVars?: { readonly Name?: string };
}

/** A rule that gives permissions to the logins that match its selector. */
export interface AclBindingRule extends AclBindingRuleDefinition, RaftIndexes {
  readonly ID: string;
  readonly Description: string;
  readonly Selector: string;
}

/** The request to exchange a proof of identity for a token. */
export interface AclLoginParams {
  readonly AuthMethod: string;
  /** The proof, such as a JSON web token. */
  readonly BearerToken: string;
  /** Becomes a part of the token's description. */
  readonly Meta?: TextMap;
}

/**
 * The routes of auth methods, binding rules and logins. They answer 401 while access control is
 * off, and 404 for an object that does not exist.
 */
export interface AuthMethodRoutes {
  'GET /v1/acl/auth-methods': { query: ReadQuery; response: readonly AclAuthMethodListEntry[] };
  'PUT /v1/acl/auth-method': { body: AclAuthMethodDefinition; response: AclAuthMethod };
  'GET /v1/acl/auth-method/*name': { query: ReadQuery; response: AclAuthMethod };
  'PUT /v1/acl/auth-method/*name': { body: AclAuthMethodDefinition; response: AclAuthMethod };
  'DELETE /v1/acl/auth-method/*name': { response: boolean };
  'GET /v1/acl/binding-rules': {
    query: ReadQuery & { readonly authmethod?: string };
    response: readonly AclBindingRule[];
  };
  'PUT /v1/acl/binding-rule': { body: AclBindingRuleDefinition; response: AclBindingRule };
  'GET /v1/acl/binding-rule/*id': { query: ReadQuery; response: AclBindingRule };
  'PUT /v1/acl/binding-rule/*id': { body: AclBindingRuleDefinition; response: AclBindingRule };
  'DELETE /v1/acl/binding-rule/*id': { response: boolean };
  'PUT /v1/acl/import/auth-method': { body: AclAuthMethodDefinition; response: AclAuthMethod };
  'PUT /v1/acl/import/binding-rule': { body: AclBindingRuleDefinition; response: AclBindingRule };
  'POST /v1/acl/login': { body: AclLoginParams; response: AclToken };
  'POST /v1/acl/logout': { response: boolean };
}
