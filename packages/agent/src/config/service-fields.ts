import type { PlainPart } from './plain-fields.js';

/** The plain fields of a service. To add a field, add a line here; see `PlainField` for its effects. */
export const serviceFields = {
  socketPath: [
    'text',
    'Path of the Unix socket of the service on this machine.',
    { number: 10, option: 'socket', isLeftOutEmpty: true },
  ],
  // When true, tags in the catalogue are kept even if they differ from the agent's.
  enableTagOverride: [
    'flag',
    'Lets other programs change the tags in the catalog.',
    { number: 12 },
  ],
} as const;

/** The part of a service that {@link serviceFields} describes. */
export type ServiceFields = PlainPart<typeof serviceFields>;

/**
 * Whether DNS and proxies may send callers to the tagged address of this name. Konsul only stores
 * the others, in which clients keep any string, such as a URL.
 */
export function isUsedAddressTag(tag: string): boolean {
  return /^(?:lan|wan)(?:_ipv[46])?$/.test(tag);
}

/** The one key of metadata with the prefix `consul-` that a mesh gateway may have. Source: Consul. */
export const WAN_FEDERATION_KEY = 'consul-wan-federation';
