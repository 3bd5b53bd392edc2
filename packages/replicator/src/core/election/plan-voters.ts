import type { Configuration, MembershipChange } from '@konsul/raft/core';
import type { ElectionOffer } from '../messages.js';
import { datacenterOf } from './voter-state.js';

/** Elections need this many voters. With fewer, the loss of any voter would stop global writes. */
export const VOTERS_MIN = 3;
/** More voters would slow durable writes down, and add little safety. */
export const VOTERS_MAX = 7;

/** The content of a datacenter's recent heartbeat. */
export interface Candidate {
  /** Undefined: its operators do not let it vote. */
  readonly offer: ElectionOffer | undefined;
  /** Its id in this group; undefined: it has none yet. */
  readonly id: string | undefined;
}

/** The facts from which the group's leader chooses the voters. */
export interface VoterFacts {
  readonly ownId: string;
  /** Whether the leader's own operators want elections. */
  readonly isWanted: boolean;
  readonly configuration: Configuration;
  /** The members of the federation. */
  readonly members: readonly string[];
  /** The home datacenter. */
  readonly home: string;
  /** The other members that have sent a heartbeat recently, by name. */
  readonly candidates: ReadonlyMap<string, Candidate>;
  /** Whether a member of the group holds all writes up to the group's last change. */
  readonly isLevel: (id: string) => boolean;
}

/**
 * The next change of the group; `stop` if elections are to end. A silent voter keeps its vote,
 * because only an operator knows whether it is gone for good.
 */
export function planVoters(facts: VoterFacts): MembershipChange | 'stop' | undefined {
  const { ownId, configuration, members, home, candidates, isLevel } = facts;
  const voters = configuration.voters.map(({ id }) => id).filter((id) => id !== ownId);
  const learners = configuration.learners.map(({ id }) => id);
  const isObsolete = (id: string): boolean => {
    const name = datacenterOf(id);
    const candidate = candidates.get(name);
    if (!members.includes(name)) return true;
    if (candidate === undefined) return learners.includes(id);
    return candidate.offer === undefined || candidate.id !== id;
  };
  const others = [...learners, ...voters];
  const staying = others.filter((id) => !isObsolete(id)).map(datacenterOf);
  const waiting = [...candidates].filter(([name, { offer }]) => offer && !staying.includes(name));
  if (!facts.isWanted || 1 + staying.length + waiting.length < VOTERS_MIN) {
    // Remove silent members first, since the remaining ones must still form a majority.
    const id = others.find((one) => !candidates.has(datacenterOf(one))) ?? others[0];
    return id === undefined ? 'stop' : { type: 'remove', id };
  }
  const obsolete = others.filter(isObsolete);
  const removed = obsolete.find((id) => !candidates.has(datacenterOf(id))) ?? obsolete[0];
  if (removed !== undefined) return { type: 'remove', id: removed };
  // Only a voter can be the primary, so the last seat is kept for a home that has lost its vote with its data.
  const freeCount = VOTERS_MAX - 1 - others.length;
  const keptCount = [datacenterOf(ownId), ...staying].includes(home) ? 0 : 1;
  const [id] = waiting
    .filter(([name]) => freeCount > (name === home ? 0 : keptCount))
    .flatMap(([, candidate]) => candidate.id ?? []);
  if (id !== undefined) return { type: 'add-learner', id, address: id };
  const [promoted, ...next] = learners.filter(isLevel);
  const isEnough = voters.length > 0 || next.length > 0;
  return promoted !== undefined && isEnough ? { type: 'promote', id: promoted } : undefined;
}
