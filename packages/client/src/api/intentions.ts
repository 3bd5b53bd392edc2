import type {
  FilterQuery,
  RaftIndexes,
  ReadQuery,
  StoredSettings,
  TextMap,
  Timestamp,
  Uint64,
} from './shared.js';

/** A condition on a header. At most one of the ways to compare is set. */
export interface IntentionHttpHeaderPermission {
  readonly Name: string;
  readonly Present?: boolean;
  readonly Exact?: string;
  readonly Prefix?: string;
  readonly Suffix?: string;
  readonly Contains?: string;
  readonly Regex?: string;
  readonly IgnoreCase?: boolean;
  readonly Invert?: boolean;
}

/** The conditions on an HTTP request, all of which must hold. */
export interface IntentionHttpPermission {
  readonly PathExact?: string;
  readonly PathPrefix?: string;
  readonly PathRegex?: string;
  readonly Header?: readonly IntentionHttpHeaderPermission[];
  readonly Methods?: readonly string[];
}

/** A rule that allows or denies single HTTP requests. The first one that matches decides. */
export interface IntentionPermission {
  readonly Action: 'allow' | 'deny';
  readonly HTTP?: IntentionHttpPermission;
  readonly JWT?: StoredSettings;
}

/** An intention inside the config entry of its destination. It has `Action` or `Permissions`. */
export interface ServiceIntentionSource {
  /** The calling service; `*` stands for all. */
  readonly Name: string;
  /** `allow` or `deny`. */
  readonly Action?: string;
  readonly Permissions?: readonly IntentionPermission[];
  readonly Description?: string;
  readonly Precedence?: number;
  readonly Type?: string;
  /** The id of an intention that was created by `POST`. */
  readonly LegacyID?: string;
  readonly LegacyMeta?: TextMap;
  readonly LegacyCreateTime?: Timestamp;
  readonly LegacyUpdateTime?: Timestamp;
  readonly Namespace?: string;
  readonly Partition?: string;
  readonly Peer?: string;
  readonly SamenessGroup?: string;
}

/** An intention as its writer gives it. It has `Action` or `Permissions`. */
export interface IntentionDefinition {
  /** The calling service; `*` stands for all. */
  readonly SourceName?: string;
  /** The called service; `*` stands for all. */
  readonly DestinationName?: string;
  readonly SourceType?: string;
  /** `allow` or `deny`. */
  readonly Action?: string;
  readonly Permissions?: readonly IntentionPermission[];
  readonly Description?: string;
  readonly Meta?: TextMap;
}

/** A rule that says whether one service may connect to another. */
export interface Intention extends IntentionDefinition, RaftIndexes {
  /** Only an intention that was created by `POST` has an id. */
  readonly ID?: string;
  readonly SourceNS?: string;
  readonly SourceName: string;
  readonly DestinationNS?: string;
  readonly DestinationName: string;
  readonly SourceType: string;
  /** Of the intentions that match a connection, the one with the highest precedence decides. */
  readonly Precedence: number;
  /** Only Consul reports it. */
  readonly CreatedAt?: Timestamp;
}

/** The question whether a service accepts a client. */
export interface AgentAuthorizeParams {
  /** The called service. */
  readonly Target: string;
  /** The SPIFFE id in the client's certificate. */
  readonly ClientCertURI: string;
  readonly ClientCertSerial?: string;
}

/** The decision whether a service accepts a client. */
export interface AgentAuthorize {
  /** False if `Permissions` decide about each request. */
  readonly Authorized: boolean;
  readonly Reason: string;
  readonly Permissions?: readonly IntentionPermission[];
  /** Comes with `Permissions`: whether a request that matches none of them is allowed. */
  readonly DefaultAllow?: boolean;
}

/** All rules by which a service admits callers, for a proxy that cannot ask about each caller. */
export interface ServiceAccess {
  /**
   * Sorted by precedence. The first one whose source is the caller or `*` decides. The source of a
   * denial matches in any letter case.
   */
  readonly Intentions: readonly Intention[];
  /** Whether a caller that matches no intention, or a request that matches no permission, is allowed. */
  readonly DefaultAllow: boolean;
  /**
   * The regions of the service. A caller is denied unless its datacenter is in each of them.
   * `Datacenters` has names, or patterns with one `*`, in lower case.
   */
  readonly Regions: readonly { readonly Datacenters: readonly string[] }[];
}

/** The query parameters that name the two services of an intention. */
export interface IntentionQuery {
  readonly source: string;
  readonly destination: string;
}

/** The routes of intentions. */
export interface IntentionRoutes {
  'GET /v1/connect/intentions': { query: ReadQuery & FilterQuery; response: readonly Intention[] };
  'POST /v1/connect/intentions': { body: IntentionDefinition; response: { readonly ID: string } };
  /** Answers 404 if there is no such intention. */
  'GET /v1/connect/intentions/exact': { query: ReadQuery & IntentionQuery; response: Intention };
  /** Answers false if the condition of `cas` does not hold. */
  'PUT /v1/connect/intentions/exact': {
    query: IntentionQuery & { readonly cas?: Uint64 };
    body: IntentionDefinition;
    response: boolean;
  };
  /** Answers false if the condition of `cas` does not hold. */
  'DELETE /v1/connect/intentions/exact': {
    query: IntentionQuery & { readonly cas?: Uint64 };
    response: boolean;
  };
  /** The answer has a list for each name, sorted by precedence. Consul gives null for an empty one. */
  'GET /v1/connect/intentions/match': {
    query: ReadQuery & {
      readonly by: 'source' | 'destination';
      readonly name: string | readonly string[];
    };
    response: Readonly<Record<string, readonly Intention[] | null>>;
  };
  'GET /v1/connect/intentions/check': {
    query: ReadQuery & IntentionQuery;
    response: { readonly Allowed: boolean };
  };
  /** Answers 404 if there is no such intention. */
  'GET /v1/connect/intentions/:id': { response: Intention };
  'PUT /v1/connect/intentions/:id': {
    body: IntentionDefinition;
    response: { readonly ID: string };
  };
  'DELETE /v1/connect/intentions/:id': { response: boolean };
  'GET /v1/connect/access/*name': { query: ReadQuery; response: ServiceAccess };
  'POST /v1/agent/connect/authorize': { body: AgentAuthorizeParams; response: AgentAuthorize };
}
