/** The service that a connection is for, according to the server name (SNI) in its TLS hello. */
export interface MeshTarget {
  readonly service: string;
  /** A subset of `service-resolver`; empty for all instances. */
  readonly subset: string;
  readonly datacenter: string;
}

/** The server name of a target: `db.default.dc2.internal.TRUST-DOMAIN`. Source: Consul's names for its mesh. */
export function serverNameOf(target: MeshTarget, trustDomain: string): string {
  const { service, subset, datacenter } = target;
  const parts = [service, 'default', datacenter, 'internal', trustDomain];
  return (subset === '' ? parts : [subset, ...parts]).join('.').toLowerCase();
}

/**
 * Reads a server name. Undefined: it names no service of this trust domain. Of several labels, the
 * first counts as the subset, although it may also belong to a service's name with a dot.
 */
export function parseServerName(name: string, trustDomain: string): MeshTarget | undefined {
  const end = `.internal.${trustDomain.toLowerCase()}`;
  if (trustDomain === '' || !name.endsWith(end)) return undefined;
  const labels = name.slice(0, -end.length).split('.');
  if (labels.includes('') || labels.length < 3) return undefined;
  const [namespace, datacenter = ''] = labels.splice(-2);
  const subset = labels.length > 1 ? (labels.shift() ?? '') : '';
  return namespace === 'default' ? { service: labels.join('.'), subset, datacenter } : undefined;
}
