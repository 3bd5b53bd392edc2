import { emptyTree } from '@konsul/runtime/tree';
import type { PlainPart } from '../../../config/plain-fields.js';
import { filledView, storedPart } from '../../../kit/plain-views.js';
import { foldCase } from '../../../store/byte-string.js';
import { type Filtered, filteredOut } from '../../../store/filtered.js';
import { isForeignSource } from '../config-entries/foreign-source.js';
import { intentionFields } from '../config-entries/intention-fields.js';
import { demandsJwt } from '../config-entries/jwt-requirement.js';
import { precedenceOf } from '../config-entries/precedence.js';
import type { ConfigEntry, EntryDefinition, JsonObject } from '../config-entries/table.js';

/** The kind of the config entries that hold intentions: one entry for each destination. */
export const INTENTIONS_KIND = 'service-intentions';
export const WILDCARD = '*';

/** A rule that says whether one service may connect to another. */
export interface Intention extends PlainPart<typeof intentionFields> {
  readonly source: string;
  readonly destination: string;
  /** `allow` or `deny`; empty if `permissions` decide about each request. */
  readonly action: string;
  /** Rules for single HTTP requests. Only proxies that read requests can apply them. */
  readonly permissions: readonly unknown[];
  readonly sourceType: string;
  /** The id; empty unless the intention was created through the older, id-based API (`POST`). */
  readonly id: string;
  readonly meta: JsonObject;
  readonly createIndex: number;
  readonly modifyIndex: number;
}

/**
 * The intentions in a config entry. Leaves out invalid sources, and sources in another namespace,
 * partition, peer or sameness group.
 *
 * @param isWanted selects sources by their names.
 */
export function intentionsOf(
  { name: destination, content, createIndex, modifyIndex }: ConfigEntry,
  isWanted: (source: string) => boolean = () => true,
): readonly Intention[] {
  const sources = content['Sources'];
  if (!Array.isArray(sources)) return [];
  return sources.flatMap((given: unknown) => {
    const source = objectOf(given);
    const name = source['Name'];
    if (typeof name !== 'string' || !isWanted(name) || isForeignSource(source)) return [];
    const permissions = source['Permissions'];
    return [
      {
        source: name,
        destination,
        action: textOf(source['Action']),
        permissions: Array.isArray(permissions) ? permissions : [],
        ...storedPart(intentionFields, source),
        sourceType: textOf(source['Type']) || 'consul',
        id: textOf(source['LegacyID']),
        meta: objectOf(source['LegacyMeta'] ?? content['Meta']),
        createIndex,
        modifyIndex,
      },
    ];
  });
}

/** The description of an intention that denies because of its entry's `JWT`. */
export const JWT_REFUSAL = 'The intentions of this service demand a JWT, which cannot be verified';

/** The intentions of an entry as they act. Nothing verifies a JWT, so an entry with one denies. */
export function actingIntentionsOf(
  entry: ConfigEntry,
  isWanted?: (source: string) => boolean,
): readonly Intention[] {
  const stored = intentionsOf(entry, isWanted);
  if (!demandsJwt(entry.content)) return stored;
  return stored.map((one) =>
    one.action === 'deny'
      ? one
      : { ...one, action: 'deny', permissions: [], description: JWT_REFUSAL },
  );
}

/**
 * Sorts intentions by precedence. The first one that matches decides. An entry may contain one
 * source in several spellings, such as `Web` and `web`; the strictest of them comes first.
 */
export function inOrder(intentions: readonly Intention[]): readonly Intention[] {
  return [...intentions].sort(
    (one, other) =>
      precedenceOf(other) - precedenceOf(one) ||
      compare(foldCase(one.source), foldCase(other.source)) ||
      compare(one.destination, other.destination) ||
      strictnessOf(other) - strictnessOf(one) ||
      compare(one.source, other.source),
  );
}

/**
 * The wanted intentions of many entries, as {@link inOrder} sorts them, but in steps. A tree
 * does the sorting, and `inOrder` only decides among intentions between the same two services.
 */
export function* inOrderOfEntries(
  entries: Filtered<ConfigEntry>,
  intentionsIn: (entry: ConfigEntry) => readonly Intention[],
  isWanted: (intention: Intention) => boolean,
): Generator<Intention | typeof filteredOut> {
  const groups = emptyTree<Intention[]>('intentions').begin();
  for (const entry of entries) {
    for (const one of entry === filteredOut ? [] : intentionsIn(entry)) {
      yield filteredOut;
      if (!isWanted(one)) continue;
      // The tree compares UTF-16 code units as `<` does, so the key needs no conversion to bytes.
      const key = [9 - precedenceOf(one), foldCase(one.source), one.destination].join('\0');
      const group = groups.get(key);
      if (group === undefined) groups.put(key, [one]);
      else group.push(one);
    }
    yield filteredOut;
  }
  for (const { value } of groups.scan('')) yield* inOrder(value);
}

/** A denial is stricter than rules for single requests, and these are stricter than `allow`. */
function strictnessOf({ action, permissions }: Intention): number {
  if (action === 'allow') return 0;
  return permissions.length > 0 ? 1 : 2;
}

/**
 * Whether an intention applies to a service as its source or destination, by name or by the
 * wildcard. Names are compared case-insensitively, except for the source of an intention that can
 * allow something. The reason is that ACL rules are case-sensitive: a token that may not act as
 * `web` can still get a certificate for `WEB`.
 */
export function concerns(
  intention: Intention,
  end: 'source' | 'destination',
  name: string,
): boolean {
  if (intention[end] === WILDCARD || intention[end] === name) return true;
  const ignoresCase = end === 'destination' || intention.action === 'deny';
  return ignoresCase && foldCase(intention[end]) === foldCase(name);
}

/** The parts of an intention that its creator chooses. */
export interface IntentionDefinition extends PlainPart<typeof intentionFields> {
  readonly source: string;
  readonly destination: string;
  readonly action: string;
  readonly permissions: readonly unknown[];
  readonly id: string;
  readonly meta: JsonObject;
}

/**
 * Adds an intention to the config entry of its destination, replacing any intention with the same
 * source.
 *
 * @param formerSource the source of the intention before a change; its old version is removed.
 */
export function withIntention(
  entry: EntryDefinition | undefined,
  intention: IntentionDefinition,
  formerSource: string = intention.source,
): EntryDefinition {
  const { source, destination, action, permissions, id, meta } = intention;
  const added = {
    Name: source,
    ...(permissions.length > 0 ? { Permissions: permissions } : { Action: action }),
    Precedence: precedenceOf(intention),
    Type: 'consul',
    ...filledView(intentionFields, intention),
    ...(id === '' ? {} : { LegacyID: id }),
    ...(Object.keys(meta).length === 0 ? {} : { LegacyMeta: meta }),
  };
  const others = sourcesWithout(entry, source, formerSource);
  const sources = [...others, added].sort((one, other) =>
    compare(textOf(objectOf(one)['Name']), textOf(objectOf(other)['Name'])),
  );
  return {
    kind: INTENTIONS_KIND,
    name: destination,
    content: { ...entry?.content, Sources: sources },
  };
}

/**
 * Removes the intention with the given source from a destination's config entry. Returns undefined
 * if the entry has no intentions left.
 */
export function withoutIntention(
  entry: EntryDefinition,
  source: string,
): EntryDefinition | undefined {
  const sources = sourcesWithout(entry, source);
  if (sources.length === 0) return undefined;
  return { ...entry, content: { ...entry.content, Sources: sources } };
}

function sourcesWithout(
  entry: EntryDefinition | undefined,
  ...names: readonly string[]
): readonly unknown[] {
  const sources = entry?.content['Sources'];
  if (!Array.isArray(sources)) return [];
  return sources.filter((one: unknown) => !names.includes(textOf(objectOf(one)['Name'])));
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

function objectOf(value: unknown): JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value)
    ? (value as JsonObject)
    : {};
}

function compare(one: string, other: string): number {
  return one < other ? -1 : one > other ? 1 : 0;
}
