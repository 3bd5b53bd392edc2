import type { MemberEvent, MemberEventType } from './event.js';
import type { SerfMember } from './member.js';

interface Latest {
  readonly type: MemberEventType;
  readonly member: SerfMember;
}

/**
 * Combines a burst of member events into one event per type. Only the last event of each member
 * counts. It is dropped if it has the same type as the last one that was delivered for this member,
 * unless it is an update.
 *
 * Source: Serf's member coalescer.
 */
export class MemberCoalescer {
  readonly #latest = new Map<string, Latest>();
  readonly #delivered = new Map<string, MemberEventType>();

  add(event: MemberEvent): void {
    for (const member of event.members) this.#latest.set(member.name, { type: event.type, member });
  }

  /** Ends the burst. @returns the combined events. */
  flush(): readonly MemberEvent[] {
    const byType = new Map<MemberEventType, SerfMember[]>();
    for (const [name, { type, member }] of this.#latest) {
      if (this.#delivered.get(name) === type && type !== 'member-update') continue;
      // The member is forgotten, so forget its last event too.
      if (type === 'member-reap') this.#delivered.delete(name);
      else this.#delivered.set(name, type);
      const members = byType.get(type) ?? [];
      members.push(member);
      byType.set(type, members);
    }
    this.#latest.clear();
    return [...byType].map(([type, members]) => ({ type, members }));
  }
}
