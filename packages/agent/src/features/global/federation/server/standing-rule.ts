/**
 * The facts about a datacenter that knows no other member of a federation. It may really stand
 * alone, or it may be a member that has lost its data and has not returned yet.
 */
export interface LoneFacts {
  /** Another datacenter that lists this one as a member. */
  readonly listedBy: string | undefined;
  /** Whether it has founded a federation, which nobody has joined. */
  readonly isFounder: boolean;
  /** Whether it was removed from a federation. It then stands alone, whatever its settings say. */
  readonly isRemoved: boolean;
  readonly own: string;
  /** The datacenter that `primary_datacenter` names. */
  readonly configured: string | undefined;
  /** Whether `automatic_failover` or `witness` is set, which makes sense only beside others. */
  readonly wantsElections: boolean;
  /** Whether it has seen another datacenter, or is set to look for one. */
  readonly isLinked: boolean;
  /** Whether its leader is so new that the other datacenters may not have called it yet. */
  readonly isListening: boolean;
  readonly hasOwnItems: boolean;
  /** Whether it returns to its federation only by a join, as with access control. */
  readonly isJoinExplicit: boolean;
}

/** A caller's write of global data. */
export interface LoneWrite {
  readonly isDurable: boolean;
  readonly isDeletion: boolean;
}

/** Why a datacenter must not take a global write for its own; undefined if it may. */
export function loneWriteBlocker(facts: LoneFacts, write: LoneWrite): string | undefined {
  const { listedBy, isFounder, configured, wantsElections, isLinked, hasOwnItems } = facts;
  if (listedBy !== undefined) {
    // Such a datacenter returns by itself once its own items are deleted.
    const isClearing = write.isDeletion && hasOwnItems && !isFounder && !facts.isJoinExplicit;
    return isClearing && !write.isDurable ? undefined : listedText(listedBy);
  }
  if (facts.isRemoved) return undefined;
  if (write.isDurable && wantsElections) return NO_OTHER_VOTER;
  if (isFounder) return undefined;
  if (configured !== undefined && configured !== facts.own) {
    // With items of its own, it does not join until an operator says so.
    const isJoining = write.isDurable || !hasOwnItems;
    return isJoining
      ? `it has yet to join "${configured}", which primary_datacenter names`
      : undefined;
  }
  const expectsOthers = wantsElections || (write.isDurable && configured !== undefined);
  return expectsOthers && isLinked && facts.isListening
    ? 'it has just started, and the other datacenters may still count it as a member'
    : undefined;
}

/** Why a datacenter may belong to regions that it does not know; undefined if nothing suggests so. */
export function loneRegionsBlocker(
  facts: Pick<LoneFacts, 'listedBy' | 'isRemoved' | 'wantsElections'>,
): string | undefined {
  if (facts.listedBy !== undefined) return listedText(facts.listedBy);
  return facts.wantsElections && !facts.isRemoved ? NO_OTHER_VOTER : undefined;
}

/** The cause of all refusals by a datacenter that another one lists. */
export function listedText(listedBy: string): string {
  return `"${listedBy}" counts it as a member of a federation whose data it has lost; see "datacenter list"`;
}

const NO_OTHER_VOTER =
  'it is set to take part in automatic failover, but knows no other member of a federation';
