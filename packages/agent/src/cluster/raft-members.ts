import type { Configuration, MembershipChange, Raft } from '@konsul/raft';
import { type Cancel, formatEndpoint } from '@konsul/runtime/internal';
import { writtenFormat } from '../store/log-format.js';
import { type Conditions, conditionOf } from '../telemetry/conditions.js';
import { aclBlocker, missingAcl, serversOf } from './acl-admission.js';
import type { AgentContext } from './agent-context.js';
import { admissionBlocker } from './format-gate.js';
import { clusterConflict } from './gossip/cluster-identity.js';
import { withoutFormerNames } from './gossip/former-names.js';
import { decodeServerTags } from './gossip/member-tags.js';
import type { PoolMember } from './gossip/pool-member.js';
import { LeaderWork } from './leader-work.js';
import type { ServerParts } from './server-module.js';

/** How often the leader compares the Raft group with the LAN pool, even without an event. */
const RECONCILE_INTERVAL_MS = 60_000;
/** How often a server that seems to be kept out looks whether it has been added. */
const ADMISSION_CHECK_MS = 1000;

export interface RaftMembersOptions
  extends Pick<ServerParts, 'pruned' | 'isBelieved' | 'clusterId'> {
  readonly context: Pick<AgentContext, 'clock' | 'rng' | 'logger'> & {
    readonly conditions?: Conditions;
    readonly config: Pick<AgentContext['config'], 'datacenter' | 'acl'>;
  };
  readonly lanServers: () => readonly PoolMember[];
  readonly raft: Raft<unknown>;
  readonly holder: Pick<ServerParts['holder'], 'state'>;
  /** Whether new servers join without a vote. Autopilot gives them a vote once they are stable. */
  readonly isProbationWanted: () => boolean;
}

/**
 * While this server leads, keeps the members of the Raft group the same as the servers in the LAN
 * pool. While it is kept out itself for lack of access control, reports that.
 */
export class RaftMembers {
  readonly #options: RaftMembersOptions;
  readonly #work: LeaderWork;
  #cancelCheck: Cancel | undefined;
  #isStopped = false;

  constructor(options: RaftMembersOptions) {
    this.#options = options;
    const { clock, rng, logger } = options.context;
    this.#work = new LeaderWork({
      intervalMs: RECONCILE_INTERVAL_MS,
      condition: conditionOf(options.context.conditions, 'task-failing', 'adding servers to Raft'),
      clock,
      rng,
      task: () => this.#level(),
      onError: (error) => logger.warn('failed to bring the servers into raft', { error }),
    });
  }

  begin(): void {
    this.#work.begin();
  }

  end(): void {
    this.#work.end();
  }

  /**
   * Compares the members again, because the LAN pool changed, or another server has proven its
   * identity.
   */
  membersChanged(): void {
    this.#work.trigger();
    this.#checkOwnAdmission();
  }

  stop(): void {
    this.#isStopped = true;
    this.#cancelCheck?.();
    this.#work.stop();
  }

  #checkOwnAdmission(): void {
    if (this.#isStopped) return;
    this.#cancelCheck?.();
    const { context, raft, lanServers } = this.#options;
    const { config, conditions, clock } = context;
    const evidence = missingAcl({ config, raft, lanServers });
    conditions?.replace('server-without-acl', evidence === undefined ? [] : [{ evidence }]);
    if (evidence === undefined) return;
    const check = (): void => this.#checkOwnAdmission();
    this.#cancelCheck = clock.schedule(clock.nowMs() + ADMISSION_CHECK_MS, check);
  }

  async #level(): Promise<void> {
    const failures: unknown[] = [];
    const present = this.#options.lanServers();
    const pruned = this.#options.pruned
      .missingFrom(present)
      .filter(({ tags }) => decodeServerTags(tags));
    const members = withoutFormerNames([...present, ...pruned]);
    for (const member of withoutClones(members, this.#options.raft.configuration())) {
      if (!this.#work.isLeading) return;
      try {
        await this.#levelServer(member);
      } catch (error) {
        failures.push(error);
      }
    }
    if (failures.length > 0) throw failures[0];
  }

  async #levelServer(member: PoolMember): Promise<void> {
    const { context, raft, clusterId, isBelieved, holder, isProbationWanted } = this.#options;
    const { config, logger } = context;
    const { datacenter } = config;
    const tags = decodeServerTags(member.tags);
    if (tags === undefined || tags.datacenter !== datacenter || tags.id === '') return;
    if (!isBelieved(member)) return;
    const reader = { name: member.name, format: tags.logFormat };
    const conflict = clusterConflict([member], { datacenter, clusterId: clusterId() });
    const isNew = member.status === 'alive';
    // A server that is in Raft stays: it has the data, and the quorum may need its vote.
    const isInRaft = serversOf(raft.configuration()).some(({ id }) => id === tags.id);
    const joiner = { name: member.name, hasAcls: tags.hasAcls };
    const reason =
      conflict?.reason ??
      (isNew && !isInRaft ? aclBlocker(joiner, config.acl) : undefined) ??
      (isNew ? admissionBlocker(reader, writtenFormat(holder.state)) : undefined);
    if (reason !== undefined) {
      logger.error('a server is kept out of raft', { reason });
      return;
    }
    const address = formatEndpoint({ host: member.endpoint.host, port: tags.rpcPort });
    const isVoteLater = tags.isNonVoter || isProbationWanted();
    if (isNew) await this.#ensureServer(raft, { id: tags.id, address }, isVoteLater);
    if (member.status === 'left') await this.#removeServer(raft, tags.id);
  }

  async #ensureServer(
    raft: Raft<unknown>,
    server: { readonly id: string; readonly address: string },
    isLearner: boolean,
  ): Promise<void> {
    const configuration = raft.configuration();
    const known = serversOf(configuration).find(({ id }) => id === server.id);
    if (known?.address === server.address) return;
    // If a server has a new id at its old address, it has lost its data. Remove its old id.
    const displaced = serversOf(configuration).find(
      ({ address, id }) => address === server.address && id !== server.id,
    );
    this.#options.context.logger.info('adding server to raft', { ...server });
    if (displaced !== undefined) await raft.removeServer(displaced.id);
    await raft.changeMembership([changeFor(server, { isKnown: known !== undefined, isLearner })]);
  }

  async #removeServer(raft: Raft<unknown>, id: string): Promise<void> {
    const configuration = raft.configuration();
    if (!serversOf(configuration).some((server) => server.id === id) || id === raft.id) return;
    this.#options.context.logger.info('removing server from raft', { id });
    await raft.removeServer(id);
  }
}

/** Keeps one server for each id: the one at the address that Raft has, or else the first. */
function withoutClones(
  members: readonly PoolMember[],
  configuration: Configuration,
): Iterable<PoolMember> {
  const addresses = new Map(serversOf(configuration).map(({ id, address }) => [id, address]));
  const byId = new Map<string, PoolMember>();
  for (const member of members) {
    const tags = decodeServerTags(member.tags);
    if (tags === undefined) continue;
    const address = formatEndpoint({ host: member.endpoint.host, port: tags.rpcPort });
    if (!byId.has(tags.id) || addresses.get(tags.id) === address) byId.set(tags.id, member);
  }
  return byId.values();
}

/**
 * The change that adds a server or updates its address. A new voter gets its vote once it has the
 * whole log; a learner only when autopilot promotes it.
 */
function changeFor(
  server: { readonly id: string; readonly address: string },
  as: { readonly isKnown: boolean; readonly isLearner: boolean },
): MembershipChange {
  if (as.isKnown) return { type: 'set-address', ...server };
  return { type: as.isLearner ? 'add-learner' : 'add-voter', ...server };
}
