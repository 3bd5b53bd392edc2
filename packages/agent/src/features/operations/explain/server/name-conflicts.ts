import { formatEndpoint } from '@konsul/runtime';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../cluster/server-module.js';

/** Gossip reports a lasting conflict again with each exchange of all members. */
const LIFETIME_MS = 300_000;

/**
 * Remembers the latest name that two servers of the LAN pool have used. The pool lists only one
 * of them, so new servers wait for a further one.
 *
 * @returns a function that describes the conflict, or returns undefined if there is none.
 */
export function watchNameConflicts({
  lan,
  context: { clock },
}: Pick<ServerParts, 'lan' | 'context'>): () => string | undefined {
  let latest: { readonly text: string; readonly atMs: number } | undefined;
  lan.on('name-conflict', (existing, other) => {
    if ([existing, other].some(({ tags }) => decodeServerTags(tags) === undefined)) return;
    const addresses = [existing, other].map(({ endpoint }) => formatEndpoint(endpoint)).sort();
    const text = `the servers at ${addresses.join(' and ')} are both named ${existing.name}`;
    latest = { text, atMs: clock.nowMs() };
  });
  return () => (latest && clock.nowMs() - latest.atMs < LIFETIME_MS ? latest.text : undefined);
}
