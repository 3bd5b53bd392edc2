import {
  balancingOf,
  envoyWarningsOf,
  isEnvoyDefault,
  isForeign,
} from '@konsul/mesh/core/internal';
import { destinationsOf } from './destinations.js';
import { headerNotices } from './envoy-headers.js';
import { isForeignSource } from './foreign-source.js';
import { demandsJwt } from './jwt-requirement.js';
import type { EntryDefinition, JsonObject } from './table.js';

/** The notice about a config entry that Konsul stores but does not use. */
const NO_EFFECT = 'kept and shown; nothing here acts on it';

const FOREIGN_SOURCES =
  'sources with a Peer, a SamenessGroup, or another Partition or Namespace match no caller';
const FOREIGN_DESTINATIONS =
  'destinations with a Peer, a SamenessGroup, or another Partition or Namespace have no instances';

const JWT_OF_ENTRY = 'it denies all its sources, since no proxy verifies a JWT';
const JWT_OF_PERMISSION = 'a permission with JWT denies, since no proxy verifies one';

const NAMES_SHOWN_MAX = 20;
const UNKNOWN_BALANCER = 'a LoadBalancer without a known Policy';
const ROUTER_READERS =
  'only Envoy and gRPC clients without a proxy act on it; Envoy needs the Protocol http, http2 or grpc for the service';

/** The fields of an entry that the built-in proxy ignores. */
export interface IgnoredFields {
  readonly envoyOnly: readonly string[];
  /** Envoy ignores them, too. */
  readonly idle: readonly string[];
}

/** The kinds of entries that Konsul acts on, beside `DEFAULTS`. Their fields may be at any depth. */
const IGNORED_FIELDS: ReadonlyMap<string, IgnoredFields> = new Map([
  ['region', { envoyOnly: [], idle: [] }],
  ['service-intentions', { envoyOnly: [], idle: ['JWT'] }],
  [
    'service-resolver',
    {
      envoyOnly: ['LoadBalancer', 'RequestTimeout'],
      idle: [UNKNOWN_BALANCER, 'Policy', 'PrioritizeByLocality'],
    },
  ],
  ['service-router', { envoyOnly: [], idle: [] }],
  ['service-splitter', { envoyOnly: ['RequestHeaders', 'ResponseHeaders'], idle: [] }],
]);

const DEFAULTS = ['proxy-defaults', 'service-defaults'];
/** The blocks of `DEFAULTS` whose fields differ in their effect. */
const MIXED_BLOCK = /^(Config|Expose|UpstreamConfig(\.(Defaults|Overrides))?)$/;
const DEFAULT_OF_BOTH = /^(UpstreamConfig\.\w+\.)?MeshGateway$/;
const DEFAULT_OF_ENVOY =
  /^(Protocol|Local(Connect|Request)TimeoutMs|Expose\.Paths|UpstreamConfig\.\w+\.(Protocol|ConnectTimeoutMs|Limits|PassiveHealthCheck))$/;
/** The values that only name what both proxies do anyway. */
const USUAL_VALUES: Readonly<Record<string, string>> = { Mode: 'direct', MutualTLSMode: 'strict' };

/** Parts of a region's lists that are valid, but most likely a slip that leaves data unprotected. */
const REGION_SLIPS: readonly (readonly [field: string, slip: RegExp, effect: string])[] = [
  [
    'KeyPrefixes',
    /^\/?\s|\s$/,
    'begins or ends with white space, and protects only keys that have it',
  ],
  [
    'KeyPrefixes',
    /[\p{Cc}\p{Cf}]/u,
    'has an invisible character, and protects only keys that have it',
  ],
  [
    'KeyPrefixes',
    /\*|\/,|\/\//,
    'has "*", "/," or "//", and protects only keys that have the same characters',
  ],
  [
    'Services',
    /(?!\s)[\p{Cc}\p{Cf}]/u,
    'has an invisible character, and protects only services that have it',
  ],
  ['Datacenters', /[^\s\w*-]|[\w-]{64}/, 'cannot match the name of a datacenter'],
];

/**
 * Returns a notice that tells the writer of an entry which of its parts have no effect, or one
 * only in Envoy. Returns undefined if all parts have an effect in both proxies.
 *
 * @param further - notices that depend on the catalogue or on other entries.
 */
export function noEffectNotice(
  entry: EntryDefinition,
  ...further: readonly (string | undefined)[]
): string | undefined {
  const { kind, content } = entry;
  const ignored = ignoredFieldsOf(entry);
  if (ignored === undefined) return NO_EFFECT;
  const { envoyOnly } = ignored;
  const idle = ignored.idle.filter((name) => name !== 'JWT');
  const hasJwt = idle.length < ignored.idle.length;
  const changesHeaders = kind === 'service-router' || kind === 'service-splitter';
  const bounds = envoyWarningsOf(kind, content);
  const notices = [
    ...(kind === 'service-router' ? [ROUTER_READERS] : []),
    ...(envoyOnly.length === 0 ? [] : [`only Envoy acts on ${envoyOnly.join(', ')}`]),
    ...(idle.length === 0 ? [] : [`nothing here acts on ${shortList(idle)}`]),
    ...(hasJwt ? [demandsJwt(content) ? JWT_OF_ENTRY : JWT_OF_PERMISSION] : []),
    ...(changesHeaders ? headerNotices(content) : []),
    ...(bounds.length === 0 ? [] : [shortList(bounds, ', and ')]),
    ...(hasForeignSource(content) ? [FOREIGN_SOURCES] : []),
    ...(destinationsOf(entry).some(isForeign) ? [FOREIGN_DESTINATIONS] : []),
    ...(kind === 'region' ? regionSlips(content) : []),
    ...further.filter((notice) => notice !== undefined),
  ];
  return notices.length === 0 ? undefined : `in effect, but ${notices.join(', and ')}`;
}

/** Undefined for a kind of entry that nothing acts on. */
export function ignoredFieldsOf({ kind, content }: EntryDefinition): IgnoredFields | undefined {
  if (DEFAULTS.includes(kind)) {
    const paths = [...new Set(settingsIn(content, ''))].filter((one) => !DEFAULT_OF_BOTH.test(one));
    const isOfEnvoy = (path: string): boolean =>
      DEFAULT_OF_ENVOY.test(path) || (path.startsWith('Config.') && isEnvoyDefault(path.slice(7)));
    return { envoyOnly: paths.filter(isOfEnvoy), idle: paths.filter((one) => !isOfEnvoy(one)) };
  }
  const known = IGNORED_FIELDS.get(kind);
  const used = fieldsIn(content);
  const given = (names: readonly string[]) => names.filter((name) => used.includes(name));
  return known && { envoyOnly: given(known.envoyOnly), idle: given(known.idle) };
}

/** Whether an entry names sources or destinations that Konsul does not have. */
export function hasForeignParts(entry: EntryDefinition): boolean {
  return hasForeignSource(entry.content) || destinationsOf(entry).some(isForeign);
}

/** The paths of the settings that an entry of `DEFAULTS` has, such as `Expose.Paths`. */
function settingsIn(block: unknown, prefix: string): readonly string[] {
  if (Array.isArray(block)) return block.flatMap((item) => settingsIn(item, prefix));
  if (typeof block !== 'object' || block === null) return [];
  return Object.entries(block).flatMap(([name, value]) => {
    // The keys of `Config` are free-form, and the notice becomes a header.
    const path = prefix + name.slice(0, 64).replace(/[^\w.-]/g, '?');
    if (MIXED_BLOCK.test(path)) return settingsIn(value, `${path}.`);
    const isSetting = !/^(Name|Namespace|Partition)$/.test(name) && USUAL_VALUES[name] !== value;
    return isSetting && fieldsIn({ [name]: value }).length > 0 ? path : [];
  });
}

/** Clients limit the size of headers. */
function shortList(names: readonly string[], separator = ', '): string {
  const rest = names.length - NAMES_SHOWN_MAX;
  return names.slice(0, NAMES_SHOWN_MAX).join(separator) + (rest > 0 ? ` and ${rest} more` : '');
}

function regionSlips(content: JsonObject): readonly string[] {
  return REGION_SLIPS.flatMap(([field, slip, effect]) => {
    const at = [content[field] ?? []].flat().findIndex((one) => slip.test(String(one)));
    return at < 0 ? [] : `${field}[${at}] ${effect}`;
  });
}

function hasForeignSource({ Sources: sources }: JsonObject): boolean {
  return Array.isArray(sources) && sources.some((source) => isForeignSource(source ?? {}));
}

/** The names of all fields that have a value, at any depth. Metadata is left out. */
function fieldsIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([name, part]) => {
    if (name === 'Meta' || name === 'LegacyMeta') return [];
    const inner = fieldsIn(part);
    // Its `Policy` is not that of a failover.
    if (name === 'LoadBalancer')
      return inner.length === 0 ? [] : [balancingOf(part) ? name : UNKNOWN_BALANCER];
    const hasValue = typeof part === 'object' ? inner.length > 0 : Boolean(part) && part !== '0s';
    return hasValue ? [name, ...inner] : [];
  });
}
