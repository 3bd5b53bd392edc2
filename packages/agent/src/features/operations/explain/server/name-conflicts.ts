import { formatEndpoint } from '@konsul/runtime/internal';
import type { SerfMember } from '@konsul/serf';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { ServerParts } from '../../../../cluster/server-module.js';
import type { Prober } from './prober.js';

/** Gossip reports a lasting conflict again with each exchange of all members. */
const LIFETIME_MS = 300_000;

/**
 * Remembers the latest name that two servers of the LAN pool have used. The pool lists only one
 * of them, so new servers wait for a further one. Gossip also reports a conflict when a server
 * restarts at another address, so a conflict counts only while both servers answer with that name.
 *
 * @returns a function that describes the conflict, or resolves to undefined if there is none.
 */
export function watchNameConflicts(
  { lan, context: { clock } }: Pick<ServerParts, 'lan' | 'context'>,
  prober: Pick<Prober, 'identify'>,
): () => Promise<string | undefined> {
  let latest: { readonly pair: readonly SerfMember[]; readonly atMs: number } | undefined;
  lan.on('name-conflict', (...pair) => {
    if (pair.some(({ tags }) => decodeServerTags(tags) === undefined)) return;
    latest = { pair, atMs: clock.nowMs() };
  });
  const isRunning = async ({ name, endpoint: { host }, tags }: SerfMember): Promise<boolean> => {
    const port = decodeServerTags(tags)?.rpcPort ?? 0;
    const answer = await prober.identify(formatEndpoint({ host, port }));
    return answer !== undefined && 'nodeName' in answer && answer.nodeName === name;
  };
  return async () => {
    if (latest === undefined || clock.nowMs() - latest.atMs >= LIFETIME_MS) return undefined;
    const { pair } = latest;
    if ((await Promise.all(pair.map(isRunning))).includes(false)) return undefined;
    const addresses = pair.map(({ endpoint }) => formatEndpoint(endpoint)).sort();
    return `the servers at ${addresses.join(' and ')} are both named ${pair[0]?.name}`;
  };
}
