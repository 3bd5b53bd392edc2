import { REGION_REFUSAL } from '../../../request/access-rule.js';
import { fromByteString, toByteString } from '../../../store/byte-string.js';
import { GLOBAL_PREFIX } from '../../data/kv/global-keys.js';
import type { EntryDefinition } from '../../mesh/config-entries/table.js';
import { isOutsideName } from '../../residency.js';
import { PatternSet, PrefixSet } from './name-sets.js';

/** Datacenters, and the data that stays among them. All names are in lower case. */
export interface Region {
  readonly name: string;
  /** Names or patterns, in which one `*` stands for any text. */
  readonly datacenters: readonly string[];
  readonly keyPrefixes: readonly string[];
  /** Names or patterns, like `datacenters`. */
  readonly services: readonly string[];
}

const LISTS = ['Datacenters', 'KeyPrefixes', 'Services'] as const;
const PATTERN = /^[^\s*,]*(?:\*[^\s*,]*)?$/;

/** Computes a result once for each object. Entries and regions never change. */
function cached<Key extends object, Value>(compute: (key: Key) => Value): (key: Key) => Value {
  const known = new WeakMap<Key, Value>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key) as Value;
  };
}

const patternsOf = cached((patterns: readonly string[]) => new PatternSet(patterns));
const prefixesOf = cached((prefixes: readonly string[]) => new PrefixSet(prefixes));
const bytePrefixesOf = cached(
  (prefixes: readonly string[]) => new PrefixSet(prefixes.map(toByteString)),
);

/** Reads a config entry. It accepts any content, since a copy of global data is never refused. */
export const regionOf: (entry: EntryDefinition) => Region = cached(readRegion);

function readRegion({ name, content }: EntryDefinition): Region {
  const list = (field: (typeof LISTS)[number], clean: (text: string) => string): string[] => [
    ...new Set(
      [content[field]].flat().flatMap((one) => (typeof one === 'string' ? clean(one) : [])),
    ),
  ];
  const folded = (text: string): string => text.trim().toLowerCase();
  return {
    name: name.toLowerCase(),
    datacenters: list('Datacenters', folded),
    keyPrefixes: list('KeyPrefixes', (prefix) => prefix.replace(/^\//, '')),
    services: list('Services', folded),
  };
}

/** Why the entry of a region is invalid; undefined: it is valid. */
export function regionProblem(entry: EntryDefinition): string | undefined {
  for (const field of LISTS) {
    const given = [entry.content[field] ?? []].flat();
    if (given.some((one) => typeof one !== 'string')) {
      // glossary-ignore: the primary stores refusals of global writes in replicated state.
      return `${field} must be a list of texts, got ${JSON.stringify(entry.content[field])}`;
    }
  }
  const { datacenters, keyPrefixes, services } = regionOf(entry);
  if (datacenters.length === 0) return 'a region needs Datacenters, such as ["eu-*"]';
  if (datacenters.includes('*')) return 'Datacenters has "*", so no datacenter would be outside';
  const odd = [...datacenters, ...services].find((one) => one === '' || !PATTERN.test(one));
  if (odd !== undefined) return `"${odd}" is neither one name nor a pattern with one "*"`;
  if (keyPrefixes.length + services.length === 0) return 'a region needs KeyPrefixes or Services';
  const global = keyPrefixes.find((prefix) => `${prefix}/`.startsWith(GLOBAL_PREFIX));
  if (global !== undefined) {
    return `the prefix "${global}" cannot stay in a region: keys below "${GLOBAL_PREFIX}" are copied to every datacenter`;
  }
  const starred = keyPrefixes.find((prefix) => prefix.endsWith('*'));
  return (
    starred && `KeyPrefixes takes no patterns: write "${starred.slice(0, -1)}" for "${starred}"`
  );
}

/** Whether a datacenter belongs to a region. */
export function isInside({ datacenters }: Region, datacenter: string): boolean {
  return !isOutsideName(datacenter) && patternsOf(datacenters).matches(datacenter.toLowerCase());
}

/** The first datacenter of a route that is outside of a region. */
export function outsiderOf(region: Region, route: readonly string[]): string | undefined {
  return route.find((datacenter) => !isInside(region, datacenter));
}

/** Whether a region names a service. The catalogue ignores the letter case of names. */
export function hasService({ services }: Region, service: string): boolean {
  return patternsOf(services).matches(service.toLowerCase());
}

/** Whether a key, or all keys below it, belong to a region. Global keys belong to none. */
export function hasKey({ keyPrefixes }: Region, key: string): boolean {
  if (key.startsWith(GLOBAL_PREFIX)) return false;
  return bytePrefixesOf(keyPrefixes).covers(key);
}

/** Whether some of the keys below a prefix belong to a region. */
export function hasKeyBelow(region: Region, tree: string): boolean {
  return hasKey(region, tree) || bytePrefixesOf(region.keyPrefixes).continues(tree);
}

/** Whether `one` has all the keys and services of `other`. */
export function hasDataOf(one: Region, other: Region): boolean {
  return (
    other.keyPrefixes.every((prefix) => prefixesOf(one.keyPrefixes).covers(prefix)) &&
    // The star of the other's pattern is an ordinary letter here, which only a star matches.
    other.services.every((pattern) => hasService(one, pattern))
  );
}

/**
 * Whether replacing `present` by `wanted` lets any data go further. Each change of the datacenters
 * does: a new one gets the data, and a dropped one stops guarding its own.
 */
export function loosens(wanted: Region | undefined, present: Region): boolean {
  if (wanted === undefined || !hasDataOf(wanted, present)) return true;
  const datacenters = new Set(wanted.datacenters);
  return (
    wanted.datacenters.length !== present.datacenters.length ||
    !present.datacenters.every((one) => datacenters.has(one))
  );
}

/** A text that differs for different regions. */
export const regionText: (region: Region) => string = cached((region) => JSON.stringify(region));

/** Names a key in a message. */
export function keyText(key: string): string {
  return `key ${JSON.stringify(fromByteString(key))}`;
}

/** The text with which a region refuses a call. */
export function refusalBy({ name, datacenters }: Region, reason: string): string {
  return `${REGION_REFUSAL} "${name}" (${datacenters.join(', ')}): ${reason}`;
}

/** The refusal to loosen a region for a call that was outside of it; undefined if it never was. */
export function looseningRefusal(region: Region, route: readonly string[]): string | undefined {
  const outsider = outsiderOf(region, route);
  const reason = `it is loosened or deleted only from inside, and this call was in "${outsider}"`;
  return outsider === undefined ? undefined : refusalBy(region, reason);
}
