import { type ResolverEntry, resolveTargets, type Target } from '@konsul/mesh/core/internal';
import { foldCase } from '../../../store/byte-string.js';
import { filteredOut } from '../../../store/filtered.js';
import { type State, treeOf } from '../../../store/state.js';
import { ignoredWatches } from '../../../store/watch-set.js';
import { isTooCostly } from '../../data/catalog/list-filters.js';
import { isLoopback } from '../../data/catalog/loopback.js';
import { meshInstancesOf } from '../../data/catalog/mesh-instances.js';
import { worstOf } from '../../data/catalog/service-health.js';
import { instancesOfService, withChecks } from '../../data/catalog/services.js';
import { nodeTable } from '../../data/catalog/table.js';
import { type SubsetRule, subsetRule } from '../../mesh/config-entries/subset-rule.js';
import { hasSeveralMachines, isInMesh } from './loopback-instances.js';
import { entryOf } from './references.js';

const KIND = 'service-resolver';
/** Bounds the work for a large target. */
const COUNTED_MAX = 64;

/** The place to which a `service-resolver` sends the callers of DNS and of the mesh. */
export interface Resolution {
  /**
   * - `found`: the place has a working instance.
   * - `empty`: it has none, and no failover leads to one.
   * - `remote`: it lies in another datacenter, whose instances this one does not know.
   */
  readonly outcome: string;
  /** Empty for a peer, or for another namespace or partition. */
  readonly service: string;
  readonly subset: string;
  /** Empty for this datacenter. */
  readonly datacenter: string;
  /** The working instances there, up to a limit. */
  readonly workingCount: number;
  /** Whether the service is in the mesh, while none of its targets has a working proxy. */
  readonly lacksProxy: boolean;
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
    const counted = yield* countWorking(state, target, instancesOfService);
    if (counted === undefined) return undefined;
    // DNS does not fail over from healthy instances, even if all have a loopback address.
    if (!counted.isAnyHealthy) continue;
    const { workingCount } = counted;
    if (isOwn(target) && (workingCount > 0 || target.subset === '')) return undefined;
    if (workingCount === 0) return resolved('empty', target);
    const lacksProxy = isInMesh(state, service) && !(yield* mayServe(state, targets, true));
    return { ...resolved('found', target), workingCount, lacksProxy };
  }
  const [first] = targets;
  if (first === undefined) return resolved('empty', { service: '', subset: '', datacenter: '' });
  return isOwn(first) && first.subset === '' ? undefined : resolved('empty', first);
}

/** The targets of a service in the order in which they are tried. Local ones name no datacenter. */
export function targetsOf(state: State, service: string, subset = ''): readonly Target[] {
  const [node] = treeOf(state, nodeTable).entries();
  const own = node?.value.datacenter.toLowerCase();
  const wanted = { service, subset, datacenter: '' };
  return resolveTargets(wanted, (name) => resolverOf(state, name)).map((target) => {
    const datacenter = target.datacenter.toLowerCase();
    return { ...target, datacenter: datacenter === own ? '' : datacenter };
  });
}

/** A place counts as empty if all its instances listen only on loopback. */
export function withRefusing(
  resolution: Resolution | undefined,
  refusingCount: (service: string) => number,
): Resolution | undefined {
  if (resolution?.outcome !== 'found' || resolution.subset !== '') return resolution;
  const { service, workingCount } = resolution;
  const isEmpty = workingCount < COUNTED_MAX && refusingCount(service) >= workingCount;
  return isEmpty ? resolved('empty', resolution) : resolution;
}

/** A resolution's place, in words that follow "to". */
export function placeText({ service, subset, datacenter }: Resolution): string {
  if (service === '') return 'a peer, namespace or partition that Konsul does not have';
  const named = subset === '' ? service : `the subset ${subset} of ${service}`;
  return datacenter === '' ? named : `${named} in ${datacenter}`;
}

function resolved(
  outcome: string,
  { service, subset, datacenter }: Omit<Target, 'filter'>,
): Resolution {
  return { outcome, service, subset, datacenter, workingCount: 0, lacksProxy: false };
}

function resolverOf(state: State, service: string): ResolverEntry | undefined {
  return entryOf<ResolverEntry>(state, KIND, service);
}

/**
 * False if none of the targets has a working instance, or a working proxy if one is needed. The mesh
 * fails over on its own, so its callers may get another target than those of DNS.
 */
export function* mayServe(
  state: State,
  targets: readonly Target[],
  needsProxy: boolean,
): Generator<typeof filteredOut, boolean> {
  for (const target of targets) {
    if (target.datacenter !== '') return true;
    const counted = yield* countWorking(
      state,
      target,
      needsProxy ? meshInstancesOf : instancesOfService,
    );
    if (counted === undefined || counted.isAnyHealthy) return counted?.workingCount !== 0;
  }
  return false;
}

/** Counts up to {@link COUNTED_MAX}. @returns undefined if a server cannot apply the subset. */
function* countWorking(
  state: State,
  { service, subset }: Target,
  find: typeof instancesOfService,
): Generator<typeof filteredOut, { workingCount: number; isAnyHealthy: boolean } | undefined> {
  let rule: SubsetRule | undefined;
  try {
    rule = subset === '' ? undefined : subsetRule(resolverOf(state, service), subset);
  } catch {
    return undefined;
  }
  const mayBeOnLoopback = find === instancesOfService && isInMesh(state, service);
  let isShared: boolean | undefined;
  let isAnyHealthy = false;
  let count = 0;
  for (const health of withChecks(state, find(state, { service }, ignoredWatches).value)) {
    yield filteredOut;
    if (health === filteredOut || worstOf(health.checks) === 'critical') continue;
    if (rule !== undefined && isTooCostly(rule, health)) return undefined;
    if (rule?.matches(health) === false) continue;
    isAnyHealthy = true;
    if (isLoopback(health.service.address) && !mayBeOnLoopback) {
      isShared ??= yield* hasSeveralMachines(state);
      if (isShared) continue;
    }
    count += 1;
    if (count === COUNTED_MAX) break;
  }
  return { workingCount: count, isAnyHealthy };
}
