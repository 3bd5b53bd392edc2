import type { Member, VersionRange } from '@konsul/swim/core';
import type { SerfMember, SerfMemberStatus } from './member.js';
import type { Tags } from './messages.js';

/**
 * A member in the table. Only the table and the protocol's handlers may change it; all other code
 * uses its {@link view}.
 */
export class MemberRecord {
  readonly name: string;
  /**
   * When SWIM reported the member as failed or left, on the core's clock. A forced leave does not
   * change it.
   */
  goneAtMs = 0;
  /**
   * The Lamport time of a forced leave that asked to prune this member once it is gone. A later
   * intent of the member cancels the prune.
   */
  pruneTime: number | undefined;
  #member: Member;
  #tags: Tags;
  #status: SerfMemberStatus = 'alive';
  #statusTime = 0;
  #view: SerfMember | undefined;

  constructor(member: Member, tags: Tags) {
    this.name = member.name;
    this.#member = member;
    this.#tags = tags;
  }

  get status(): SerfMemberStatus {
    return this.#status;
  }

  /**
   * Lamport time of the latest intent about the member. It never falls: an intent counts only if
   * its time is higher.
   */
  get statusTime(): number {
    return this.#statusTime;
  }

  set statusTime(time: number) {
    this.#statusTime = time;
    this.#view = undefined;
  }

  get tags(): Tags {
    return this.#tags;
  }

  /** SWIM's latest record of the member. */
  get gossiped(): Member {
    return this.#member;
  }

  /** An immutable view of the member. The same object is returned until the member changes. */
  get view(): SerfMember {
    this.#view ??= describeMember(this.#member, this.#tags, {
      status: this.#status,
      statusTime: this.#statusTime,
    });
    return this.#view;
  }

  /** Updates the record with SWIM's current data about the member. */
  refresh(member: Member, tags: Tags): void {
    this.#member = member;
    this.#tags = tags;
    this.#view = undefined;
  }

  /** Changes the status. Only the table may call this, because it keeps sets by status. */
  enter(status: SerfMemberStatus): void {
    this.#status = status;
    this.#view = undefined;
  }
}

/** All members that Serf knows. */
export class MemberTable {
  readonly #byName = new Map<string, MemberRecord>();
  /**
   * Invariant: `#failed` and `#left` hold exactly the records with that status, in the order in
   * which they got it.
   */
  readonly #failed = new Set<MemberRecord>();
  readonly #left = new Set<MemberRecord>();

  /** Number of members with any status. */
  get size(): number {
    return this.#byName.size;
  }

  get failed(): ReadonlySet<MemberRecord> {
    return this.#failed;
  }

  get left(): ReadonlySet<MemberRecord> {
    return this.#left;
  }

  /** The failed or left member that has been gone for longest. */
  get longestGone(): MemberRecord | undefined {
    const [failed] = this.#failed;
    const [left] = this.#left;
    if (failed === undefined || left === undefined) return failed ?? left;
    return left.goneAtMs < failed.goneAtMs ? left : failed;
  }

  get(name: string): MemberRecord | undefined {
    return this.#byName.get(name);
  }

  all(): IterableIterator<MemberRecord> {
    return this.#byName.values();
  }

  insert(record: MemberRecord): void {
    this.#byName.set(record.name, record);
  }

  setStatus(record: MemberRecord, status: SerfMemberStatus): void {
    this.#failed.delete(record);
    this.#left.delete(record);
    if (status === 'failed') this.#failed.add(record);
    else if (status === 'left') this.#left.add(record);
    record.enter(status);
  }

  erase(record: MemberRecord): void {
    this.#byName.delete(record.name);
    this.#failed.delete(record);
    this.#left.delete(record);
  }
}

/** Converts a SWIM member into a Serf member. */
export function describeMember(
  member: Member,
  tags: Tags,
  presence: { readonly status: SerfMemberStatus; readonly statusTime: number },
): SerfMember {
  return {
    name: member.name,
    endpoint: { host: member.host, port: member.port, name: member.name },
    addressBytes: member.address,
    tags,
    ...presence,
    gossipVersions: versionRange(member.versions, 0),
    serfVersions: versionRange(member.versions, 3),
  };
}

function versionRange(versions: Uint8Array, start: number): VersionRange {
  return {
    min: versions[start] ?? 0,
    max: versions[start + 1] ?? 0,
    current: versions[start + 2] ?? 0,
  };
}
