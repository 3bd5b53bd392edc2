import type * as api from '@konsul/client/api';
import { jsonNamesOf } from '../../../../config/plain-fields.js';
import type { PlainView } from '../../../../kit/plain-views.js';
import { intentionFields } from '../intention-fields.js';
import {
  FREE,
  fieldsOf,
  namedOnes,
  type ObjectShape,
  type Shape,
  shapeOf,
  VALUE,
} from './shape.js';
import {
  entryShape,
  headerChanges,
  jwtRequirement,
  ofEntries,
  passiveHealthCheck,
  upstreamLimits,
} from './shared.js';

/** The fields of entries about services. Source: the types of Consul's Go client 1.35 and of its server. */

type Content<Entry> = Omit<Entry, 'Kind' | 'Name'>;

const PATHS = 'PathExact PathPrefix PathRegex';
const meshGateway = shapeOf<NonNullable<api.DefaultsConfigEntry['MeshGateway']>>({ Mode: VALUE });
const failoverPolicy = fieldsOf('Mode Regions');
const prioritizeByLocality = fieldsOf('Mode');

/**
 * Settings of proxies, which occur both in entries for one service and in those for all services.
 */
const ofProxies: Readonly<Record<string, Shape>> = {
  'EnvoyExtensions[]': fieldsOf('ConsulVersion EnvoyVersion Name Required', { Arguments: FREE }),
  Expose: fieldsOf('Checks', {
    'Paths[]': fieldsOf('ListenerPort LocalPathPort ParsedFromCheck Path Protocol'),
  }),
  MeshGateway: meshGateway,
  TransparentProxy: fieldsOf('DialedDirectly OutboundListenerPort'),
};

const upstream = fieldsOf(
  [
    'BalanceOutboundConnections ConnectTimeoutMs EnvoyClusterJSON EnvoyListenerJSON Name Namespace',
    'Partition Peer Protocol',
  ].join(' '),
  { Limits: upstreamLimits, MeshGateway: meshGateway, PassiveHealthCheck: passiveHealthCheck },
);

export const serviceDefaults: ObjectShape = entryShape(
  [
    'BalanceInboundConnections ExternalSNI LocalConnectTimeoutMs LocalRequestTimeoutMs',
    'MaxInboundConnections MaxRequestHeadersKB Mode MutualTLSMode Protocol',
  ].join(' '),
  {
    ...ofProxies,
    Destination: fieldsOf('Addresses Port'),
    RateLimits: fieldsOf('', {
      InstanceLevel: fieldsOf('RequestsMaxBurst RequestsPerSecond', {
        'Routes[]': fieldsOf(`${PATHS} RequestsMaxBurst RequestsPerSecond`),
      }),
    }),
    UpstreamConfig: fieldsOf('', { Defaults: upstream, 'Overrides[]': upstream }),
  },
);

export const proxyDefaults: ObjectShape = entryShape('Mode MutualTLSMode Protocol', {
  ...ofProxies,
  AccessLogs: fieldsOf('DisableListenerLogs Enabled JSONFormat Path TextFormat Type'),
  Config: FREE,
  FailoverPolicy: failoverPolicy,
  PrioritizeByLocality: prioritizeByLocality,
});

export const serviceRouter: ObjectShape = entryShape('', {
  'Routes[]': fieldsOf('', {
    Destination: fieldsOf(
      [
        'IdleTimeout Namespace NumRetries Partition PrefixRewrite RequestTimeout RetryOn',
        'RetryOnConnectFailure RetryOnStatusCodes Service ServiceSubset',
      ].join(' '),
      { RequestHeaders: headerChanges, ResponseHeaders: headerChanges },
    ),
    Match: fieldsOf('', {
      HTTP: fieldsOf(`${PATHS} CaseInsensitive Methods`, {
        'Header[]': fieldsOf('Exact Invert Name Prefix Present Regex Suffix'),
        'QueryParam[]': fieldsOf('Exact Name Present Regex'),
      }),
    }),
  }),
});

const split = shapeOf<api.ServiceSplit>({
  Namespace: VALUE,
  Partition: VALUE,
  Service: VALUE,
  ServiceSubset: VALUE,
  Weight: VALUE,
  RequestHeaders: headerChanges,
  ResponseHeaders: headerChanges,
});

export const serviceSplitter: ObjectShape = shapeOf<Content<api.ServiceSplitterConfigEntry>>({
  ...ofEntries,
  Splits: [split],
});

const ofTargets = {
  Datacenter: VALUE,
  Namespace: VALUE,
  Partition: VALUE,
  Peer: VALUE,
  Service: VALUE,
  ServiceSubset: VALUE,
};

const failover = shapeOf<api.ServiceResolverFailover>({
  Datacenters: VALUE,
  Namespace: VALUE,
  SamenessGroup: VALUE,
  Service: VALUE,
  ServiceSubset: VALUE,
  Policy: failoverPolicy,
  Targets: [shapeOf<api.ServiceResolverTarget>(ofTargets)],
});

export const serviceResolver: ObjectShape = shapeOf<Content<api.ServiceResolverConfigEntry>>({
  ...ofEntries,
  ConnectTimeout: VALUE,
  DefaultSubset: VALUE,
  RequestTimeout: VALUE,
  Failover: namedOnes(failover),
  LoadBalancer: fieldsOf('Policy', {
    'HashPolicies[]': fieldsOf('Field FieldValue SourceIP Terminal', {
      CookieConfig: fieldsOf('Path Session TTL'),
    }),
    LeastRequestConfig: fieldsOf('ChoiceCount'),
    RingHashConfig: fieldsOf('MaximumRingSize MinimumRingSize'),
  }),
  PrioritizeByLocality: prioritizeByLocality,
  Redirect: shapeOf<api.ServiceResolverRedirect>({ ...ofTargets, SamenessGroup: VALUE }),
  Subsets: namedOnes(shapeOf<api.ServiceResolverSubset>({ Filter: VALUE, OnlyPassing: VALUE })),
});

const headerPermission = shapeOf<api.IntentionHttpHeaderPermission>({
  Contains: VALUE,
  Exact: VALUE,
  IgnoreCase: VALUE,
  Invert: VALUE,
  Name: VALUE,
  Prefix: VALUE,
  Present: VALUE,
  Regex: VALUE,
  Suffix: VALUE,
});

/** A rule of an intention that allows or denies single HTTP requests. */
export const intentionPermission: ObjectShape = shapeOf<api.IntentionPermission>({
  Action: VALUE,
  HTTP: shapeOf<api.IntentionHttpPermission>({
    Header: [headerPermission],
    Methods: VALUE,
    PathExact: VALUE,
    PathPrefix: VALUE,
    PathRegex: VALUE,
  }),
  JWT: jwtRequirement,
});

const ofPlainFields = Object.fromEntries(
  jsonNamesOf(intentionFields).map((name) => [name, VALUE]),
) as Record<keyof PlainView<typeof intentionFields>, Shape>;

const source = shapeOf<api.ServiceIntentionSource>({
  ...ofPlainFields,
  Action: VALUE,
  LegacyCreateTime: VALUE,
  LegacyID: VALUE,
  LegacyMeta: FREE,
  LegacyUpdateTime: VALUE,
  Name: VALUE,
  Namespace: VALUE,
  Partition: VALUE,
  Peer: VALUE,
  Permissions: [intentionPermission],
  Precedence: VALUE,
  SamenessGroup: VALUE,
  Type: VALUE,
});

export const serviceIntentions: ObjectShape = shapeOf<Content<api.ServiceIntentionsConfigEntry>>({
  ...ofEntries,
  JWT: jwtRequirement,
  Sources: [source],
});

export const exportedServices: ObjectShape = entryShape('', {
  'Services[]': fieldsOf('Name Namespace', {
    'Consumers[]': fieldsOf('Partition Peer=PeerName SamenessGroup'),
  }),
});

const tlsDirection = fieldsOf('CipherSuites ECDHCurves TLSMaxVersion TLSMinVersion');

export const mesh: ObjectShape = entryShape('AllowEnablingPermissiveMutualTLS ValidateClusters', {
  HTTP: fieldsOf('SanitizeXForwardedClientCert', {
    Incoming: fieldsOf('', {
      RequestNormalization: fieldsOf(
        [
          'HeadersWithUnderscoresAction InsecureDisablePathNormalization MergeSlashes',
          'PathWithEscapedSlashesAction',
        ].join(' '),
      ),
    }),
  }),
  Peering: fieldsOf('PeerThroughMeshGateways'),
  TLS: fieldsOf('', { Incoming: tlsDirection, Outgoing: tlsDirection }),
  TransparentProxy: fieldsOf('MeshDestinationsOnly'),
});

/** The fields of a `region`. */
export const region: ObjectShape = fieldsOf('Datacenters KeyPrefixes Services', { Meta: FREE });
