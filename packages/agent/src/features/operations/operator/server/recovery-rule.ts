import type { Configuration, ServerAddress } from '@konsul/raft';
import { withoutFormerNames } from '../../../../cluster/gossip/former-names.js';
import { decodeServerTags } from '../../../../cluster/gossip/member-tags.js';
import type { PoolMember } from '../../../../cluster/gossip/pool-member.js';
import type { RecoveryPlan, RecoveryServer } from '../recovery.js';

/**
 * The facts from which a server decides whether it may continue as the only voter after the quorum
 * was lost.
 */
export interface RecoverySituation {
  readonly id: string;
  readonly configuration: Configuration;
  readonly leader: ServerAddress | undefined;
  readonly lastIndex: number;
  readonly commitIndex: number;
  /** The ids of the voters that run again, but have lost their logs. */
  readonly emptiedVoters?: readonly string[];
  /** The log was being filled. Its configuration may be outdated, and the server cannot be elected. */
  readonly lacksCommittedEntries?: boolean;
  readonly members: readonly PoolMember[];
  /** Whether the log is on disk, and survives the end of the process. */
  readonly isOnDisk: boolean;
}

/**
 * Decides whether a server may continue as the only voter, and describes the consequences. Only a
 * lost quorum justifies this, because every other problem can be solved without losing data.
 */
export function planRecovery(situation: RecoverySituation): RecoveryPlan {
  const {
    id: ownId,
    configuration,
    members,
    lastIndex,
    commitIndex,
    emptiedVoters = [],
  } = situation;
  const byId = new Map(
    withoutFormerNames(members).map((member) => [decodeServerTags(member.tags)?.id, member]),
  );
  const describe = ({ id, address }: ServerAddress): RecoveryServer => {
    const member = byId.get(id);
    const isAlive = id === ownId || (member?.status === 'alive' && !emptiedVoters.includes(id));
    return { id, address, node: member?.name ?? '(unknown)', isAlive };
  };
  const othersOf = (all: readonly RecoveryServer[]): readonly RecoveryServer[] =>
    all
      .filter(({ id }) => id !== ownId)
      .sort((one, other) => (one.address < other.address ? -1 : 1));
  const servers = configuration.voters.map(describe);
  const others = othersOf(servers);
  return {
    lastIndex,
    uncertainCount: Math.max(0, lastIndex - commitIndex),
    lost: others.filter(({ isAlive }) => !isAlive),
    alive: others.filter(({ isAlive }) => isAlive),
    aliveWithoutVote: othersOf(configuration.learners.map(describe)).filter(
      ({ isAlive }) => isAlive,
    ),
    refusal: refusalOf(situation, servers),
  };
}

function refusalOf(
  { id: ownId, leader, isOnDisk, lacksCommittedEntries, members }: RecoverySituation,
  voters: readonly RecoveryServer[],
): string {
  const aliveCount = voters.filter(({ isAlive }) => isAlive).length;
  if (leader !== undefined) {
    return 'there is a leader, so no recovery is needed. To remove a dead server, run "konsul operator raft remove-peer -address=IP:PORT"';
  }
  if (!voters.some(({ id }) => id === ownId))
    return 'this server is not a voter. Run the command on a surviving voter';
  const isMajorityAlive = aliveCount * 2 > voters.length;
  if (isMajorityAlive && lacksCommittedEntries === true) {
    const others = withoutFormerNames(members)
      .filter(({ status, tags }) => status === 'alive' && decodeServerTags(tags)?.id !== ownId)
      .map(({ name }) => name);
    if (others.length > 0)
      return `this server lacks committed writes, and these servers are alive: ${others.sort().join(', ')}. Run the command on one that has its data. If none has, stop them first`;
  } else if (isMajorityAlive) {
    const listed = `gossip lists ${aliveCount} of ${voters.length} voters as alive, which is enough for an election`;
    return `${listed}. If servers have just failed, wait until "konsul members" shows that, and try again`;
  }
  return isOnDisk
    ? ''
    : 'this server keeps its Raft log only in memory. Run "konsul snapshot save -stale FILE" here, and restore that file on new servers';
}
