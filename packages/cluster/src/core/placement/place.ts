/** The options `region`, `zone` and `home` of one member, in lower case. */
export interface Place {
  readonly region?: string | undefined;
  readonly zone?: string | undefined;
  readonly home?: readonly string[] | undefined;
}

/** The losses that a group can survive. Each includes those before it, and its index is the metric. */
export const LOSSES = ['nothing', 'member', 'zone', 'region'] as const;
export type Loss = (typeof LOSSES)[number];

export const HOME_COUNT_MAX = 16;
/** The rank of a member whose `home` leaves its region out. */
export const OUTSIDE_HOME: number = HOME_COUNT_MAX + 1;

/**
 * The position of a member's region in its own `home`; lower is better. If each leader went by its own
 * list, a rolling change of `home` would pass votes and the leadership back and forth.
 */
export function rankOf({ region = '', home }: Place): number {
  if (home === undefined) return HOME_COUNT_MAX;
  return home.includes(region) ? home.indexOf(region) : OUTSIDE_HOME;
}

/** A member that names no region may be in any. */
export function mayShareRegion(one: Place, other: Place): boolean {
  return mayBeEqual(one.region, other.region);
}

/** Zones of different regions may have one name. */
export function mayShareZone(one: Place, other: Place): boolean {
  return mayShareRegion(one, other) && mayBeEqual(one.zone, other.zone);
}

function mayBeEqual(one: string | undefined, other: string | undefined): boolean {
  return one === undefined || other === undefined || one === other;
}
