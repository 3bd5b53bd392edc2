// The part of Envoy's API v3 that the agent writes. Loading the whole API would cost 25 MB, so a
// test compares this table with the `.proto` files instead.

/** The number of each field, with the type of a nested message. `Box` is any wrapper of one value. */
export const FIELDS = {
  Response: { versionInfo: 1, resources: [2, 'Any'], typeUrl: 4, nonce: 5 },
  Any: { typeUrl: 1, value: 2 },
  Box: { value: 1 },
  Duration: { seconds: 1, nanos: 2 },
  Empty: {},
  Source: { ads: [3, 'Empty'], initialFetchTimeout: [4, 'Duration'], resourceApiVersion: 6 },
  Address: { socketAddress: [1, 'Socket'], pipe: [2, 'Pipe'] },
  Socket: { address: 2, portValue: 3, ipv4Compat: 6 },
  Pipe: { path: 1, mode: 2 },
  Text: { exact: 1, prefix: 2, suffix: 3, safeRegex: [5, 'Regex'], ignoreCase: 6, contains: 7 },
  Regex: { regex: 2 },
  Header: {
    name: 1,
    presentMatch: 7,
    invertMatch: 8,
    stringMatch: [13, 'Text'],
  },
  AnyEntry: { key: 1, value: [2, 'Any'] },
  Filter: { name: 1, typedConfig: [4, 'Any'] },
  Plugin: { name: 1, typedConfig: [3, 'Any'] },

  Cluster: {
    name: 1,
    type: 2,
    edsClusterConfig: [3, 'Eds'],
    connectTimeout: [4, 'Duration'],
    lbPolicy: 6,
    circuitBreakers: [10, 'Breakers'],
    outlierDetection: [19, 'Outliers'],
    ringHashLbConfig: [23, 'Ring'],
    transportSocket: [24, 'Plugin'],
    altStatName: 28,
    loadAssignment: [33, 'Endpoints'],
    typedExtensionProtocolOptions: [36, 'AnyEntry'],
    leastRequestLbConfig: [37, 'LeastRequest'],
    clusterType: [38, 'ClusterType'],
  },
  Ring: { minimumRingSize: [1, 'Box'], maximumRingSize: [4, 'Box'] },
  LeastRequest: { choiceCount: [1, 'Box'] },
  Breakers: { thresholds: [1, 'Limits'] },
  Limits: {
    maxConnections: [2, 'Box'],
    maxPendingRequests: [3, 'Box'],
    maxRequests: [4, 'Box'],
    maxRetries: [5, 'Box'],
  },
  Outliers: {
    consecutive_5xx: [1, 'Box'],
    interval: [2, 'Duration'],
    baseEjectionTime: [3, 'Duration'],
    maxEjectionPercent: [4, 'Box'],
    enforcingConsecutive_5xx: [5, 'Box'],
    enforcingSuccessRate: [6, 'Box'],
    consecutiveGatewayFailure: [10, 'Box'],
    enforcingConsecutiveGatewayFailure: [11, 'Box'],
    splitExternalLocalOriginErrors: 12,
    consecutiveLocalOriginFailure: [13, 'Box'],
    enforcingLocalOriginSuccessRate: [15, 'Box'],
    maxEjectionTime: [21, 'Duration'],
  },
  Eds: { edsConfig: [1, 'Source'] },
  ClusterType: { name: 1, typedConfig: [2, 'Any'] },
  Aggregate: { clusters: 1 },
  HttpOptions: { explicitHttpConfig: [3, 'HttpVersion'] },
  HttpVersion: { http2ProtocolOptions: [2, 'Empty'] },
  Endpoints: { clusterName: 1, endpoints: [2, 'Locality'], policy: [4, 'Spill'] },
  Spill: { overprovisioningFactor: [3, 'Box'] },
  Locality: { locality: [1, 'Empty'], lbEndpoints: [2, 'Member'], loadBalancingWeight: [3, 'Box'] },
  Member: { endpoint: [1, 'Endpoint'], loadBalancingWeight: [4, 'Box'] },
  Endpoint: { address: [1, 'Address'] },

  Listener: {
    name: 1,
    address: [2, 'Address'],
    filterChains: [3, 'Chain'],
    apiListener: [19, 'ApiListener'],
    enableReusePort: [29, 'Box'],
  },
  ApiListener: { apiListener: [1, 'Any'] },
  Chain: { filters: [3, 'Filter'], transportSocket: [6, 'Plugin'], name: 7 },
  Close: {},
  Tcp: {
    statPrefix: 1,
    cluster: 2,
    maxConnectAttempts: [7, 'Box'],
    idleTimeout: [8, 'Duration'],
    weightedClusters: [10, 'TcpShares'],
    hashPolicy: [11, 'TcpHash'],
  },
  TcpHash: { sourceIp: [1, 'Empty'] },
  TcpShares: { clusters: [1, 'TcpShare'] },
  TcpShare: { name: 1, weight: 2 },
  Http: {
    statPrefix: 2,
    rds: [3, 'Rds'],
    routeConfig: [4, 'Routes'],
    httpFilters: [5, 'Filter'],
    httpProtocolOptions: [8, 'Http1'],
    generateRequestId: [15, 'Box'],
    upgradeConfigs: [23, 'Upgrade'],
    streamIdleTimeout: [24, 'Duration'],
  },
  Http1: { allowAbsoluteUrl: [1, 'Box'] },
  Upgrade: { upgradeType: 1 },
  Rds: { configSource: [1, 'Source'], routeConfigName: 2 },
  Router: {},

  Routes: { name: 1, virtualHosts: [2, 'Host'] },
  Host: { name: 1, domains: 2, routes: [3, 'Route'] },
  Route: {
    match: [1, 'Match'],
    route: [2, 'Action'],
    requestHeadersToAdd: [9, 'NewHeader'],
    responseHeadersToAdd: [10, 'NewHeader'],
    responseHeadersToRemove: 11,
    requestHeadersToRemove: 12,
    typedPerFilterConfig: [13, 'AnyEntry'],
  },
  Match: {
    prefix: 1,
    path: 2,
    caseSensitive: [4, 'Box'],
    headers: [6, 'Header'],
    queryParameters: [7, 'Query'],
    safeRegex: [10, 'Regex'],
  },
  Query: { name: 1, stringMatch: [5, 'Text'], presentMatch: 6 },
  Action: {
    cluster: 1,
    weightedClusters: [3, 'Shares'],
    prefixRewrite: 5,
    timeout: [8, 'Duration'],
    retryPolicy: [9, 'Retry'],
    hashPolicy: [15, 'Hash'],
    idleTimeout: [24, 'Duration'],
    maxStreamDuration: [36, 'Deadline'],
  },
  Hash: {
    header: [1, 'HashedHeader'],
    cookie: [2, 'HashedCookie'],
    connectionProperties: [3, 'HashedSource'],
    terminal: 4,
    queryParameter: [5, 'HashedParameter'],
  },
  HashedHeader: { headerName: 1 },
  HashedCookie: { name: 1, ttl: [2, 'Duration'], path: 3 },
  HashedSource: { sourceIp: 1 },
  HashedParameter: { name: 1 },
  Deadline: { maxStreamDuration: [1, 'Duration'] },
  Shares: { clusters: [1, 'Share'] },
  Share: {
    name: 1,
    weight: [2, 'Box'],
    requestHeadersToAdd: [4, 'NewHeader'],
    responseHeadersToAdd: [5, 'NewHeader'],
    responseHeadersToRemove: 6,
    requestHeadersToRemove: 9,
  },
  NewHeader: { header: [1, 'HeaderValue'], appendAction: 3 },
  HeaderValue: { key: 1, value: 2 },
  Retry: {
    retryOn: 1,
    numRetries: [2, 'Box'],
    retryHostPredicate: [5, 'Plugin'],
    hostSelectionRetryMaxAttempts: 6,
    retriableStatusCodes: 7,
  },
  OtherHosts: {},

  Rbac: { rules: [1, 'Rules'] },
  RouteRbac: { rbac: [2, 'Rbac'] },
  Rules: { policies: [2, 'PolicyEntry'] },
  PolicyEntry: { key: 1, value: [2, 'Policy'] },
  Policy: { permissions: [1, 'Permission'], principals: [2, 'Principal'], condition: [3, 'Expr'] },
  Expr: {
    constExpr: [3, 'Constant'],
    identExpr: [4, 'Ident'],
    selectExpr: [5, 'Select'],
    callExpr: [6, 'Call'],
  },
  Constant: { stringValue: 6 },
  Ident: { name: 1 },
  Select: { operand: [1, 'Expr'], field: 2 },
  Call: { function: 2, args: [3, 'Expr'] },
  Permission: {
    andRules: [1, 'Permissions'],
    orRules: [2, 'Permissions'],
    any: 3,
    header: [4, 'Header'],
    notRule: [8, 'Permission'],
    urlPath: [10, 'Path'],
  },
  Permissions: { rules: [1, 'Permission'] },
  Path: { path: [1, 'Text'] },
  Principal: { authenticated: [4, 'Authenticated'] },
  Authenticated: { principalName: [2, 'Text'] },

  TlsOut: { commonTlsContext: [1, 'Tls'], sni: 2, maxSessionKeys: [4, 'Box'] },
  TlsIn: {
    commonTlsContext: [1, 'Tls'],
    requireClientCertificate: [2, 'Box'],
    disableStatelessSessionResumption: 7,
    disableStatefulSessionResumption: 10,
  },
  Tls: {
    tlsParams: [1, 'Versions'],
    tlsCertificateSdsSecretConfigs: [6, 'Sds'],
    combinedValidationContext: [8, 'Combined'],
  },
  Versions: { tlsMaximumProtocolVersion: 2 },
  Sds: { name: 1, sdsConfig: [2, 'Source'] },
  Combined: {
    defaultValidationContext: [1, 'Trust'],
    validationContextSdsSecretConfig: [2, 'Sds'],
  },
  Trust: {
    trustedCa: [1, 'Data'],
    verifyCertificateHash: 2,
    matchTypedSubjectAltNames: [15, 'San'],
  },
  San: { sanType: 1, matcher: [2, 'Text'] },
  Secret: { name: 1, tlsCertificate: [2, 'KeyPair'], validationContext: [4, 'Trust'] },
  KeyPair: { certificateChain: [1, 'Data'], privateKey: [2, 'Data'] },
  Data: { inlineString: 3 },
} as const;

/** The full names of the messages that stand alone or in an `Any`, without `envoy.` in front. */
export const FULL_NAMES = {
  Response: 'service.discovery.v3.DiscoveryResponse',
  Cluster: 'config.cluster.v3.Cluster',
  Endpoints: 'config.endpoint.v3.ClusterLoadAssignment',
  Listener: 'config.listener.v3.Listener',
  Routes: 'config.route.v3.RouteConfiguration',
  Secret: 'extensions.transport_sockets.tls.v3.Secret',
  TlsOut: 'extensions.transport_sockets.tls.v3.UpstreamTlsContext',
  TlsIn: 'extensions.transport_sockets.tls.v3.DownstreamTlsContext',
  Aggregate: 'extensions.clusters.aggregate.v3.ClusterConfig',
  HttpOptions: 'extensions.upstreams.http.v3.HttpProtocolOptions',
  Close: 'extensions.filters.network.direct_response.v3.Config',
  Tcp: 'extensions.filters.network.tcp_proxy.v3.TcpProxy',
  Http: 'extensions.filters.network.http_connection_manager.v3.HttpConnectionManager',
  Rbac: 'extensions.filters.http.rbac.v3.RBAC',
  RouteRbac: 'extensions.filters.http.rbac.v3.RBACPerRoute',
  Router: 'extensions.filters.http.router.v3.Router',
  OtherHosts: 'extensions.retry.host.previous_hosts.v3.PreviousHostsPredicate',
} as const;

export type MessageType = keyof typeof FIELDS;
export type NamedType = keyof typeof FULL_NAMES;
export type Scalar = string | number | boolean | Uint8Array;

type Repeatable<Value> = Value | readonly Value[] | undefined;
type Nested<Type> = Type extends 'Box'
  ? Scalar
  : Type extends 'Duration'
    ? number
    : Type extends MessageType
      ? Message<Type>
      : never;

/** A message of the table. A wrapper is given as its value, and a duration in milliseconds. */
export type Message<Type extends MessageType> = {
  readonly [Name in keyof (typeof FIELDS)[Type]]?: Repeatable<
    (typeof FIELDS)[Type][Name] extends readonly [number, infer Inner] ? Nested<Inner> : Scalar
  >;
};
