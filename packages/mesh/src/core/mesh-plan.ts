// The plan of a sidecar: upstream > routes > shares > targets > addresses, and the access rules.
// It is plain data, and no proxy needs to read a config entry beside it.
import type { AccessDecision } from './http-permissions.js';
import type { Inbound, LocalPlace, Place, Wanted } from './proxy-plan.js';
import type { Target } from './targets.js';

/** The protocol of a service. A proxy reads the requests of all but `tcp`. */
export type Protocol = 'tcp' | 'http' | 'http2' | 'grpc';

/** The service whose calls are planned. */
export interface Calling {
  readonly service: string;
  readonly datacenter: string;
  /**
   * - `built-in` passes connections on, so it gets `tcp` and one route for every upstream.
   * - `envoy` gets protocols and routers. It cannot see that a gateway has nothing behind it, so it
   *   gets a gateway only while the target has instances.
   * - `none` is a gRPC client outside the mesh. It gets routers and the services' own addresses.
   */
  readonly proxy: 'built-in' | 'envoy' | 'none';
}

/** The address of an instance or a gateway. The host may be a name. */
export interface WeightedPlace extends Place {
  /** At least 1. */
  readonly weight: number;
}

/** The reason why calls have nowhere to go. */
export interface PlanProblem {
  readonly message: string;
  /** The error of the read that has failed, if one has. */
  readonly cause?: unknown;
}

/** A part of a request by which an instance is chosen. */
export interface HashKey {
  readonly type: 'header' | 'cookie' | 'query_parameter' | 'source_ip';
  readonly name: string;
  /** Whether later keys are skipped if the request has this one. */
  readonly isTerminal: boolean;
  /** If set, the proxy makes a missing cookie. 0: one for the session. */
  readonly cookieTtlMs: number | undefined;
  readonly cookiePath: string;
}

/** The `LoadBalancer` of a `service-resolver`. */
export interface BalancingPlan {
  readonly policy: 'round_robin' | 'least_request' | 'ring_hash' | 'random' | 'maglev';
  readonly hashKeys: readonly HashKey[];
  readonly choiceCount: number | undefined;
  readonly ringSizeMin: number | undefined;
  readonly ringSizeMax: number | undefined;
}

/** The most connections, waiting requests and running requests of one target. Undefined: no limit. */
export interface LimitsPlan {
  readonly connectionCount: number | undefined;
  readonly pendingCount: number | undefined;
  readonly requestCount: number | undefined;
}

/** A passive health check: when an instance is avoided for its answers. Undefined: the proxy's default. */
export interface EjectionPlan {
  /** Failures in a row. */
  readonly failureCount: number | undefined;
  readonly enforcedPercent: number | undefined;
  /** Answers with the status 502, 503 or 504 in a row. */
  readonly gatewayFailureCount: number | undefined;
  readonly gatewayEnforcedPercent: number | undefined;
  readonly ejectedPercentMax: number | undefined;
  readonly intervalMs: number | undefined;
  readonly ejectionMs: number | undefined;
}

/** The caller's own settings for an upstream. Only Envoy gets them. */
export interface UpstreamTuning {
  readonly limits?: LimitsPlan;
  readonly ejection?: EjectionPlan;
}

/** A set of instances, and the way to them. */
export interface TargetPlan extends Target {
  /** Made of service, subset and datacenter. Within one upstream, equal names mean equal targets. */
  readonly name: string;
  /** The TLS server name (SNI) to send. Empty for a caller without a proxy. */
  readonly serverName: string;
  /** The URI that the peer's certificate must have, in any letter case. Empty without a proxy. */
  readonly identity: string;
  readonly connectTimeoutMs: number;
  /** Only Envoy gets it. */
  readonly balancing?: BalancingPlan;
  /** Only those that may get calls, and none if a region forbids the call. */
  readonly addresses: readonly WeightedPlace[];
  /** Whether the addresses are those of gateways. */
  readonly isThroughGateway: boolean;
  /** False while a read has never succeeded. Addresses that a proxy has from before may be better. */
  readonly isKnown: boolean;
  /** The refusal of a region, or the failure of a read. */
  readonly problem: PlanProblem | undefined;
}

/** Changes to the headers of requests or of responses. */
export interface HeaderChanges {
  /** Appended to the values that the header has. */
  readonly add: Readonly<Record<string, string>>;
  /** Replace the values that the header has. */
  readonly set: Readonly<Record<string, string>>;
  readonly remove: readonly string[];
}

/** A part of the calls of a route. */
export interface SharePlan {
  /** Made of service and subset. Within one upstream, shares of equal names have equal targets. */
  readonly name: string;
  readonly service: string;
  readonly subset: string;
  /** Above 0. The shares of a route add up to 1. */
  readonly share: number;
  /** In the order of failover, each once. Calls fail if there is none; they go to no other share. */
  readonly targets: readonly TargetPlan[];
  /** Those of the splitters. The route's changes apply as well. */
  readonly requestHeaders: HeaderChanges;
  readonly responseHeaders: HeaderChanges;
  /** Set if no target has an address. */
  readonly problem: PlanProblem | undefined;
}

/** A condition on a header or a query parameter. A `regex` has RE2's syntax and matches the whole text. */
export interface TextCondition {
  readonly name: string;
  readonly type: 'present' | 'exact' | 'prefix' | 'suffix' | 'regex';
  /** Empty for `present`. */
  readonly text: string;
  readonly isInverted: boolean;
}

/** The conditions on a request, all of which must hold. */
export interface RequestMatch {
  readonly path: { readonly type: 'exact' | 'prefix' | 'regex'; readonly text: string };
  /** Whether the path is compared without regard to letter case. */
  readonly ignoresCase: boolean;
  /** In upper case. Empty: any method. */
  readonly methods: readonly string[];
  readonly headers: readonly TextCondition[];
  readonly queryParameters: readonly TextCondition[];
}

/** The failures after which a request is sent again. */
export interface RetryPlan {
  /** Undefined: the router names no number. */
  readonly count: number | undefined;
  readonly onConnectFailure: boolean;
  readonly onStatusCodes: readonly number[];
  /** The router's `RetryOn`, such as `5xx` or `reset`. */
  readonly onConditions: readonly string[];
}

/** The way of the requests that match. */
export interface RoutePlan {
  readonly match: RequestMatch;
  /** Replaces the matched prefix or exact path. */
  readonly prefixRewrite: string | undefined;
  /** Undefined: no limit. */
  readonly requestTimeoutMs: number | undefined;
  readonly idleTimeoutMs: number | undefined;
  readonly retry: RetryPlan | undefined;
  readonly requestHeaders: HeaderChanges;
  readonly responseHeaders: HeaderChanges;
  /** At least one. */
  readonly shares: readonly SharePlan[];
}

/** The question how one service calls another. */
export interface UpstreamRequest {
  readonly calling: Calling;
  readonly wanted: Wanted;
  /** The `protocol` in the `Config` of the registered upstream. It wins over config entries. */
  readonly protocol?: string | undefined;
}

/** The way of the calls to one service. */
export interface UpstreamPlan {
  /** The values of config entries that are out of bounds. Absent if there are none. */
  readonly warnings?: readonly string[];
  /** The name by which the caller asked. */
  readonly service: string;
  readonly protocol: Protocol;
  /** The first that matches applies. The last matches everything, and `tcp` has only that one. */
  readonly routes: readonly RoutePlan[];
  /** Set while the agent refuses the token. The routes are then the last known ones. */
  readonly refusal: string | undefined;
}

/** An upstream of a sidecar. */
export interface ListeningUpstream extends UpstreamPlan, UpstreamTuning {
  /** Made of the service and the address, so it is unique in the sidecar. */
  readonly name: string;
  readonly listen: LocalPlace;
  /** The `Config` of the registered upstream. */
  readonly config: Readonly<Record<string, unknown>>;
}

/** An intention, as the called service applies it. */
export interface AccessRule {
  /** The name of the calling service; `*` stands for all. */
  readonly source: string;
  /** True for denials: a token that may not act as `web` can still get a certificate for `WEB`. */
  readonly ignoresCase: boolean;
  /** `mayRequest` defines the meaning of rules for requests. */
  readonly decision: AccessDecision;
  /** Set if the intention's destination is `*`, so that it says nothing about this service's protocol. */
  readonly isForAllServices?: true;
}

/** The callers that a service admits. Only certificates of services count; see `decideAccess`. */
export interface AccessPlan {
  /**
   * The caller's datacenter must match a pattern of every list, before any rule counts. Patterns
   * are in lower case, ignore the case of the name, and their first `*` stands for any text.
   */
  readonly regions: readonly (readonly string[])[];
  /** The first rule that names the caller decides. */
  readonly rules: readonly AccessRule[];
  /** The decision about a caller that no rule names. */
  readonly isAllowedByDefault: boolean;
  /**
   * False if the agent does not tell the default and the regions, as with Consul. The plan is
   * then stricter than the agent: it denies by default, and admits no other datacenter.
   */
  readonly isExact: boolean;
  /** Set while the agent refuses the token. The plan then admits nobody, since denials go unheard. */
  readonly refusal: string | undefined;
}

/** The certificate of a service, and the authorities that it trusts. */
export interface CertificatePlan {
  readonly trustDomain: string;
  readonly rootPems: readonly string[];
  /** The service's certificate with its chain. */
  readonly certificatePem: string;
  readonly privateKeyPem: string;
}

/** The port at which other proxies call the service. */
export interface InboundPlan extends Inbound {
  readonly protocol: Protocol;
  /** The time for a connection to the service. Undefined: the proxy's default. */
  readonly connectTimeoutMs: number | undefined;
  /** The time for an answer of the service. Undefined: no limit. */
  readonly requestTimeoutMs: number | undefined;
}

/** A path of the service that anybody may call, without TLS and intentions. */
export interface ExposedPath {
  /** Several paths may have the same one. */
  readonly listen: Place;
  /** Compared exactly. */
  readonly path: string;
  readonly local: Place;
  readonly protocol: 'http' | 'http2';
}

/** Everything that a registered sidecar does. */
export interface SidecarPlan {
  readonly type: 'plan';
  readonly service: string;
  /** Undefined: nobody can connect. */
  readonly inbound: InboundPlan | undefined;
  /** The registered port of a proxy without `inbound`, which its health check connects to. */
  readonly healthPort: Place | undefined;
  readonly access: AccessPlan;
  /** Undefined until the agent has given them. */
  readonly certificates: CertificatePlan | undefined;
  /** Undefined until each of their lists was read or has failed once. The rest does not wait for that. */
  readonly upstreams: readonly ListeningUpstream[] | undefined;
  readonly exposed: readonly ExposedPath[];
  /** The `Config` of `proxy-defaults`, overridden by that of the registration. */
  readonly config: Readonly<Record<string, unknown>>;
  /** Settings that cannot have their effect, each as a sentence for the log. */
  readonly warnings: readonly string[];
}

/** The reason why a sidecar has no plan. */
export interface NoSidecarPlan {
  /** The registration is `missing` or `invalid`, or the token is `refused`. */
  readonly type: 'missing' | 'invalid' | 'refused';
  readonly message: string;
  /**
   * The present rules of the service, if an `invalid` registration names one. A proxy that keeps
   * its last plan must apply them, and must admit nobody without them.
   */
  readonly access: AccessPlan | undefined;
}
