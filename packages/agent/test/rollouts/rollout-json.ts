/** A rollout as `GET /v1/rollout/ID` shows it. */
export interface RolloutJson {
  readonly ID: string;
  readonly State: 'open' | 'paused' | 'done' | 'halted' | 'aborted' | 'reverted';
  readonly Reason: string;
  readonly Hold: string;
  /** The number of open waves. */
  readonly Wave: number;
  readonly Waves: readonly WaveJson[];
  readonly Changes: readonly { readonly Name: string; readonly After?: string | null }[];
  readonly Prefix: string;
  readonly EndedAt: string | null;
  /** Only in the answer to a start. */
  readonly Datacenters?: readonly { readonly Datacenter: string; readonly Status: string }[];
}

export interface WaveJson {
  readonly Datacenters: readonly string[];
  readonly OpenedAt: string | null;
  readonly Watched: readonly string[];
  readonly Unwatched: readonly { readonly Datacenter: string; readonly Reason: string }[];
}

/** The `Changes` of a rollout that set keys; undefined deletes a key. */
export function keys(values: Readonly<Record<string, string | undefined>>): readonly object[] {
  return Object.entries(values).map(([Key, value]) =>
    value === undefined ? { Key, Delete: true } : { Key, Value: btoa(value) },
  );
}

/** A service instance with one check. Absent fields get those of a healthy `web` on `n1`. */
export interface Instance {
  readonly node?: string;
  /** Empty: the check belongs to the node. */
  readonly service?: string;
  readonly checkId?: string;
  readonly status?: 'passing' | 'warning' | 'critical';
  readonly output?: string;
}

/** A request to the catalogue: its path and its body. */
export type CatalogRequest = readonly [path: string, body: object];

/** Registers or updates an instance and its check. */
export function registration(instance: Instance = {}): CatalogRequest {
  const { node = 'n1', service = 'web', status = 'passing', output = status } = instance;
  const { checkId = `${service}-check` } = instance;
  const Check = { CheckID: checkId, Name: checkId, ServiceID: service };
  const body = {
    Node: node,
    Address: '192.0.2.1',
    ...(service === '' ? {} : { Service: { ID: service, Service: service } }),
    Check: { ...Check, Status: status, Output: output },
  };
  return ['/v1/catalog/register', body];
}

export function deregistration({ node = 'n1', service = 'web' }: Instance = {}): CatalogRequest {
  return ['/v1/catalog/deregister', { Node: node, ServiceID: service }];
}
