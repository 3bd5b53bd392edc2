import { jsonNamesOf } from '../../../../config/plain-fields.js';
import { intentionFields } from '../intention-fields.js';
import { FREE, fieldsOf, namedOnes, type ObjectShape, type Shape } from './shape.js';
import {
  entryShape,
  headerChanges,
  jwtRequirement,
  passiveHealthCheck,
  upstreamLimits,
} from './shared.js';

/** The fields of entries about services. Source: the types of Consul's Go client 1.35 and of its server. */

const PATHS = 'PathExact PathPrefix PathRegex';
const meshGateway = fieldsOf('Mode');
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

export const serviceSplitter: ObjectShape = entryShape('', {
  'Splits[]': fieldsOf('Namespace Partition Service ServiceSubset Weight', {
    RequestHeaders: headerChanges,
    ResponseHeaders: headerChanges,
  }),
});

const TARGET = 'Datacenter Namespace Partition Peer Service ServiceSubset';

export const serviceResolver: ObjectShape = entryShape(
  'ConnectTimeout DefaultSubset RequestTimeout',
  {
    Failover: namedOnes(
      fieldsOf('Datacenters Namespace SamenessGroup Service ServiceSubset', {
        Policy: failoverPolicy,
        'Targets[]': fieldsOf(TARGET),
      }),
    ),
    LoadBalancer: fieldsOf('Policy', {
      'HashPolicies[]': fieldsOf('Field FieldValue SourceIP Terminal', {
        CookieConfig: fieldsOf('Path Session TTL'),
      }),
      LeastRequestConfig: fieldsOf('ChoiceCount'),
      RingHashConfig: fieldsOf('MaximumRingSize MinimumRingSize'),
    }),
    PrioritizeByLocality: prioritizeByLocality,
    Redirect: fieldsOf(`${TARGET} SamenessGroup`),
    Subsets: namedOnes(fieldsOf('Filter OnlyPassing')),
  },
);

/** A rule of an intention that allows or denies single HTTP requests. */
export const intentionPermission: ObjectShape = fieldsOf('Action', {
  HTTP: fieldsOf(`${PATHS} Methods`, {
    'Header[]': fieldsOf('Contains Exact IgnoreCase Invert Name Prefix Present Regex Suffix'),
  }),
  JWT: jwtRequirement,
});

export const serviceIntentions: ObjectShape = entryShape('', {
  JWT: jwtRequirement,
  'Sources[]': fieldsOf(
    [
      'Action LegacyCreateTime LegacyID LegacyUpdateTime Name Namespace Partition Peer',
      ...jsonNamesOf(intentionFields),
      'Precedence SamenessGroup Type',
    ].join(' '),
    { LegacyMeta: FREE, 'Permissions[]': intentionPermission },
  ),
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
