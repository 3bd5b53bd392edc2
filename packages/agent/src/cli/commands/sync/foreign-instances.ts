import type { ClusterView } from './cluster-view.js';
import { consulNamespaceOf, keptOf, originsOf } from './consul-instances.js';
import { addressKindOf, isSelected, nameOf, type Registration } from './instances.js';
import type { Kept } from './kept.js';
import { type Source, serviceKey } from './objects.js';

/** The treatment of the instances of Consul's sync. Those of other programs are always left. */
export type Treatment = 'leave' | 'take-over' | 'remove';

/** Instances of Consul's sync that are removed once their Service has its own. */
export interface Claim {
  readonly ids: readonly string[];
  readonly kept: Kept | undefined;
}

/** The decisions about the instances that others have registered on the sync's node. */
export interface ForeignPlan {
  /** By the key of the Service. */
  readonly claims: Map<string, Claim>;
  /** The Services whose names would mix the addresses of pods with those that Consul's sync chose. */
  readonly held: Set<string>;
  /** A sentence for each group of instances that stays. */
  readonly left: Set<string>;
  /** Whether a decision waits for the list of Nodes. */
  needsNodes: boolean;
}

interface Group {
  readonly name: string;
  /** Undefined unless Consul's sync has registered the instances. */
  readonly namespace: string | undefined;
  readonly instances: Registration[];
}

export function emptyPlan(): ForeignPlan {
  return { claims: new Map(), held: new Set(), left: new Set(), needsNodes: false };
}

/** `taken` has the Services that were taken over earlier. */
export function planForeign(
  foreign: readonly Registration[],
  cluster: ClusterView,
  { treatment, taken }: { treatment: Treatment; taken: ReadonlyMap<string, Kept> },
): ForeignPlan {
  const plan = emptyPlan();
  if (foreign.length === 0) return plan;
  const sources = cluster.sourcesByNamespace();
  for (const { name, namespace, instances } of groupsOf(foreign)) {
    const leave = (count: number, reason: string): void => {
      const subject = count === 1 ? '1 instance' : `${count} instances`;
      if (count > 0) plan.left.add(`Left ${subject} of "${name}": ${reason}`);
    };
    if (namespace === undefined) {
      leave(instances.length, 'registered by another program');
    } else if (treatment === 'remove') {
      claim(plan, serviceKey(namespace, name), instances, undefined);
    } else {
      const origins = originsOf(name, instances, sources.get(namespace) ?? []);
      if (treatment === 'leave') {
        for (const [source, own] of origins) hold(plan, cluster, source, own);
        leave(instances.length, "registered by Consul's sync; see -take-over");
        continue;
      }
      for (const [source, own] of origins) {
        const earlier = taken.get(keyOf(source)) ?? plan.claims.get(keyOf(source))?.kept;
        const obstacle =
          earlier !== undefined && nameOf(source.service, cluster.selection, earlier) !== name
            ? 'was taken over under another name'
            : takeOver(plan, cluster, source, own);
        if (obstacle !== undefined) leave(own.length, `the Service ${keyOf(source)} ${obstacle}`);
      }
      const unknownCount = instances.length - [...origins.values()].flat().length;
      leave(unknownCount, `no Service that the sync reads in the namespace ${namespace} matches`);
    }
  }
  return plan;
}

function groupsOf(foreign: readonly Registration[]): Iterable<Group> {
  const groups = new Map<string, Group>();
  for (const instance of foreign) {
    const [name, namespace] = [instance.Service, consulNamespaceOf(instance)];
    const key = serviceKey(namespace, name);
    const group = groups.get(key) ?? { name, namespace, instances: [] };
    group.instances.push(instance);
    groups.set(key, group);
  }
  return groups.values();
}

function hold(
  plan: ForeignPlan,
  { selection }: ClusterView,
  source: Source,
  instances: readonly Registration[],
): void {
  const { service } = source;
  const isMixed =
    isSelected(service, selection, false) &&
    nameOf(service, selection) === instances[0]?.Service &&
    addressKindOf(service, selection) === 'pods' &&
    keptOf(source, instances, { selection, nodes: new Map() })?.addresses !== 'pods';
  if (isMixed) plan.held.add(keyOf(source));
}

/** @returns the reason why the instances stay, if they do. */
function takeOver(
  plan: ForeignPlan,
  cluster: ClusterView,
  source: Source,
  instances: readonly Registration[],
): string | undefined {
  const { selection } = cluster;
  const owner = keyOf(source);
  if (!isSelected(source.service, selection, true)) return 'is excluded from the sync';
  const nodes = source.service.spec?.type === 'NodePort' ? cluster.nodes.usedBy(owner) : new Map();
  const kept = nodes && keptOf(source, instances, { selection, nodes });
  if (kept !== undefined) {
    claim(plan, owner, instances, kept);
    return undefined;
  }
  hold(plan, cluster, source, instances);
  if (nodes !== undefined) return 'has no such addresses; they may belong to an Ingress';
  plan.needsNodes = true;
  return undefined;
}

function claim(
  plan: ForeignPlan,
  owner: string,
  instances: readonly Registration[],
  kept: Kept | undefined,
): void {
  plan.claims.set(owner, { ids: instances.map(({ ID }) => ID), kept });
}

function keyOf({ service: { metadata } }: Source): string {
  return serviceKey(metadata.namespace, metadata.name);
}
