/** A datacenter's links with the voters. One that is in neither list is not measured yet. */
export interface LinkReport {
  /** The voters that have recently called this datacenter, and also answered its calls. */
  readonly reached: readonly string[];
  readonly unreached: readonly string[];
}

/** The names of two voters, sorted. */
export type VoterPair = readonly [string, string];

/** A voter's own account of its links. */
export interface ReportingVoter {
  readonly datacenter: string;
  readonly links: LinkReport;
}

/**
 * - `working`: both voters report that they reach each other.
 * - `missing`: one of them reports that they do not.
 * - `pending`: one of them has not measured it yet.
 */
export type LinkState = 'working' | 'missing' | 'pending';

export function linkState(one: ReportingVoter, other: ReportingVoter): LinkState {
  const ends = [stateAt(one, other), stateAt(other, one)];
  const worstFirst = ['missing', 'pending'] as const;
  return worstFirst.find((state) => ends.includes(state)) ?? 'working';
}

function stateAt({ links }: ReportingVoter, { datacenter }: ReportingVoter): LinkState {
  if (links.reached.includes(datacenter)) return 'working';
  return links.unreached.includes(datacenter) ? 'missing' : 'pending';
}

/** The pairs of voters whose link is in a state, sorted if the voters are. */
export function pairsIn(state: LinkState, voters: readonly ReportingVoter[]): readonly VoterPair[] {
  return voters.flatMap((one, at) =>
    voters
      .slice(at + 1)
      .filter((other) => linkState(one, other) === state)
      .map((other): VoterPair => [one.datacenter, other.datacenter]),
  );
}
