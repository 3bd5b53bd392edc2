import type { Deadline } from '@konsul/runtime/core/internal';
import type { SerfContext, SerfTimer } from './context.js';
import type { MemberEvent, MemberEventType, SerfEvent, UserEvent } from './event.js';
import type { SerfMember } from './member.js';
import type { SnapshotLog } from './snapshot-log.js';

/**
 * Decides when a burst of events is over: no event came for `quiescentMs`, or the burst
 * has lasted for `coalesceMs`.
 *
 * Source: Serf's coalesce loop.
 */
export class CoalesceWindow {
  readonly #coalesceMs: number;
  readonly #quiescentMs: number;
  #openedAtMs: number | undefined;

  constructor(options: { readonly coalesceMs: number; readonly quiescentMs: number }) {
    this.#coalesceMs = options.coalesceMs;
    this.#quiescentMs = options.quiescentMs;
  }

  /** Whether events are collected at all. */
  get isEnabled(): boolean {
    return this.#coalesceMs > 0 && this.#quiescentMs > 0;
  }

  /** Counts an event. @returns when the burst ends, if no further event comes. */
  onEvent(nowMs: number): number {
    this.#openedAtMs ??= nowMs;
    return Math.min(this.#openedAtMs + this.#coalesceMs, nowMs + this.#quiescentMs);
  }

  close(): void {
    this.#openedAtMs = undefined;
  }
}

interface Latest {
  readonly type: MemberEventType;
  readonly member: SerfMember;
}

/**
 * Combines a burst of member events into one event per type. Only the last event of each member
 * counts. It is dropped if it has the same type as the last one that was delivered for this member,
 * unless it is an update. An update that hides a new or returned member's join follows that join.
 *
 * Source: Serf's member coalescer, which also drops a member's return with other tags or another
 * address. Here that is an update.
 */
export class MemberCoalescer {
  readonly #latest = new Map<string, Latest>();
  readonly #delivered = new Map<string, Latest>();
  readonly #joined = new Set<string>();

  add(event: MemberEvent): void {
    for (const member of event.members) {
      this.#latest.set(member.name, { type: event.type, member });
      if (event.type === 'member-join') this.#joined.add(member.name);
    }
  }

  /** Ends the burst. @returns the combined events. */
  flush(): readonly MemberEvent[] {
    const byType = new Map<MemberEventType, SerfMember[]>();
    const hidden = this.#hiddenJoins();
    if (hidden.length > 0) byType.set('member-join', hidden);
    for (const [name, latest] of this.#latest) {
      const { member } = latest;
      const type = typeToDeliver(latest, this.#delivered.get(name));
      if (type === undefined) continue;
      // The member is forgotten, so forget its last event too.
      if (type === 'member-reap') this.#delivered.delete(name);
      else this.#delivered.set(name, latest);
      const members = byType.get(type) ?? [];
      members.push(member);
      byType.set(type, members);
    }
    this.#latest.clear();
    this.#joined.clear();
    return [...byType].map(([type, members]) => ({ type, members }));
  }

  #hiddenJoins(): SerfMember[] {
    return [...this.#joined].flatMap((name) => {
      const latest = this.#latest.get(name);
      const before = this.#delivered.get(name)?.type;
      const wasAlive = before === 'member-join' || before === 'member-update';
      return latest?.type === 'member-update' && !wasAlive ? [latest.member] : [];
    });
  }
}

function typeToDeliver(latest: Latest, delivered: Latest | undefined): MemberEventType | undefined {
  if (latest.type !== delivered?.type || latest.type === 'member-update') return latest.type;
  const textOf = ({ member }: Latest): string => JSON.stringify([member.endpoint, member.tags]);
  const isChanged = latest.type === 'member-join' && textOf(latest) !== textOf(delivered);
  return isChanged ? 'member-update' : undefined;
}

/**
 * Keeps only the newest user events of each name in a burst: those with the latest Lamport time.
 *
 * Source: Serf's user event coalescer.
 */
export class UserEventCoalescer {
  readonly #newest = new Map<string, UserEvent[]>();

  add(event: UserEvent): void {
    const known = this.#newest.get(event.name);
    const knownTime = known?.[0]?.time ?? 0;
    if (known === undefined || event.time > knownTime) this.#newest.set(event.name, [event]);
    else if (event.time === knownTime) known.push(event);
  }

  /** Ends the burst. @returns the remaining events. */
  flush(): readonly UserEvent[] {
    const events = [...this.#newest.values()].flat();
    this.#newest.clear();
    return events;
  }
}

/**
 * Carries events to the host. Member events first go to the snapshot. Member and user events may be
 * coalesced with others.
 */
export class EventPipeline {
  readonly #context: SerfContext;
  readonly #snapshot: SnapshotLog;
  readonly #members = new MemberCoalescer();
  readonly #users = new UserEventCoalescer();
  readonly #memberWindow: CoalesceWindow;
  readonly #userWindow: CoalesceWindow;
  #memberDeadline: Deadline<SerfTimer> | undefined;
  #userDeadline: Deadline<SerfTimer> | undefined;

  constructor(context: SerfContext, snapshot: SnapshotLog) {
    const { config } = context;
    this.#context = context;
    this.#snapshot = snapshot;
    this.#memberWindow = new CoalesceWindow({
      coalesceMs: config.memberCoalesceMs,
      quiescentMs: config.memberQuiescentMs,
    });
    this.#userWindow = new CoalesceWindow({
      coalesceMs: config.userCoalesceMs,
      quiescentMs: config.userQuiescentMs,
    });
  }

  onMemberEvent(event: MemberEvent): void {
    this.#snapshot.onMemberEvent(event);
    if (!this.#memberWindow.isEnabled) {
      this.deliver(event);
      return;
    }
    this.#members.add(event);
    const atMs = this.#memberWindow.onEvent(this.#context.nowMs);
    this.#memberDeadline = this.#schedule(this.#memberDeadline, atMs, () => this.#flushMembers());
  }

  onUserEvent(event: UserEvent): void {
    if (!this.#userWindow.isEnabled || !event.canCoalesce) {
      this.deliver(event);
      return;
    }
    this.#users.add(event);
    const atMs = this.#userWindow.onEvent(this.#context.nowMs);
    this.#userDeadline = this.#schedule(this.#userDeadline, atMs, () => this.#flushUsers());
  }

  /** Delivers all collected events at once. */
  flush(): void {
    this.#flushMembers();
    this.#flushUsers();
  }

  /** Delivers one event without collecting it. */
  deliver(event: SerfEvent): void {
    this.#context.emit({ type: 'notify', event });
  }

  #schedule(
    previous: Deadline<SerfTimer> | undefined,
    atMs: number,
    timer: SerfTimer,
  ): Deadline<SerfTimer> {
    const { deadlines } = this.#context;
    deadlines.cancel(previous);
    return deadlines.schedule(atMs, timer);
  }

  #flushMembers(): void {
    this.#memberWindow.close();
    for (const event of this.#members.flush()) this.deliver(event);
  }

  #flushUsers(): void {
    this.#userWindow.close();
    for (const event of this.#users.flush()) this.deliver(event);
  }
}
