import type { Raft, RaftNodeStatus } from '@konsul/raft';
import { Cancellation, FaultLog } from '@konsul/runtime';
import { chooseGroup, firstVotersOf } from '../../core/founding.js';
import {
  type GroupProblem,
  groupProblem,
  nextRecovery,
  progressOf,
} from '../../core/group-problem.js';
import { type Server, type ServerMember, serversOf } from '../../core/member.js';
import { FIRST_LED_INDEX, holderCount, planVoters, type VotersView } from '../../core/voters.js';
import { reasonOf } from '../../errors.js';
import { OWN_PREFIX } from '../../options.js';
import { textOfBytes } from '../../wire/json.js';
import type { Links } from '../links.js';
import { Changes, sleep } from '../waiting.js';
import { type GroupedServer, recoverGroup, type ServerParts, startRaftNode } from './raft-node.js';
import type { ReplicatedState } from './replicated-state.js';
import { groupIdOf } from './server-directory.js';

/** Answers with the server's group, or with its id while it has none. */
const SERVER_METHOD = `${OWN_PREFIX}server`;
const REVIEW_MS = 250;
const RETRY_MS = 50;
/** Elections and deployments cause shorter problems. */
const LASTING_MS = 5_000;

export interface GroupServerParts extends ServerParts {
  readonly state: ReplicatedState;
  readonly links: Links;
  readonly silentPeers: () => readonly string[];
  readonly onFault: (error: unknown) => void;
}

/** Why this member serves no commands. */
export type Problem =
  | GroupProblem
  | { readonly reason: 'no-group' | 'stopped'; readonly text: string };

/** Runs the rules of a group for one server: it finds its group, runs Raft, and chooses the voters. */
export class GroupServer {
  /** Notified when the leader, the problem or the voters may have changed. */
  readonly changes: Changes;
  own: Server;
  raft: Raft<string> | undefined;
  /** As of the last change; ask `raft` for indexes. */
  status: RaftNodeStatus | undefined;
  servers: ReadonlyMap<string, ServerMember> = new Map();
  problem: Problem | undefined = { reason: 'no-group', text: 'this server is starting' };
  readonly #parts: GroupServerParts;
  readonly #faults: FaultLog;
  readonly #stopping = new Cancellation();
  readonly #listeners: (() => void)[] = [];
  #problemSinceMs: number;
  #entering: Promise<void> | undefined;
  #isChangingVoters = false;
  #isStarted = false;

  constructor(own: Server, parts: GroupServerParts) {
    this.own = own;
    this.#parts = parts;
    this.#faults = new FaultLog(parts.host);
    this.#problemSinceMs = parts.host.clock.nowMs();
    this.changes = new Changes(parts.host.clock, RETRY_MS);
  }

  get leader(): ServerMember | undefined {
    return this.servers.get(this.status?.leader?.id ?? '');
  }

  get isLeading(): boolean {
    return this.status?.role === 'leader';
  }

  /** Whether this server must not even pass a command on, since its group may be the wrong one. */
  get isBarred(): boolean {
    const reason = this.problem?.reason;
    return (
      reason === 'rival' || reason === 'recovered' || reason === 'no-group' || reason === 'stopped'
    );
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async start(recover: string | undefined): Promise<void> {
    const { directory, membership, links } = this.#parts;
    const { group } = this.own;
    if (group !== undefined) {
      const own = { ...this.own, group };
      const isRecovered = recover === nextRecovery(own) && (await recoverGroup(own, this.#parts));
      const { term } = (await this.#startRaft(own)).status();
      const count = (own.recovery?.count ?? 0) + 1;
      if (isRecovered) this.own = { ...own, recovery: { id: own.id, count, term } };
    }
    await directory.save(this.own);
    links.handle(SERVER_METHOD, async () => Buffer.from(this.own.group ?? `id ${this.own.id}`));
    this.#isStarted = true;
    membership.onChange(() => this.#review());
    membership.announce(this.own);
    void this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#entering;
    await this.raft?.stop();
    this.changes.notify();
  }

  async #run(): Promise<void> {
    while (!this.#stopping.aborted) {
      await sleep(this.#parts.host.clock, REVIEW_MS, this.#stopping);
      this.#review();
    }
  }

  #review(): void {
    if (!this.#isStarted || this.#stopping.aborted) return;
    const { membership, host } = this.#parts;
    const { group } = this.own;
    const status = this.raft?.status();
    this.status = status;
    this.servers = group === undefined ? new Map() : serversOf(membership.all(), group);
    // A change of the own server comes back here, as a change of the members.
    if (status !== undefined && this.#advance(status)) return;
    const choice = chooseGroup({
      own: this.own,
      members: membership.all(),
      silentPeers: group === undefined ? this.#parts.silentPeers() : [],
      stillForMs: host.clock.nowMs() - membership.changedAtMs,
      hasFirstConfiguration: (status?.configurationIndex ?? 0) < FIRST_LED_INDEX,
    });
    if (choice.type === 'enter' || choice.type === 'found') {
      this.#entering ??= this.#enter(choice.group, choice.type === 'found')
        .catch((error: unknown) => this.#fail(error))
        .finally(() => {
          this.#entering = undefined;
        });
    }
    const text = choice.type === 'wait' ? choice.reason : 'this server is entering its group';
    const isBetween = status === undefined || choice.type === 'enter';
    this.#setProblem(isBetween ? { reason: 'no-group', text } : this.#problemOf(status));
    if (status?.role === 'leader' && !this.isBarred) this.#changeVoters(status);
    this.#tell();
  }

  #tell(): void {
    for (const listener of this.#listeners) listener();
    this.changes.notify();
  }

  #problemOf({
    configuration,
    leader,
    lastIndex,
    lastTerm = 0,
  }: RaftNodeStatus): Problem | undefined {
    const { voters, votersOutgoing } = configuration;
    return groupProblem({
      own: this.own as GroupedServer,
      members: this.#parts.membership.all(),
      voters: (votersOutgoing.length > 0 ? votersOutgoing : voters).map(({ id }) => id),
      leaderId: leader?.id,
      lastTerm,
      lastIndex,
    });
  }

  #setProblem(problem: Problem | undefined): void {
    const { clock, metrics } = this.#parts.host;
    const nowMs = clock.nowMs();
    const hasEntered = this.problem?.reason === 'no-group' && problem?.reason !== 'no-group';
    if (this.problem === undefined || hasEntered) this.#problemSinceMs = nowMs;
    this.problem = problem;
    metrics.gauge('cluster.group.works', Number(problem === undefined));
    if (problem === undefined) this.#faults.clear('group', 'the group takes commands');
    else if (nowMs - this.#problemSinceMs >= LASTING_MS) {
      const reason = problem.reason === 'no-group' ? problem.text : problem.reason;
      this.#faults.raise('group', reason, 'the group takes no commands', { problem: problem.text });
    }
  }

  /** @returns whether the server's stage or recovery has changed. */
  #advance(status: RaftNodeStatus): boolean {
    const { directory, membership, state } = this.#parts;
    const { lastIndex, appliedTerm = 0, role, configuration } = status;
    const isHeld =
      role === 'leader' &&
      configuration.votersOutgoing.length === 0 &&
      holderCount(this.#votersView(status)) >= this.#firstVoterCount();
    const hasWorked = isHeld || state.hasCommands();
    const own = progressOf(this.own, { servers: this.servers, lastIndex, appliedTerm, hasWorked });
    if (own === this.own) return false;
    this.own = own;
    directory.save(own).catch((error: unknown) => this.#fail(error));
    membership.announce(own);
    return true;
  }

  #firstVoterCount(): number {
    return Math.min(firstVotersOf(this.own.group ?? '').length, this.own.expect);
  }

  #votersView(status: RaftNodeStatus): VotersView {
    const { configuration, configurationIndex, lastIndex, peers } = status;
    return {
      ownId: this.own.id,
      voters: configuration.voters.map(({ id }) => id),
      learners: configuration.learners.map(({ id }) => id),
      lastIndex,
      configurationIndex,
      progress: new Map(peers.map((peer) => [peer.id, peer])),
      servers: this.servers,
    };
  }

  #changeVoters(status: RaftNodeStatus): void {
    const { configuration, configurationIndex, commitIndex } = status;
    if (this.#isChangingVoters || configuration.votersOutgoing.length > 0) return;
    const changes = configurationIndex <= commitIndex ? planVoters(this.#votersView(status)) : [];
    if (changes.length === 0) return;
    const { logger } = this.#parts.host;
    const named = changes.map(({ type, id }) => `${type} ${this.servers.get(id)?.name ?? id}`);
    this.#isChangingVoters = true;
    void this.raft
      ?.changeMembership(changes, { expectedConfigurationIndex: configurationIndex })
      .then(
        () => logger.info('the servers of the group have changed', { changes: named.join(', ') }),
        (error: unknown) => logger.debug('a change of the servers is put off', { error }),
      )
      .finally(() => {
        this.#isChangingVoters = false;
      });
  }

  async #enter(chosen: string, isFounding: boolean): Promise<void> {
    const { directory, membership, state, host } = this.#parts;
    if (isFounding && !(await this.#haveAllNoGroup())) return;
    const { raft: former, own: before, status: chosenAt } = this;
    this.raft = undefined;
    await former?.stop();
    if (this.#stopping.aborted) return;
    // A leader may have counted on this disk since the choice was made.
    const last = former?.status();
    const isLed = (last?.lastIndex ?? 0) >= FIRST_LED_INDEX;
    const isCounted =
      before.stage === 'new' ? isLed : last?.configurationIndex !== chosenAt?.configurationIndex;
    const isKept = isCounted || state.hasCommands();
    if (!isKept) this.own = { ...before, group: chosen, stage: 'new', recovery: undefined };
    await directory.save(this.own);
    await this.#startRaft(this.own as GroupedServer);
    const message = isFounding
      ? 'this server has founded the group'
      : 'this server has entered the group';
    if (!isKept) host.logger.info(message, { id: before.id, groupId: groupIdOf(chosen) });
    membership.announce(this.own);
  }

  /** Tags may be old, so a founder asks each member. */
  async #haveAllNoGroup(): Promise<boolean> {
    const { links, membership } = this.#parts;
    const { changedAtMs } = membership;
    const answers = membership.living().map((member) =>
      links.call(member, SERVER_METHOD, new Uint8Array(0), { timeoutMs: 5_000 }).then(
        (bytes) => textOfBytes(bytes) === `id ${member.server?.id}`,
        () => false,
      ),
    );
    const haveNone = (await Promise.all(answers)).every(Boolean);
    return haveNone && membership.changedAtMs === changedAtMs;
  }

  async #startRaft(own: GroupedServer): Promise<Raft<string>> {
    const raft = await startRaftNode(own, this.#parts.state.stateMachine, this.#parts);
    const news = [
      'role-changed',
      'leader-changed',
      'configuration-changed',
      'configuration-committed',
    ] as const;
    for (const name of news) raft.on(name, () => this.#review());
    raft.on('fault', (error) => this.#fail(error));
    this.raft = raft;
    return raft;
  }

  /** Withdraws the server from gossip, so that the leader gives its vote to another one. */
  #fail(error: unknown): void {
    if (this.#stopping.aborted) return;
    this.#stopping.abort();
    const text = `this member's copy of the state has stopped: ${reasonOf(error)}. Mend the cause, and restart it`;
    this.problem = { reason: 'stopped', text };
    this.status = undefined;
    this.raft?.stop().catch(() => undefined);
    this.#parts.host.metrics.gauge('cluster.group.works', 0);
    this.#parts.membership.announce(undefined);
    this.#parts.onFault(error);
    this.#tell();
  }
}
