import { createHash } from 'node:crypto';

export const SERVICE = 'web';
export const PORT = 8080;
export const INTERVAL_MS = 2000;
export const TIMEOUT_MS = 1000;
/** Equal for all checks: the TTL, or the interval and the timeout of a probe. */
export const DETECTION_MS: number = INTERVAL_MS + TIMEOUT_MS;

/** An instance has an address of its own, like a container, so it outlives its agent's process. */
export interface Instance {
  readonly id: string;
  readonly node: string;
  readonly datacenter: string;
  readonly address: string;
  /** `tcp` instances come from the configuration; the others register over the API. */
  readonly kind: 'http' | 'tcp' | 'ttl';
}

export const CLIENT_COUNT = 2;

export const INSTANCES: readonly Instance[] = [1, 2].flatMap((site) =>
  [1, 2].flatMap((client) =>
    (['http', 'tcp', 'ttl'] as const).map((kind, at) => ({
      id: `dc${site}-client${client}-${kind}`,
      node: `dc${site}-client${client}`,
      datacenter: `dc${site}`,
      address: `10.${site}.${10 + client}.${at + 1}`,
      kind,
    })),
  ),
);

export const NODES: readonly string[] = [...new Set(INSTANCES.map(({ node }) => node))];

const idsOf = (...kinds: Instance['kind'][]): readonly string[] =>
  INSTANCES.filter(({ kind }) => kinds.includes(kind)).map(({ id }) => id);

export type InstanceEvent =
  | 'fail'
  | 'hang'
  | 'stop'
  | 'delete-token'
  | 'expire-token'
  | 'revoke-rights'
  | 'negative-timeout'
  | 'damage-service'
  | 'damage-check'
  | 'forbid-check'
  | 'full-heap';
export type NodeEvent =
  | 'reload'
  | 'leave'
  | 'cut-port'
  | 'delete-all-tokens'
  | 'clone'
  | 'clone-with-name'
  | 'long-list'
  | 'rate-limit'
  | 'redirect'
  | 'loopback'
  | 'no-dns-token';
export type Event = InstanceEvent | NodeEvent;

/** The instances or nodes that each event can hit. */
export const TARGETS: Readonly<Record<Event, readonly string[]>> = {
  fail: idsOf('http', 'tcp', 'ttl'),
  hang: idsOf('http', 'tcp', 'ttl'),
  stop: idsOf('http', 'tcp', 'ttl'),
  'delete-token': idsOf('http', 'ttl'),
  'expire-token': idsOf('http'),
  'revoke-rights': idsOf('http', 'tcp'),
  'negative-timeout': idsOf('http'),
  'damage-service': idsOf('http', 'ttl'),
  'damage-check': idsOf('http', 'ttl'),
  'forbid-check': idsOf('http'),
  'full-heap': idsOf('http'),
  reload: NODES,
  leave: NODES,
  'cut-port': NODES,
  'delete-all-tokens': NODES,
  clone: NODES,
  'clone-with-name': NODES,
  'long-list': NODES,
  'rate-limit': NODES,
  redirect: NODES,
  loopback: NODES,
  'no-dns-token': NODES,
};

export const EVENTS = Object.keys(TARGETS) as readonly Event[];

export function isTargetOf(event: Event, target: string): boolean {
  return TARGETS[event].includes(target);
}

/** The instances of a datacenter or a node, or the one with this id. */
export function instancesAt(place: string): readonly Instance[] {
  return INSTANCES.filter(({ id, node, datacenter }) => [id, node, datacenter].includes(place));
}

export function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

/** Configurations name tokens before these exist, so a token's ids follow from its name. */
export function uuidOf(name: string): string {
  return sha256(name).replace(/^(.{8})(.{4})(.{4})(.{4})(.{12}).*/, '$1-$2-$3-$4-$5');
}

/** The configuration of a client agent. Its own token has only the rights of its node. */
export function settingsOf(node: string): string {
  const services = instancesAt(node)
    .filter(({ kind }) => kind === 'tcp')
    .map(
      ({ id, address, datacenter }) => `
        service {
          id = "${id}", name = "${SERVICE}", tags = ["${datacenter}"], token = "${uuidOf(id)}"
          address = "${address}", port = ${PORT}
          check { tcp = "${address}:${PORT}", interval = "${INTERVAL_MS}ms", timeout = "${TIMEOUT_MS}ms" }
        }`,
    );
  return `acl { enable_token_persistence = true, tokens { agent = "${uuidOf(node)}" } } ${services.join('')}`;
}
