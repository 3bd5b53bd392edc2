import type {
  Base64,
  ConsistencyQuery,
  Duration,
  RaftIndexes,
  ReadQuery,
  Timestamp,
  Uint64,
} from './shared.js';

/** A policy as its writer gives it. */
export interface AclPolicyDefinition {
  /** Must be empty or missing for a new policy. */
  readonly ID?: string;
  readonly Name: string;
  readonly Description?: string;
  /** In HCL or JSON. */
  readonly Rules?: string;
  /** The datacenters in which the policy applies; none: all. */
  readonly Datacenters?: readonly string[] | null;
}

/** A policy without its rules. */
export interface AclPolicyListEntry extends RaftIndexes {
  readonly ID: string;
  readonly Name: string;
  readonly Description: string;
  /** The datacenters in which the policy applies; none: all. */
  readonly Datacenters?: readonly string[] | null;
  /** Changes whenever a field that clients can set does. */
  readonly Hash: Base64;
}

/** A named set of rules. */
export interface AclPolicy extends AclPolicyListEntry {
  readonly Rules: string;
}

/** A link to a policy or a role. */
export interface AclLink {
  readonly ID: string;
  readonly Name: string;
}

/** Gives the permissions to register one service and to discover all others. */
export interface AclServiceIdentity {
  readonly ServiceName: string;
  /** The datacenters in which the permissions apply; none: all. */
  readonly Datacenters?: readonly string[];
}

/** Gives the permissions to register one node and to discover services, in one datacenter. */
export interface AclNodeIdentity {
  readonly NodeName: string;
  readonly Datacenter: string;
}

/** Gives the permissions of a policy that is generated from a template. */
export interface AclTemplatedPolicy {
  readonly TemplateID?: string;
  readonly TemplateName: string;
  /** Answers spell the variable `name`. A request may use either spelling. */
  readonly TemplateVariables?: { readonly name?: string; readonly Name?: string };
  /** The datacenters in which the permissions apply; none: all. */
  readonly Datacenters?: readonly string[];
}

/** The sources of the permissions of a token or a role. Answers leave empty lists out. */
export interface AclGrants {
  readonly Policies?: readonly AclLink[];
  readonly ServiceIdentities?: readonly AclServiceIdentity[];
  readonly NodeIdentities?: readonly AclNodeIdentity[];
  readonly TemplatedPolicies?: readonly AclTemplatedPolicy[];
}

/** The sources of permissions in a request, in which a link needs only its id or its name. */
export interface AclGrantsDefinition extends Omit<AclGrants, 'Policies'> {
  readonly Policies?: readonly Partial<AclLink>[];
}

/** A role as its writer gives it. */
export interface AclRoleDefinition extends AclGrantsDefinition {
  /** Must be empty or missing for a new role. */
  readonly ID?: string;
  readonly Name: string;
  readonly Description?: string;
}

/** A set of permissions that several tokens share. */
export interface AclRole extends AclGrants, RaftIndexes {
  readonly ID: string;
  readonly Name: string;
  readonly Description: string;
  /** Changes whenever a field that clients can set does. */
  readonly Hash: Base64;
}

/** A token as its writer gives it. */
export interface AclTokenDefinition extends AclGrantsDefinition {
  /** Default: a random UUID. */
  readonly AccessorID?: string;
  /** Default: a random UUID. */
  readonly SecretID?: string;
  readonly Description?: string;
  readonly Roles?: readonly Partial<AclLink>[];
  /** Whether the token is valid in this datacenter alone. */
  readonly Local?: boolean;
  readonly ExpirationTime?: Timestamp;
  /** The lifetime of a new token, in place of `ExpirationTime`. */
  readonly ExpirationTTL?: Duration;
}

/** A token of another cluster. */
export interface AclTokenImport extends Omit<AclTokenDefinition, 'ExpirationTTL'> {
  readonly AuthMethod?: string;
  readonly CreateTime?: Timestamp;
}

/** A secret that callers send, and the permissions that it gives them. */
export interface AclToken extends AclGrants, RaftIndexes {
  /** Identifies the token without revealing its secret. */
  readonly AccessorID: string;
  /** `<hidden>` for a caller who may only read tokens. */
  readonly SecretID: string;
  readonly Description: string;
  readonly Roles?: readonly AclLink[];
  /** Whether the token is valid in this datacenter alone. */
  readonly Local: boolean;
  /** The auth method whose login created the token. */
  readonly AuthMethod?: string;
  readonly ExpirationTime?: Timestamp;
  readonly CreateTime: Timestamp;
  /** Changes whenever a field that clients can set does. */
  readonly Hash: Base64;
}

/** A token in the list of all tokens. */
export interface AclTokenListEntry extends Omit<AclToken, 'SecretID'> {
  /** `<hidden>` for a caller who may only read tokens. Older releases of Consul leave it out. */
  readonly SecretID?: string;
}

/** The bootstrap token of a cluster. */
export interface AclBootstrapToken extends AclToken {
  /** The same as `SecretID`. */
  readonly ID: string;
}

/**
 * A token with all policies and roles that give it permissions. Older releases of Consul answer
 * with the token alone.
 */
export interface AclTokenExpanded extends AclToken {
  /** Includes the policies that identities and templates generate. */
  readonly ExpandedPolicies?: readonly AclPolicy[] | null;
  readonly ExpandedRoles?: readonly AclRole[] | null;
  readonly NamespaceDefaultPolicyIDs?: readonly string[] | null;
  readonly NamespaceDefaultRoleIDs?: readonly string[] | null;
  readonly AgentACLDefaultPolicy?: string;
  readonly AgentACLDownPolicy?: string;
  /** The agent that answered. */
  readonly ResolvedByAgent?: string;
}

/** A template from which policies are generated. */
export interface AclPolicyTemplate {
  readonly TemplateName: string;
  /** The JSON schema of the variables; empty if there are none. */
  readonly Schema: string;
  readonly Template: string;
  readonly Description?: string;
}

/** The state of the replication of policies, roles and tokens. The year 1 stands for "never". */
export interface AclReplicationStatus {
  /** Whether this datacenter is a secondary. */
  readonly Enabled: boolean;
  readonly Running: boolean;
  readonly SourceDatacenter: string;
  readonly ReplicationType: string;
  /** An index of the primary's log, like the other two. */
  readonly ReplicatedIndex: number;
  readonly ReplicatedRoleIndex: number;
  readonly ReplicatedTokenIndex: number;
  readonly LastSuccess: Timestamp;
  readonly LastError: Timestamp;
  readonly LastErrorMessage: string;
}

/** Asks whether the caller has a permission. */
export interface AclAuthorizationRequest {
  /** Such as `key`, `service` or `operator`. */
  readonly Resource: string;
  /** The name of the key, the service or the like. */
  readonly Segment?: string;
  /** `read`, `list` or `write`; for keys also `write-prefix`, which a recursive deletion needs. */
  readonly Access: string;
}

/** A question with its answer. */
export interface AclAuthorization extends AclAuthorizationRequest {
  readonly Allow: boolean;
}

/** The query parameters of the list of tokens. At most one of the four filters may be set. */
export interface AclTokenListQuery extends ReadQuery {
  /** The id of a policy. */
  readonly policy?: string;
  /** The id of a role. */
  readonly role?: string;
  readonly authmethod?: string;
  readonly servicename?: string;
}

/**
 * The routes of policies, roles and tokens. They answer 401 while access control is off, and 404
 * for an object that does not exist.
 */
export interface AclRoutes {
  'PUT /v1/acl/bootstrap': {
    body?: { readonly BootstrapSecret?: string };
    response: AclBootstrapToken;
  };
  'GET /v1/acl/policies': { query: ReadQuery; response: readonly AclPolicyListEntry[] };
  'PUT /v1/acl/policy': { body: AclPolicyDefinition; response: AclPolicy };
  'GET /v1/acl/policy/name/*name': { query: ReadQuery; response: AclPolicy };
  'GET /v1/acl/policy/*id': { query: ReadQuery; response: AclPolicy };
  /** Answers 409 if the condition of `cas` does not hold. */
  'PUT /v1/acl/policy/*id': {
    query: { readonly cas?: Uint64 };
    body: AclPolicyDefinition;
    response: AclPolicy;
  };
  'DELETE /v1/acl/policy/*id': { response: boolean };
  'GET /v1/acl/roles': {
    query: ReadQuery & { readonly policy?: string };
    response: readonly AclRole[];
  };
  'PUT /v1/acl/role': { body: AclRoleDefinition; response: AclRole };
  'GET /v1/acl/role/name/*name': { query: ReadQuery; response: AclRole };
  'GET /v1/acl/role/*id': { query: ReadQuery; response: AclRole };
  /** Answers 409 if the condition of `cas` does not hold. */
  'PUT /v1/acl/role/*id': {
    query: { readonly cas?: Uint64 };
    body: AclRoleDefinition;
    response: AclRole;
  };
  'DELETE /v1/acl/role/*id': { response: boolean };
  'GET /v1/acl/tokens': { query: AclTokenListQuery; response: readonly AclTokenListEntry[] };
  'PUT /v1/acl/token': { body: AclTokenDefinition; response: AclToken };
  'GET /v1/acl/token/self': { query: ReadQuery; response: AclToken };
  'GET /v1/acl/token/self?expanded=true': { query: ConsistencyQuery; response: AclTokenExpanded };
  'GET /v1/acl/token/*accessor': { query: ReadQuery; response: AclToken };
  'GET /v1/acl/token/*accessor?expanded=true': {
    query: ConsistencyQuery;
    response: AclTokenExpanded;
  };
  /** Answers 409 if the condition of `cas` does not hold. */
  'PUT /v1/acl/token/*accessor': {
    query: { readonly cas?: Uint64 };
    body: AclTokenDefinition;
    response: AclToken;
  };
  'DELETE /v1/acl/token/*accessor': { response: boolean };
  'PUT /v1/acl/token/:accessor/clone': {
    body?: { readonly Description?: string };
    response: AclToken;
  };
  /** The answer has the templates by name. */
  'GET /v1/acl/templated-policies': { response: Readonly<Record<string, AclPolicyTemplate>> };
  'GET /v1/acl/templated-policy/name/*name': { response: AclPolicyTemplate };
  'POST /v1/acl/templated-policy/preview/*name': {
    body?: { readonly Name?: string };
    response: AclPolicy;
  };
  'PUT /v1/acl/import/policy': { body: AclPolicyDefinition; response: AclPolicy };
  'PUT /v1/acl/import/role': { body: AclRoleDefinition; response: AclRole };
  'PUT /v1/acl/import/token': { body: AclTokenImport; response: AclToken };
  'GET /v1/acl/replication': { response: AclReplicationStatus };
  /** Takes at most 64 questions. */
  'POST /v1/internal/acl/authorize': {
    body: readonly AclAuthorizationRequest[];
    response: readonly AclAuthorization[];
  };
}
