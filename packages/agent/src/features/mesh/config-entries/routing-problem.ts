import { isForeign, type ResolverEntry } from '@konsul/mesh/core/internal';
import { foldCase, tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { destinationsOf, type NamedDestination } from './destinations.js';
import { canonicalContent } from './read-entry.js';
import { configTable, type EntryDefinition, entryKey, type JsonObject } from './table.js';

const RESOLVER = 'service-resolver';
const SPLITTER = 'service-splitter';

/** The config entries among which a change is judged. */
export interface KnownEntries {
  get(kind: string, name: string): EntryDefinition | undefined;
  /** At least the resolvers and splitters that use a subset of a service. */
  subsetUsersOf(service: string): readonly EntryDefinition[];
}

/** The entries of a state, with today's field names. */
export function entriesIn(state: State): KnownEntries {
  const tree = treeOf(state, configTable);
  const spelled = ({ kind, name, content }: EntryDefinition): EntryDefinition => ({
    kind,
    name,
    content: canonicalContent(kind, content),
  });
  return {
    get(kind, name) {
      const entry = tree.get(entryKey(kind, name));
      return entry && spelled(entry);
    },
    subsetUsersOf: (service) =>
      Array.from(
        treeOf(state, configTable, 'subsetOwner').entries(tableKey(service)),
        ({ value }) => spelled(value),
      ),
  };
}

/**
 * Why writing an entry would send traffic nowhere, or to a service that it does not mean; undefined:
 * it would not. Only new writes are judged, so proxies must cope with stored entries of every form.
 */
export function routingProblem(entry: EntryDefinition, known: KnownEntries): string | undefined {
  const { kind, name, content } = entry;
  const present = known.get(kind, name);
  const problem =
    scopeProblem(content, present?.content ?? {}) ?? (present ? undefined : wildcardProblem(entry));
  if (problem !== undefined || (kind !== RESOLVER && kind !== SPLITTER)) return problem;
  const get: KnownEntries['get'] = (otherKind, other) =>
    otherKind === kind && isSameName(other, name) ? entry : known.get(otherKind, other);
  const missing = usedDestinationsOf(entry, known).find((one) =>
    lacksSubset(get(RESOLVER, one.service), one),
  );
  if (missing !== undefined) {
    const { field, service, ServiceSubset: subset } = missing;
    return `${field}.ServiceSubset: "${subset}" is not among the Subsets of "${service}"; write its ${RESOLVER} first`;
  }
  return (
    circleProblem(entry, get) ??
    (kind === SPLITTER ? weightsProblem(content) : usedSubsetProblem(name, entry, known))
  );
}

/** Why an entry must stay: another one uses its subsets. Undefined: it may be deleted. */
export function removalProblem(
  kind: string,
  name: string,
  known: KnownEntries,
): string | undefined {
  return kind === RESOLVER ? usedSubsetProblem(name, undefined, known) : undefined;
}

/** An entry of another namespace would act on the local service of its name. A stored one may stay. */
function scopeProblem(content: JsonObject, present: JsonObject): string | undefined {
  const isLocal = (value: unknown): boolean => !value || value === 'default' || value === '*';
  const field = ['Namespace', 'Partition'].find(
    (one) => !isLocal(content[one]) && content[one] !== present[one],
  );
  return field && `${field} other than "default" is a Consul Enterprise feature`;
}

/** Intentions match a destination by its whole name, so those for `db-*` would deny nothing. */
function wildcardProblem({ kind, name }: EntryDefinition): string | undefined {
  if (kind !== 'service-intentions' || name === '*' || !name.includes('*')) return undefined;
  return "Name: wildcard character '*' cannot be used with partial values";
}

function weightsProblem({ Splits: splits }: JsonObject): string | undefined {
  if (!Array.isArray(splits) || splits.length === 0) return 'Splits must list at least one split';
  const weights = splits.map((split: JsonObject | null) => split?.['Weight'] ?? 0);
  const at = weights.findIndex((weight) => !(Number(weight) >= 0 && Number(weight) <= 100));
  if (at >= 0) return `Splits[${at}].Weight must be 0 to 100, got ${JSON.stringify(weights[at])}`;
  // Consul counts weights in hundredths.
  const sum = weights.reduce(
    (total: number, weight) => total + Math.round(100 * Number(weight)),
    0,
  );
  return sum === 10_000 ? undefined : `the sum of all split weights must be 100, not ${sum / 100}`;
}

/** Searches the redirects or splits that begin at an entry for a way back to it, nearest first. */
function circleProblem(start: EntryDefinition, get: KnownEntries['get']): string | undefined {
  const cameFrom = new Map<string, EntryDefinition>();
  const reached = [start];
  for (const entry of reached) {
    for (const service of servicesAfter(entry)) {
      if (cameFrom.has(foldCase(service))) continue;
      cameFrom.set(foldCase(service), entry);
      const next = get(start.kind, service);
      if (next !== undefined && next !== start) reached.push(next);
    }
  }
  const names = [start.name];
  for (let at = cameFrom.get(foldCase(start.name)); at; at = cameFrom.get(foldCase(at.name))) {
    names.push(at.name);
    if (at !== start) continue;
    const what = start.kind === RESOLVER ? 'redirects' : 'splits';
    return `the ${what} lead in a circle: ${names.reverse().join(' -> ')}`;
  }
  return undefined;
}

/** The other services whose entry of the same kind a proxy reads next. */
function servicesAfter(entry: EntryDefinition): readonly string[] {
  const isFollowed = ({ field, ServiceSubset }: NamedDestination): boolean =>
    entry.kind === RESOLVER ? field === 'Redirect' : !ServiceSubset;
  return ownDestinationsOf(entry)
    .filter((one) => isFollowed(one) && !isSameName(one.service, entry.name))
    .map(({ service }) => service);
}

/** Names an entry that uses a subset which the resolver of a service is about to lose. */
function usedSubsetProblem(
  name: string,
  after: EntryDefinition | undefined,
  known: KnownEntries,
): string | undefined {
  const kept = subsetsOf(after);
  const lost = subsetsOf(known.get(RESOLVER, name)).filter((subset) => !kept.includes(subset));
  if (lost.length === 0) return undefined;
  for (const user of known.subsetUsersOf(name)) {
    if (user.kind === RESOLVER && isSameName(user.name, name)) continue;
    const use = usedDestinationsOf(user, known).find(
      ({ service, ServiceSubset = '' }) =>
        isSameName(service, name) && lost.includes(ServiceSubset),
    );
    if (use === undefined) continue;
    return `the ${user.kind} of "${user.name}" uses the subset "${use.ServiceSubset}" of "${name}"; change that entry first`;
  }
  return undefined;
}

export function lacksSubset(
  resolver: EntryDefinition | undefined,
  { ServiceSubset }: NamedDestination,
): boolean {
  return Boolean(ServiceSubset) && !subsetsOf(resolver).includes(String(ServiceSubset));
}

function subsetsOf(resolver: EntryDefinition | undefined): readonly string[] {
  return Object.keys((resolver?.content as ResolverEntry | undefined)?.Subsets ?? {});
}

/**
 * Leaves out the failover of subsets to which no entry sends callers. Consul validates only the ways
 * that callers can take, so such a failover may name a subset that does not exist.
 */
function usedDestinationsOf(
  entry: EntryDefinition,
  known: KnownEntries,
): readonly NamedDestination[] {
  const all = ownDestinationsOf(entry);
  if (!all.some(({ failoverOf, ServiceSubset }) => failoverOf !== undefined && ServiceSubset))
    return all;
  const { DefaultSubset, Failover = {} } = entry.content as ResolverEntry;
  const called = known
    .subsetUsersOf(entry.name)
    .flatMap(ownDestinationsOf)
    .filter((one) => one.failoverOf === undefined && isSameName(one.service, entry.name))
    .flatMap(({ ServiceSubset }) => ServiceSubset || []);
  const used = new Set(
    [DefaultSubset ?? '', ...called].map((subset) =>
      Object.hasOwn(Failover, subset) ? subset : '*',
    ),
  );
  return all.filter(({ failoverOf }) => failoverOf === undefined || used.has(failoverOf));
}

/** The destinations within this cluster. */
export function ownDestinationsOf(entry: EntryDefinition): readonly NamedDestination[] {
  return destinationsOf(entry).filter((one) => !isForeign(one));
}

function isSameName(one: string, other: string): boolean {
  return foldCase(one) === foldCase(other);
}
