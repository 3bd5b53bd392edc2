import {
  bootstrapFromSnapshot,
  createRaft,
  createStreamRaftTransport,
  isRaftError,
  type RaftServer,
  recoverCluster,
  type StateMachine,
} from '@konsul/raft/internal';
import { createProtocolStreamTransport } from '@konsul/rpc';
import { firstVotersOf, isRestored } from '../../core/founding.js';
import type { GroupKind } from '../../core/group-kind.js';
import { type GroupedServer, isCopy, type LogPosition, serversWith } from '../../core/member.js';
import { QUIET_MS } from '../../core/quiet.js';
import type { Host } from '../host.js';
import type { GroupMembers } from '../membership.js';
import { DIAL_TIMEOUT_MS, type Port } from '../port.js';
import { type Directory, groupIdOf } from './server-directory.js';

/** Elections begin after 0.5 to 1 s, so that a pause of the program's own code starts none. */
const TIME_MULTIPLIER = 2;
/** Leaves time for an election when each sync takes several seconds. */
const BACKOFF_LIMIT_MS = 10_000;
/** A closed connection is better evidence than silence, so one missed heartbeat is enough. */
const DISCONNECT_MS = 120;
/** A voter in another region may answer this much later than the leader. */
const QUORUM_READ_MS = 250;
/** `apply` is synchronous, so a server that catches up takes some hundred commands in each turn. */
const APPLY_BYTES = 64 * 1024;

/** The parts that every piece of a replicated state works with. */
export interface ServerParts {
  readonly kind: GroupKind;
  readonly directory: Directory;
  readonly port: Port;
  readonly membership: GroupMembers;
  readonly host: Host;
}

/** Starts the Raft node of a server. Its log holds ids only, and gossip says where each one is. */
export async function startRaftNode(
  ownServer: () => GroupedServer,
  stateMachine: StateMachine<string>,
  { kind, directory, port, membership, host }: ServerParts,
): Promise<RaftServer<string>> {
  const { id, group, stage } = ownServer();
  const { clock, rng, logger, metrics } = host;
  const { listener, pool, endpoint: localEndpoint, admission } = port;
  const transport = createStreamRaftTransport({
    streams: createProtocolStreamTransport({
      protocol: kind === 'state' ? 'raft' : `raft-${kind}`,
      listener,
      pool,
      localEndpoint,
      ...admission,
    }),
    nodeId: id,
    address: id,
    addressOf: (peer) => serversWith(membership.all(), ownServer()).get(peer)?.name ?? null,
    clusterId: groupIdOf(group),
    connectTimeoutMs: DIAL_TIMEOUT_MS,
    backoffMaxMs: 500,
    faultGraceMs: host.faultGraceMs,
    clock,
    rng,
    logger,
    metrics,
  });
  const raft = createRaft({
    id,
    address: id,
    // Nobody reads the snapshots of a copy. They only let it cut its log.
    stateMachine: isCopy(ownServer())
      ? { ...stateMachine, snapshot: () => ({ data: [] }) }
      : stateMachine,
    transport,
    ...directory.storesOf(id, group),
    config: {
      timeMultiplier: TIME_MULTIPLIER,
      backoffLimitMs: BACKOFF_LIMIT_MS,
      applyBytesMax: APPLY_BYTES,
      firstReplayEntriesMax: 0,
      loneVoterDelayMs: 0,
      disconnectTimeoutMs: DISCONNECT_MS,
      quorumReadTimeoutMs: QUORUM_READ_MS,
      // The tasks of `whileLeader` need a prompt election, although they send no request.
      quietIntervalMs: kind === 'store' ? QUIET_MS : 0,
      logBytesMax: directory.measurement?.plan.logBytesMax ?? directory.logBytesMax,
    },
    areOutagesLogged: false,
    clock,
    rng,
    logger,
    metrics,
  });
  const firstVoters = firstVotersOf(group);
  try {
    // In a restored group, a server without the backup must have no configuration, or it could lead.
    if (stage === 'new' && firstVoters.includes(id) && !isRestored(group)) {
      await raft.bootstrap(configurationOf(firstVoters)).catch((error: unknown) => {
        if (!isRaftError(error, 'ALREADY_BOOTSTRAPPED')) throw error;
      });
    }
    await raft.start();
    return raft;
  } catch (error) {
    await raft.stop().catch(() => undefined);
    throw error;
  }
}

/** Writes the log of a restored group's founder. */
export function writeFirstSnapshot(
  { id, group }: GroupedServer,
  snapshot: LogPosition & { readonly data: AsyncIterable<Uint8Array> },
  { directory }: ServerParts,
): Promise<void> {
  const configuration = configurationOf(firstVotersOf(group));
  return bootstrapFromSnapshot({
    id,
    configuration,
    ...snapshot,
    ...directory.storesOf(id, group),
  });
}

/** Makes a stopped server the only voter of its group, whatever its log says of it. */
export async function makeOnlyVoter(
  { id, group }: GroupedServer,
  { directory, host }: ServerParts,
): Promise<void> {
  await recoverCluster({
    id,
    configuration: configurationOf([id]),
    isLearnerAllowed: true,
    isNonMemberAllowed: true,
    rng: host.rng,
    ...directory.storesOf(id, group),
  });
}

function configurationOf(ids: readonly string[]): { voters: { id: string; address: string }[] } {
  return { voters: ids.map((id) => ({ id, address: id })) };
}
