import { allMembers, type Configuration } from '../core/membership.js';
import type { MembershipChange } from '../core/membership-change.js';

/** The answer of a server to the `ask` of `formGroup`. It survives JSON. */
export interface ServerReport {
  readonly id: string;
  /** The entry of `addresses` that the server takes for its own. */
  readonly address: string;
  /** `voted`: it has no log, but has taken part in an election of some group. */
  readonly state: 'empty' | 'voted' | 'member';
  /** The ids in its configuration. */
  readonly members: readonly string[];
}

export function isServerReport(value: unknown): value is ServerReport {
  const { id, address, state, members } = Object(value) as Partial<ServerReport>;
  const isState = state === 'empty' || state === 'voted' || state === 'member';
  return isState && typeof id === 'string' && typeof address === 'string' && Array.isArray(members);
}

/**
 * Whether a new group may be founded. No command is committed without a majority of the servers, so
 * a group that exists shows in a report as long as one disk of that majority is alive. A vote counts,
 * too: the entries of the leader that got it may still be on their way.
 */
export function mayFound(reports: readonly ServerReport[]): boolean {
  return reports.every((report) => report.state === 'empty');
}

/**
 * Whether a server has the log of another group. Raft may take two such logs for one, since their
 * terms and indexes can be equal. Ids are random, so two groups have no member in common.
 */
export function isOfOtherGroup(configuration: Configuration, report: ServerReport): boolean {
  const isKnown = allMembers(configuration).some(
    ({ id }) => id === report.id || report.members.includes(id),
  );
  return report.members.length > 0 && !isKnown;
}

/**
 * The changes that make this server the voter at its address. A learner is added again, which
 * repeats a promotion that has failed.
 */
export function admission(
  configuration: Configuration,
  { id, address }: ServerReport,
): readonly MembershipChange[] {
  const replaced = allMembers(configuration).filter(
    (member) => member.address === address && member.id !== id,
  );
  const removals = replaced.map((member): MembershipChange => ({ type: 'remove', id: member.id }));
  const voter = configuration.voters.find((member) => member.id === id);
  if (voter !== undefined) {
    return voter.address === address ? [] : [...removals, { type: 'set-address', id, address }];
  }
  return [...removals, { type: 'add-voter', id, address }];
}
