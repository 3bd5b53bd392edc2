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

/**
 * Returns a notice that tells the writer of an entry which of its parts have no effect, or
 * undefined if all parts have an effect.
 */
export function noEffectNotice(entry: EntryDefinition): string | undefined {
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
  ];
  return notices.length === 0 ? undefined : `in effect, but ${notices.join(', and ')}`;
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
