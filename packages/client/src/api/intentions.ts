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
  /** The header, in any letter case. `:authority`, `:method` and `:path` also work. */
  readonly Name: string;
  /** Matches if the request has the header, with any value. */
  readonly Present?: boolean;
  /** Matches if the whole value is this string. */
  readonly Exact?: string;
  /** Matches if the value begins with this string. */
  readonly Prefix?: string;
  /** Matches if the value ends with this string. */
  readonly Suffix?: string;
  /** Matches if this string is anywhere in the value. */
  readonly Contains?: string;
  /** An RE2 expression that must match the whole value. */
  readonly Regex?: string;
  /** Compares in any letter case, except with `Regex`. Default false. */
  readonly IgnoreCase?: boolean;
  /**
   * Matches if the comparison fails. A missing header still matches no condition on its value.
   * Default false.
   */
  readonly Invert?: boolean;
}

/** The conditions on an HTTP request, all of which must hold. */
export interface IntentionHttpPermission {
  /** The whole path without the query. It begins with `/`. */
  readonly PathExact?: string;
  /** The beginning of the path, from its first `/`. */
  readonly PathPrefix?: string;
  /** An RE2 expression that must match the whole path without the query. */
  readonly PathRegex?: string;
  /** Conditions on headers, all of which must hold. */
  readonly Header?: readonly IntentionHttpHeaderPermission[];
  /** The request must have one of these, such as `GET`. Missing or empty: any. */
  readonly Methods?: readonly string[];
}

/** A rule that allows or denies single HTTP requests. The first one that matches decides. */
export interface IntentionPermission {
  /** The decision about a request that matches. */
  readonly Action: 'allow' | 'deny';
  /** The requests that the rule applies to. Missing: all. */
  readonly HTTP?: IntentionHttpPermission;
  /**
   * A demand for a JSON Web Token. No proxy verifies one, so the rule denies every request that it
   * matches.
   */
  readonly JWT?: StoredSettings;
}

/** An intention inside the config entry of its destination. It has `Action` or `Permissions`. */
export interface ServiceIntentionSource {
  /** The calling service; `*` stands for all. */
  readonly Name: string;
  /** `allow` or `deny`. */
  readonly Action?: string;
  /** Rules for single HTTP requests, in place of `Action`. The first one that matches decides. */
  readonly Permissions?: readonly IntentionPermission[];
  readonly Description?: string;
  /**
   * Follows from the names, whatever is written: 9 for two names, 8 for the source `*`, 6 for the
   * destination `*`, and 5 for both.
   */
  readonly Precedence?: number;
  /** The `SourceType` of the intention. Default `consul`. */
  readonly Type?: string;
  /** The id of an intention that was created by `POST`. */
  readonly LegacyID?: string;
  /** The `Meta` of the intention. */
  readonly LegacyMeta?: TextMap;
  /** Kept from an entry of Consul; Konsul does not set it. */
  readonly LegacyCreateTime?: Timestamp;
  /** Kept from an entry of Consul; Konsul does not set it. */
  readonly LegacyUpdateTime?: Timestamp;
  /** With any but `default` and `*`, the source matches no caller. */
  readonly Namespace?: string;
  /** With any but `default`, the source matches no caller. */
  readonly Partition?: string;
  /** Konsul has no peers, so with one the source matches no caller. */
  readonly Peer?: string;
  /** Konsul has no such groups, so with one the source matches no caller. */
  readonly SamenessGroup?: string;
}

/** An intention as its writer gives it. It has `Action` or `Permissions`. */
export interface IntentionDefinition {
  /** The calling service; `*` stands for all. */
  readonly SourceName?: string;
  /** The called service; `*` stands for all. */
  readonly DestinationName?: string;
  /** For Consul's clients, which expect `consul`; it has no effect. */
  readonly SourceType?: string;
  /** `allow` or `deny`. */
  readonly Action?: string;
  /** Rules for single HTTP requests, in place of `Action`. The first one that matches decides. */
  readonly Permissions?: readonly IntentionPermission[];
  readonly Description?: string;
  /** Labels for your own use, which have no effect. An answer leaves out an empty one. */
  readonly Meta?: TextMap;
}

/** A rule that says whether one service may connect to another. */
export interface Intention extends IntentionDefinition, RaftIndexes {
  /** Only an intention that was created by `POST` has an id. */
  readonly ID?: string;
  /** Always `default`, since Konsul has no namespaces. */
  readonly SourceNS?: string;
  readonly SourceName: string;
  /** Always `default`, since Konsul has no namespaces. */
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
  /** Accepted for Consul's clients; it has no effect. */
  readonly ClientCertSerial?: string;
}

/** The decision whether a service accepts a client. */
export interface AgentAuthorize {
  /** False if `Permissions` decide about each request. */
  readonly Authorized: boolean;
  /** The intention or other rule that decided, in words. */
  readonly Reason: string;
  /**
   * The rules that the proxy must apply to each request. Missing if the decision holds for the
   * whole connection.
   */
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
  /** The regions of the service. A caller is denied unless its datacenter is in each of them. */
  readonly Regions: readonly {
    /** Names, or patterns with one `*`, in lower case. */
    readonly Datacenters: readonly string[];
  }[];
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
