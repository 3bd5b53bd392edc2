import type { ServiceIntentionSource } from './intentions.js';
import type {
  Duration,
  FilterQuery,
  Float64,
  RaftIndexes,
  ReadQuery,
  StoredSettings,
  TextMap,
  Uint64,
} from './shared.js';

/** The fields that config entries of all kinds have. */
export interface ConfigEntryBase {
  /**
   * The service that the entry configures, or a name of its own, as for a region. `proxy-defaults`
   * are named `global`.
   */
  readonly Name: string;
  /** Labels for your own use, which have no effect. */
  readonly Meta?: TextMap | null;
  /** For Consul's clients. Konsul has only the namespace `default`. */
  readonly Namespace?: string;
  /** For Consul's clients. Konsul has only the partition `default`. */
  readonly Partition?: string;
}

/** The intentions of one destination service, which `Name` names; `*` stands for all. */
export interface ServiceIntentionsConfigEntry extends ConfigEntryBase {
  /** Together with `Name`, it identifies the entry. */
  readonly Kind: 'service-intentions';
  /** One intention for each calling service. A write replaces the whole list. */
  readonly Sources?: readonly ServiceIntentionSource[] | null;
  /** A demand for a JSON Web Token. No proxy verifies one, so it denies all `Sources`. */
  readonly JWT?: StoredSettings;
}

/** The instances that receive the calls of a service. A missing field keeps that of the service. */
export interface ServiceResolverTarget {
  /** The service that gets the calls. Default: the one of this entry. */
  readonly Service?: string;
  /**
   * A subset in that service's resolver. Default: the called subset, or for another service its
   * `DefaultSubset`.
   */
  readonly ServiceSubset?: string;
  /** The datacenter whose instances get the calls. Default: the one that was called. */
  readonly Datacenter?: string;
  /** With any but `default`, the target has no instances. */
  readonly Namespace?: string;
  /** With any but `default`, the target has no instances. */
  readonly Partition?: string;
  /** Konsul has no peers, so with one the target has no instances. */
  readonly Peer?: string;
}

/** Sends all calls of a service elsewhere. */
export interface ServiceResolverRedirect extends ServiceResolverTarget {
  /** Konsul has no such groups, so with one the target has no instances. */
  readonly SamenessGroup?: string;
}

/** The instances that receive calls while a service has no healthy one. */
export interface ServiceResolverFailover {
  /** The service that takes over. Default: the same one. Ignored beside `Targets`. */
  readonly Service?: string;
  /**
   * The subset that takes over. Default: the same one, or for another service its `DefaultSubset`.
   * Ignored beside `Targets`.
   */
  readonly ServiceSubset?: string;
  /** Tried in this order. */
  readonly Datacenters?: readonly string[];
  /** Tried in this order. */
  readonly Targets?: readonly ServiceResolverTarget[];
  /** With any but `default`, there is no failover. */
  readonly Namespace?: string;
  /** Konsul has no such groups, so with one there is no failover. */
  readonly SamenessGroup?: string;
  /** Stored for Consul's clients; it has no effect. */
  readonly Policy?: StoredSettings;
}

/** A part of the instances of a service. */
export interface ServiceResolverSubset {
  /** A filter expression over the entries of `/v1/health/service`. */
  readonly Filter?: string;
  /** Whether instances with a warning count as unhealthy. */
  readonly OnlyPassing?: boolean;
}

/** Chooses the instances that receive the calls of a service. */
export interface ServiceResolverConfigEntry extends ConfigEntryBase {
  /** Together with `Name`, it identifies the entry. */
  readonly Kind: 'service-resolver';
  /** The subset for calls that name none. */
  readonly DefaultSubset?: string;
  /** By name, which has 1 to 63 small letters, digits, `-` and `_`. */
  readonly Subsets?: Readonly<Record<string, ServiceResolverSubset>>;
  /** Sends all calls elsewhere. One to another service is refused beside `Failover`. */
  readonly Redirect?: ServiceResolverRedirect;
  /** By the name of a subset; `*` applies to all others. */
  readonly Failover?: Readonly<Record<string, ServiceResolverFailover>>;
  /**
   * How long a proxy waits for the TCP connection to one instance before it tries the next. Default
   * 3 s; an upstream's own setting wins.
   */
  readonly ConnectTimeout?: Duration;
  /**
   * How long Envoy waits for the answer to an HTTP request, unless a router sets a time. Default:
   * no limit. The built-in proxy ignores it.
   */
  readonly RequestTimeout?: Duration;
  /**
   * How Envoy chooses an instance. Its `Policy` is `least_request` (the default), `round_robin`,
   * `random`, `ring_hash` or `maglev`. The built-in proxy ignores it.
   */
  readonly LoadBalancer?: StoredSettings;
  /** Stored for Consul's clients; it has no effect. */
  readonly PrioritizeByLocality?: StoredSettings;
}

/** A share of the connections to a service. */
export interface ServiceSplit {
  /** In percent. The weights of an entry add up to 100. */
  readonly Weight?: Float64;
  /**
   * The service that gets this share. Default: the one of this entry. Without a subset, another
   * service's own splitter divides the share again.
   */
  readonly Service?: string;
  /** A subset that the service's resolver defines. Default: its `DefaultSubset`. */
  readonly ServiceSubset?: string;
  /** With any but `default`, the share has no instances. */
  readonly Namespace?: string;
  /** With any but `default`, the share has no instances. */
  readonly Partition?: string;
  /**
   * The headers that the caller's Envoy changes in requests: `Add`, `Set` and `Remove`. The
   * built-in proxy ignores them.
   */
  readonly RequestHeaders?: StoredSettings;
  /** Like `RequestHeaders`, for the answers. */
  readonly ResponseHeaders?: StoredSettings;
}

/** Divides the connections to a service among subsets or other services. */
export interface ServiceSplitterConfigEntry extends ConfigEntryBase {
  /** Together with `Name`, it identifies the entry. */
  readonly Kind: 'service-splitter';
  /**
   * The shares of new connections, or with Envoy and HTTP of requests. DNS ignores them, and so
   * does a call that names a subset.
   */
  readonly Splits?: readonly ServiceSplit[];
}

/** Settings of the proxies of one service, or of all. The built-in proxy acts only on `MeshGateway`. */
export interface DefaultsConfigEntry extends ConfigEntryBase {
  /**
   * `service-defaults` hold for the service in `Name`, and win over `proxy-defaults`, which hold
   * for all.
   */
  readonly Kind: 'service-defaults' | 'proxy-defaults';
  /** The gateway through which other datacenters are called. */
  readonly MeshGateway?: {
    /**
     * `local`: that of the caller's datacenter. `remote`: that of the called one. `none`: no
     * gateway.
     */
    readonly Mode?: string;
  };
  /**
   * `tcp` (the default), `http`, `http2` or `grpc`. Envoy applies routers and `Permissions` only
   * with the last three.
   */
  readonly Protocol?: string;
  readonly [field: string]: unknown;
}

/** Datacenters, and the keys and services that stay among them. */
export interface RegionConfigEntry extends Pick<ConfigEntryBase, 'Name' | 'Meta'> {
  /** Together with `Name`, it identifies the entry. */
  readonly Kind: 'region';
  /** Names, or patterns with one `*`, such as `eu-*`. */
  readonly Datacenters: readonly string[];
  /** None may be below `global/`. */
  readonly KeyPrefixes?: readonly string[] | null;
  /** Names, or patterns with one `*`. The proxies of a service belong to its region. */
  readonly Services?: readonly string[] | null;
}

/** A region as one datacenter enforces it. */
export interface EnforcedRegion {
  /** The same as that of its config entry. */
  readonly Name: string;
  /** The members, as names or as patterns with one `*`. */
  readonly Datacenters: readonly string[];
  /** Keys that begin with one of these stay inside the region. */
  readonly KeyPrefixes: readonly string[];
  /** The services that stay inside the region, as names or as patterns with one `*`. */
  readonly Services: readonly string[];
  /** False if the config entry was loosened or deleted, and no call from inside has confirmed that. */
  readonly MatchesEntry: boolean;
}

/** An entry of another kind. Envoy acts on `service-router`; the others are only stored and returned. */
export interface StoredConfigEntry extends ConfigEntryBase {
  /** Together with `Name`, it identifies the entry. */
  Kind:
    | 'api-gateway'
    | 'bound-api-gateway'
    | 'exported-services'
    | 'file-system-certificate'
    | 'http-route'
    | 'ingress-gateway'
    | 'inline-certificate'
    | 'jwt-provider'
    | 'mesh'
    | 'service-router'
    | 'tcp-route'
    | 'terminating-gateway';
  readonly [field: string]: unknown;
}

/** A config entry as its writer gives it. */
export type ConfigEntryDefinition =
  | ServiceIntentionsConfigEntry
  | ServiceResolverConfigEntry
  | ServiceSplitterConfigEntry
  | DefaultsConfigEntry
  | RegionConfigEntry
  | StoredConfigEntry;

/** A stored config entry. It has the fields that its writer gave, and no defaults for the others. */
export type ConfigEntry = ConfigEntryDefinition & RaftIndexes;

/** The routes of config entries. */
export interface ConfigEntryRoutes {
  /** Answers false if the condition of `cas` does not hold. */
  'PUT /v1/config': {
    query: { readonly cas?: Uint64 };
    body: ConfigEntryDefinition;
    response: boolean;
  };
  'GET /v1/config/:kind': { query: ReadQuery & FilterQuery; response: readonly ConfigEntry[] };
  /** Answers 404 if there is no such entry. */
  'GET /v1/config/:kind/:name': { query: ReadQuery; response: ConfigEntry };
  'GET /v1/peerings': { query: ReadQuery; response: readonly StoredSettings[] };
  'GET /v1/exported-services': { query: ReadQuery; response: readonly StoredSettings[] };
  'GET /v1/operator/regions': { response: readonly EnforcedRegion[] };
  'GET /v1/connect/region/*name': {
    query: ReadQuery & { readonly target: string };
    /** `Reason` is empty if the call is allowed. */
    response: { readonly Allowed: boolean; readonly Reason: string };
  };
  /** With `cas`, answers whether its condition held; otherwise with an empty object. */
  'DELETE /v1/config/:kind/:name': {
    query: { readonly cas?: Uint64 };
    response: boolean | Readonly<Record<string, never>>;
  };
}
