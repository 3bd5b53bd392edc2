import { allMembers, type RaftStatus } from '@konsul/raft/core/internal';
import { compareClaims } from '../claim.js';
import type { CoreParts } from '../core-parts.js';
import type { Durability } from '../durability.js';
import { syncedVersionOf } from '../history.js';
import { assumedHome } from '../home.js';
import type { Beat, GroupMessages, ResponseMessage } from '../messages.js';
import {
  type FederationRecord,
  hasElections,
  homeOf,
  isRemovalMissed,
  isUnelected,
  withMissedRemoval,
} from '../record.js';
import type { CommitResult } from '../replicator-io.js';
import { keepsClaim } from '../role/electing.js';
import type { ElectionAction, RoleAction, RoleCommand, RoleRefusal } from '../role-command.js';
import { isOpen, isPrimary } from '../role-state.js';
import type { Version } from '../version.js';
import { Candidates } from './candidates.js';
import { type ElectionStatus, electionStatusOf } from './election-status.js';
import { GroupMember, type MemberListener } from './group-member.js';
import { GroupTransport } from './group-transport.js';
import { planVoters, VOTERS_MIN } from './plan-voters.js';
import { hasGoneBack } from './voter-progress.js';
import { datacenterOf, isMajority } from './voter-state.js';

/**
 * Global writes wait while a majority has lacked a write for this long. That bounds the writes
 * which are lost with the primary.
 */
const UNHELD_MS_MAX = 5_000;
/** The pause after a step that failed, or whose result is not known yet. */
const RETRY_MS = 250;

/** A call that carries Raft messages. */
interface GroupCall {
  readonly from: string;
  readonly requestId: number;
  readonly message: GroupMessages;
}

/**
 * Runs this datacenter's part in the elections of the primary. A Raft group of datacenters chooses
 * the leader, gives it a lease, and agrees on the voters. The leader then makes itself the primary
 * by the action `lead`.
 */
export class Election {
  readonly #parts: CoreParts;
  readonly #durability: Durability;
  readonly #candidates: Candidates;
  #group: { readonly member: GroupMember; readonly transport: GroupTransport } | undefined;
  /** The proposed action. There is at most one, since each depends on the result of the last. */
  #commandId: number | undefined;
  #nextStepAtMs = Number.NEGATIVE_INFINITY;
  #nextStartAtMs = Number.NEGATIVE_INFINITY;
  /** The highest claim heard that nobody elected. */
  #rival: FederationRecord | undefined;
  /** The token of the planned switch whose target has proven that it holds all writes. */
  #provenToken: string | undefined;
  /** When the primary last asked this datacenter to prove that it holds all writes. */
  #asked: { readonly term: number | undefined; readonly atMs: number } | undefined;
  /** The term that a planned switch to this datacenter begins. */
  #plannedTerm: number | undefined;
  /** The newest version when the last change of the group was committed. */
  #lastChange: { readonly key: string; readonly version: Version } | undefined;

  /** The id under which this datacenter has forgotten votes or writes. It must not use it again. */
  #forgetful: string | undefined;

  constructor(parts: CoreParts, durability: Durability) {
    this.#parts = parts;
    this.#durability = durability;
    this.#candidates = new Candidates(parts);
  }

  nextDeadlineMs(): number | undefined {
    if (this.#group === undefined) return undefined;
    const { member, transport } = this.#group;
    const never = Number.POSITIVE_INFINITY;
    const deadlineMs = Math.min(
      member.nextDeadlineMs() ?? never,
      transport.nextDeadlineMs() ?? never,
    );
    return deadlineMs === never ? undefined : deadlineMs;
  }

  status(nowMs: number): ElectionStatus | undefined {
    if (!hasElections(this.#parts.state.record)) return undefined;
    return electionStatusOf({
      raft: this.#group?.member.status(),
      hasLease: this.hasLease(nowMs),
      candidates: this.#candidates,
      nowMs,
    });
  }

  offering(nowMs: number): readonly string[] {
    return this.#candidates.offering(nowMs);
  }

  hasLease(nowMs: number): boolean {
    const { state, datacenter } = this.#parts;
    if (!hasElections(state.record)) return true;
    const member = this.#group?.member;
    const term = member?.id === state.voter?.id ? member?.leasedTerm(nowMs) : undefined;
    return term !== undefined && keepsClaim(state, datacenter, term);
  }

  refusalOf(action: RoleAction, nowMs: number): RoleRefusal | undefined {
    const { state, datacenter } = this.#parts;
    // The reducer has the better reason if this datacenter accepts no writes anyway.
    if (!hasElections(state.record) || !isOpen(state, datacenter)) return undefined;
    if (action.type === 'promote' && !this.hasLease(nowMs)) return 'elected';
    if (action.type !== 'write' && action.type !== 'freeze' && action.type !== 'remove') {
      return undefined;
    }
    if (!this.hasLease(nowMs)) return 'no-majority';
    if (action.type === 'write') {
      return this.#durability.unheldAgeMs(nowMs) > UNHELD_MS_MAX ? 'majority-behind' : undefined;
    }
    const voters = this.status(nowMs)?.voters ?? [];
    if (action.type === 'freeze') {
      const isAble = voters.some((one) => one.datacenter === action.to && !one.isWitness);
      return isAble || !state.record?.members.includes(action.to) ? undefined : 'not-voter';
    }
    // A removed datacenter stops voting at once, but counts until the group has removed it.
    const isLeft = isMajority(
      voters,
      (one) => one.isReachable === true && one.datacenter !== action.datacenter,
    );
    return isLeft || action.datacenter === datacenter ? undefined : 'no-majority';
  }

  onBeat(from: string, beat: Beat, nowMs: number): void {
    this.#candidates.note(from, beat, nowMs);
    const { state, announced, progress } = this.#parts;
    const { voter, record } = state;
    // During a switch the primary sends this datacenter no heartbeats, but one can be overtaken.
    const isLater = this.#askedAgoMs(nowMs) >= this.#parts.config.beatIntervalMs;
    if (from === record?.primary && isLater) this.#asked = undefined;
    if (beat.progress !== undefined && record?.members.includes(from) === true) {
      progress.note(from, beat.progress);
      if (hasGoneBack(state, beat.progress)) this.#forgetful = voter?.id;
    }
    if (voter === undefined || announced.offer !== undefined || from !== record?.primary) return;
    const isRemoved = beat.groupMembers?.includes(voter.id) === false;
    if (isRemoved) this.#propose({ type: 'leave-group', id: voter.id });
  }

  onClaim(heard: FederationRecord): void {
    const { record } = this.#parts.state;
    // A claim without secrets comes from a datacenter that has removed this one.
    if (record === undefined || !isUnelected(heard, record) || heard.secrets.length === 0) return;
    const rival = isRemovalMissed(heard, record) ? withMissedRemoval(heard, record) : heard;
    if (compareClaims(rival, this.#rival ?? record) > 0) this.#rival = rival;
  }

  onProven(token: string): void {
    this.#provenToken = token;
  }

  /** Notes that the primary is about to hand its role to this datacenter. */
  onAskedToProve(nowMs: number): void {
    this.#asked = { term: this.#parts.state.voter?.log.hardState.term, atMs: nowMs };
  }

  onCall({ from, requestId, message }: GroupCall, nowMs: number): void {
    if (!this.#receive(from, message, nowMs)) this.#parts.respond(requestId, undefined);
    else this.#group?.transport.hold(from, requestId, message.messages, nowMs);
  }

  onAnswer(callId: number, message: ResponseMessage | undefined, nowMs: number): void {
    const from = this.#group?.transport.finish(callId);
    if (from !== undefined && message?.type === 'group') this.#receive(from, message, nowMs);
  }

  onLeadershipChecked(checkId: number, isLeader: boolean, nowMs: number): void {
    this.#group?.transport.onLeadershipChecked(checkId, isLeader, nowMs);
  }

  onCommitted(commandId: number, result: CommitResult | string, nowMs: number): void {
    const isDone = typeof result !== 'string' && result.refusal === undefined;
    this.#group?.member.onCommitted(commandId, isDone);
    if (commandId !== this.#commandId) return;
    this.#commandId = undefined;
    if (!isDone) this.#nextStepAtMs = nowMs + RETRY_MS;
  }

  go(nowMs: number): void {
    this.#candidates.begin(nowMs);
    this.#group?.member.defer(this.#candidates.isAnotherAhead(nowMs));
    this.#group?.member.go(nowMs);
    this.#startOrStop(nowMs);
    if (this.#commandId === undefined && this.#nextStepAtMs <= nowMs) this.#step(nowMs);
    const hasLease = this.#group !== undefined && this.hasLease(nowMs);
    if (!hasLease) this.#parts.announced = { offer: this.#parts.announced.offer };
    if (this.#group === undefined) return;
    const token = hasLease ? this.#durability.beginCheck() : undefined;
    if (token !== undefined) this.#group.member.input({ type: 'read-index', token });
    this.#group.member.go(nowMs);
    this.#group.transport.go(nowMs);
  }

  #askedAgoMs(nowMs: number): number {
    return nowMs - (this.#asked?.atMs ?? Number.NEGATIVE_INFINITY);
  }

  /** @returns false if the messages are not for this datacenter's group. */
  #receive(from: string, { group, messages }: GroupMessages, nowMs: number): boolean {
    if (this.#group === undefined || group !== this.#parts.state.record?.group?.id) return false;
    for (const message of messages) {
      if (datacenterOf(message.from) !== from) continue;
      // A switch can be cancelled or interrupted until the primary has handed the leadership over.
      // The primary also hands it over by itself, which must not move the home.
      const isSwitch =
        message.type === 'timeout-now' &&
        message.term === this.#asked?.term &&
        this.#askedAgoMs(nowMs) <= this.#parts.config.freezeMsMax;
      if (isSwitch) this.#plannedTerm = message.term + 1;
      this.#group.member.input({ type: 'message', message });
    }
    return true;
  }

  /**
   * Makes the running member match the replicated state. A datacenter whose log accepts nothing acts
   * as if it were down: as the primary it would keep the lease, and as a voter it would count as a
   * spare one, although it can store neither writes nor votes.
   */
  #startOrStop(nowMs: number): void {
    const { state, datacenter, logBlocker } = this.#parts;
    const { voter, record } = state;
    const running = this.#group?.member;
    if (logBlocker !== undefined) running?.stop();
    const isForgetful = voter !== undefined && voter.id === this.#forgetful;
    if (running && (running.id !== voter?.id || running.mustRestart || isForgetful)) {
      this.#group?.transport.stop();
      this.#group = undefined;
      this.#durability.endCheck(false);
    }
    if (this.#group !== undefined || voter === undefined || record?.group === undefined) return;
    if (isForgetful || this.#nextStartAtMs > nowMs || logBlocker !== undefined) return;
    this.#nextStartAtMs = nowMs + RETRY_MS;
    const transport = new GroupTransport(this.#parts, record.group.id);
    const listener: MemberListener = {
      send: (message) => transport.send(message),
      onRead: (_token, isConfirmed) => this.#durability.endCheck(isConfirmed),
    };
    const member = new GroupMember(this.#parts, voter, listener, nowMs);
    // The primary's former leader has led the group. Without a campaign before the other voters'
    // timeouts, each election among the primary's servers would move the primary.
    if (isPrimary(state, datacenter)) member.input({ type: 'campaign' });
    this.#group = { member, transport };
  }

  #step(nowMs: number): void {
    const { state, datacenter, announced } = this.#parts;
    const { record, voter } = state;
    if (record === undefined) return;
    if (!hasElections(record)) {
      if (announced.offer === undefined || !isOpen(state, datacenter)) return;
      const isFollowing = (name: string): boolean =>
        this.#durability.heldBy({ datacenter: name }) !== undefined;
      const ready = this.offering(nowMs).filter(isFollowing);
      // A witness is the primary only at an operator's word. It hands the role on once it can.
      const hasElectable = ready.some((name) => !this.#candidates.isWitness(name));
      if (ready.length >= VOTERS_MIN && hasElectable) this.#propose({ type: 'start-elections' });
    } else if (voter === undefined) {
      if (announced.offer !== undefined) this.#propose({ type: 'join-group' });
    } else if (voter.id === this.#forgetful) {
      const reason = 'this voter has returned with older data, and gives up its vote to catch up';
      this.#parts.report({ type: 'failed', source: 'election', reason });
      this.#propose({ type: 'leave-group', id: voter.id });
    } else if (this.#group !== undefined) this.#lead(this.#group.member, record, nowMs);
  }

  #lead(member: GroupMember, record: FederationRecord, nowMs: number): void {
    const { state, datacenter, announced } = this.#parts;
    const term = member.leasedTerm(nowMs);
    if (term === undefined) return;
    if (announced.offer === 'witness' && this.#handOver(member, undefined, nowMs)) return;
    if (announced.offer === 'witness' && !isPrimary(state, datacenter)) return;
    if (this.#rival && compareClaims(this.#rival, record) <= 0) this.#rival = undefined;
    const isClaimed = state.voter?.claimTerm === term && keepsClaim(state, datacenter, term);
    if (!isClaimed || this.#rival !== undefined) {
      const isPlanned = term === this.#plannedTerm;
      // The former primary may have run a release that records no home.
      const home = record.home ?? assumedHome(record);
      this.#propose({ type: 'lead', term, rival: this.#rival, isPlanned }, { home });
    } else if (state.freeze !== undefined) {
      // Durable writes are answered first, since only this primary can confirm them.
      const isReady = state.freeze.token === this.#provenToken && !this.#durability.isWaiting;
      if (isReady) this.#handOver(member, state.freeze.to, nowMs);
    } else if (state.closed === undefined && this.#candidates.isComplete(nowMs)) {
      this.#keepVoters(member, record, nowMs);
    }
  }

  /** Transfers the leadership to a voter that can be the primary. @returns false if none answers. */
  #handOver(member: GroupMember, datacenter: string | undefined, nowMs: number): boolean {
    const { voters = [] } = this.status(nowMs) ?? {};
    const target = this.#candidates
      .newestFirst(voters)
      .find(
        (one) =>
          one.id !== member.id &&
          one.isReachable === true &&
          !one.isWitness &&
          one.datacenter === (datacenter ?? one.datacenter),
      );
    if (target === undefined) return false;
    member.input({ type: 'transfer-leadership', id: 0, to: target.id });
    this.#nextStepAtMs = nowMs + RETRY_MS;
    return true;
  }

  #keepVoters(member: GroupMember, record: FederationRecord, nowMs: number): void {
    const status = member.status();
    const { configuration, configurationIndex, commitIndex } = status;
    this.#nextStepAtMs = nowMs + RETRY_MS;
    if (member.isSaving || configurationIndex > commitIndex) return;
    const groupMembers = allMembers(configuration).map(({ id }) => id);
    this.#parts.announced = { ...this.#parts.announced, groupMembers };
    // A primary that can call the others, but that they cannot call, serves nobody.
    const isCalled = ({ id }: { readonly id: string }): boolean =>
      id === member.id || this.#candidates.hasCalled(datacenterOf(id), nowMs);
    if (!isMajority(configuration.voters, isCalled)) {
      this.#handOver(member, undefined, nowMs);
      return;
    }
    // Majorities overlap only across one change. So the present voters must hold the durable writes
    // of the former ones before the voters change again.
    const version = this.#versionAtLastChange(status);
    if (version === undefined || !this.#durability.isHeldByMajority(version)) return;
    const step = planVoters({
      ownId: member.id,
      isWanted: this.#parts.announced.offer !== undefined,
      configuration,
      members: record.members,
      home: homeOf(record),
      candidates: this.#candidates.recent(nowMs),
      isLevel: (id) => this.#durability.holds({ datacenter: datacenterOf(id), id }, version),
    });
    if (step === 'stop') this.#propose({ type: 'stop-elections' });
    else if (step !== undefined)
      member.input({ type: 'change-membership', id: 0, changes: [step] });
  }

  #versionAtLastChange({ id, term, configurationIndex }: RaftStatus): Version | undefined {
    const key = `${id} ${term} ${configurationIndex}`;
    if (this.#lastChange?.key !== key) {
      const version = syncedVersionOf(this.#parts.state.line);
      this.#lastChange = version && { key, version };
    }
    return this.#lastChange?.version;
  }

  #propose(action: ElectionAction, more: Pick<RoleCommand, 'home'> = {}): void {
    this.#commandId ??= this.#parts.commit({ ...this.#parts.commandOf(action), ...more });
  }
}
