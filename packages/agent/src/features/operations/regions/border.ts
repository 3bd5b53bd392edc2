import type { AclDemand, AclPermissions } from '../../../request/access-rule.js';
import { tableKey } from '../../../store/byte-string.js';
import { type State, treeOf } from '../../../store/state.js';
import { connectNameOf } from '../../data/catalog/mesh.js';
import { serviceTable } from '../../data/catalog/table.js';
import { lockTable } from '../../data/kv/table.js';
import { sessionTable } from '../../data/sessions/table.js';
import { globalPermissions } from '../../global/federation/global-rights.js';
import { destinationsOf, ROUTING_KINDS } from '../../mesh/config-entries/destinations.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';
import type { Residency, RoutedRequest } from '../../residency.js';
import {
  hasKey,
  hasKeyBelow,
  hasService,
  isInside,
  keyText,
  outsiderOf,
  type Region,
  refusalBy,
  regionText,
} from './region.js';
import { subjectsOf } from './subjects.js';
import { enforcedRegions, pinTable } from './table.js';

const SIDECAR_SUFFIX = /-sidecar-proxy$/i;

/** The results that depend only on the config entries and the pins, which rarely change. */
interface Known {
  readonly pins: object;
  readonly datacenter: string;
  readonly regions: readonly Region[];
  readonly standIns: Map<Region, ReadonlySet<string>>;
}

/** Stands for a table that was never written, for which `treeOf` makes a new tree each time. */
const NO_TREE = {};
const knownByEntries = new WeakMap<object, Known>();

/** The border of the regions that a datacenter enforces. Undefined if there are none. */
export function borderOf(state: State, datacenter: string): Residency | undefined {
  const [entries, pins] = [
    state.trees[configTable.name] ?? NO_TREE,
    state.trees[pinTable.name] ?? NO_TREE,
  ];
  let known = knownByEntries.get(entries);
  if (known?.pins !== pins || known.datacenter !== datacenter) {
    known = { pins, datacenter, regions: enforcedRegions(state, datacenter), standIns: new Map() };
    knownByEntries.set(entries, known);
  }
  return known.regions.length === 0 ? undefined : new Border(state, known);
}

class Border implements Residency {
  readonly #state: State;
  readonly #known: Known;
  readonly #servedNames = new Map<string, readonly string[]>();

  constructor(state: State, known: Known) {
    this.#state = state;
    this.#known = known;
  }

  get id(): string {
    return this.#known.regions.map(regionText).join();
  }

  restrict(may: AclPermissions, route: readonly string[]): AclPermissions {
    const left = this.#known.regions.filter((region) => outsiderOf(region, route) !== undefined);
    const [first] = left;
    if (first === undefined) return may;
    const regionOf = (demand: AclDemand): Region | undefined =>
      left.find((region) => this.#has(region, demand));
    const refusal = (what: string, region: Region): string => {
      const outsider = outsiderOf(region, route);
      const way = outsider === route[0] ? 'comes from' : 'passed through';
      return refusalText(what, region, `this call ${way} "${outsider}"`);
    };
    const restricted = (demand: AclDemand): boolean => !regionOf(demand) && may(demand);
    return Object.assign(restricted, may, {
      // Global data is in every datacenter, so regions take no right on it.
      globally: () => globalPermissions(may),
      withheld: {
        get id(): string {
          return `[${left.map(regionText).join()}]`;
        },
        refusalOf(demand: AclDemand): string | undefined {
          const region = regionOf(demand);
          return region && refusal(subjectText(demand), region);
        },
        refusalOfAll: refusal('a part of the state', first),
        granted: may,
      },
    });
  }

  entryRefusal(asked: RoutedRequest, { withheld }: AclPermissions): string | undefined {
    if (withheld === undefined) return undefined;
    for (const subject of subjectsOf(asked, this.#state)) {
      const refusal = withheld.refusalOf(subject);
      if (refusal !== undefined) return refusal;
    }
    return undefined;
  }

  exitRefusal(asked: RoutedRequest, datacenter: string): string | undefined {
    const { route = [] } = asked.options;
    for (const region of this.#known.regions) {
      // A call that comes from outside carries no data of the region, so a hub passes it on.
      if (isInside(region, datacenter) || outsiderOf(region, route) !== undefined) continue;
      const subject = subjectsOf(asked, this.#state).find((one) => this.#keepsIn(region, one));
      if (subject === undefined) continue;
      const what = this.#has(region, subject)
        ? subjectText(subject)
        : `a service whose callers are sent to "${subject.name}"`;
      return refusalText(what, region, `this call would go to "${datacenter}"`);
    }
    return undefined;
  }

  callerRefusal(service: string, datacenter: string): string | undefined {
    const { withheld } = this.restrict(() => true, [datacenter]);
    return withheld?.refusalOf({ resource: 'service', name: service, access: 'read' });
  }

  callerDatacenters(service: string): readonly (readonly string[])[] {
    const { regions, datacenter: own } = this.#known;
    return regions
      .filter((region) => this.#hasService(region, service))
      .map((region) => [
        ...region.datacenters,
        ...(isInside(region, own) ? [] : [own.toLowerCase()]),
      ]);
  }

  confines(service: string): boolean {
    return this.#known.regions.some((region) => this.#hasService(region, service));
  }

  forbidsFailover(name: string, datacenter: string): boolean {
    const service = { resource: 'service', name, access: 'read' } as const;
    return this.#known.regions.some(
      (region) => !isInside(region, datacenter) && this.#keepsIn(region, service),
    );
  }

  isOutside(datacenter: string): boolean {
    return this.#known.regions.some((region) => !isInside(region, datacenter));
  }

  /** Whether callers inside must not look for a key or a service outside. */
  #keepsIn(region: Region, subject: AclDemand): boolean {
    return (
      this.#has(region, subject) ||
      (subject.resource === 'service' && this.#standInsOf(region).has(subject.name.toLowerCase()))
    );
  }

  #has(region: Region, demand: AclDemand): boolean {
    const { resource, name, access, isPrefix, ignoresRegions } = demand;
    if (ignoresRegions === true) return false;
    if (resource === 'key') return isPrefix ? hasKeyBelow(region, name) : hasKey(region, name);
    if (resource === 'node') return access === 'write' && this.#hasNode(region, name);
    if (resource === 'session') return access === 'write' && this.#hasSession(region, name);
    if (resource !== 'service' || region.services.length === 0) return false;
    return isPrefix === true || this.#hasService(region, name);
  }

  /** A write to a node can remove its instances, change their address or health, and end its sessions. */
  #hasNode(region: Region, node: string): boolean {
    const prefix = tableKey(node);
    for (const { value } of treeOf(this.#state, serviceTable).entries(prefix)) {
      if (this.#hasService(region, value.service)) return true;
    }
    for (const { value } of treeOf(this.#state, sessionTable, 'node').entries(prefix)) {
      if (this.#hasSession(region, value.id)) return true;
    }
    return false;
  }

  /** The end of a session releases or deletes the keys that it holds. */
  #hasSession(region: Region, id: string): boolean {
    for (const { value } of treeOf(this.#state, lockTable, 'session').entries(tableKey(id))) {
      if (hasKey(region, value.key)) return true;
    }
    return false;
  }

  /** A proxy has the address and the health of its service, so it belongs to the same region. */
  #hasService(region: Region, name: string): boolean {
    let served = this.#servedNames.get(name);
    if (served === undefined) {
      served = [name, name.replace(SIDECAR_SUFFIX, ''), ...destinationsOfProxy(this.#state, name)];
      this.#servedNames.set(name, served);
    }
    return served.some((one) => hasService(region, one));
  }

  #standInsOf(region: Region): ReadonlySet<string> {
    const standIns = this.#known.standIns.get(region) ?? standInsOf(this.#state, region);
    this.#known.standIns.set(region, standIns);
    return standIns;
  }
}

/** The services behind the proxies of a name. Only the first instance of other services is read. */
function destinationsOfProxy(state: State, name: string): ReadonlySet<string> {
  const destinations = new Set<string>();
  for (const { value } of treeOf(state, serviceTable, 'service').entries(tableKey(name))) {
    const destination = value.kind === '' ? undefined : connectNameOf(value);
    if (destination === undefined) break;
    destinations.add(destination);
  }
  return destinations;
}

/**
 * The services to which config entries send the callers of a region's services, in any number of
 * steps. A lookup does not say for which service it is made, so none of these may leave the region.
 */
function standInsOf(state: State, region: Region): ReadonlySet<string> {
  const entries = treeOf(state, configTable);
  const found = new Set<string>();
  for (const kind of ROUTING_KINDS) {
    for (const { value } of entries.entries(entryKey(kind))) {
      if (hasService(region, value.name)) found.add(value.name.toLowerCase());
    }
  }
  // The loop also visits the names that it adds.
  for (const name of found) {
    for (const entry of ROUTING_KINDS.flatMap((kind) => entries.get(entryKey(kind, name)) ?? [])) {
      for (const { service } of destinationsOf(entry)) found.add(service.toLowerCase());
    }
  }
  return found;
}

function subjectText({ resource, name, isPrefix }: AclDemand): string {
  if (resource === 'key')
    return isPrefix ? `a part of the tree of ${keyText(name)}` : keyText(name);
  // The names of the keys and services behind a node or a session must not leave the region.
  if (resource !== 'service') return `the data of ${resource} ${JSON.stringify(name)}`;
  return isPrefix ? 'a part of the catalog' : `service ${JSON.stringify(name)}`;
}

function refusalText(what: string, region: Region, call: string): string {
  return refusalBy(region, `${what} stays inside, and ${call}`);
}
