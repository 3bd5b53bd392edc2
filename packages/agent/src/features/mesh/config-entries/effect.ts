import { isForeign } from '@konsul/mesh/core';
import { destinationsOf } from './destinations.js';
import { isForeignSource } from './foreign-source.js';
import type { EntryDefinition, JsonObject } from './table.js';

/** The notice about a config entry that Konsul stores but does not use. */
const NO_EFFECT = 'kept and shown; nothing here acts on it';

const FOREIGN_SOURCES =
  'sources with a Peer, a SamenessGroup, or another Partition or Namespace match no caller';
const FOREIGN_DESTINATIONS =
  'destinations with a Peer, a SamenessGroup, or another Partition or Namespace have no instances';

/**
 * Lists, for each kind of config entry that Konsul acts on, the fields that are stored but have no
 * effect. They may be nested at any depth.
 */
const IDLE_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ['region', []],
  ['service-intentions', ['JWT']],
  ['service-resolver', ['LoadBalancer', 'Policy', 'PrioritizeByLocality', 'RequestTimeout']],
  ['service-splitter', ['RequestHeaders', 'ResponseHeaders']],
]);

/**
 * The kinds of config entries in which only the field `MeshGateway` has an effect. Proxies read
 * that field.
 */
const DEFAULTS = ['proxy-defaults', 'service-defaults'];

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
 * Returns a notice that tells the writer of an entry which of its parts have no effect, or
 * undefined if all parts have an effect.
 *
 * @param further - a notice that depends on other entries.
 */
export function noEffectNotice(entry: EntryDefinition, further?: string): string | undefined {
  const { kind, content } = entry;
  const used = fieldsIn(content);
  if (DEFAULTS.includes(kind) && used.includes('MeshGateway')) {
    const isAll = Object.keys(content).every((name) => name === 'MeshGateway' || name === 'Meta');
    return isAll ? undefined : 'kept and shown; only its MeshGateway acts here';
  }
  const idle = IDLE_FIELDS.get(kind)?.filter((name) => used.includes(name));
  if (idle === undefined) return NO_EFFECT;
  const notices = [
    ...(idle.length === 0 ? [] : [`nothing here acts on ${idle.join(', ')}`]),
    ...(hasForeignSource(content) ? [FOREIGN_SOURCES] : []),
    ...(destinationsOf(entry).some(isForeign) ? [FOREIGN_DESTINATIONS] : []),
    ...(kind === 'region' ? regionSlips(content) : []),
    ...(further === undefined ? [] : [further]),
  ];
  return notices.length === 0 ? undefined : `in effect, but ${notices.join(', and ')}`;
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
    const hasValue = typeof part === 'object' ? inner.length > 0 : Boolean(part) && part !== '0s';
    return hasValue ? [name, ...inner] : [];
  });
}
