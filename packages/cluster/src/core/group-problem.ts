import { firstVotersOf, rivalProblem } from './founding.js';
import {
  isAlive,
  type Member,
  type Recovery,
  type Server,
  type ServerMember,
  serversOf,
} from './member.js';
import { FIRST_LED_INDEX, wantedVoterCount } from './voters.js';

/** The facts that say whether a server of a group can serve. */
export interface GroupView {
  readonly own: Server & { readonly group: string };
  readonly members: readonly Member[];
  /** During a change of the voters, those from before it. */
  readonly voters: readonly string[];
  readonly leaderId: string | undefined;
  readonly lastTerm: number;
  readonly lastIndex: number;
}

/** The facts by which a server advances in its group. */
export interface ServerFacts {
  readonly servers: ReadonlyMap<string, ServerMember>;
  readonly lastIndex: number;
  readonly appliedTerm: number;
  /** It has applied a command, or it leads and enough disks hold its log. */
  readonly hasWorked: boolean;
}

/** A reason why a group does not work. */
export interface GroupProblem {
  /** Stays the same while the details of the text change. */
  readonly reason: 'rival' | 'recovered' | 'not-added' | 'no-majority' | 'no-leader' | 'few-voters';
  readonly text: string;
}

export function groupProblem(view: GroupView): GroupProblem | undefined {
  const { own, members, voters, leaderId } = view;
  const rival = rivalProblem(members, own.group);
  if (rival !== undefined) return { reason: 'rival', text: rival };
  const servers = serversOf(members, own.group);
  const recovered = [...servers.values()].find((one) => isAlive(one) && hasOtherRecovery(one, own));
  if (recovered !== undefined) {
    const text =
      `the group of ${recovered.name} was recovered without this server. If this lasts, this ` +
      'server holds commands that the recovery gave up: start it with an empty directory';
    return { reason: 'recovered', text };
  }
  if (voters.length === 0) {
    const text =
      "this server waits for the group's leader to add it. If the group has no majority, the " +
      'members that hold its log say what to do';
    return { reason: 'not-added', text };
  }
  if (leaderId === undefined) return leaderProblem(view, servers);
  // `expect` may be raised or lowered without a pause of commands.
  const needed = Math.min(firstVotersOf(own.group).length, wantedVoterCount(servers));
  if (own.stage === 'working' && voters.length >= needed) return undefined;
  const text = `the group takes no commands until ${needed} machines hold its log`;
  return { reason: 'few-voters', text };
}

/** The value of `recover` that makes this server the only voter. Each value works once. */
export function nextRecovery({ id, recovery }: Pick<Server, 'id' | 'recovery'>): string {
  return recovery === undefined ? id : `${id}-${recovery.count + 1}`;
}

/** The stage and the recovery that a server has reached; `own` itself if neither has changed. */
export function progressOf(own: Server, facts: ServerFacts): Server {
  const others = [...facts.servers.values()].map(({ server }) => server);
  const isWorking = facts.hasWorked || others.some(({ stage }) => stage === 'working');
  const isLed = facts.lastIndex >= FIRST_LED_INDEX;
  const stage = own.stage === 'working' || !isLed ? own.stage : isWorking ? 'working' : 'led';
  // A log that no leader has written to holds nothing that a recovery could have given up.
  const isFollowed = (other: Recovery): boolean =>
    other.count > (own.recovery?.count ?? 0) && (!isLed || other.term <= facts.appliedTerm);
  const recovery = others.flatMap((other) => other.recovery ?? []).find(isFollowed) ?? own.recovery;
  return stage === own.stage && recovery === own.recovery ? own : { ...own, stage, recovery };
}

/** Whether a server has followed a recovery that `own` has not, or a rival one. */
function hasOtherRecovery({ server: { recovery } }: ServerMember, own: Server): boolean {
  const ownCount = own.recovery?.count ?? 0;
  if (recovery === undefined || recovery.count < ownCount) return false;
  return recovery.count > ownCount || recovery.id !== own.recovery?.id;
}

export function livingCount(
  voters: readonly string[],
  servers: ReadonlyMap<string, ServerMember>,
): number {
  return voters.filter((id) => servers.get(id)?.status === 'alive').length;
}

function leaderProblem(view: GroupView, servers: ReadonlyMap<string, ServerMember>): GroupProblem {
  const { own, voters, lastTerm, lastIndex } = view;
  // The first voters enter a new group only when they hear of it.
  const isEntering = ({ status, server }: Member): boolean =>
    status === 'alive' &&
    server?.group === undefined &&
    voters.some((id) => id === server?.id && servers.get(id)?.status !== 'alive');
  const count = livingCount(voters, servers) + view.members.filter(isEntering).length;
  const here = `${count} of ${voters.length} voters are here`;
  if (count * 2 > voters.length)
    return { reason: 'no-leader', text: `no leader is known; ${here}` };
  const text =
    `the group has no majority: ${here}. Start the others with their directories. If those are ` +
    'lost for good, restart the one survivor with the newest log with the option recover, which gives up the commands that it lacks; ' +
    `for this server that is recover: '${nextRecovery(own)}' (its log: term ${lastTerm}, index ${lastIndex})`;
  return { reason: 'no-majority', text };
}
