/**
 * The facts from which a leader decides whether to create or join the federation of the configured
 * primary.
 */
export interface FederationFacts {
  /** The datacenter that `primary_datacenter` in the configuration names; undefined: none. */
  readonly configured: string | undefined;
  readonly own: string;
  /**
   * Whether another datacenter asks to join this one, which with access control needs `acl:write`.
   * As in Consul, only the secondaries must then name the primary.
   */
  readonly isAskedToJoin?: boolean;
  /** Whether this datacenter was removed from a federation. Only an operator undoes that. */
  readonly isRemoved?: boolean;
  /** The primary of the federation to which this datacenter belongs; undefined: it belongs to none. */
  readonly primary: string | undefined;
  /**
   * Another datacenter that lists this one as a member of its federation, although this datacenter
   * has no record of belonging to any federation.
   */
  readonly listedBy: string | undefined;
  /**
   * All datacenters that this server has seen in gossip since it started, or that it currently
   * reaches.
   */
  readonly seen: readonly string[];
  /** The number of global items that would be set aside if this datacenter joined a federation. */
  readonly ownItemCount: number;
  /** How long this server has been the leader. */
  readonly leadingMs: number;
  /**
   * Whether the datacenter joins only a primary that its operators have named explicitly. True when
   * access control is on, since the primary decides which tokens are valid.
   */
  readonly isJoinExplicit: boolean;
}

export type FederationStep =
  | { readonly type: 'none' }
  | { readonly type: 'found' }
  | { readonly type: 'join'; readonly datacenter: string }
  /** The primary that the configuration names cannot be found. */
  | { readonly type: 'lost'; readonly hint: string }
  /** This datacenter was removed, and stays out until an operator joins it. */
  | { readonly type: 'removed'; readonly hint: string }
  /** Joining would set global items of this datacenter aside, so only an operator may start it. */
  | { readonly type: 'ask'; readonly datacenter: string }
  /**
   * This datacenter lost its data, and cannot return to its federation without an operator; see
   * {@link rejoinAdvice}.
   */
  | { readonly type: 'return'; readonly hint: string }
  /**
   * The configured primary differs from the actual one. The configuration should be corrected,
   * because a datacenter that is rebuilt later would use the outdated setting.
   */
  | { readonly type: 'mend-file'; readonly primary: string };

/**
 * The time that a new leader waits to hear of the other datacenters. During it, the leader creates
 * no federation, since one that lists this datacenter may already exist. It also reports no
 * datacenter as missing, since the others may still be starting.
 */
export const LISTEN_MS = 10_000;

/**
 * The next step towards the federation that the configuration names. A datacenter that already
 * belongs to a federation stays there.
 */
export function federationStep(view: FederationFacts): FederationStep {
  const { configured, own, primary, listedBy, seen, ownItemCount, leadingMs } = view;
  if (primary !== undefined) {
    const isNamed = configured === undefined || configured === primary;
    return isNamed ? { type: 'none' } : { type: 'mend-file', primary };
  }
  const isSentElsewhere = configured !== undefined && configured !== own;
  // A federation already lists this datacenter as a member. Do not create a second federation,
  // which would split the datacenters.
  if (listedBy !== undefined && !(view.isJoinExplicit && isSentElsewhere)) {
    const hint = rejoinAdvice(view);
    return hint === undefined ? { type: 'none' } : { type: 'return', hint };
  }
  // Without access control, the asker has shown no right, and any linked datacenter could ask.
  const isAskedWithRight = view.isAskedToJoin === true && view.isJoinExplicit;
  if (configured === undefined && !isAskedWithRight) return { type: 'none' };
  if (configured === undefined || configured === own) {
    return leadingMs < LISTEN_MS ? { type: 'none' } : { type: 'found' };
  }
  if (!seen.includes(configured)) {
    return leadingMs < LISTEN_MS
      ? { type: 'none' }
      : { type: 'lost', hint: lostPrimary(configured, seen) };
  }
  if (view.isRemoved === true && ownItemCount === 0) {
    const hint = `this datacenter was removed from its federation: "datacenter federate -primary=${configured}" takes it back`;
    return { type: 'removed', hint };
  }
  return { type: ownItemCount === 0 ? 'join' : 'ask', datacenter: configured };
}

/**
 * Returns why a datacenter has not yet joined the federation that its configuration names. Returns
 * undefined if it has joined, or if the configuration names no other datacenter.
 *
 * @param refusal why the last attempt to join failed.
 */
export function joinBlockerOf(
  {
    configured,
    own,
    primary,
    seen,
  }: Pick<FederationFacts, 'configured' | 'own' | 'primary' | 'seen'>,
  refusal: string | undefined,
): string | undefined {
  if (primary !== undefined || configured === undefined || configured === own) return undefined;
  if (!seen.includes(configured)) return lostPrimary(configured, seen);
  return refusal ?? `it has yet to join "${configured}", which primary_datacenter names`;
}

/**
 * Builds the error text for a configured primary that cannot be found. It lists the known
 * datacenters, since the configured name may have a typo.
 */
function lostPrimary(configured: string, seen: readonly string[]): string {
  const known = seen.length === 0 ? 'none' : seen.join(', ');
  return `the datacenter "${configured}", which primary_datacenter names, cannot be found; known are: ${known}`;
}

/**
 * Returns instructions for the operator on how to bring this datacenter back into the federation
 * that lists it as a member. Returns undefined if it will rejoin automatically, or if no federation
 * lists it.
 */
export function rejoinAdvice({
  listedBy,
  ownItemCount,
  isJoinExplicit,
}: Pick<FederationFacts, 'listedBy' | 'ownItemCount' | 'isJoinExplicit'>): string | undefined {
  if (listedBy === undefined) return undefined;
  if (isJoinExplicit) {
    return `${listedBy} calls this datacenter a member of its federation: if it is one, "datacenter federate -primary=${listedBy}" takes it back`;
  }
  return ownItemCount === 0 ? undefined : CONFLICTING_ITEMS;
}

/** The state of a listed datacenter that has bootstrapped a federation of its own, and the fix. */
export function splitText(own: string, listedBy: string): string {
  return `${listedBy} lists ${own} as a member of a federation whose data ${own} has lost: restore the backup of ${own} with -recover, even if you already have. Without a backup, promote another member if ${own} was the primary, and run "konsul datacenter federate -primary=PRIMARY" at ${own}`;
}

/** The warning about datacenters that dial for missing areas; empty if there are none. */
export function dialledText(diallers: readonly string[]): string {
  if (diallers.length === 0) return '';
  const more = diallers.length > 1 ? ` and ${diallers.length - 1} more` : '';
  return `this datacenter is dialled by ${diallers[0]}${more} without a network area: if it has lost its data, its global writes reach no other datacenter; see "konsul explain"`;
}

const CONFLICTING_ITEMS =
  'this member of a federation lost its data and has global items again: once they are deleted, it returns by itself';
