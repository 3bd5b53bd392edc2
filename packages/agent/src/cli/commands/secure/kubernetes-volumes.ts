import type { KubernetesApi, KubernetesObject } from '../../../clouds/kubernetes-api.js';
import { listAll } from '../../../clouds/kubernetes-list.js';

/** A StatefulSet creates a claim just before its first pod. A pod that is younger is a later one. */
const FIRST_POD_MS_MAX = 60_000;

interface Claim extends KubernetesObject {
  readonly spec?: { readonly dataSource?: object; readonly dataSourceRef?: object };
}

interface Pod extends KubernetesObject {
  readonly status?: { readonly phase?: string };
}

/**
 * The names of the servers' volume claims that may hold data. A first install has claims, too,
 * because the StatefulSet starts together with the setup. A claim counts as empty only if this
 * StatefulSet has made it, and its first pod still waits for the security file.
 */
export async function usedClaims(
  api: KubernetesApi,
  installation: string,
  nowMs: number,
): Promise<readonly string[]> {
  const scope = `v1/namespaces/${await api.namespace()}`;
  const servers = `${installation}-server`;
  const prefix = `data-${servers}-`;
  const path = `/api/${scope}/persistentvolumeclaims`;
  const { items } = await listAll<Claim>(api, path, (refusal) => Promise.reject(refusal));
  const claims = items.filter(
    ({ metadata: { name } }) => name.startsWith(prefix) && /^\d+$/.test(name.slice(prefix.length)),
  );
  if (claims.length === 0) return [];
  const set = await api.find<KubernetesObject>(`/apis/apps/${scope}/statefulsets/${servers}`);
  const used: string[] = [];
  for (const claim of claims) {
    const { name } = claim.metadata;
    const pod = await api.find<Pod>(`/api/${scope}/pods/${name.slice('data-'.length)}`);
    const isEmpty =
      set !== undefined &&
      createdMs(claim) >= createdMs(set) &&
      !(claim.spec?.dataSource ?? claim.spec?.dataSourceRef) &&
      (pod?.status?.phase ?? 'Pending') === 'Pending' &&
      (pod === undefined ? nowMs : createdMs(pod)) - createdMs(claim) <= FIRST_POD_MS_MAX;
    if (!isEmpty) used.push(name);
  }
  return used;
}

function createdMs({ metadata }: KubernetesObject): number {
  return Date.parse(metadata.creationTimestamp ?? '');
}
