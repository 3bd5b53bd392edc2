import { allVoters, type GroupView, isClosing } from '../../core/group-view.js';
import { PRESENT_MS } from '../../core/health.js';
import { ACCEPT_ALWAYS, acceptValue } from '../../core/replay.js';
import { successorOf } from '../../core/voters.js';
import type { GroupServer, GroupServerParts } from '../group/group-server.js';
import { within } from '../waiting.js';
import type { Auditor } from './auditor.js';
import { replicaCall } from './replica-calls.js';

const AUDIT_MS = 3_000;
/** Well below `AUDIT_MS`, after which the followers that are done stop without the final audit. */
const DRAIN_MS = 1_000;
/** Commands wait this long at most for the repair of a successor. */
const AGREE_MS = 30_000;
const BRIEF_AGREE_MS = 1_000;
/**
 * A leader whose replica differs waits for voters that are not here: briefly after a leader's death,
 * longer when all may be starting, and longest when it knows that they have a better replica.
 */
const ABSENT_VOTER_MS = { usual: 3_000, afterStart: 10_000, outvoted: 60_000 };

/** Keeps the leadership on a replica that holds what callers were told. */
export class Succession {
  readonly #server: GroupServer;
  readonly #auditor: Auditor;
  readonly #parts: GroupServerParts;
  readonly #startMs: number;
  #pauseCount = 0;
  #differsSinceMs: number | undefined;

  constructor(server: GroupServer, auditor: Auditor, parts: GroupServerParts) {
    this.#server = server;
    this.#auditor = auditor;
    this.#parts = parts;
    this.#startMs = parts.host.clock.nowMs();
    server.onChange(({ isLeading, state }) => {
      const differs = state === 'differs' || state === 'unrepaired' || state === 'replay-differs';
      if (!isLeading || !differs) this.#differsSinceMs = undefined;
      if (this.#pauseCount > 0 || !isLeading) return;
      if (differs) void this.#paused(() => this.#giveWay()).catch(() => undefined);
      else auditor.tick();
    });
  }

  /** No command may come between the comparison of a successor and the change of the leader. */
  get takesCommands(): boolean {
    const { hash, failedAt } = this.#parts.state;
    return this.#pauseCount === 0 && !hash.differs && failedAt === undefined;
  }

  /** Makes a voter that stays the leader, once its replica agrees. Rejects if Raft refuses. */
  handOver(): Promise<void> {
    return this.#paused(async () => {
      const agreeing = await this.#audit();
      const view = this.#server.look();
      const id = view && (successorOf(view, agreeing) ?? successorOf(view));
      if (id === undefined) return;
      if (agreeing?.includes(id) === false) await this.#awaitAgreement(id);
      await this.#server.status.raft?.transferLeadership(id);
    });
  }

  /** Runs a change of the voters that ends this leadership, once the replica of `id` agrees. */
  handOverBy(id: string, change: () => Promise<void>): Promise<void> {
    return this.#paused(async () => {
      if ((await this.#audit())?.includes(id) === false) await this.#awaitAgreement(id);
      await change();
    });
  }

  /** Runs a handover that nothing forces. Commands wait for no repair: it is left out if `id` differs. */
  handOverIfAgreed(id: string, handOver: () => Promise<void>): Promise<void> {
    return this.#paused(async () => {
      const isAgreed = (await this.#audit())?.includes(id) !== false;
      if (isAgreed || (await this.#agreesWithin(id, BRIEF_AGREE_MS)) === true) await handOver();
    });
  }

  /**
   * When all members close, the leader ends its commands, and the others wait for that. Otherwise the
   * next program would apply the last commands on some of them.
   */
  async finish(): Promise<void> {
    const server = this.#server;
    this.#pauseCount += 1;
    const isDone = (): boolean => {
      const { view, isLeading } = server.status;
      const leader = view?.contacts.get(view.log.leaderId ?? '');
      return isLeading || leader?.report.isClosing !== true || this.#auditor.hasFinalAudit;
    };
    if (this.#parts.state.hasCommands()) await server.changes.until(isDone, AUDIT_MS);
    if (server.status.isLeading) await this.#audit(true);
  }

  /** A follower with an open command would elect another leader, and commit it after the final audit. */
  async drainFollowers(): Promise<void> {
    const view = this.#server.status.isLeading ? this.#server.look() : undefined;
    if (view === undefined || !this.#parts.state.hasCommands()) return;
    const answers = [...view.log.progress]
      .filter(([id, { lastContactMs }]) => lastContactMs < PRESENT_MS && isClosing(view, id))
      .flatMap(([id]) => view.servers.get(id) ?? [])
      .map((member) =>
        replicaCall(this.#parts.links, member, ['drained', DRAIN_MS], { timeoutMs: DRAIN_MS }),
      );
    await Promise.allSettled(answers);
  }

  /** @returns the servers that agree; undefined if this leader has nothing to compare, or cannot. */
  async #audit(isFinal = false): Promise<readonly string[] | undefined> {
    const { state, host } = this.#parts;
    if (!state.hasCommands() || this.#server.status.state !== 'serving') return undefined;
    return (await within(host.clock, AUDIT_MS, this.#auditor.audit(isFinal))) ?? [];
  }

  /** @returns undefined if the replicas cannot be compared. */
  async #agreesWithin(id: string, timeoutMs: number): Promise<boolean | undefined> {
    const { links, state } = this.#parts;
    const member = this.#server.status.view?.servers.get(id);
    if (member === undefined || state.hash.differs) return undefined;
    return replicaCall(links, member, ['agree', timeoutMs], { timeoutMs }).catch(() => false);
  }

  async #awaitAgreement(id: string): Promise<void> {
    const successor = this.#server.status.view?.servers.get(id)?.name;
    if ((await this.#agreesWithin(id, AGREE_MS)) !== false) return;
    const message =
      "the next leader's copy was not confirmed to agree; if it differs, its outcomes count";
    this.#parts.host.logger.warn(message, { successor });
  }

  async #giveWay(): Promise<void> {
    const { state, host } = this.#parts;
    const { raft } = this.#server.status;
    const sinceMs = this.#differsSinceMs ?? host.clock.nowMs();
    this.#differsSinceMs = sinceMs;
    await raft?.readIndex();
    const answers = await this.#auditor.findings(state.hash.index);
    const view = this.#server.look();
    if (view?.log.leaderId !== this.#server.status.own.id || !state.hash.differs) return;
    const agreeing = [...answers].filter(([, { differs }]) => !differs).map(([id]) => id);
    const id = successorOf(view, agreeing);
    if (id !== undefined) return raft?.transferLeadership(id);
    const others = allVoters(view.log).filter((voter) => voter !== view.own.id);
    if (state.unrepaired !== undefined) {
      // This replica must not count. One whose process has restarted since may.
      const restarted = others.filter((voter) => answers.get(voter)?.isUnrepaired === false);
      const next = successorOf(view, restarted);
      return next === undefined ? undefined : raft?.transferLeadership(next);
    }
    const isKnownBetter =
      this.#auditor.isOutvoted ||
      others.some(
        (voter) => answers.get(voter)?.differs === false || answers.get(voter)?.isUnrepaired,
      );
    const endMs = Math.max(
      sinceMs + ABSENT_VOTER_MS[isKnownBetter ? 'outvoted' : 'usual'],
      this.#startMs + ABSENT_VOTER_MS.afterStart,
    );
    const allDiffer = others.every((voter) => answers.get(voter)?.differs === true);
    if (!allDiffer && host.clock.nowMs() < endMs) return;
    if (this.#parts.closing.aborted) return;
    if (this.#lacksConsent(view)) {
      // A voter that has run the commands when they were new has no earlier program to go back to.
      const live = others.filter((voter) => {
        const answer = answers.get(voter);
        return answer?.isReplayed === false && !answer.isUnrepaired;
      });
      const next = successorOf(view, live);
      return next === undefined ? state.replay.refuse() : raft?.transferLeadership(next);
    }
    host.logger.error(
      "no voter that is here has the outcomes that callers were told, so this member's copy counts. A changed or random apply has run while the last leader did not close properly",
    );
    state.accept();
  }

  /** Whether this replica differs by a replay that the option `recover` does not accept. */
  #lacksConsent({ own }: GroupView): boolean {
    const { state, acceptValues } = this.#parts;
    const differsAt = state.hash.replayDiffersAt;
    if (differsAt === undefined || acceptValues.includes(ACCEPT_ALWAYS)) return false;
    return !acceptValues.includes(acceptValue(own.group, differsAt));
  }

  async #paused(work: () => Promise<void>): Promise<void> {
    this.#pauseCount += 1;
    try {
      await work();
    } finally {
      this.#pauseCount -= 1;
    }
  }
}
