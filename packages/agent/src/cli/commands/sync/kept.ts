import type * as api from '@konsul/client/api';
import type { AddressKind } from './targets.js';

const PREFIX = 'external-k8s-kept-';
const KINDS: readonly AddressKind[] = ['pods', 'external', 'internal', 'balancer', 'external-ips'];

/**
 * The choices of Consul's sync for a Service that was taken over. The metadata of its instances
 * holds them, so they outlast a restart. Such a Service is registered without an annotation.
 */
export interface Kept {
  readonly addresses: AddressKind;
  /** Undefined if the name or the tag is the one that this sync would choose. */
  readonly name?: string | undefined;
  readonly tag?: string | undefined;
}

/** The service whose instances hold the choices for Services that have no instance at the moment. */
export const PLACEHOLDER_SERVICE = 'kubernetes-sync-idle';

export function isKeptKey(key: string): boolean {
  return key.startsWith(PREFIX);
}

export function metaOfKept(kept: Kept | undefined): Readonly<Record<string, string>> {
  const pairs = Object.entries(kept ?? {}).filter(([, value]) => value !== undefined);
  return Object.fromEntries(pairs.map(([key, value]) => [`${PREFIX}${key}`, value]));
}

export function keptIn(meta: api.NodeService['Meta']): Kept | undefined {
  const addresses = KINDS.find((kind) => kind === meta?.[`${PREFIX}addresses`]);
  return addresses && { addresses, name: meta?.[`${PREFIX}name`], tag: meta?.[`${PREFIX}tag`] };
}
