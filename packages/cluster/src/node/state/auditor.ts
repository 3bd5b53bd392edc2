import { isRaftError } from '@konsul/raft';
import { createOccasionalLog, type OccasionalLog } from '@konsul/runtime/internal';
import { type Finding, judgeAudit } from '../../core/audit.js';
import { isPresent, isStalled, PRESENT_MS } from '../../core/health.js';
import type { ServerMember } from '../../core/member.js';
import type { AuditPart } from '../../group.js';
import { encodeAudit } from '../../wire/command-codec.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import { notHere } from '../links.js';
import { handleReplicaCall, type ReplicaReport, replicaCall } from './replica-calls.js';

const FINDING_MS = 2_000;
/** The pause after an audit, as a multiple of its cost. A state in memory is hashed in one turn. */
const PAUSE_FACTOR = { disk: 30, memory: 100 };
/** A part on disk is small, so a longer duration shows a stall of the process, and no cost. */
const PART_PAUSE_MS_MAX = 2_000;
const PASS_PAUSE_MS = 1_000;
/** Without commands, only a change from outside can make a replica differ. */
const IDLE_PAUSE_MS = 600_000;
/** A voter that restarts is back within this time, and may settle whose state is damaged. */
const PATIENCE_MS = 60_000;
const NO_PASS = { term: 0, index: 0, atMs: 0 };

/**
 * Compares whole states. The leader writes an entry at which every member hashes the same part of its
 * state, collects the hashes, and tells the members that differ.
 */
export class Auditor {
  readonly #server: GroupServer;
  readonly #parts: GroupServerParts;
  readonly #log: OccasionalLog;
  /** Never rejects. */
  #running: Promise<unknown> | undefined;
  #queued: Promise<readonly string[]> | undefined;
  #dueAtMs = 0;
  /** The last pass over the whole state that this member has begun. */
  #pass = NO_PASS;
  #undecided: { readonly part: AuditPart; readonly sinceMs: number } | undefined;
  /** The servers that have missed a part of the present pass. */
  readonly #missing = new Set<string>();
  #isOutvoted = false;
  #finalTerm: number | undefined;

  constructor(server: GroupServer, parts: GroupServerParts) {
    const { links, state, host } = parts;
    this.#server = server;
    this.#parts = parts;
    this.#log = createOccasionalLog(host);
    handleReplicaCall(links, 'checkpoint', async (index) => {
      if (!server.isCurrentLeader(index)) await this.#catchUp();
      if (!server.status.isLeading || state.hash.differs)
        throw notHere("this member's copy does not count");
      return state.hash.at(index) ?? null;
    });
    handleReplicaCall(links, 'audit', async () => {
      this.#pass = NO_PASS;
      this.#queued ??= Promise.resolve(this.#running).then(() => {
        this.#queued = undefined;
        return this.audit();
      });
      return this.#queued;
    });
    handleReplicaCall(links, 'finding', async ({ index, isFinal }) => {
      // A replica that is being replaced applies nothing.
      if (!state.hash.differs && state.hash.index < index) await this.#catchUp();
      if (isFinal) this.#finalTerm = server.status.view?.log.term;
      const finding = state.lastAudit?.index === index ? state.lastAudit.finding : undefined;
      return {
        differs: state.hash.differs,
        finding,
        isUnrepaired: state.unrepaired !== undefined,
        isReplayed: state.hash.replayDiffersAt !== undefined,
      };
    });
    handleReplicaCall(links, 'invalidate', async (index) => {
      state.invalidate(index);
      return null;
    });
  }

  /** Whether the present leader has said that it writes no more commands. */
  get hasFinalAudit(): boolean {
    return this.#finalTerm === this.#server.status.view?.log.term;
  }

  /** Whether the last audit that this member led has found its own state to be the wrong one. */
  get isOutvoted(): boolean {
    return this.#isOutvoted;
  }

  /** Begins an audit if this server leads, and one is due. */
  tick(): void {
    const { state, host } = this.#parts;
    const { isLeading, state: serverState, view } = this.#server.status;
    const nowMs = host.clock.nowMs();
    if (!isLeading) this.#undecided = undefined;
    if (!isLeading && !state.hash.differs) this.#isOutvoted = false;
    if (!isLeading || serverState !== 'serving' || !state.hasCommands()) return;
    // The cost of the last leader's audit counts, too, or an audit that causes an election would repeat.
    const isRested = state.storage.isOnDisk
      ? state.isRested(PAUSE_FACTOR.disk, PART_PAUSE_MS_MAX)
      : state.isRested(PAUSE_FACTOR.memory);
    if (this.#running !== undefined || nowMs < this.#dueAtMs || !isRested) return;
    const { term, index, atMs } = this.#pass;
    const isInPass = this.#undecided !== undefined || state.lastAudit?.audit.isLast === false;
    const isChanged = state.commandIndex > index || term !== view?.log.term;
    const isAnyBack = view !== undefined && [...this.#missing].some((id) => isPresent(view, id));
    if (isInPass || isChanged || isAnyBack || nowMs - atMs >= IDLE_PAUSE_MS) void this.audit();
  }

  /**
   * Audits the next part. Never rejects.
   *
   * @param isFinal - no command follows it.
   * @returns the servers that agree.
   */
  async audit(isFinal = false): Promise<readonly string[]> {
    const { host } = this.#parts;
    while (this.#running !== undefined) await this.#running;
    this.#dueAtMs = host.clock.nowMs() + PASS_PAUSE_MS;
    const running = this.#audit(isFinal)
      .catch((error: unknown) => {
        if (!isRaftError(error)) this.#log.warn('audit', 'the states were not compared', { error });
        return [];
      })
      .finally(() => {
        this.#running = undefined;
      });
    this.#running = running;
    return running;
  }

  /** The followers that answer, with the states of their replicas once they have applied `index`. */
  async findings(index: number, isFinal = false): Promise<Map<string, ReplicaReport>> {
    const answers = this.#followers().map((member) =>
      replicaCall(this.#parts.links, member, ['finding', { index, isFinal }], {
        timeoutMs: FINDING_MS,
      }).then(
        (answer) => [[member.server.id, answer] as const],
        () => [],
      ),
    );
    return new Map((await Promise.all(answers)).flat());
  }

  async #audit(isFinal: boolean): Promise<readonly string[]> {
    const { state, host } = this.#parts;
    const { raft, own, view } = this.#server.status;
    if (view === undefined || raft === undefined) return [];
    if (!this.#server.isCurrentLeader()) await raft.readIndex();
    if (state.hash.differs) return [];
    const part = this.#undecided?.part ?? this.#nextPart(view.log.term);
    const { checkpoint } = state.hash;
    const timeMs = state.storage.entryClock.stamp(view.log.term);
    await raft.propose(Buffer.from(encodeAudit({ checkpoint, ...part }, timeMs)));
    const { index = 0, finding } = state.lastAudit ?? {};
    if (finding === undefined) return [];
    const { form } = state.storage;
    const findings = new Map<string, Finding | null>([[own.id, finding]]);
    for (const [id, answer] of await this.findings(index, isFinal)) {
      if (answer.differs) findings.set(id, null);
      else if (answer.finding !== undefined) findings.set(id, answer.finding);
    }
    const hasRival = [...findings.values()].some(
      (one) => one?.digest !== undefined && one.digest !== (finding.digest ?? one.digest),
    );
    if (hasRival && form !== undefined && (await state.hold(() => form.differsFromItself())))
      findings.set(own.id, { hash: finding.hash, digest: undefined });
    const nowMs = host.clock.nowMs();
    const sinceMs = this.#undecided?.sinceMs ?? nowMs;
    const isPatient = nowMs - sinceMs < PATIENCE_MS;
    const verdict = judgeAudit({ leaderId: own.id, voters: view.log.voters, findings, isPatient });
    for (const id of view.log.progress.keys())
      if (!findings.has(id) && !isPresent(this.#server.status.view ?? view, id))
        this.#missing.add(id);
    this.#dueAtMs = nowMs + (part.isLast || !verdict ? PASS_PAUSE_MS : 0);
    this.#undecided = verdict === undefined ? { part, sinceMs } : undefined;
    if (verdict === undefined || !this.#server.status.isLeading) return [];
    this.#isOutvoted = verdict.differing.includes(own.id);
    if (!isPatient && !this.#isOutvoted && verdict.differing.length > 0)
      this.#log.warn(
        'tie',
        "states differ, and no majority is here to decide, so the leader's counts",
      );
    await Promise.all(verdict.differing.map((id) => this.#invalidate(view.servers.get(id), index)));
    if (verdict.differing.length > 0 && !part.isLast) this.#dueAtMs += PASS_PAUSE_MS;
    return verdict.agreeing;
  }

  /** A new leader goes on where the last one has stopped. */
  #nextPart(term: number): AuditPart {
    const { state, host } = this.#parts;
    const last = state.lastAudit?.audit;
    if (last?.isLast === false) return state.storage.nextPart(last.part);
    this.#pass = { term, index: state.hash.index, atMs: host.clock.nowMs() };
    this.#missing.clear();
    return state.storage.nextPart(undefined);
  }

  async #invalidate(member: ServerMember | undefined, index: number): Promise<void> {
    if (member === undefined) return;
    await replicaCall(this.#parts.links, member, ['invalidate', index], {
      timeoutMs: FINDING_MS,
    }).catch(() => {
      this.#pass = NO_PASS;
    });
  }

  #followers(): readonly ServerMember[] {
    const view = this.#server.look();
    if (view === undefined) return [];
    return [...view.log.progress]
      .filter(
        ([id, one]) => one.isReplicating && one.lastContactMs < PRESENT_MS && !isStalled(view, id),
      )
      .flatMap(([id]) => view.servers.get(id) ?? []);
  }

  async #catchUp(): Promise<void> {
    await this.#server.status.raft?.readIndex().catch(() => {
      throw notHere('the leader has changed');
    });
  }
}
