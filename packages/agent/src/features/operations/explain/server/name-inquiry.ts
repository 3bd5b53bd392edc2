import type { ResolverEntry } from '@konsul/mesh/core/internal';
import { suggestion } from '@konsul/runtime/core/internal';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { RequestCaller } from '../../../../request/server-role.js';
import { foldCase, tableKey } from '../../../../store/byte-string.js';
import { type State, treeOf } from '../../../../store/state.js';
import { ignoredWatches } from '../../../../store/watch-set.js';
import { summaryServices } from '../../../data/catalog/lookup-endpoints.js';
import { serviceTable } from '../../../data/catalog/table.js';
import { findQuery } from '../../../data/queries/find.js';
import { SUMMARY_TIMEOUT_MS } from '../../../data/summary/known-summaries.js';
import { summaryServer } from '../../../data/summary/server/summary-server.js';
import { areaWith } from '../../../links/areas/table.js';
import { reachServer } from '../../../links/reach/server/reach-server.js';
import type { Cause } from '../causes.js';
import type { Diagnosis } from '../explain-datacenter.js';
import { isInMesh } from '../loopback-instances.js';
import type { SentCause } from '../messages.js';
import { similarNames } from '../nearest-name.js';
import { noteOf } from '../notes.js';
import {
  ANYWHERE,
  entryOf,
  queryReferences,
  type Reference,
  routeReferences,
} from '../references.js';
import { someNames } from '../verdict.js';
import { isKnownDatacenter, knownDatacenters } from './known-datacenters.js';
import { placesOf } from './service-elsewhere.js';

const EXAMINED_COUNT_MAX = 256;
/** Each missing name costs a search for a similar one. */
const MISSING_COUNT_MAX = 8;

type Finding =
  /** `next` has the names for which this one only stands. */
  | { readonly type: 'found'; readonly next?: readonly Reference[] }
  | { readonly type: 'missing'; readonly evidence: string }
  /** The caller may not know, or this server cannot. */
  | { readonly type: 'unknown' };

const FOUND: Finding = { type: 'found' };
const UNKNOWN: Finding = { type: 'unknown' };

/** Checks that each name exists. A name that is hidden from the caller counts as not checked. */
export async function checkNames(
  server: ServerParts,
  references: readonly Reference[],
  asker: RequestCaller,
): Promise<Diagnosis> {
  const all = new Map<string, Reference>();
  const add = (one: Reference): void => {
    const key = JSON.stringify([one.kind, one.name, one.datacenter || '', one.subset || '']);
    if (!all.has(key)) all.set(key, one);
  };
  references.forEach(add);
  const causes: Cause[] = [];
  const notes: SentCause[] = [];
  const found: string[] = [];
  let examinedCount = 0;
  for (const reference of all.values()) {
    if (examinedCount === EXAMINED_COUNT_MAX || causes.length + notes.length === MISSING_COUNT_MAX)
      break;
    examinedCount += 1;
    const finding = await find(server, reference, asker);
    if (finding.type === 'unknown') continue;
    if (finding.type === 'found') {
      found.push(reference.name);
      finding.next?.forEach(add);
    } else if (reference.isOptional)
      notes.push(noteOf('name-unregistered', reference.by, [finding.evidence]));
    else
      causes.push({ cause: 'name-missing', subject: reference.by, evidence: [finding.evidence] });
  }
  const restCount = all.size - found.length - causes.length - notes.length;
  const rest = `${restCount} of the names that it refers to (hidden from this token, in a datacenter that does not list them, or too many)`;
  return {
    isWorking: true,
    causes,
    notes,
    checked: foundTexts([...new Set(found)]),
    unchecked: restCount === 0 ? [] : [rest],
  };
}

function foundTexts(names: readonly string[]): readonly string[] {
  if (names.length === 0) return [];
  return [`the existence, but not the health, of what it refers to: ${someNames(names)}`];
}

async function find(
  server: ServerParts,
  reference: Reference,
  asker: RequestCaller,
): Promise<Finding> {
  const { kind, name } = reference;
  if (kind === 'datacenter' || kind === 'peer') return findDatacenter(server, reference, asker);
  const own = server.context.config.datacenter;
  const place = reference.datacenter?.toLowerCase() || own;
  if (place !== own && place !== ANYWHERE) {
    const finding = findDatacenter(server, { kind: 'datacenter', name: place }, asker);
    if (finding.type !== 'found') return finding;
  }
  if (!asker.may({ resource: kind, name, access: 'read' })) return UNKNOWN;
  if (kind === 'service') return await findService(server, reference, place, asker);
  if (place !== own) return UNKNOWN;
  const { state } = server.holder;
  if (findQuery(state, name, ignoredWatches) === undefined) {
    const similar = similarNames(state, 'query', name, asker.may);
    return missing(`${own} has no prepared query`, name, similar);
  }
  const next = queryReferences(state, { idOrName: name, segment: '' }, asker.may);
  return next === undefined ? UNKNOWN : { type: 'found', next };
}

function findDatacenter(
  server: ServerParts,
  { kind, name }: Pick<Reference, 'kind' | 'name'>,
  { neighbour }: RequestCaller,
): Finding {
  const mayLearn = (one: string): boolean => server.use(reachServer).mayLearn(neighbour, one);
  const datacenter = name.toLowerCase();
  if (!mayLearn(datacenter)) return UNKNOWN;
  if (isKnownDatacenter(server, datacenter)) return FOUND;
  if (kind !== 'peer' && areaWith(server.holder.state, datacenter)) return UNKNOWN;
  const lack = `${server.context.config.datacenter} knows no server of a datacenter`;
  return missing(lack, name, knownDatacenters(server).filter(mayLearn));
}

async function findService(
  server: ServerParts,
  { name, subset, isOptional }: Reference,
  place: string,
  asker: RequestCaller,
): Promise<Finding> {
  const { state } = server.holder;
  const own = server.context.config.datacenter;
  const lacking = async (lack: string): Promise<Finding> => {
    // The list of all datacenters is costly, and covers those that are hidden from a neighbour.
    const isLocal = place === own || isOptional || asker.neighbour !== undefined;
    const all = isLocal
      ? undefined
      : await server.requester().serve(summaryServices, {}, { token: asker.token });
    const names = all?.map(({ service }) => service);
    return missing(lack, name, similarNames(state, 'service', name, asker.may, names));
  };
  if (place === own && subset) {
    const { Subsets, Redirect } = entryOf<ResolverEntry>(state, 'service-resolver', name) ?? {};
    const subsets = Object.keys(Subsets ?? {});
    if (!Redirect && !subsets.includes(subset))
      return missing(`${name} has no subset`, subset, subsets);
  }
  const routes = routeReferences(state, name);
  const isAlias = routes.some((to) => foldCase(to.name) !== foldCase(name));
  if (place === own || place === ANYWHERE) {
    if (isRegistered(state, name)) return FOUND;
    if (isAlias || routes.some(({ datacenter }) => datacenter))
      return { type: 'found', next: isOptional ? [] : routes };
    if (place === own) return lacking(`${own} has no service`);
  }
  const places = name === '' ? [] : await placesOf(server, name, asker);
  if (places.some(({ datacenter }) => place === ANYWHERE || datacenter === place)) return FOUND;
  if (place === ANYWHERE) return lacking('no datacenter reports a service');
  const silenceMs = server.use(summaryServer).silenceMsOf(place);
  const isListing = silenceMs !== undefined && silenceMs < SUMMARY_TIMEOUT_MS;
  return isListing && !isAlias ? lacking(`${place} reports no service`) : UNKNOWN;
}

function isRegistered(state: State, name: string): boolean {
  return treeOf(state, serviceTable, 'service').count(tableKey(name)) > 0 || isInMesh(state, name);
}

function missing(lack: string, name: string, known: readonly string[]): Finding {
  const others = known.filter((one) => one !== name);
  return { type: 'missing', evidence: `${lack} "${name}"${suggestion(name, others)}` };
}
