import type { LinkOptions } from '../network-link.js';
import type { SimulationDescription } from './description.js';

/** The place of a member in the network. */
export interface Place {
  readonly site: string;
  /** The index among all members. */
  readonly index: number;
}

const PLAIN: LinkOptions = {};

/**
 * Creates the function that gives the options of the link between two hosts, from their sites and
 * the latency matrix. Returns undefined when all links are equal. Members are assigned to the
 * places of the matrix round-robin. Between members at the same place, the options of their sites
 * apply, or else those of all links.
 */
export function createLinkBetween(
  { matrix, siteLinks }: SimulationDescription,
  placeOf: ReadonlyMap<string, Place>,
): ((from: string, to: string) => LinkOptions) | undefined {
  if (matrix === undefined && siteLinks.length === 0) return undefined;
  const bySites = new Map<string, LinkOptions>();
  for (const { from, to, link } of siteLinks) {
    const key = `${from} ${to}`;
    bySites.set(key, { ...bySites.get(key), ...link });
  }
  const byPlaces = new Map<number, LinkOptions>();
  const placeCount = matrix?.places.length ?? 1;
  return (from, to) => {
    const source = placeOf.get(from);
    const target = placeOf.get(to);
    if (source === undefined || target === undefined) return PLAIN;
    const own = bySites.get(`${source.site} ${target.site}`);
    const row = source.index % placeCount;
    const column = target.index % placeCount;
    const ms = row === column ? undefined : matrix?.oneWayMs[row]?.[column];
    if (ms === undefined) return own ?? PLAIN;
    if (own !== undefined) return { latency: { type: 'fixed', ms }, ...own };
    const key = row * placeCount + column;
    const known = byPlaces.get(key);
    if (known !== undefined) return known;
    const link: LinkOptions = { latency: { type: 'fixed', ms } };
    byPlaces.set(key, link);
    return link;
  };
}
