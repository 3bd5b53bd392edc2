import { isSame } from '../../../store/structural-equality.js';
import type { EntryDefinition, JsonObject } from '../../mesh/config-entries/table.js';
import { WILDCARD } from '../../mesh/intentions/model.js';
import { listedSources, sourcesOf } from './sources.js';

/** The intentions for one destination on both sides of a split. */
export interface SplitIntentions {
  /** The entry of the primary. */
  readonly present: EntryDefinition | undefined;
  /** The entry of the reporting datacenter. */
  readonly reported: EntryDefinition | undefined;
  /** The primary's entry for all destinations, which decides where `present` has no source. */
  readonly fallback: EntryDefinition | undefined;
  /** Whether the reporting datacenter once had this source as the primary has it. */
  isSeen(name: string): boolean;
  /** Whether the reporting datacenter added this source, rather than the primary removed it. */
  isAdded(name: string): boolean;
}

/**
 * Merges the changes of the reporting datacenter that can only refuse more calls into the primary's
 * entry. Sources that the primary has changed itself stay as they are.
 *
 * @returns the new list of sources, or undefined if there is nothing to change.
 */
export function narrowIntentions(split: SplitIntentions): readonly unknown[] | undefined {
  const [present, reported] = [sourcesOf(split.present), sourcesOf(split.reported)];
  const changes = new Map<unknown, JsonObject | undefined>();
  for (const [name, source] of present) {
    if (!split.isSeen(name)) continue;
    const next = reported.get(name);
    const isNarrower =
      next === undefined ? isRemovable(name, source, split) : rankOf(next) < rankOf(source);
    if (isNarrower) changes.set(source, next);
  }
  const denials = [...reported]
    .filter(([name, source]) => isDenial(source) && !present.has(name) && split.isAdded(name))
    .map(([, source]) => source);
  if (changes.size === 0 && denials.length === 0) return undefined;
  const kept = listedSources(split.present).flatMap((source) =>
    changes.has(source) ? (changes.get(source) ?? []) : [source],
  );
  const merged = [...kept, ...denials];
  // Prefer the reported order. With equal bytes, the reporting datacenter sets nothing aside.
  const listed = listedSources(split.reported);
  const texts = (sources: readonly unknown[]) => sources.map((one) => JSON.stringify(one)).sort();
  return isSame(texts(merged), texts(listed)) ? listed : merged;
}

function permissionsOf(source: JsonObject): readonly (JsonObject | null)[] {
  return Array.isArray(source['Permissions']) ? source['Permissions'] : [];
}

/** How much a source allows: 0 for no call, 1 for some requests, 2 for all. */
function rankOf(source: JsonObject): number {
  if (source['Action'] === 'allow') return 2;
  return permissionsOf(source).length > 0 ? 1 : 0;
}

function isDenial(source: JsonObject): boolean {
  return rankOf(source) === 0;
}

/**
 * Whether removing a source allows nothing new. A source with rules for single requests refuses
 * those that a rule denies, and hides the intentions of lower precedence from the others.
 */
function isRemovable(name: string, source: JsonObject, split: SplitIntentions): boolean {
  if (rankOf(source) !== 1) return !isDenial(source);
  if (permissionsOf(source).some((rule) => rule?.['Action'] !== 'allow')) return false;
  const fallback = sourcesOf(split.fallback);
  const lower = [
    sourcesOf(split.present).get(WILDCARD),
    fallback.get(name),
    fallback.get(WILDCARD),
  ];
  const hidden = name === WILDCARD ? [...fallback.values()] : lower;
  return hidden.every((other) => other === undefined || isDenial(other));
}
