import type { RaftNodeStatus } from '@konsul/raft';
import type { Contact, GroupView, LogView, Report } from '../../core/group-view.js';
import { healthOf } from '../../core/health.js';
import { type GroupedServer, serversWith, withoutCopies } from '../../core/member.js';
import { survivedLoss } from '../../core/placement/survival.js';
import { isOpenRecover } from '../../core/recovery.js';
import { acceptValue } from '../../core/replay.js';
import { skipValue } from '../../core/skip.js';
import { PlacementWatch } from '../placement/placement-watch.js';
import { DiskLimits } from './disk-limits.js';
import { DiskWatch } from './disk-watch.js';
import type { LocalServer, LocalServerParts } from './local-server.js';
import type { Reports } from './reports.js';

/** A voter that cannot campaign never forgets its leader, so the last contact counts. */
const LEADER_CONTACT_MS = 2_000;
/** A read that keeps failing does so at least this often. */
const READ_GAP_MS = 3_000;

export interface ObserverParts extends LocalServerParts {
  readonly local: LocalServer;
  readonly reports: Reports;
  readonly recover: string | undefined;
}

/** Gathers the facts of Raft, gossip, the disk and the reports into the view that the rules read. */
export class Observer {
  readonly diskLimits: DiskLimits;
  readonly placement: PlacementWatch;
  readonly #parts: ObserverParts;
  readonly #disk: DiskWatch;
  readonly #startedAtMs: number;
  #leader: { readonly id: string | undefined; readonly sinceMs: number } | undefined;
  #failedReads: { readonly firstMs: number; readonly lastMs: number } | undefined;
  #closingAtMs: number | undefined;

  constructor(parts: ObserverParts) {
    this.#parts = parts;
    this.#disk = new DiskWatch(parts.directory);
    this.diskLimits = new DiskLimits(parts);
    this.diskLimits.note(parts.local.own.id);
    this.placement = new PlacementWatch(parts.host);
    this.#startedAtMs = parts.host.clock.wallMs();
  }

  get identity(): Pick<Report, 'id' | 'run' | 'startedAtMs'> {
    const { local, membership } = this.#parts;
    return { id: local.own.id, run: membership.run, startedAtMs: this.#startedAtMs };
  }

  noteClosing(): void {
    this.#closingAtMs ??= this.#parts.host.clock.nowMs();
  }

  noteRead(isAnswered: boolean): void {
    // A copy that is being replaced applies nothing, so its reads fail without a fault of the leader.
    if (isAnswered || this.#parts.state.hash.differs) this.#failedReads = undefined;
    else {
      const lastMs = this.#parts.host.clock.nowMs();
      this.#failedReads = { firstMs: this.#failedReads?.firstMs ?? lastMs, lastMs };
    }
  }

  get isAwaitingDisk(): boolean {
    return this.#disk.isProbeLate;
  }

  /** @param count - the ticks of 250 ms that this one stands for. */
  tick(count: number): void {
    const { local, reports, membership, host } = this.#parts;
    if (host.clock.nowMs() - (this.#failedReads?.lastMs ?? 0) > READ_GAP_MS)
      this.#failedReads = undefined;
    if (local.raft !== undefined) this.#disk.tick(local.raft.status(), count);
    if (local.raft?.status().isRunning === true) this.diskLimits.tick(local.raft, local.own, count);
    reports.forgetAllBut(membership.all());
  }

  /** Undefined while no Raft node runs. */
  view(): GroupView | undefined {
    const { local, reports, membership, host } = this.#parts;
    const status = this.#raftStatus();
    if (status?.isRunning !== true) return undefined;
    const nowMs = host.clock.nowMs();
    const own = local.own as GroupedServer;
    const members = withoutCopies(membership.all());
    const servers = serversWith(membership.all(), own);
    const contacts = new Map<string, Contact>();
    const log = logViewOf(status);
    for (const [id, member] of servers) {
      // A changed report wakes the group, so those to and from the leader stay true while it is quiet.
      const isExcused = id === log.leaderId || log.progress.has(id);
      const contact = reports.contactOf(member, isExcused ? status.awakeMs : undefined);
      if (contact !== undefined) contacts.set(id, contact);
    }
    const closingMs = nowMs - (this.#closingAtMs ?? nowMs);
    contacts.set(own.id, { report: this.#reportOf(status), ageMs: 0, closingMs });
    if (this.#leader === undefined || this.#leader.id !== log.leaderId)
      this.#leader = { id: log.leaderId, sinceMs: nowMs };
    const lastedMs = nowMs - this.#leader.sinceMs;
    const [leaderlessMs, ledMs] = log.leaderId === undefined ? [lastedMs, 0] : [0, lastedMs];
    const readsFailingMs = nowMs - (this.#failedReads?.firstMs ?? nowMs);
    const { steady } = this.placement;
    const view = {
      own,
      members,
      servers,
      contacts,
      log,
      leaderlessMs,
      ledMs,
      readsFailingMs,
      steady,
    };
    this.placement.follow(view);
    this.diskLimits.follow(view);
    return view;
  }

  /** @param present - a view of this instant, if the caller has one. */
  report(present?: GroupView): Report {
    const status = this.#raftStatus();
    const view = status?.role === 'leader' ? (present ?? this.view()) : undefined;
    const shortDisks = view && this.diskLimits.short;
    const survives = view && survivedLoss(view);
    return { health: view && healthOf(view), shortDisks, survives, ...this.#reportOf(status) };
  }

  /** A leader in doubt appears as one that has stepped down, so no rule can trust it. */
  #raftStatus(): RaftNodeStatus | undefined {
    const status = this.#parts.local.raft?.status();
    if (status?.isInDoubt !== true) return status;
    return { ...status, role: 'follower', leader: undefined, peers: [] };
  }

  #reportOf(status: RaftNodeStatus | undefined): Report {
    const { local, state, recover = '' } = this.#parts;
    const { lastTerm = 0, lastIndex = 0, leaderContactMs = 0, leader, isDiverged } = status ?? {};
    const refusedAt = status?.role === 'leader' ? state.replay.refusedAt : undefined;
    return {
      last: { term: lastTerm, index: lastIndex },
      hasLeader:
        leader !== undefined &&
        Math.min(leaderContactMs, status?.awakeMs ?? Infinity) < LEADER_CONTACT_MS,
      leaderId: leader?.id,
      isClosing: this.#closingAtMs !== undefined,
      wantsRecovery: isOpenRecover(local.own, recover) || local.own.recoveringFrom !== undefined,
      fault: isDiverged ? 'diverged' : this.#disk.isHanging ? 'disk-hangs' : undefined,
      appliedIndex: state.storage.appliedIndex,
      differs: state.hash.differs,
      unrepaired: state.unrepaired ?? null,
      refusedReplay:
        refusedAt === undefined
          ? undefined
          : {
              value: acceptValue(local.own.group ?? '', refusedAt),
              isOnDisk: state.storage.isOnDisk,
            },
      failedAt: state.failedAt && skipValue(local.own.group ?? '', state.failedAt),
      skipped: local.own.skipped,
      disk: this.diskLimits.own,
      ...this.placement.report(),
      ...this.identity,
    };
  }
}

function logViewOf(status: RaftNodeStatus): LogView {
  const { configuration, lastTerm = 0, appliedTerm = 0, awakeMs = Infinity } = status;
  const progress = status.peers.map(
    ({ id, state, matchIndex, lastContactMs, lastProgressMs = 0 }) => {
      const isReplicating = state === 'replicate';
      const ages = {
        lastContactMs: Math.min(lastContactMs, awakeMs),
        lastProgressMs: Math.min(lastProgressMs, awakeMs),
      };
      return [id, { matchIndex, isReplicating, ...ages }] as const;
    },
  );
  return {
    term: status.term,
    leaderId: status.role === 'leader' ? status.id : status.leader?.id,
    isInDoubt: status.isInDoubt === true,
    electionTimeoutMs: status.electionTimeoutMs,
    last: { term: lastTerm, index: status.lastIndex },
    commitIndex: status.commitIndex,
    appliedTerm,
    configurationIndex: status.configurationIndex,
    voters: configuration.voters.map(({ id }) => id),
    outgoingVoters: configuration.votersOutgoing.map(({ id }) => id),
    learners: configuration.learners.map(({ id }) => id),
    isQuiet: status.isQuiet === true,
    progress: new Map(progress),
  };
}
