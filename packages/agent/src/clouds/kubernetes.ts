import { formatEndpoint } from '@konsul/runtime/internal';
import type { JoinParameters } from '../config/join-query.js';
import type { CloudClient } from './cloud-client.js';
import { kubernetesAccess } from './kubernetes-access.js';

interface ContainerPort {
  readonly name?: string;
  readonly containerPort?: number;
  readonly hostPort?: number;
}

interface Pod {
  readonly metadata?: { readonly annotations?: Readonly<Record<string, string>> };
  readonly spec?: {
    readonly containers?: readonly { readonly ports?: readonly ContainerPort[] }[];
  };
  readonly status?: { readonly phase?: string; readonly podIP?: string; readonly hostIP?: string };
}

interface Page {
  readonly items?: readonly Pod[] | null;
  readonly metadata?: { readonly continue?: string };
}

/** Names the port to join, by number or by the name of a container's port. Source: go-discover. */
const PORT_ANNOTATION = 'consul.hashicorp.com/auto-join-port';
const PAGE_SIZE = '100';

/**
 * Finds the running pods that match the selectors. Unlike Consul, it includes pods that are not
 * ready: servers that become ready by joining would otherwise never find each other.
 */
export async function findOnKubernetes(
  given: JoinParameters,
  client: CloudClient,
): Promise<readonly string[]> {
  const { server, namespace, ...access } = await kubernetesAccess(given['kubeconfig'], client);
  const list = `${server}/api/v1/namespaces/${encodeURIComponent(given['namespace'] ?? namespace)}/pods`;
  const { label_selector: labelSelector = '', field_selector: fieldSelector = '' } = given;
  const isOfHost = /^[1t]/i.test(given['host_network'] ?? '');
  const query = new URLSearchParams({ labelSelector, fieldSelector, limit: PAGE_SIZE });
  const found: string[] = [];
  do {
    const { items, metadata } = await client.json<Page>({ url: `${list}?${query}`, ...access });
    found.push(...(items ?? []).flatMap((pod) => addressOf(pod, isOfHost) ?? []));
    query.set('continue', metadata?.continue ?? '');
  } while (query.get('continue'));
  return found;
}

function addressOf({ metadata, spec, status }: Pod, isOfHost: boolean): string | undefined {
  const host = isOfHost ? status?.hostIP : status?.podIP;
  if (status?.phase !== 'Running' || !host) return undefined;
  const wanted = metadata?.annotations?.[PORT_ANNOTATION];
  if (!wanted) return host;
  const named = spec?.containers
    ?.flatMap(({ ports = [] }) => ports)
    .find(({ name }) => name === wanted);
  const port = (isOfHost && named?.hostPort) || named?.containerPort || Number(wanted);
  // Skip a pod with an invalid port annotation instead of throwing, so that the other pods are
  // still found.
  return Number.isInteger(port) && port > 0 && port <= 65_535
    ? formatEndpoint({ host, port })
    : undefined;
}
