import type { Cancel, EventSource } from '@konsul/runtime/internal';
import type { FillMark } from '../core/filling.js';
import { allMembers, allVoters, isVoter } from '../core/membership.js';
import type { RaftEvents } from '../events.js';
import type { LogState } from '../storage/raft-storage.js';
import { EmptiedPeerLog } from './emptied-peer-log.js';
import type { GroupMember } from './group-member.js';
import type { RaftEnvironment } from './raft-environment.js';
import type { LogIdentity } from './raft-transport.js';
import { encodeFillMark, FILL_MARK_KEY } from './saved-fill-mark.js';

type Member = Pick<GroupMember<unknown>, 'isRunning' | 'input' | 'status' | 'reads'>;

/** The pause before a greeting or a save is tried again. */
const REVIEW_MS = 500;
/** The pause before a read is tried again. It is short, since the group has one voter less meanwhile. */
const READ_RETRY_MS = 100;
/** Former members are kept up to this number, since an old configuration may not name a present one. */
const OTHER_SERVERS_MAX = 64;

/**
 * Recognises a peer that returns with another log, and tells the core, which then stops counting it; see
 * `core/emptied-peers.ts`. The peer counts again when the core has accepted it, or when it reports that it
 * has caught up.
 *
 * A server has caught up once a read has succeeded on its present log. A leader answers that read only after
 * it has accepted the log, so the server then holds all that an earlier log of its id helped to commit.
 */
export class PeerLogs {
  /** The peers that were emptied, and have not said yet that they have caught up. */
  readonly fillingPeers: Set<string> = new Set();
  readonly #environment: RaftEnvironment<unknown>;
  readonly #logId: string | undefined;
  /** The accepted log of each peer, and this server's own once it has caught up. Until then, its fill mark. */
  readonly #known: Map<string, string>;
  /** The new log of each emptied peer. */
  readonly #emptied = new Map<string, string>();
  /** The peers that name no log, and so need no further greeting. */
  readonly #unnamed = new Set<string>();
  readonly #log: EmptiedPeerLog;
  #member: Member | undefined;
  #cancelReview: Cancel | undefined;
  #cancelRead: Cancel | undefined;
  #isUnsaved = false;
  #isSaving = false;
  /** Never rejects. */
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(
    environment: RaftEnvironment<unknown>,
    { logId, knownLogs = {} }: LogState,
    events: EventSource<RaftEvents>,
  ) {
    this.#environment = environment;
    this.#logId = logId;
    this.#known = new Map(Object.entries(knownLogs));
    this.#log = new EmptiedPeerLog(environment);
    events.on('configuration-changed', () => this.#review());
    events.on('leader-changed', () => this.#review());
    events.on('peer-accepted', ({ peer, logId }) => {
      if (this.#emptied.get(peer) === logId) this.#accept(peer, logId);
    });
  }

  /** Call it for each new member, before that gets a message. */
  attach(member: Member): void {
    this.#member = member;
    for (const [peer, logId] of this.#emptied) member.input({ type: 'peer-emptied', peer, logId });
    this.#reviewAfter(0);
  }

  end(): void {
    this.#member = undefined;
    this.#cancelReview?.();
    this.#cancelRead?.();
  }

  own(): LogIdentity | undefined {
    const id = this.#logId;
    if (id === undefined) return undefined;
    return { id, hasCaughtUp: this.#known.get(this.#environment.id) === id };
  }

  /** Unlike the ids of logs, the mark must not be lost, so a failure rejects. */
  saveFillMark(mark: FillMark): Promise<void> {
    this.#known.set(FILL_MARK_KEY, encodeFillMark(mark, this.#logId));
    return this.#write();
  }

  onMet(peer: string, log: LogIdentity | undefined): void {
    const member = this.#member;
    if (member === undefined || peer === this.#environment.id) return;
    const knownId = this.#known.get(peer) ?? log?.id;
    if (log === undefined || log.hasCaughtUp) this.fillingPeers.delete(peer);
    else if (log.id !== knownId) this.fillingPeers.add(peer);
    if (log === undefined || log.id === knownId || log.hasCaughtUp) {
      if (this.#emptied.has(peer)) member.input({ type: 'peer-trusted', peer });
      this.#accept(peer, log?.id);
    } else if (this.#emptied.get(peer) !== log.id) {
      this.#emptied.set(peer, log.id);
      this.#log.emptied(peer, member.status());
      member.input({ type: 'peer-emptied', peer, logId: log.id });
      this.#reviewAfter(REVIEW_MS);
    }
  }

  #accept(peer: string, logId: string | undefined): void {
    if (this.#emptied.delete(peer)) this.#log.accepted(peer);
    if (logId === undefined) this.#unnamed.add(peer);
    else if (this.#known.get(peer) !== logId) this.#record(peer, logId);
  }

  #record(id: string, logId: string): void {
    if (this.#member === undefined) return;
    const members = new Set(allMembers(this.#member.status().configuration).map((one) => one.id));
    const others = [...this.#known.keys()].filter(
      (known) => known !== FILL_MARK_KEY && !members.has(known),
    );
    for (const oldest of others.slice(0, -OTHER_SERVERS_MAX)) this.#known.delete(oldest);
    this.#known.set(id, logId);
    this.#isUnsaved = true;
    void this.#save();
  }

  /** A failure stops nothing: without the record, this server only knows less after a restart. */
  async #save(): Promise<void> {
    if (this.#isSaving) return;
    this.#isSaving = true;
    try {
      while (this.#isUnsaved && this.#member !== undefined) {
        this.#isUnsaved = false;
        await this.#write();
        this.#log.saved();
      }
    } catch (error) {
      this.#isUnsaved = true;
      if (this.#member !== undefined) this.#log.notSaved(error);
      this.#reviewAfter(REVIEW_MS);
    } finally {
      this.#isSaving = false;
    }
  }

  /** The store's calls must not overlap. */
  #write(): Promise<void> {
    const { logStore } = this.#environment;
    const write = this.#lastWrite.then(() =>
      logStore.saveKnownLogs?.(Object.fromEntries(this.#known)),
    );
    this.#lastWrite = write.catch(() => undefined);
    return write;
  }

  #reviewAfter(delayMs: number): void {
    const { clock, transport } = this.#environment;
    if (this.#member === undefined || transport.greet === undefined) return;
    this.#cancelReview ??= clock.schedule(clock.nowMs() + delayMs, () => {
      this.#cancelReview = undefined;
      this.#review();
    });
  }

  #review(): void {
    const member = this.#member;
    const { id, transport } = this.#environment;
    if (member?.isRunning !== true || transport.greet === undefined) return;
    const status = member.status();
    const { configuration } = status;
    // Followers exchange no messages, but must know each other's logs before an election.
    const isUnmet = (peer: string): boolean =>
      peer !== id &&
      isVoter(configuration, id) &&
      !this.#known.has(peer) &&
      !this.#unnamed.has(peer);
    const awaited = allVoters(configuration).filter(
      (voter) => isUnmet(voter.id) || this.fillingPeers.has(voter.id),
    );
    for (const voter of awaited) transport.greet(voter.id);
    void this.#catchUp();
    this.#log.review(status);
    void this.#save();
    if (awaited.length > 0) this.#reviewAfter(REVIEW_MS);
  }

  /** Reads may overlap: a lost answer must not delay a server that has just become a voter. */
  async #catchUp(): Promise<void> {
    const { id, clock } = this.#environment;
    const [own, member] = [this.own(), this.#member];
    if (own === undefined || own.hasCaughtUp) return;
    if (member?.isRunning !== true || member.status().leader === undefined) return;
    try {
      await member.reads.read(undefined);
      this.#known.delete(FILL_MARK_KEY);
      if (this.#known.get(id) !== own.id) this.#record(id, own.id);
    } catch {
      if (!member.isRunning) return;
      this.#cancelRead?.();
      this.#cancelRead = clock.schedule(clock.nowMs() + READ_RETRY_MS, () => void this.#catchUp());
    }
  }
}
