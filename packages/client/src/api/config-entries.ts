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
  readonly Name: string;
  readonly Meta?: TextMap | null;
  readonly Namespace?: string;
  readonly Partition?: string;
}

/** The intentions of one destination service, which `Name` names; `*` stands for all. */
export interface ServiceIntentionsConfigEntry extends ConfigEntryBase {
  readonly Kind: 'service-intentions';
  readonly Sources?: readonly ServiceIntentionSource[] | null;
  readonly JWT?: StoredSettings;
}

/** The instances that receive the calls of a service. A missing field keeps that of the service. */
export interface ServiceResolverTarget {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Datacenter?: string;
  readonly Namespace?: string;
  readonly Partition?: string;
  readonly Peer?: string;
}

/** Sends all calls of a service elsewhere. */
export interface ServiceResolverRedirect extends ServiceResolverTarget {
  readonly SamenessGroup?: string;
}

/** The instances that receive calls while a service has no healthy one. */
export interface ServiceResolverFailover {
  readonly Service?: string;
  readonly ServiceSubset?: string;
  /** Tried in this order. */
  readonly Datacenters?: readonly string[];
  /** Tried in this order. */
  readonly Targets?: readonly ServiceResolverTarget[];
  readonly Namespace?: string;
  readonly SamenessGroup?: string;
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
  readonly Kind: 'service-resolver';
  /** The subset for calls that name none. */
  readonly DefaultSubset?: string;
  readonly Subsets?: Readonly<Record<string, ServiceResolverSubset>>;
  readonly Redirect?: ServiceResolverRedirect;
  /** By the name of a subset; `*` applies to all others. */
  readonly Failover?: Readonly<Record<string, ServiceResolverFailover>>;
  readonly ConnectTimeout?: Duration;
  readonly RequestTimeout?: Duration;
  readonly LoadBalancer?: StoredSettings;
  readonly PrioritizeByLocality?: StoredSettings;
}

/** A share of the connections to a service. */
export interface ServiceSplit {
  /** In percent. The weights of an entry add up to 100. */
  readonly Weight?: Float64;
  readonly Service?: string;
  readonly ServiceSubset?: string;
  readonly Namespace?: string;
  readonly Partition?: string;
  readonly RequestHeaders?: StoredSettings;
  readonly ResponseHeaders?: StoredSettings;
}

/** Divides the connections to a service among subsets or other services. */
export interface ServiceSplitterConfigEntry extends ConfigEntryBase {
  readonly Kind: 'service-splitter';
  readonly Splits?: readonly ServiceSplit[];
}

/** Settings of the proxies of one service, or of all. Konsul acts only on `MeshGateway`. */
export interface DefaultsConfigEntry extends ConfigEntryBase {
  readonly Kind: 'service-defaults' | 'proxy-defaults';
  /** `Mode` is `local`, `remote` or `none`: the gateway through which other datacenters are called. */
  readonly MeshGateway?: { readonly Mode?: string };
  readonly Protocol?: string;
  readonly [field: string]: unknown;
}

/** Datacenters, and the keys and services that stay among them. */
export interface RegionConfigEntry extends Pick<ConfigEntryBase, 'Name' | 'Meta'> {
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
  readonly Name: string;
  readonly Datacenters: readonly string[];
  readonly KeyPrefixes: readonly string[];
  readonly Services: readonly string[];
  /** False if the config entry was loosened or deleted, and no call from inside has confirmed that. */
  readonly MatchesEntry: boolean;
}

/** An entry of a kind that Konsul stores and returns, but does not act on. */
export interface StoredConfigEntry extends ConfigEntryBase {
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
