import type { Member, MemberEvent as SwimMemberEvent } from '@konsul/swim/core';
import type { SerfContext } from '../context.js';
import type { EventPipeline } from '../event-pipeline.js';
import { MemberRecord } from '../member-table.js';
import type { LeaveMessage } from '../messages.js';
import type { Removals } from './removals.js';

/** Handles SWIM's events about members. */
export class MemberChanges {
  readonly #context: SerfContext;
  readonly #pipeline: EventPipeline;
  readonly #removals: Removals;
  readonly #onGone: (name: string) => void;

  constructor(parts: {
    readonly context: SerfContext;
    readonly pipeline: EventPipeline;
    readonly removals: Removals;
    /** Called when SWIM reports that a member has failed or left. */
    readonly onGone: (name: string) => void;
  }) {
    this.#context = parts.context;
    this.#pipeline = parts.pipeline;
    this.#removals = parts.removals;
    this.#onGone = parts.onGone;
  }

  onEvent(event: SwimMemberEvent): void {
    switch (event.type) {
      case 'member-joined':
        this.#onJoined(event.member);
        break;
      case 'member-updated':
        this.#onUpdated(event.member);
        break;
      case 'member-left':
        this.#onEnded(event.member, 'left');
        break;
      case 'member-failed':
        this.#onEnded(event.member, 'failed');
        break;
      case 'member-suspected':
      case 'member-recovered':
        // Serf does not report that a member is suspected.
        break;
    }
  }

  #onJoined(member: Member): void {
    const { members, codec } = this.#context;
    const tags = codec.decodeTags(member.meta);
    const known = members.get(member.name);
    const record = known ?? new MemberRecord(member, tags);
    if (known === undefined) this.#welcome(record);
    else this.#welcomeBack(known);
    record.refresh(member, tags);
    this.#context.count('member.join');
    this.#pipeline.onMemberEvent({ type: 'member-join', members: [record.view] });
  }

  /**
   * Adds a new member, and applies a join or leave intent about it that arrived earlier. After a
   * leave intent, the member is marked as leaving and is sent that intent, so that it can refute it
   * if it has come back since. HashiCorp's Serf does not send it; see its issue 662.
   */
  #welcome(record: MemberRecord): void {
    const { members, intents, codec } = this.#context;
    this.#makeRoom();
    members.insert(record);
    const intent = intents.get(record.name);
    if (intent === undefined) return;
    const { kind, time } = intent;
    record.statusTime = time;
    if (kind === 'join') return;
    members.setStatus(record, 'leaving');
    const message: LeaveMessage = { type: 'leave', time, node: record.name, isPrune: false };
    this.#context.send(record.view.endpoint, codec.encode(message));
  }

  /**
   * If the member table is full, forgets the member that has been gone longest. Serf remembers
   * failed and left members longer than SWIM does, so without this limit a peer that keeps
   * announcing short-lived names could fill our memory.
   */
  #makeRoom(): void {
    const { members, config } = this.#context;
    if (members.size < config.swim.memberCountMax) return;
    const { longestGone } = members;
    if (longestGone !== undefined) this.#removals.erase(longestGone);
  }

  #welcomeBack(record: MemberRecord): void {
    const { members, config, nowMs } = this.#context;
    const isFlapping = record.status === 'failed' && nowMs - record.goneAtMs < config.flapTimeoutMs;
    if (isFlapping) this.#context.count('member.flap');
    members.setStatus(record, 'alive');
    record.goneAtMs = 0;
  }

  #onUpdated(member: Member): void {
    const record = this.#context.members.get(member.name);
    if (record === undefined) return;
    record.refresh(member, this.#context.codec.decodeTags(member.meta));
    this.#context.count('member.update');
    this.#pipeline.onMemberEvent({ type: 'member-update', members: [record.view] });
  }

  /**
   * Records a member's end: as left if it announced its leave, otherwise as failed.
   *
   * @remarks HashiCorp's Serf counts a member as failed if SWIM's own leave message arrives before
   * the leave intent. Only the member itself can send that message, so here the member counts as
   * left.
   */
  #onEnded(member: Member, how: 'left' | 'failed'): void {
    const { members, nowMs } = this.#context;
    const record = members.get(member.name);
    if (record === undefined || record.status === 'left' || record.status === 'failed') return;
    const status = record.status === 'leaving' ? 'left' : how;
    record.refresh(member, record.tags);
    record.goneAtMs = nowMs;
    members.setStatus(record, status);
    this.#context.count(status === 'left' ? 'member.left' : 'member.failed');
    const type = status === 'left' ? 'member-leave' : 'member-failed';
    this.#pipeline.onMemberEvent({ type, members: [record.view] });
    this.#onGone(member.name);
  }
}
