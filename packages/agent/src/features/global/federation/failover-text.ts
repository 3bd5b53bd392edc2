import type * as api from '@konsul/client/api';

/** The part of a datacenter's status that concerns failover. */
export type FailoverStatus = Pick<
  api.FederationStatus,
  'Datacenter' | 'Election' | 'Offering' | 'Unheld'
> &
  Partial<Pick<api.FederationStatus, 'Primary' | 'Home'>>;

/** Every write lacks a majority for a round trip, so younger ones are no news. */
const BELOW_A_SECOND = /^(0s|[\d.]+ms)$/;

/**
 * Says who votes, how many datacenters may be lost, and which writes a majority lacks. The command
 * line, `explain` and the web interface all show these sentences.
 */
export function failoverSentences(statuses: readonly FailoverStatus[]): readonly string[] {
  const election = electionOf(statuses);
  const unheld = statuses.flatMap((status) => unheldSentence(status) ?? []);
  const home = homeSentences(statuses);
  if (election !== undefined) return [...electionSentences(election), ...home, ...unheld];
  const offering = [...new Set(statuses.flatMap(({ Offering = [] }) => Offering))].sort();
  if (offering.length === 0) return [...home, ...unheld];
  const need = 'it needs automatic_failover in the primary, and two more voters';
  return [
    `Automatic failover is off: ${need}. Ready to vote: ${offering.join(', ')}.`,
    ...home,
    ...unheld,
  ];
}

/** The view of the group's leader if it is among the statuses, or else the newest view. */
export function electionOf(
  statuses: readonly FailoverStatus[],
): api.FederationElection | undefined {
  const all = statuses.flatMap(({ Election }) => Election ?? []).sort((a, b) => b.Term - a.Term);
  return all.find(({ FailureTolerance }) => FailureTolerance !== undefined) ?? all[0];
}

/** The status that knows the home best: that of the primary, or else the first that names one. */
export function homeStatusOf<Status extends FailoverStatus>(
  statuses: readonly Status[],
): Status | undefined {
  const knowing = statuses.filter(({ Home }) => Home !== undefined);
  const leader = electionOf(statuses)?.Leader;
  const isPrimary = ({ Datacenter, Primary }: Status): boolean =>
    Datacenter === (leader ?? Primary);
  return knowing.find(isPrimary) ?? knowing[0];
}

/** Says that the primary is away from its home. */
function homeSentences(statuses: readonly FailoverStatus[]): readonly string[] {
  const { Home, Primary } = homeStatusOf(statuses) ?? {};
  const away = `The primary is ${Primary}; permissions on global data still come from the home, ${Home}.`;
  return Home === Primary ? [] : [away];
}

/** Describes the writes that a majority has lacked for a second or more. */
export function unheldSentence({ Datacenter, Unheld }: FailoverStatus): string | undefined {
  if (Unheld === undefined || BELOW_A_SECOND.test(Unheld.Age ?? '')) return undefined;
  const { AfterIndex, UpToIndex, Items, Age, Lacking } = Unheld;
  const after = AfterIndex === undefined ? '' : ` after index ${AfterIndex}`;
  const count = Items === undefined ? '' : ` (changed items: ${Items})`;
  return `A majority has lacked the writes of ${Datacenter}${after} up to index ${UpToIndex}${count} for ${Age}. They are missing in ${Lacking.join(', ')}.`;
}

/** Names the hubs, links and voters that can lower the failure tolerance. */
export function weaknessSentences(election: api.FederationElection): readonly string[] {
  const { Hubs = [], MissingLinks = [], Outdated = [] } = election;
  const hubs = `Voters reach each other only through ${Hubs.join(' or ')}: link them directly.`;
  const outdated = `These voters do not count until they know the present members and voters: ${Outdated.join(', ')}.`;
  return [
    ...(Hubs.length === 0 ? [] : [hubs]),
    ...MissingLinks.map(missingLinkSentence),
    ...(Outdated.length === 0 ? [] : [outdated]),
  ];
}

export function missingLinkSentence({ Between }: api.VoterLink): string {
  return `The voters ${Between.join(' and ')} do not reach each other: link them, or repair their link.`;
}

function electionSentences(election: api.FederationElection): readonly string[] {
  const { Voters, Leader, FailureTolerance } = election;
  const names = Voters.map(({ Datacenter, Witness, Reachable }) => {
    const notes = [...(Witness ? ['witness'] : []), ...(Reachable === false ? ['silent'] : [])];
    return notes.length === 0 ? Datacenter : `${Datacenter} (${notes.join(', ')})`;
  });
  if (names.length === 0) return ['Automatic failover is on. Only the voters know who votes.'];
  const voters = `Automatic failover is on. Voters: ${names.join(', ')}.`;
  if (Leader === '') {
    return [voters, 'No primary is elected: an election is running, or most voters are missing.'];
  }
  if (FailureTolerance === undefined) return [voters];
  const notes = weaknessSentences(election);
  if (FailureTolerance === 0)
    return [voters, 'The loss of one more datacenter can stop global writes.', ...notes];
  const noun = FailureTolerance === 1 ? 'datacenter' : 'datacenters';
  return [voters, `Global writes survive the loss of ${FailureTolerance} ${noun}.`, ...notes];
}
