import type { RaftServer } from '@konsul/raft';
import { Cancellation, type CancelSignal } from '@konsul/runtime/internal';
import { reasonToStartAnew } from '../../core/copy-role.js';
import { ABANDON_PREFIX, abandonValue, isRestored, STILL_MS } from '../../core/founding.js';
import { type GroupView, type LeaderMove, reportOf } from '../../core/group-view.js';
import {
  isAlive,
  isCopy,
  type Member,
  NO_BACKUP_FILE,
  type OwnServer,
  type ServerMember,
} from '../../core/member.js';
import { chooseRecovery, isOpenRecover, MEETING_MS, spendRecover } from '../../core/recovery.js';
import { type Condition, conditionOf } from '../../core/server-state.js';
import { skippedCommands } from '../../core/skip.js';
import { recoveryOf, stageOf } from '../../core/stages.js';
import { closedError, reasonOf } from '../../errors.js';
import { notHere } from '../links.js';
import { Changes, within } from '../waiting.js';
import { laterCopyError, requireOnlyProcess } from './copied-directory.js';
import { damageOf } from './damaged-log.js';
import type { DiskLimits } from './disk-limits.js';
import { serverAnswer } from './founder-check.js';
import { GroupEntry, type GroupEntryParts } from './group-entry.js';
import { LocalServer } from './local-server.js';
import { Observer } from './observer.js';
import { Reports, SERVER_METHOD } from './reports.js';
import { ReviewPace } from './review-pace.js';

const RETRY_MS = 50;
/** A closing leader waits this long to hear which voters close, too. */
const CLOSING_NEWS_MS = 200;
const RAFT_NEWS = [
  'role-changed',
  'leader-changed',
  'doubt-changed',
  'configuration-changed',
  'configuration-committed',
  'quiet-changed',
] as const;
const ENTERING: Condition = { state: 'no-group', problem: 'this server is entering its group' };

export interface GroupServerParts extends GroupEntryParts {
  readonly closing: CancelSignal;
  /** The values of the option `recover` that accept the outcomes of a replay. */
  readonly acceptValues: readonly string[];
  /** No other member can come, so a founder waits for none. */
  readonly isPrivate: boolean;
  readonly onFault: (error: unknown) => void;
}

/** The result of one review. It never changes, so all its fields are of one instant. */
export interface ServerStatus extends Condition {
  readonly own: OwnServer;
  readonly raft: RaftServer<string> | undefined;
  /** Undefined in the states `no-group` and `stopped`. */
  readonly view: GroupView | undefined;
  readonly leader: ServerMember | undefined;
  /** False for a leader in doubt, which may lead again in the same term. */
  readonly isLeading: boolean;
}

/**
 * Moves one server through the states of ADR 50. After every change, and at each tick of `ReviewPace`, it
 * gives the rules a view, begins the step that they choose, and publishes the status.
 */
export class GroupServer {
  /** Notified with each new status. */
  readonly changes: Changes;
  readonly #parts: GroupServerParts;
  readonly #local: LocalServer;
  readonly #reports: Reports;
  readonly #observer: Observer;
  readonly #entry: GroupEntry;
  readonly #pace: ReviewPace;
  readonly #stopping = new Cancellation();
  readonly #listeners: ((status: ServerStatus) => void)[] = [];
  #status: ServerStatus;
  /** The start, an entry into a group, or a recovery. No review runs meanwhile. Never rejects. */
  #step: Promise<void> | undefined = Promise.resolve();

  constructor(own: OwnServer, parts: GroupServerParts) {
    this.#parts = parts;
    this.changes = new Changes(parts.host.clock, RETRY_MS);
    this.#local = new LocalServer(own, parts, (raft) => {
      for (const name of RAFT_NEWS) raft.on(name, () => this.#review());
      raft.on('quiet-changed', () => this.#pace.hurry());
      raft.on('fault', (error) => this.fail(error));
    });
    this.#reports = new Reports(parts);
    const shared = { local: this.#local, reports: this.#reports, ...parts };
    this.#observer = new Observer(shared);
    this.#pace = new ReviewPace({ observer: this.#observer, ...shared });
    this.#entry = new GroupEntry(this.#local, this.#reports, parts, this.#stopping);
    this.#status = this.#statusOf({ state: 'no-group', problem: 'this server is starting' });
  }

  get status(): ServerStatus {
    return this.#status;
  }

  get diskLimits(): DiskLimits {
    return this.#observer.diskLimits;
  }

  /** Unlike `status.own`, this shows a change at once. */
  get own(): OwnServer {
    return this.#local.own;
  }

  /** Whether this server leads, and has applied `index` and all entries of earlier leaders. */
  isCurrentLeader(index = 0): boolean {
    const { isLeading, view } = this.#status;
    if (!isLeading || this.#parts.state.storage.appliedIndex < index) return false;
    const term = view?.log.term;
    return view?.log.appliedTerm === term || this.#local.raft?.status().appliedTerm === term;
  }

  /** The view of this instant, for rules that count milliseconds. */
  look(): GroupView | undefined {
    return this.#status.view && this.#observer.view();
  }

  onChange(listener: (status: ServerStatus) => void): void {
    this.#listeners.push(listener);
  }

  /** @throws ClusterError DIRECTORY_UNUSABLE, and the errors of Raft's start */
  async start(): Promise<void> {
    const { membership, links, recover, host } = this.#parts;
    const local = this.#local;
    await requireOnlyProcess(local.own.id, this.#reports, this.#parts);
    await local.start(recover);
    if (this.#stopping.aborted) return;
    links.handle(SERVER_METHOD, async () => Buffer.from(serverAnswer(local.own)));
    if (local.own.backup !== undefined && local.own.group !== undefined)
      host.logger.warn('restoreFrom has no effect, since the directory has a group; remove it');
    this.#reports.open(() => {
      if (this.#stopping.aborted) throw notHere('this server has stopped');
      return this.#observer.report();
    });
    this.#step = undefined;
    membership.onChange(() => this.#review());
    membership.announce(local.own);
    void this.#pace.run(() => this.#tick(), this.#stopping);
  }

  /** Afterwards, `look` is as recent in a group that was quiet as in a busy one. */
  wake(): Promise<void> {
    return this.#pace.wake();
  }

  get isRestorePending(): boolean {
    return this.#local.own.isRestorePending === true;
  }

  async finishRestore(): Promise<void> {
    if (this.isRestorePending) await this.#local.save({ isRestorePending: undefined });
  }

  noteRead(isAnswered: boolean): void {
    this.#observer.noteRead(isAnswered);
  }

  noteReady(): void {
    const { own } = this.#local;
    const { recover, host } = this.#parts;
    if (this.#stopping.aborted) return;
    if (!own.hasBeenReady) this.#save({ hasBeenReady: true });
    // Empty disks cannot remember that this value is spent.
    if (recover === abandonValue(own.group ?? ''))
      host.logger.warn('recover has no effect, since the group has its data; remove it');
  }

  noteSkipped(skipped: readonly string[]): Promise<void> {
    return this.#local.save({ skipped });
  }

  /** Tells all servers that this one closes. A leader waits a moment for their answers. */
  async announceClosing(): Promise<void> {
    const { own, view, leader, isLeading } = this.#status;
    this.#observer.noteClosing();
    // A voter that has left may still wait for this server to take its vote.
    const isRunning = (member: ServerMember): boolean =>
      isAlive(member) ||
      member === leader ||
      (view && reportOf(view, member.server.id)) !== undefined;
    const answers = [...(view?.servers.values() ?? [])]
      .filter((member) => member.server.id !== own.id && isRunning(member))
      .map((member) => this.#reports.ask(member));
    if (isLeading) await within(this.#parts.host.clock, CLOSING_NEWS_MS, Promise.all(answers));
  }

  /** @returns whether the successor has heard that the leadership of this term is about to move. */
  async announceMove(
    term: number,
    successor: Member,
    reason: LeaderMove['reason'],
  ): Promise<boolean> {
    this.#observer.placement.noteMove(term, reason);
    return (await this.#reports.ask(successor)) !== undefined;
  }

  async stop(): Promise<void> {
    this.#halt(closedError().detail);
    await this.#step;
    await this.#local.raft?.stop();
  }

  #tick(): GroupView | undefined {
    // A step can hang with its disk, and a lasting problem must reach the log.
    if (this.#step === undefined) this.#review();
    else this.#publish(this.#entering());
    return this.#status.state === 'serving' ? this.#status.view : undefined;
  }

  #review(): void {
    if (this.#step !== undefined || this.#stopping.aborted) return;
    const copyError = laterCopyError(this.#observer.identity, this.#reports, this.#parts);
    const view = this.#observer.view();
    if (copyError !== undefined) this.fail(copyError);
    else if (view === undefined) this.#publish(this.#chooseGroup(undefined) ?? ENTERING);
    // A change of the own server comes back here, as a change of the members.
    else if (!this.#advance(view)) {
      const between = this.#chooseGroup(view) ?? this.#chooseRecovery(view);
      this.#reports.refresh(view);
      if (between === undefined) this.#publish(conditionOf(view), view);
      else this.#publish(between);
    }
  }

  /** @returns whether the server's stage or recovery has changed. */
  #advance(view: GroupView): boolean {
    const { state } = this.#parts;
    // A restored state holds commands before its group has taken any.
    const hasCommands = isRestored(view.own.group) ? state.commandIndex > 0 : state.hasCommands();
    const stage = stageOf(view, hasCommands);
    const recovery = recoveryOf(view);
    const skipped = skippedCommands(view);
    if (skipped !== view.own.skipped) this.#save({ skipped });
    if (stage === view.own.stage && recovery === view.own.recovery) return false;
    this.#save({ stage, recovery });
    this.#parts.membership.announce(this.#local.own);
    return true;
  }

  /** @returns undefined if the server stays in its group. */
  #chooseGroup(view: GroupView | undefined): Condition | undefined {
    const { membership, host, recover } = this.#parts;
    if (view !== undefined && isCopy(view.own)) return this.#chooseNewStart(view);
    // The holders of an abandoned group's log get time to show up.
    const delayMs = recover?.startsWith(ABANDON_PREFIX) === true ? MEETING_MS : 0;
    const stillForMs = host.clock.nowMs() - membership.changedAtMs() - delayMs;
    const choice = this.#entry.choice(view, this.#parts.isPrivate ? STILL_MS : stillForMs);
    if (choice.type === 'stay') return undefined;
    if (choice.type === 'wait') return { state: 'no-group', problem: choice.reason };
    const { type, group } = choice;
    return this.#take(() =>
      type === 'found' ? this.#entry.found(group) : this.#entry.enter(group),
    );
  }

  #chooseNewStart(view: GroupView): Condition | undefined {
    const reason = reasonToStartAnew(view);
    if (reason === undefined) return undefined;
    this.#parts.host.logger.warn(`this copy drops its data and starts again, since ${reason}`);
    return this.#take(() => this.#local.startAnew());
  }

  /** @returns undefined unless a recovery has begun. */
  #chooseRecovery(view: GroupView): Condition | undefined {
    const { recover, closing, host } = this.#parts;
    if (recover === undefined || closing.aborted || !isOpenRecover(view.own, recover))
      return undefined;
    const choice = chooseRecovery(view, recover);
    if (choice.type === 'wait') return undefined;
    const spentRecovers = spendRecover(view.own, recover);
    if (choice.type === 'recover')
      return this.#take(() => this.#local.recover(view.log.last, spentRecovers));
    this.#save({ spentRecovers });
    host.logger.warn(`recover has no effect, since ${choice.reason}; remove it`);
    return undefined;
  }

  #take(step: () => Promise<void>): Condition {
    const before = this.#local.own;
    // The step begins at once, on the facts by which it was chosen, and Raft may call back from it.
    this.#step = Promise.resolve();
    this.#step = step().then(
      () => {
        const { own } = this.#local;
        this.#step = undefined;
        if (own !== before && !this.#stopping.aborted) this.#parts.membership.announce(own);
      },
      (error: unknown) => this.fail(error),
    );
    return this.#entering();
  }

  #entering(): Condition {
    const problem = this.#entry.delayReason();
    return problem === undefined ? ENTERING : { state: 'no-group', problem };
  }

  #save(changes: Partial<OwnServer>): void {
    this.#local.save(changes).catch((error: unknown) => this.fail(error));
  }

  #publish(condition: Condition, view?: GroupView): void {
    this.#status = this.#statusOf(condition, view);
    // A listener can cause a review, and the later listeners must not get the older status.
    for (const listener of this.#listeners) listener(this.#status);
    this.changes.notify();
  }

  #statusOf({ state, problem }: Condition, view?: GroupView): ServerStatus {
    const { own, raft } = this.#local;
    const leaderId = view?.log.leaderId ?? '';
    const leader = view?.servers.get(leaderId);
    return { state, problem, own, raft, view, leader, isLeading: leaderId === own.id };
  }

  #halt(problem: string): void {
    if (this.#stopping.aborted) return;
    this.#stopping.abort();
    this.#publish({ state: 'stopped', problem });
  }

  /** Withdraws the server from gossip, so that the leader gives its vote to another one. */
  fail(error: unknown): void {
    if (this.#stopping.aborted) return;
    const damage = damageOf(error);
    const reason = damage ?? `${reasonOf(error)}. Fix the cause, and restart it`;
    this.#halt(`this member's copy of the state has stopped: ${reason}`);
    this.stop().catch(() => undefined);
    const { own } = this.#local;
    // Without this tag, the members that have waited for a restore would found an empty group.
    const awaitsRestore = own.group === undefined && own.backup !== undefined;
    this.#parts.membership.announce(awaitsRestore ? { ...own, backup: NO_BACKUP_FILE } : undefined);
    this.#parts.onFault(
      damage === undefined ? error : this.#parts.directory.unusable(damage, error),
    );
  }
}
