const PREFIX = 'konsul-mirror-';

/** The node in Consul's catalogue on which a link registers the services of a datacenter. */
export function mirrorNodeOf(datacenter: string): string {
  return PREFIX + datacenter;
}

/** Whether a node of Consul holds copies of another datacenter's services, which are not its own data. */
export function isMirrorNode(name: string): boolean {
  return name.startsWith(PREFIX);
}

/** The metadata of such nodes. Consul's web interface shows the source, and consul-esm leaves them alone. */
export const MIRROR_META: Readonly<Record<string, string>> = { 'external-source': 'konsul-mirror' };
