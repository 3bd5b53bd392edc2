import { FREE, fieldsOf, type ObjectShape, type Shape } from './shape.js';
import {
  entryShape,
  headerChanges,
  jwtRequirement,
  LIMITS,
  passiveHealthCheck,
  upstreamLimits,
} from './shared.js';

/** The fields of entries about gateways. Source: the types of Consul's Go client 1.35 and of its server. */

const sds = fieldsOf('CertResource ClusterName');
const gatewayTls = fieldsOf('CipherSuites Enabled TLSMaxVersion TLSMinVersion', { SDS: sds });
const serviceTls = fieldsOf('', { SDS: sds });
const reference = fieldsOf('Kind Name Namespace Partition SectionName');
const status = fieldsOf('', {
  'Conditions[]': fieldsOf('LastTransitionTime Message Reason Status Type', {
    Resource: reference,
  }),
});

export const ingressGateway: ObjectShape = entryShape('', {
  Defaults: upstreamLimits,
  'Listeners[]': fieldsOf('Port Protocol', {
    'Services[]': fieldsOf(`Hosts Name Namespace Partition ${LIMITS}`, {
      Meta: FREE,
      PassiveHealthCheck: passiveHealthCheck,
      RequestHeaders: headerChanges,
      ResponseHeaders: headerChanges,
      TLS: serviceTls,
    }),
    TLS: gatewayTls,
  }),
  TLS: gatewayTls,
});

export const terminatingGateway: ObjectShape = entryShape('', {
  CredentialInjection: fieldsOf('MessageTimeout UDSPath'),
  'Services[]': fieldsOf('CAFile CertFile DisableAutoHostRewrite KeyFile Name Namespace SNI', {
    Credential: fieldsOf('BindingID Mode'),
  }),
});

const listenerPolicy = fieldsOf('', { JWT: jwtRequirement });

export const apiGateway: ObjectShape = entryShape('', {
  Defaults: upstreamLimits,
  ExtAuthz: fieldsOf('Enabled'),
  'Listeners[]': fieldsOf('Hostname MaxRequestHeadersKB Name Port Protocol', {
    Default: listenerPolicy,
    Override: listenerPolicy,
    TLS: fieldsOf('CipherSuites MaxVersion=TLSMaxVersion MinVersion=TLSMinVersion', {
      'Certificates[]': reference,
      SDS: sds,
    }),
  }),
  Status: status,
  TLS: gatewayTls,
});

/** An entry that only Consul's servers write, never people. */
export const boundApiGateway: ObjectShape = entryShape('', {
  'Listeners[]': fieldsOf('Name', { 'Certificates[]': reference, 'Routes[]': reference }),
  Services: FREE,
});

const routedService: Readonly<Record<string, Shape>> = { Limits: upstreamLimits, TLS: serviceTls };

export const tcpRoute: ObjectShape = entryShape('', {
  'Parents[]': reference,
  'Services[]': fieldsOf('Name Namespace Partition', routedService),
  Status: status,
});

const processing = fieldsOf('BodyMode HeadersMode MaxBodyBytes TrailersMode');
const filters = fieldsOf('', {
  ExtAuthz: fieldsOf('Enabled'),
  'ExtProc[]': fieldsOf('Mode StatPrefix', {
    'Overrides[]': fieldsOf('', {
      'GRPCInitialMetadata[]': fieldsOf('Key Value'),
      Processing: fieldsOf('', { Request: processing, Response: processing }),
    }),
  }),
  'Headers[]': headerChanges,
  JWT: jwtRequirement,
  RetryFilter: fieldsOf('NumRetries RetryOn RetryOnConnectFailure RetryOnStatusCodes'),
  TimeoutFilter: fieldsOf('IdleTimeout RequestTimeout'),
  URLRewrite: fieldsOf('Path'),
});
const responseFilters = fieldsOf('', { 'Headers[]': headerChanges });

export const httpRoute: ObjectShape = entryShape('Hostnames', {
  'Parents[]': reference,
  'Rules[]': fieldsOf('', {
    Filters: filters,
    'Matches[]': fieldsOf('Method', {
      'Headers[]': fieldsOf('Invert Match Name Value'),
      Path: fieldsOf('Match Value'),
      'Query[]': fieldsOf('Match Name Value'),
    }),
    ResponseFilters: responseFilters,
    'Services[]': fieldsOf('Name Namespace Partition Weight', {
      ...routedService,
      Filters: filters,
      ResponseFilters: responseFilters,
    }),
  }),
  Status: status,
});

export const certificate: ObjectShape = entryShape('Certificate PrivateKey');

export const jwtProvider: ObjectShape = entryShape('Audiences ClockSkewSeconds Issuer', {
  CacheConfig: fieldsOf('Size'),
  Forwarding: fieldsOf('HeaderName PadForwardPayloadHeader'),
  JSONWebKeySet: fieldsOf('', {
    Local: fieldsOf('Filename JWKS'),
    Remote: fieldsOf('CacheDuration FetchAsynchronously RequestTimeoutMs URI UseSNI', {
      JWKSCluster: fieldsOf('ConnectTimeout DiscoveryType', {
        TLSCertificates: fieldsOf('', {
          CaCertificateProviderInstance: fieldsOf('CertificateName InstanceName'),
          TrustedCA: fieldsOf('EnvironmentVariable Filename InlineBytes InlineString'),
        }),
      }),
      RetryPolicy: fieldsOf('NumRetries', {
        RetryPolicyBackOff: fieldsOf('BaseInterval MaxInterval'),
      }),
    }),
  }),
  'Locations[]': fieldsOf('', {
    Cookie: fieldsOf('Name'),
    Header: fieldsOf('Forward Name ValuePrefix'),
    QueryParam: fieldsOf('Name'),
  }),
});
