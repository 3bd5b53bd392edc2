import {
  booleanFlags,
  type FlagValues,
  listFlags,
  valueFlags,
} from '@konsul/runtime/command-line/internal';
import { parseGoDurationMs } from '@konsul/runtime/internal';
import { KubernetesApi } from '../../../clouds/kubernetes-api.js';
import type { WaitWhileBusy } from '../../../clouds/kubernetes-list.js';
import { ownMachine } from '../../../clouds/own-machine.js';
import { AgentError } from '../../../errors.js';
import { asDaemon } from '../../as-daemon.js';
import { attempt, refuseMore } from '../../attempt.js';
import { clientFlags } from '../../client-flags.js';
import type { CliCommand, CommandContext } from '../../command.js';
import { CatalogNode } from './catalog-node.js';
import { CatalogSync, type Round } from './catalog-sync.js';
import { ClusterView } from './cluster-view.js';
import { followCollection, listCollection } from './follow-collection.js';
import type { Treatment } from './foreign-instances.js';
import type { Selection } from './instances.js';
import { NODES_PATH } from './node-view.js';
import { Retries } from './retries.js';
import type { AddressKind } from './targets.js';

/** With `-once`, the number of times that a busy API server may refuse one page. */
const REFUSAL_COUNT_MAX = 20;
const LIST_FAILED = 'Error reading Kubernetes';
const READ_FAILED = 'Error reading the catalog';
const WRITE_FAILED = 'Error writing to the catalog';

/** `sync kubernetes`. */
export const syncKubernetes: CliCommand = {
  usage: '[options]',
  help: 'Registers the endpoints of Kubernetes Services in the catalog, with their readiness as a check, and follows their changes until it is stopped. It takes the Services with the annotation consul.hashicorp.com/service-sync: "true", or with -all every Service that does not say "false". The instances stay while Kubernetes cannot be reached, and when the command ends. It leaves the instances that others have registered on its node, and names them. Its token needs service:write for their names, and node:write for its node.',
  flags: [
    ...clientFlags,
    ...valueFlags({
      'compare-interval':
        'Time between full comparisons, which repair changes that others made to the catalog. Default: 1m.',
      kubeconfig:
        'File with the address and credentials of Kubernetes. Default: KUBECONFIG, ~/.kube/config, or the service account of the pod.',
      'load-balancers':
        'Addresses for a Service of the type LoadBalancer: pods, or balancer for its IP addresses or host names. Default: pods, or those that were taken over.',
      name: 'Name of a service in the catalog, unless an annotation gives one. Default: {name}-{namespace}.',
      node: 'Node of the catalog that holds the instances. Each cluster needs its own. Default: k8s-sync.',
      'node-ports':
        'Addresses for a Service of the type NodePort: pods, internal for the InternalIP of the Nodes with its pods, or external to prefer their ExternalIP. Default: pods, or those that were taken over.',
    }),
    ...listFlags({
      'k8s-namespace': 'Read only this namespace of Kubernetes. Default: all.',
      'exclude-k8s-namespace': 'Register nothing from this namespace of Kubernetes.',
    }),
    ...booleanFlags({
      all: 'Also register Services without the annotation.',
      once: 'Synchronise once and exit; the exit code is 1 if that failed for any instance.',
      purge:
        'Remove all instances that the sync has registered, and exit. Kubernetes is not asked.',
      'take-over':
        "Replace the instances of Consul's sync, and follow their Services from then on, with the same names and kinds of addresses. With -purge, remove those instances, too.",
    }),
  ],
  async run(context) {
    const { flags, host, client, complain } = context;
    refuseMore(context.positionals, 0);
    const compareMs = compareIntervalOf(flags);
    const ended = new AbortController();
    const { signal } = ended;
    const api = new KubernetesApi(ownMachine(host.env), flags.text('kubeconfig'), signal);
    const node = new CatalogNode(client, flags.text('node')?.trim() || 'k8s-sync', signal);
    const sync = new CatalogSync(node, treatmentOf(flags), complain);
    const parts: Parts = { api, node, sync, ended, wake: () => undefined, compareMs };
    const cluster = new ClusterView(
      namespacesOf(flags, 'k8s-namespace'),
      selectionOf(flags),
      (owner) => {
        if (owner !== undefined) sync.noteChange(owner);
        parts.wake();
      },
    );
    await client.checkToken();
    if (flags.isOn('once') || flags.isOn('purge')) return await runOnce(context, cluster, parts);
    // Fail at once without a kubeconfig: waiting would not help.
    await api.namespace();
    await asDaemon(context.host, () => runUntilSignal(context, cluster, parts));
    return 0;
  },
};

interface Parts {
  readonly api: KubernetesApi;
  readonly node: CatalogNode;
  readonly sync: CatalogSync;
  readonly ended: AbortController;
  readonly compareMs: number;
  /** Ends the writer's wait for work. */
  wake: () => void;
}

async function runOnce(
  { flags, host, say, complain }: CommandContext,
  cluster: ClusterView,
  { api, node, sync }: Parts,
): Promise<number> {
  const wait: WaitWhileBusy = async (refusal, count) => {
    if (count === REFUSAL_COUNT_MAX) throw refusal;
    await host.pause(refusal.retryAfterMs);
  };
  for (const [path, listener] of cluster.listeners) {
    if (flags.isOn('purge')) listener.replace([]);
    else await attempt(LIST_FAILED, listCollection(api, path, listener, wait));
  }
  await attempt(READ_FAILED, sync.compare());
  const round = await attempt(WRITE_FAILED, sync.write(cluster));
  if (cluster.nodes.isNeeded) {
    await attempt(LIST_FAILED, listCollection(api, NODES_PATH, cluster.nodes, wait));
    const rest = await attempt(WRITE_FAILED, sync.write(cluster));
    round.writtenCount += rest.writtenCount;
    round.removedCount += rest.removedCount;
    round.refusedCount += rest.refusedCount;
  }
  say(describe(round));
  if (flags.isOn('purge') && node.isPartlyHidden) {
    complain('Instances may remain: give a token that may read the node and all its services');
    return 1;
  }
  return round.refusedCount === 0 ? 0 : 1;
}

async function runUntilSignal(
  { host, say, complain }: CommandContext,
  cluster: ClusterView,
  parts: Parts,
): Promise<void> {
  const { api, sync, ended, compareMs } = parts;
  const { signal } = ended;
  const end = (): void => {
    ended.abort();
    parts.wake();
  };
  host.progress?.end();
  host.onSignal((name) => name === 'SIGHUP' || end());
  const { pause, rng } = host;
  const retries = new Retries({
    ...{ pause, rng, signal },
    onFailure: (text) => complain(`${text}; trying again`),
  });
  const compare = async (): Promise<void> => {
    await attempt(READ_FAILED, sync.compare());
    parts.wake();
    await pause(compareMs, signal);
  };
  let isFirst = true;
  const write = async (): Promise<void> => {
    while (!(cluster.isComplete && sync.hasWork)) {
      if (signal.aborted) return;
      await new Promise<void>((resolve) => {
        parts.wake = resolve;
      });
    }
    const round = await attempt(WRITE_FAILED, sync.write(cluster));
    if (isFirst || round.writtenCount + round.removedCount > 0) say(describe(round));
    isFirst = false;
  };
  const nodesAreNeeded = new Promise<void>((resolve) => {
    cluster.nodes.onNeeded = resolve;
    signal.addEventListener('abort', () => resolve());
  });
  await Promise.all([
    nodesAreNeeded.then(() => followCollection({ api, retries }, NODES_PATH, cluster.nodes)),
    ...[...cluster.listeners].map(([path, one]) => followCollection({ api, retries }, path, one)),
    retries.repeat(compare),
    retries.repeat(write),
  ]).finally(end);
}

function describe({ writtenCount, removedCount, refusedCount }: Round): string {
  const refused = refusedCount === 0 ? '' : `, ${refusedCount} refused`;
  return `Instances: ${writtenCount} written, ${removedCount} removed${refused}`;
}

function selectionOf(flags: FlagValues): Selection {
  const namePattern = flags.text('name')?.trim() ?? '{name}-{namespace}';
  if (!namePattern.includes('{name}') || /[{}]/.test(namePattern.replace(/{name(space)?}/g, ''))) {
    const detail = `-name must contain {name}, and may contain {namespace}; got "${namePattern}"`;
    throw new AgentError('INVALID_USAGE', detail);
  }
  const excludedNamespaces = namespacesOf(flags, 'exclude-k8s-namespace');
  return {
    ...{ isForAll: flags.isOn('all'), excludedNamespaces, namePattern },
    nodePorts: addressesOf(flags, 'node-ports', ['pods', 'external', 'internal']),
    loadBalancers: addressesOf(flags, 'load-balancers', ['pods', 'balancer']),
  };
}

function addressesOf(
  flags: FlagValues,
  flag: string,
  kinds: readonly AddressKind[],
): AddressKind | undefined {
  const text = flags.text(flag)?.trim() ?? '';
  const kind = kinds.find((one) => one === text.toLowerCase());
  if (kind !== undefined || text === '') return kind;
  throw new AgentError(
    'INVALID_USAGE',
    `-${flag} must be one of ${kinds.join(', ')}, got "${text}"`,
  );
}

function treatmentOf(flags: FlagValues): Treatment {
  if (!flags.isOn('take-over')) return 'leave';
  return flags.isOn('purge') ? 'remove' : 'take-over';
}

function namespacesOf(flags: FlagValues, flag: string): readonly string[] {
  const names = flags.list(flag).flatMap((text) => text.split(',').map((one) => one.trim()));
  const wrong = names.find((name) => !/^[a-z0-9-]{1,63}$/.test(name));
  if (wrong === undefined) return [...new Set(names)];
  throw new AgentError('INVALID_USAGE', `-${flag} must name a namespace, got "${wrong}"`);
}

function compareIntervalOf(flags: FlagValues): number {
  const text = flags.text('compare-interval') ?? '1m';
  const intervalMs = parseGoDurationMs(text) ?? 0;
  if (intervalMs >= 1000 && intervalMs <= 86_400_000) return intervalMs;
  throw new AgentError('INVALID_USAGE', `-compare-interval must be from 1s to 24h, got "${text}"`);
}
