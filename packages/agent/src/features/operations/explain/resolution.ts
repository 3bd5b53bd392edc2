import { type ResolverEntry, resolveTargets, type Target } from '@konsul/mesh/core';
import { foldCase } from '../../../store/byte-string.js';
import { filteredOut } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { isTooCostly } from '../../data/catalog/list-filters.js';
import { isLoopback } from '../../data/catalog/loopback.js';
import { worstOf } from '../../data/catalog/service-health.js';
import { instancesOfService, withChecks } from '../../data/catalog/services.js';
import { nodeTable } from '../../data/catalog/table.js';
import { canonicalContent } from '../../mesh/config-entries/read-entry.js';
import { type SubsetRule, subsetRule } from '../../mesh/config-entries/subset-rule.js';
import { configTable, entryKey } from '../../mesh/config-entries/table.js';
import { hasSeveralMachines, isInMesh } from './loopback-instances.js';

const KIND = 'service-resolver';

/** The place to which a `service-resolver` sends the callers of DNS and of the mesh. */
export interface Resolution {
  /**
   * - `found`: the place has a working instance.
   * - `empty`: neither it nor any failover target has one.
   * - `remote`: it lies in another datacenter, whose instances this one does not know.
   */
  readonly outcome: string;
  /** Empty for a peer, or for another namespace or partition. */
  readonly service: string;
  readonly subset: string;
  /** Empty for this datacenter. */
  readonly datacenter: string;
}

/**
 * Follows the resolver of a service as DNS does, and yields after each instance that it examines.
 *
 * @returns undefined if callers stay with the service's own instances, or if a server cannot apply
 * the filter of a subset.
 */
export function* resolutionOf(
  state: State,
  service: string,
): Generator<typeof filteredOut, Resolution | undefined> {
  if (resolverOf(state, service) === undefined) return undefined;
  const targets = targetsOf(state, service);
  const isOwn = (target: Target): boolean => foldCase(target.service) === foldCase(service);
  for (const target of targets) {
    if (target.datacenter !== '') return resolved('remote', target);
    const hasInstance = yield* hasWorkingInstance(state, target);
    if (hasInstance === undefined || (hasInstance && isOwn(target))) return undefined;
    if (hasInstance) return resolved('found', target);
  }
  const [first] = targets;
  if (first === undefined) return { outcome: 'empty', service: '', subset: '', datacenter: '' };
  return isOwn(first) && first.subset === '' ? undefined : resolved('empty', first);
}

/** The targets of a service in the order in which they are tried. Local ones name no datacenter. */
export function targetsOf(state: State, service: string): readonly Target[] {
  const [node] = treeOf(state, nodeTable).entries();
  const own = node?.value.datacenter.toLowerCase();
  const wanted = { service, subset: '', datacenter: '' };
  return resolveTargets(wanted, (name) => resolverOf(state, name)).map((target) => {
    const datacenter = target.datacenter.toLowerCase();
    return { ...target, datacenter: datacenter === own ? '' : datacenter };
  });
}

/** A resolution's place, in words that follow "to". */
export function placeText({ service, subset, datacenter }: Resolution): string {
  if (service === '') return 'a peer, namespace or partition that Konsul does not have';
  const named = subset === '' ? service : `the subset ${subset} of ${service}`;
  return datacenter === '' ? named : `${named} in ${datacenter}`;
}

function resolved(outcome: string, { service, subset, datacenter }: Target): Resolution {
  return { outcome, service, subset, datacenter };
}

function resolverOf(state: State, service: string): ResolverEntry | undefined {
  const entry = treeOf(state, configTable).get(entryKey(KIND, service));
  return entry && (canonicalContent(KIND, entry.content) as ResolverEntry);
}

function* hasWorkingInstance(
  state: State,
  { service, subset }: Target,
): Generator<typeof filteredOut, boolean | undefined> {
  let rule: SubsetRule | undefined;
  try {
    rule = subset === '' ? undefined : subsetRule(resolverOf(state, service), subset);
  } catch {
    return undefined;
  }
  let needsOwnAddress: boolean | undefined;
  const instances = instancesOfService(state, { service }, ignoredWatches).value;
  for (const health of withChecks(state, instances)) {
    if (health !== filteredOut && worstOf(health.checks) !== 'critical') {
      if (rule !== undefined && isTooCostly(rule, health)) return undefined;
      if (rule?.matches(health) !== false) {
        if (!isLoopback(health.service.address)) return true;
        needsOwnAddress ??= !isInMesh(state, service) && (yield* hasSeveralMachines(state));
        if (!needsOwnAddress) return true;
      }
    }
    yield filteredOut;
  }
  return false;
}
