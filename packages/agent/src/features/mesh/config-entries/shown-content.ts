import { precedenceOf } from './precedence.js';
import { canonicalContent } from './read-entry.js';
import type { EntryDefinition, JsonObject } from './table.js';

/** The fields that Consul's answers always have in an object, or in each object of a list. */
interface Defaults {
  /** The value of each field that the writer has left out. */
  readonly always?: JsonObject;
  /** The same for the values of fields that are present. */
  readonly within?: Readonly<Record<string, Defaults>>;
}

const ofProxies: Defaults = {
  always: { TransparentProxy: {}, MeshGateway: {}, Expose: {} },
  within: {
    EnvoyExtensions: { always: { Name: '', Required: false, ConsulVersion: '', EnvoyVersion: '' } },
  },
};

const upstream: Defaults = { always: { Peer: '', MeshGateway: {} } };
const rates = { RequestsPerSecond: 0, RequestsMaxBurst: 0 };
const gatewayTls: Defaults = { always: { Enabled: false } };

/** Source: the types of Consul 1.22's servers. Lists and maps that they show as null are left out. */
const defaultsOfKinds: Readonly<Record<string, Defaults>> = {
  'service-defaults': {
    always: { Protocol: '', ...ofProxies.always },
    within: {
      ...ofProxies.within,
      UpstreamConfig: { within: { Defaults: upstream, Overrides: upstream } },
      RateLimits: {
        always: { InstanceLevel: {} },
        within: {
          InstanceLevel: {
            always: rates,
            within: {
              Routes: { always: { PathExact: '', PathPrefix: '', PathRegex: '', ...rates } },
            },
          },
        },
      },
    },
  },
  'proxy-defaults': { ...ofProxies, always: { ...ofProxies.always, AccessLogs: {} } },
  'service-splitter': { within: { Splits: { always: { Weight: 0 } } } },
  'jwt-provider': {
    always: { ClockSkewSeconds: 30 },
    within: { Forwarding: { always: { PadForwardPayloadHeader: false } } },
  },
  mesh: {
    always: { TransparentProxy: {} },
    within: {
      TransparentProxy: { always: { MeshDestinationsOnly: false } },
      Peering: { always: { PeerThroughMeshGateways: false } },
      HTTP: {
        always: { SanitizeXForwardedClientCert: false },
        within: {
          Incoming: {
            within: {
              RequestNormalization: {
                always: {
                  InsecureDisablePathNormalization: false,
                  MergeSlashes: false,
                  PathWithEscapedSlashesAction: '',
                  HeadersWithUnderscoresAction: '',
                },
              },
            },
          },
        },
      },
    },
  },
  'ingress-gateway': {
    always: { TLS: {} },
    within: {
      TLS: gatewayTls,
      Defaults: { always: { MaxConnections: 0, MaxPendingRequests: 0, MaxConcurrentRequests: 0 } },
      Listeners: { always: { Protocol: 'tcp' }, within: { TLS: gatewayTls } },
    },
  },
};

/**
 * The content of an entry as the API shows it: with the fields that Consul always returns. Clients
 * such as Terraform's provider read them without a check. They are not stored, so entries of every
 * release get them.
 */
export function shownContent({ kind, name, content }: EntryDefinition): JsonObject {
  const stored = canonicalContent(kind, content);
  if (kind === 'service-intentions') return withRankedSources(name, stored);
  const defaults = isShownAsStored(kind) ? undefined : defaultsOfKinds[kind];
  return defaults === undefined ? stored : (withDefaults(stored, defaults) as JsonObject);
}

/** Whether {@link shownContent} adds nothing to the entries of a kind. */
export function isShownAsStored(kind: string): boolean {
  return kind !== 'service-intentions' && !Object.hasOwn(defaultsOfKinds, kind);
}

/** Earlier releases stored values of any form. Those that are no objects stay as they are. */
function withDefaults(value: unknown, defaults: Defaults): unknown {
  if (Array.isArray(value)) return value.map((one) => withDefaults(one, defaults));
  if (!isObject(value)) return value;
  const filled: Record<string, unknown> = { ...value };
  for (const [field, zero] of Object.entries(defaults.always ?? {})) filled[field] ??= zero;
  for (const [field, inner] of Object.entries(defaults.within ?? {})) {
    if (field in filled) filled[field] = withDefaults(filled[field], inner);
  }
  return filled;
}

/** The precedence follows from the names, so one that the writer has given does not count. */
function withRankedSources(destination: string, content: JsonObject): JsonObject {
  const { Sources: sources } = content;
  if (!Array.isArray(sources)) return content;
  const ranked = (given: JsonObject): JsonObject => ({
    ...given,
    Precedence: precedenceOf({ source: given['Name'] === '*' ? '*' : '', destination }),
    Type: given['Type'] || 'consul',
  });
  return { ...content, Sources: sources.map((one) => (isObject(one) ? ranked(one) : one)) };
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
